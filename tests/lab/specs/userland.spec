# Tells rpm what the machines have from Debian's packages.
Name:           userland
Version:        1
Release:        1
Summary:        What the packages of kernels and live patches require
License:        GPL-2.0-or-later
BuildArch:      noarch
Provides:       /bin/sh
Provides:       kpatch = 0.9.10-1

%description
Only for the kernel lab.

%files

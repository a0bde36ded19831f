# A real kernel of Debian in packages like RHEL's, with their scriptlets.
#   uname            what `uname -r` prints
#   kernel_version   the version of the packages
#   source_folder    what goes into /lib/modules/UNAME: vmlinuz, the lists of modules, and kernel/ with the modules
#   kmods            kmod(NAME.ko) for each module, also for those that are built in
%global folder /lib/modules/%{uname}
%global debug_package %{nil}
%global __os_install_post %{nil}
%global _build_id_links none
# The kernel and its modules are compressed already.
%global _binary_payload w0.gzdio

Name:           kernel
Version:        %{kernel_version}
Release:        1
Summary:        The Linux kernel
License:        GPL-2.0-only
Provides:       installonlypkg(kernel)
Requires:       kernel-core-uname-r = %{uname}
Requires:       kernel-modules-core-uname-r = %{uname}

%description
Only for the kernel lab.

%package core
Summary:        The kernel itself
AutoReqProv:    no
Provides:       installonlypkg(kernel)
Provides:       kernel-uname-r = %{uname}
Provides:       kernel-core-uname-r = %{uname}
Requires:       kernel-modules-core-uname-r = %{uname}

%description core
Only for the kernel lab.

%package modules-core
Summary:        The modules that a machine of the lab needs
AutoReqProv:    no
Provides:       installonlypkg(kernel-module)
Provides:       kernel-modules-core-uname-r = %{uname}
Provides:       %{kmods}
Requires:       kernel-uname-r = %{uname}

%description modules-core
Only for the kernel lab.

%install
mkdir -p %{buildroot}/lib/modules
cp -r %{source_folder} %{buildroot}%{folder}

%posttrans core
/bin/kernel-install add %{uname} %{folder}/vmlinuz || exit $?

%preun core
/bin/kernel-install remove %{uname} || exit $?

%files

%files core
%dir %{folder}
%{folder}/vmlinuz
%{folder}/modules.*

%files modules-core
%{folder}/kernel

%changelog
* Tue Oct 17 2023 The tests <tests@invalid> [%{version}-%{release}]
- Debian's kernel %{uname}

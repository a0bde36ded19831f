# A real live patch in a package like RHEL's, with its scriptlets.
#   uname    the kernel, as `uname -r` prints it
#   family   the kernel, as the name of the module has it
#   module   the file of the module
%global file %{basename:%{module}}
%global folder /usr/lib/kpatch/%{uname}
%global debug_package %{nil}
%global __os_install_post %{nil}
%global _build_id_links none

Name:           kpatch-patch-%{family}
Version:        1
Release:        1
Summary:        Live patch for the kernel %{uname}
License:        GPL-2.0-or-later
AutoReqProv:    no
Provides:       kpatch-patch = %{uname}
Requires:       kpatch >= 0.6.1-1
Requires:       kernel-uname-r = %{uname}

%description
Only for the kernel lab.

%install
install -D -m 644 %{module} %{buildroot}%{folder}/%{file}

%post
/usr/sbin/kpatch install -k %{uname} %{folder}/%{file}
if [ "$(uname -r)" = %{uname} ]; then
    /usr/sbin/kpatch load %{file}
fi
exit 0

%postun
/usr/sbin/kpatch uninstall -k %{uname} %{file}
exit 0

%files
%{folder}

%changelog
* Thu Jan 11 2024 The tests <tests@invalid> [%{version}-%{release}]
- /proc/cmdline shows the name of the patch

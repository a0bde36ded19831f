# A stand-in for the packages that hold live patches on RHEL, as like them as matters here: the name, what it provides and asks for, the path of
# the module, and scriptlets that act at once. Here they only leave a trace, unless "loads" is defined.
# "cves" replaces the changelog by one entry for this version. With "empty" it has no files and no scriptlets, like the package 0-0.
%{!?patch_version: %global patch_version 1}
%{!?patch_release: %global patch_release 1}
%{!?patch_dist: %global patch_dist el9_3}
%{!?family: %global family 5_14_0-362_8_1}
%global file kpatch-%{family}-%{patch_version}-%{patch_release}.ko
%{!?modules: %global modules 1}
%{!?folder: %global folder /usr/lib/kpatch/%{kernel_release}}
%global leave_trace() echo "%{name}-%{version}-%{release} %{1}" >>/var/lib/scriptlets-ran
%global debug_package %{nil}
%global _build_id_links none
%global __os_install_post %{nil}
%global _use_internal_dependency_generator 0

Name:           kpatch-patch-%{family}
Version:        %{patch_version}
Release:        %{patch_release}.%{patch_dist}
Summary:        Live patch of the tests
License:        GPL-2.0-or-later
Provides:       kpatch-patch = %{kernel_release}
Provides:       kpatch-patch = %{lua: print((rpm.expand("%{kernel_release}"):gsub("%.x86_64$", "")))}
Conflicts:      %{name} < %{version}-%{release}
Requires:       kpatch >= 0.6.1-1
Requires:       kernel-uname-r = %{kernel_release}
%{?more}

%description
Nothing but a test.

%if 0%{?empty}
%files
%else
%install
mkdir -p %{buildroot}%{folder}
for number in $(seq %{modules}); do
    cp %{module} %{buildroot}%{folder}/kpatch-%{family}-%{version}-%{patch_release}$([ $number -eq 1 ] || echo "-$number").ko
done

%pretrans
%leave_trace pretrans

%pre
%leave_trace pre

%post
%leave_trace post
%if 0%{?loads}
/usr/sbin/kpatch install -k %{kernel_release} %{folder}/%{file}
chcon -t modules_object_t /var/lib/kpatch/%{kernel_release}/%{file}
if [ "$(uname -r)" = %{kernel_release} ]; then
    /usr/sbin/kpatch list >/dev/null && /usr/sbin/kpatch load %{file}
fi
%{?in_post}
exit 0
%endif

%preun
%leave_trace preun

%postun
%leave_trace postun
%if 0%{?loads}
/usr/sbin/kpatch uninstall -k %{kernel_release} %{file}
exit 0
%endif

%posttrans
%leave_trace posttrans

%triggerin -- kpatch
%leave_trace triggerin

%files
%{folder}
%endif

%changelog
%if 0%{?empty}
* Tue Oct 24 2023 The tests <tests@invalid> [%{version}-%{release}]
- An empty patch
%elif 0%{?cves:1}
* Thu Jan 11 2024 The tests <tests@invalid> [%{version}-%{release}]
- A fix {%{cves}}
%else
* Thu Jan 11 2024 A Person <person@invalid> [1-3.el9_3]
- kernel: netfilter: use after free [2253986] {CVE-2023-6817}

* Fri Dec 01 2023 A Person <person@invalid> [1-2.el9_3]
- kernel: nvmet [2247939] {CVE-2023-5178}
%endif

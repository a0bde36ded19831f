# A kernel as far as rpm is asked about it: the file next to its modules, and a changelog as on RHEL 9. There is nothing to boot.
%global release_name %{version}-%{release}.%{_arch}
%global debug_package %{nil}

Name:           kernel-core
Version:        5.14.0
Release:        %{lua: local build = rpm.expand("%{kernel_build}"); print(build:find(".el", 1, true) and build or build .. ".el9_3")}
Summary:        Kernel of the tests
License:        GPL-2.0-only
Provides:       kernel-uname-r = %{release_name}

%description
Nothing but a test.

%install
mkdir -p %{buildroot}/lib/modules/%{release_name}
echo nothing >%{buildroot}/lib/modules/%{release_name}/vmlinuz

%files
/lib/modules/%{release_name}

%changelog
%if 0%{?is_newer:1}
* Wed Jan 24 2024 A Person <person@invalid> [5.14.0-362.18.1.el9_3]
- netfilter: nf_tables: reject QUEUE/DROP verdict parameters (A Person) [RHEL-23508] {CVE-2024-1086}
- smb: client: fix OOB in receive_encrypted_standard() (A Person) [RHEL-21686] {CVE-2024-0565}
- netfilter: nf_tables: bail out on mismatching dynset and set expressions (A Person) [RHEL-19014] {CVE-2023-6817}
- nvmet: nul-terminate the NQNs passed in the connect command (A Person) [RHEL-15104] {CVE-2023-5178 CVE-2023-6610}

%endif
* Tue Oct 17 2023 A Person <person@invalid> [5.14.0-362.8.1.el9_3]
- x86/sev: Check for user-space IOIO pointing to kernel space (A Person) [RHEL-14978] {CVE-2023-46813}
- fs/smb/client: Reset password pointer to NULL (A Person) [RHEL-11808] {CVE-2023-5345}

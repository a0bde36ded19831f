# The packages of one kernel, with the names, dependencies and scriptlets that they have on RHEL. There is nothing to boot.
#   kernel_build   for example 362.8.1.el9_3
#   abi            the checksum of a symbol. Modules of other vendors require it
#   core_modules   the modules in kernel-modules-core, and extra_modules those in kernel-modules-extra
#   cves           what the changelog names
%{!?abi: %global abi 0x1}
%{!?core_modules: %global core_modules xfs}
%{!?extra_modules: %global extra_modules sctp}
%global uname %{version}-%{release}.%{_arch}
%global folder /lib/modules/%{uname}
%global debug_package %{nil}
%global __os_install_post %{nil}
%global _use_internal_dependency_generator 0
%global _binary_payload w0.gzdio

Name:           kernel
Version:        5.14.0
Release:        %{kernel_build}
Summary:        Kernel of the tests
License:        GPL-2.0-only
Requires:       kernel-core-uname-r = %{uname}
Requires:       kernel-modules-core-uname-r = %{uname}
Provides:       installonlypkg(kernel)

%description
Nothing but a test.

%package core
Summary:        The kernel itself
AutoReqProv:    no
Provides:       installonlypkg(kernel)
Provides:       kernel = %{version}-%{release}
Provides:       kernel-uname-r = %{uname}
Provides:       kernel-core-uname-r = %{uname}
Provides:       kernel(printk) = %{abi}
Requires:       kernel-modules-core-uname-r = %{uname}

%description core
Nothing but a test.

%package modules-core
Summary:        The modules that every machine needs
AutoReqProv:    no
Provides:       installonlypkg(kernel-module)
Provides:       kernel-modules-core-uname-r = %{uname}
Requires:       kernel-uname-r = %{uname}
Provides:       %(for name in %{core_modules}; do echo -n "kmod($name.ko) "; done)

%description modules-core
Nothing but a test.

%package modules-extra
Summary:        More modules
AutoReqProv:    no
Provides:       installonlypkg(kernel-module)
Provides:       kernel-modules-extra-uname-r = %{uname}
Requires:       kernel-uname-r = %{uname}
Provides:       %(for name in %{extra_modules}; do echo -n "kmod($name.ko) "; done)

%description modules-extra
Nothing but a test.

%package modules-extra-matched
Summary:        Only one version of it is installed
Requires:       kernel-modules-extra-uname-r = %{uname}

%description modules-extra-matched
Nothing but a test.

%package tools
Summary:        Only one version of it is installed

%description tools
Nothing but a test.

%package debuginfo
Summary:        It has a repository of its own, which is usually disabled
Provides:       installonlypkg(kernel)

%description debuginfo
Nothing but a test.

%install
mkdir -p %{buildroot}%{folder}/kernel
echo %{uname} >%{buildroot}%{folder}/vmlinuz
touch %{buildroot}%{folder}/modules.builtin
for name in %{core_modules}; do touch %{buildroot}%{folder}/kernel/$name.ko; echo %{folder}/kernel/$name.ko; done >core.list
for name in %{extra_modules}; do touch %{buildroot}%{folder}/kernel/$name.ko; echo %{folder}/kernel/$name.ko; done >extra.list

%post core
echo "kernel-core-%{version} $(pgrep -x 'corosync|pacemakerd' >/dev/null && echo inside || echo outside)" >>/var/lib/programs-installed

# What depmod and kernel-install do.
%posttrans core
(cd %{folder} && find . -name '*.ko' -printf '%%P:\n' >modules.dep)
# IMAGE_ID is the machine id of the image from which a node was made.
if command -v grub2-editenv >/dev/null; then
    entry=${IMAGE_ID:-$(cat /etc/machine-id)}-%{uname}
    cp %{folder}/vmlinuz /boot/vmlinuz-%{uname}
    echo initramfs >/boot/initramfs-%{uname}.img
    printf '%%s\n' 'title RHEL (%{uname})' 'version %{uname}' 'linux /vmlinuz-%{uname}' \
        'initrd /initramfs-%{uname}.img $tuned_initrd' 'options $kernelopts $tuned_params' >/boot/loader/entries/$entry.conf
    grub2-editenv - set saved_entry=$entry
fi

%preun core
! command -v grub2-editenv >/dev/null || rm -f /boot/vmlinuz-%{uname} /boot/initramfs-%{uname}.img /boot/loader/entries/*-%{uname}.conf
rm -f %{folder}/modules.dep

%files

%files core
%dir %{folder}
%{folder}/vmlinuz
%{folder}/modules.builtin

%files modules-core -f core.list
%dir %{folder}/kernel

%files modules-extra -f extra.list

%files modules-extra-matched

%files tools

%files debuginfo

%changelog
* Tue Oct 17 2023 The tests <tests@invalid> [%{version}-%{release}]
- A fix {%{?cves}}

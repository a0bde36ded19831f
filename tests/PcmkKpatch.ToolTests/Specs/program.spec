# A package that an update replaces. Its %%post notes whether the cluster runs. Files in /etc/lab-scriptlets make its
# scriptlets fail or wait.
%{!?program_release: %global program_release 1}
%{!?bytes: %global bytes 1}
%global folder /usr/share/lab/%{name}-%{version}-%{release}
%global orders /etc/lab-scriptlets/%{name}
%global debug_package %{nil}
%global __os_install_post %{nil}
%global _use_internal_dependency_generator 0
%global _binary_payload w0.gzdio

Name:           %{program}
Version:        %{program_version}
Release:        %{program_release}
Summary:        A program of the tests
License:        GPL-2.0-or-later
AutoReqProv:    no
%{?more}

%description
Nothing but a test.

%install
mkdir -p %{buildroot}%{folder}
head -c %{bytes} /dev/urandom >%{buildroot}%{folder}/data

%pre
[ ! -e %{orders}.pre-fails ]

%post
echo "%{name}-%{version} $(pgrep -x 'corosync|pacemakerd' >/dev/null && echo inside || echo outside)" >>/var/lib/programs-installed
%{?in_post}
while [ -e %{orders}.post-waits ]; do sleep 0.1; done
[ ! -e %{orders}.post-fails ]

%files
%{folder}

# This package builds offline in two ways. Source0 is the tree.
# - "rpmbuild --rebuild" of the source RPM compiles the programs with the .NET SDK of the distribution. Source1 has the
#   NuGet packages that they need.
# - "make rpm" builds --with prebuilt. Source1 then has the native programs that "make portable" linked for every
#   distribution from RHEL 8 on, so a node gets byte for byte what was tested.
%bcond_with prebuilt

# Directory.Build.props defines the version. "make rpm" passes it on.
%{!?product_version: %global product_version %(sed -n 's:.*<Version>\\(.*\\)</Version>.*:\\1:p' Directory.Build.props 2>/dev/null | grep . || echo 0)}

# Distributions without systemd-rpm-macros, such as Debian, do not define these.
%{!?_unitdir: %global _unitdir %{_prefix}/lib/systemd/system}
%{!?_presetdir: %global _presetdir %{_prefix}/lib/systemd/system-preset}
%{!?_tmpfilesdir: %global _tmpfilesdir %{_prefix}/lib/tmpfiles.d}
%{!?_journalcatalogdir: %global _journalcatalogdir %{_prefix}/lib/systemd/catalog}
%{!?_licensedir: %global _licensedir %{_datadir}/licenses}
%global ocfdir %{_prefix}/lib/ocf/resource.d
%global sosdir %{_sysconfdir}/sos/extras.d
%global bashcompdir %{_datadir}/bash-completion/completions
%global statedir /var/lib/%{name}
%global runtimedir /run/%{name}
%global cachedir /var/cache/%{name}
%global sharedir %{_datadir}/%{name}
%global patchdir %{_prefix}/lib/kpatch
%global debugdir %{_prefix}/lib/debug

# Calls a function of triggers.lua. An error must not fail the transaction.
%define call_lua() local ok, why = pcall(function() dofile("%{_libexecdir}/%{name}/triggers.lua").%{1}() end) \
if not ok then io.stderr:write("pcmk-kpatch: a live patch may be loaded at once: ", tostring(why), "\\n") end

# The compiler strips the programs itself. It writes the debug symbols into separate files, which the debuginfo package
# contains. rpm must not change the programs: what is packaged is what was tested.
%global debug_package %{nil}
%global __brp_strip %{nil}
%global __brp_strip_comment_note %{nil}
%global __brp_strip_static_archive %{nil}
%global _build_id_links none

Name:           pcmk-kpatch
Version:        %{product_version}
Release:        1%{?dist}
Summary:        Roll a kernel live patch through a Pacemaker cluster
# rpm/licenses.md says which part has which licence.
License:        GPL-2.0-or-later AND MIT AND Zlib AND NCSA AND BSD-2-Clause AND BSD-3-Clause AND Unicode-3.0
URL:            https://clusterlabs.org/
Source0:        %{name}-%{version}.tar.gz
%if %{with prebuilt}
Source1:        %{name}-%{version}-prebuilt-%{_arch}.tar.gz
%else
Source1:        %{name}-%{version}-vendor.tar.gz
%endif
# Vendors make live patches for x86_64 and ppc64le, and .NET's native compiler does not support ppc64le.
ExclusiveArch:  x86_64

BuildRequires:  binutils
BuildRequires:  make
BuildRequires:  python3
%if %{without prebuilt}
# It requires the libraries that native programs are linked with.
BuildRequires:  dotnet-sdk-aot-11.0
BuildRequires:  gcc
%endif

# crm_mon with XML, cibadmin, crm_attribute, attrd_updater, crm_node, crmadmin
Requires:       pacemaker-cli >= 2.0.5
# The worker is a service
Requires:       systemd
# insmod and rmmod
Requires:       kmod
# timeout, sort and tail in the file triggers
Requires:       coreutils
Recommends:     kpatch
# patch=package
Recommends:     dnf
Recommends:     cpio
# The first release had this package. It requires exactly its own version, so it would prevent the upgrade.
Obsoletes:      %{name}-selinux < 0.1.1

%description
A resource agent for Pacemaker, ocf:pcmk:kpatch, and its command line tool.

After you allow a rollout, each node in turn is put in standby, loads and
checks the installed live patch, and returns to service. The first failure
halts the rollout until you resume it. If a patch crashes a node, no node
loads it again until you allow it.

%package debuginfo
Summary:        Debug information for pcmk-kpatch

%description debuginfo
Debug symbols of the programs pcmk-kpatch and pcmk-kpatch-agent.

%prep
%setup -q -a 1

%build
%if %{without prebuilt}
# The distribution builds the compiler's packages itself, so their hashes are not those of the lock files.
find src -name packages.lock.json -delete
export HOME=$PWD DOTNET_CLI_TELEMETRY_OPTOUT=1
# The SDK has the compiler only for the distribution's own runtime identifier, such as rhel.9-x64.
rid=$(dotnet msbuild src/PcmkKpatch -getProperty:NETCoreSdkRuntimeIdentifier)
# Another SDK may have other warnings.
make build RID="$rid" PUBLISH_OPTIONS="-p:RuntimeIdentifiers=$rid -p:RestoreSources=$PWD/vendor -p:RunAnalyzers=false \
    -p:TreatWarningsAsErrors=false --disable-build-servers"
%endif

%install
# -o: do not build the programs again, however old they are.
make install -o out/pcmk-kpatch DESTDIR=%{buildroot} prefix=%{_prefix} libexecdir=%{_libexecdir} sbindir=%{_sbindir} \
    ocfdir=%{ocfdir} licensedir=%{_licensedir}/%{name} sysconfdir=%{_sysconfdir}
for program in pcmk-kpatch pcmk-kpatch-agent; do
    install -D -m 644 out/$program.dbg %{buildroot}%{debugdir}%{_libexecdir}/%{name}/$program.dbg
    id=$(readelf -n out/$program | sed -n 's/.*Build ID: //p')
    test -n "$id"
    ids=%{buildroot}%{debugdir}/.build-id/$(echo "$id" | cut -c 1-2)
    install -d "$ids"
    ln -s ../..%{_libexecdir}/%{name}/$program.dbg "$ids/$(echo "$id" | cut -c 3-).debug"
done
install -d -m 700 %{buildroot}%{statedir} %{buildroot}%{runtimedir} %{buildroot}%{cachedir}

%check
test "$(out/pcmk-kpatch --version)" = "%{version}"

%pre -f rpm/check-cpu

# These do the same as the macros of systemd-rpm-macros, which not every build machine has.
%post
if [ "$1" -eq 1 ] && command -v systemctl >/dev/null; then
    # The preset of this package enables the unit. An administrator's own preset takes precedence.
    systemctl --no-reload preset pcmk-kpatch-run.service || :
fi
if command -v systemd-tmpfiles >/dev/null; then
    systemd-tmpfiles --create %{_tmpfilesdir}/pcmk-kpatch.conf || :
fi
if command -v journalctl >/dev/null; then
    journalctl --update-catalog || :
fi
if [ -d /run/systemd/system ]; then
    systemctl daemon-reload || :
fi
%{_libexecdir}/%{name}/after-upgrade || :
if [ "$1" -eq 1 ]; then
    # If the package was removed here before, the agent is still kept off. An upgrade leaves that as it is.
    %{_libexecdir}/%{name}/%{name} keep-off --lift || :
fi

%preun
if [ "$1" -eq 0 ]; then
    # After Ctrl-C or a lost connection, the package would stay, but the agent would be kept off.
    trap '' HUP INT QUIT TERM
    # Stops the agent first. If that fails, rpm keeps the package.
    %{_libexecdir}/%{name}/before-removal || exit 1
fi

# No restart after an update: a running worker finishes with the program that it started with, unless a step fails.
%postun
if command -v journalctl >/dev/null; then
    journalctl --update-catalog || :
fi
if [ -d /run/systemd/system ]; then
    systemctl daemon-reload || :
fi

# The package of a live patch loads it in its %%post, and the older package deletes its patch for the next boot in its
# %%postun. rpm runs a trigger with a high priority before both.
%filetriggerin -p <lua> -P 1000000 -- %{patchdir}
%call_lua intercept

%transfiletriggerin -p <lua> -- %{patchdir}
%call_lua restore

%files
%dir %{_sysconfdir}/%{name}
%dir %{_licensedir}/%{name}
%license %{_licensedir}/%{name}/LICENSE
%license %{_licensedir}/%{name}/licenses.md
%license %{_licensedir}/%{name}/THIRD-PARTY-NOTICES.TXT
%dir %{_libexecdir}/%{name}
%{_libexecdir}/%{name}/pcmk-kpatch
%{_libexecdir}/%{name}/pcmk-kpatch-agent
%{_libexecdir}/%{name}/after-upgrade
%{_libexecdir}/%{name}/before-removal
%{_libexecdir}/%{name}/triggers.lua
%{_libexecdir}/%{name}/intercept.bash
%{_sbindir}/pcmk-kpatch
%dir %{ocfdir}/pcmk
%{ocfdir}/pcmk/kpatch
%{_unitdir}/pcmk-kpatch-run.service
%{_unitdir}/pcmk-kpatch-restore.service
%dir %{_unitdir}/multi-user.target.wants
%{_unitdir}/multi-user.target.wants/pcmk-kpatch-restore.service
%{_unitdir}/pcmk-kpatch-metrics.service
%{_unitdir}/pcmk-kpatch-metrics.timer
%{_unitdir}/pcmk-kpatch-monthly.service
%{_unitdir}/pcmk-kpatch-monthly.timer
%{_unitdir}/pcmk-kpatch-prove.service
%{_unitdir}/pcmk-kpatch-check.service
%{_unitdir}/pcmk-kpatch-check.timer
%{_unitdir}/pcmk-kpatch-wake.path
%{_unitdir}/pcmk-kpatch-wake.service
%dir %{_unitdir}/kpatch.service.d
%{_unitdir}/kpatch.service.d/pcmk-kpatch.conf
%{_unitdir}/pcmk-kpatch-update.service
%dir %{_unitdir}/corosync.service.d
%{_unitdir}/corosync.service.d/pcmk-kpatch.conf
%dir %{_unitdir}/corosync-qdevice.service.d
%{_unitdir}/corosync-qdevice.service.d/pcmk-kpatch.conf
%dir %{_unitdir}/pacemaker.service.d
%{_unitdir}/pacemaker.service.d/pcmk-kpatch.conf
%dir %{_unitdir}/sbd.service.d
%{_unitdir}/sbd.service.d/pcmk-kpatch.conf
%{_presetdir}/85-pcmk-kpatch.preset
%{_tmpfilesdir}/pcmk-kpatch.conf
%{_journalcatalogdir}/pcmk-kpatch.catalog
%{_mandir}/man8/pcmk-kpatch.8*
%{_mandir}/man7/ocf_pcmk_kpatch.7*
%{_mandir}/man7/pcmk-kpatch-issues.7*
%{bashcompdir}/pcmk-kpatch
# sos may not be installed, so this package owns these folders too.
%dir %{_sysconfdir}/sos
%dir %{sosdir}
%config(noreplace) %{sosdir}/pcmk-kpatch
%dir %{sharedir}
%dir %{sharedir}/hooks
%{sharedir}/hooks/apt
%{sharedir}/hooks/pgsql
%dir %{sharedir}/prometheus
%{sharedir}/prometheus/pcmk-kpatch.rules.yml
%dir %{sharedir}/grafana
%{sharedir}/grafana/pcmk-kpatch.json
%doc %{sharedir}/docs
%dir %attr(0700,root,root) %{statedir}
%ghost %dir %attr(0700,root,root) %{runtimedir}
# The worker creates it if patch=package is set.
%ghost %dir %attr(0700,root,root) %{cachedir}

%files debuginfo
%dir %{_licensedir}/%{name}
%license %{_licensedir}/%{name}/LICENSE
%{debugdir}

%changelog
* Sun Jan 10 2027 The pcmk-kpatch authors - 0.4.0-1
- While a primary is on trial, its replica runs on an unchanged node.
- "status", "plan" and "check" give the same advice.
- Read "What you must do" in the changelog before you upgrade.

* Sat Jan 09 2027 The pcmk-kpatch authors - 0.3.0-1
- A primary is only drained if a replica has its data, and a node is only
  rebooted if it can come back. Each service has its own trial.
- "pcmk-kpatch update" can wait for a time, run in a script, and be undone.
- Read "What you must do" in the changelog before you upgrade.

* Mon Jan 04 2027 The pcmk-kpatch authors - 0.2.0-1
- A patch is tried under load before a second node gets it. After a failed run,
  a node boots with the patch that it had before.
- A live patch that dnf or rpm installs is left to a rollout.
- "pcmk-kpatch update" updates the packages of all nodes, with one drain each.
- An upgrade keeps what both earlier releases have stored. See install.md.

* Sun Nov 22 2026 The pcmk-kpatch authors - 0.1.0-1
- First release: agent, worker, command line, one node at a time, token, standby,
  probation and quarantine.

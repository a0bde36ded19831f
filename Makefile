# pcmk-kpatch. "make help" lists the targets.
SHELL       := /bin/bash -o pipefail
.DEFAULT_GOAL := help

prefix      ?= /usr
libexecdir  ?= $(prefix)/libexec
sbindir     ?= $(prefix)/sbin
sysconfdir  ?= /etc
licensedir  ?= $(prefix)/share/licenses/pcmk-kpatch
# Pacemaker looks for agents here, whatever the prefix.
ocfdir      ?= /usr/lib/ocf/resource.d
DESTDIR     ?=
# You cannot set these, because rpm/dist has these folders.
override mandir   := $(prefix)/share/man
override unitdir  := $(prefix)/lib/systemd/system
override sharedir := $(prefix)/share/pcmk-kpatch

VERSION     := $(shell sed -n 's:.*<Version>\(.*\)</Version>.*:\1:p' Directory.Build.props)
# The date of the newest entry in the package's changelog. The manual pages show it.
RELEASED    := $(shell date -u +%F -d "$$(sed -n '/^%changelog/{n;s/^\* \(... ... .. ....\).*/\1/p}' rpm/pcmk-kpatch.spec)")
RID         ?= linux-x64
# More options for dotnet publish, for the source RPM.
PUBLISH_OPTIONS :=
# The worker with the command line, and the agent. make only tracks the first one, because both are always built
# together.
PROJECTS    := src/PcmkKpatch src/PcmkKpatch.Agent
PRODUCT     := out/pcmk-kpatch
PORTABLE    := out/portable/pcmk-kpatch
PROGRAMS    := pcmk-kpatch pcmk-kpatch-agent
# rpm/licenses.md explains it.
NOTICES     := THIRD-PARTY-NOTICES.TXT
# install and the packages take the programs from this folder.
BINARIES    ?= out
SOURCES     := $(shell find src -name '*.cs' -not -path '*/obj/*' -not -path '*/bin/*') \
    $(wildcard src/*/*.csproj src/*/packages.lock.json src/*.props src/*.c Directory.*.props) \
    src/PcmkKpatch.Adapters/Livepatch/supported-kernels src/PcmkKpatch.Adapters/Packaging/ask-dnf.py \
    src/PcmkKpatch/Commands/explanations.txt

# The next call must build a target again if its recipe failed half-way.
.DELETE_ON_ERROR:

.PHONY: help deps build portable check-abi install uninstall rpm check-rpm srpm check-srpm deb check-deb check-archive release check-reproducible check unit test test-all qualify shell remove-labs capture-golden capture-release soak pairs fuzz replay transcripts reliability reference formats demo picture lint format bench bench-product bench-update bench-plan bench-commands bench-dnf bench-rollouts bench-kernel clean can-run-labs can-run-tools core-tree

help: ## this list
	@awk -F':.*## ' '/^[a-z0-9-]+:.*## /{printf "  make %-19s %s\n", $$1, $$2}' $(MAKEFILE_LIST)

# Targets that build for minutes first ask whether this machine can run what follows.
can-run-labs:
	@tests/inside --check

can-run-tools:
	@tests/inside tools true

core-tree:
	@tests/inside core true

deps: ## install what building needs (Debian 12, as root); quick if all is there
	@tests/deps

build: $(PRODUCT) ## the two native programs, in out/

# publish FOLDER [OPTION…]
# TieredPGO only affects the compilers. They end before it pays to profile them.
define publish
	for project in $(PROJECTS); do \
	    DOTNET_TieredPGO=0 dotnet publish $$project -c Release -r $(RID) --nologo -v quiet \
	        -p:PublishDir=$(CURDIR)/$(1)/ $(PUBLISH_OPTIONS) $(2) || exit; done
endef

$(PRODUCT): $(SOURCES)
	rm -rf out/publish
	$(call publish,out/publish)
	install -m 755 $(addprefix out/publish/,$(PROGRAMS)) out/
	install -m 644 out/publish/*.dbg out/publish/$(NOTICES) out/

portable: $(PORTABLE) ## the same code linked for every distribution from RHEL 8 on, in out/portable; fetches an old C library once

# This only links the object code of the build again, against an older C library.
$(PORTABLE): $(PRODUCT) rpm/sysroot
	rm -rf out/portable
	root=$$(rpm/sysroot) && \
	$(call publish,out/portable,-p:SysRoot="$$root" -p:NativeOutputPath=$(CURDIR)/out/portable/native/)
	rm -rf out/portable/native out/portable/*.xml out/portable/*.pdb out/portable/*.so

check-abi: $(PORTABLE) ## prove that the portable programs start with the glibc of RHEL 8, 9 and 10, and are position-independent
	@tests/package/check-abi out/portable

# Units and manual pages name the folders that were chosen above.
FILL = sed -e 's:@VERSION@:$(VERSION):g; s:@RELEASED@:$(RELEASED):g; s:@sbindir@:$(sbindir):g; s:@libexecdir@:$(libexecdir):g' \
    -e 's:@ocfdir@:$(ocfdir):g; s:@unitdir@:$(unitdir):g; s:@sharedir@:$(sharedir):g'
# True if this installs into the running machine, and systemd runs there.
LIVE = [ -z "$(DESTDIR)" ] && [ -d /run/systemd/system ]
# Empty if it was installed before. An upgrade must neither enable a unit that you disabled, nor touch the cluster.
IS_NEW := $(if $(wildcard $(addprefix $(DESTDIR)$(unitdir)/pcmk-kpatch-,run.service resume.service)),,yes)

out/ocf_pcmk_kpatch.7: $(PRODUCT) rpm/metadata-to-man rpm/pcmk-kpatch.spec
	out/pcmk-kpatch-agent meta-data | rpm/metadata-to-man $(RELEASED) >$@

# rpm/dist mirrors the installed tree. A file there keeps its right to be executed. One that ends with .in is filled in.
DIST := $(sort $(shell find rpm/dist -type f))
# installed FILE…: where these files of rpm/dist go.
installed = $(addprefix $(DESTDIR),$(patsubst rpm/dist/etc/%,$(sysconfdir)/%,$(patsubst rpm/dist/usr/%,$(prefix)/%, \
    $(patsubst rpm/dist/usr/libexec/%,$(libexecdir)/%,$(1:.in=)))))
# The empty line makes each call a command of its own.
define install-file
$(if $(filter %.in,$(1)),$(FILL),cat) $(1) | install -D -m $(shell [ -x $(1) ] && echo 755 || echo 644) /dev/stdin $(call installed,$(1))

endef

install: $(PRODUCT) out/ocf_pcmk_kpatch.7 ## install into DESTDIR (default: this machine)
	install -d $(addprefix $(DESTDIR),$(libexecdir)/pcmk-kpatch $(sbindir) $(ocfdir)/pcmk $(unitdir)/multi-user.target.wants \
	    $(mandir)/man7 $(licensedir) $(sysconfdir)/pcmk-kpatch $(sharedir)/docs)
	@# In one step for each file: if the cluster called an agent that is half written, a stop could fail, and the node would be fenced.
	for file in $(PROGRAMS); do install -m 755 $(BINARIES)/$$file $(DESTDIR)$(libexecdir)/pcmk-kpatch/$$file.new && \
	    mv -f $(DESTDIR)$(libexecdir)/pcmk-kpatch/$$file.new $(DESTDIR)$(libexecdir)/pcmk-kpatch/$$file || exit; done
	ln -sfr $(DESTDIR)$(libexecdir)/pcmk-kpatch/pcmk-kpatch $(DESTDIR)$(sbindir)/pcmk-kpatch
	ln -sfr $(DESTDIR)$(libexecdir)/pcmk-kpatch/pcmk-kpatch-agent $(DESTDIR)$(ocfdir)/pcmk/kpatch
	$(foreach file,$(DIST),$(call install-file,$(file)))
	ln -sf ../pcmk-kpatch-restore.service $(DESTDIR)$(unitdir)/multi-user.target.wants/
	install -m 644 out/ocf_pcmk_kpatch.7 $(DESTDIR)$(mandir)/man7/
	@# An older version had other pages.
	rm -rf $(DESTDIR)$(sharedir)/docs/*
	install -m 644 docs/*.* CHANGELOG.md $(DESTDIR)$(sharedir)/docs/
	install -m 644 LICENSE rpm/licenses.md $(BINARIES)/$(NOTICES) $(DESTDIR)$(licensedir)/
	@# Older versions installed these. They go last, because an old agent that has just started may still load the library.
	rm -rf $(DESTDIR)$(libexecdir)/pcmk-kpatch/libMonoPosixHelper.so \
	    $(DESTDIR)$(unitdir)/pcmk-kpatch-resume.service $(DESTDIR)$(prefix)/share/selinux/packages/pcmk-kpatch
	@if $(LIVE); then systemctl daemon-reload && journalctl --update-catalog; fi
	@if [ -z "$(DESTDIR)" ]; then $(libexecdir)/pcmk-kpatch/after-upgrade; fi
	$(if $(IS_NEW),@if $(LIVE); then systemctl preset pcmk-kpatch-run.service && \
	    { $(libexecdir)/pcmk-kpatch/pcmk-kpatch keep-off --lift || :; }; fi)

uninstall: ## remove what install wrote into DESTDIR; files that a run wrote stay
	@if $(LIVE) && [ -x $(libexecdir)/pcmk-kpatch/before-removal ]; then $(libexecdir)/pcmk-kpatch/before-removal; fi
	rm -f $(call installed,$(DIST)) $(DESTDIR)$(sbindir)/pcmk-kpatch $(DESTDIR)$(ocfdir)/pcmk/kpatch \
	    $(DESTDIR)$(unitdir)/multi-user.target.wants/pcmk-kpatch-restore.service $(DESTDIR)$(mandir)/man7/ocf_pcmk_kpatch.7
	rm -rf $(DESTDIR)$(libexecdir)/pcmk-kpatch $(DESTDIR)$(licensedir) $(DESTDIR)$(sharedir)
	for folder in $(DESTDIR)$(ocfdir)/pcmk $(DESTDIR)$(unitdir)/{kpatch,corosync,corosync-qdevice,pacemaker,sbd}.service.d \
	    $(DESTDIR)$(unitdir)/multi-user.target.wants \
	    $(DESTDIR)$(sysconfdir)/pcmk-kpatch $(DESTDIR)$(sysconfdir)/sos/extras.d $(DESTDIR)$(sysconfdir)/sos; do \
	    [ ! -d $$folder ] || rmdir --ignore-fail-on-non-empty $$folder; done
	@if $(LIVE); then systemctl daemon-reload && journalctl --update-catalog; fi

check: can-run-tools $(PRODUCT) ## check an installed tree: programs, units, manual pages, for two prefixes
	@tests/inside tools tests/package/check-install

rpm: can-run-tools $(PORTABLE) ## build and check the RPM of the portable programs; the last line is its path
	@tests/inside tools rpm/build out/portable

check-rpm: rpm ## install, upgrade and remove the RPM with dnf, in a root of its own
	@tests/inside tools tests/package/check-life out/rpm

srpm: ## write the source RPM, which compiles the programs offline where it is rebuilt; the last line is its path
	@dotnet restore src/PcmkKpatch --locked-mode --nologo -v quiet
	@tests/inside tools rpm/build

check-srpm: srpm ## rebuild the source RPM without network, in a root of its own, with an SDK in the shape of RHEL's
	@tests/inside tools tests/package/check-srpm out/rpm/*.src.rpm

deb: can-run-tools $(PORTABLE) out/ocf_pcmk_kpatch.7 ## build the Debian package of the portable programs; the last line is its path
	@tests/inside tools rpm/build-deb out/portable

check-deb: deb ## install, upgrade, remove and purge the Debian package with dpkg, in a root of its own
	@tests/inside tools tests/package/check-deb out/deb/*.deb

check-archive: can-run-tools $(PORTABLE) out/ocf_pcmk_kpatch.7 ## install and upgrade the release's archive while the agent is called, in a root of its own
	@tests/inside tools tests/package/check-archive out/portable

release: can-run-tools check-abi rpm deb ## write the release of the last commit to out/release: archive, packages, SBOM, checksums; list known vulnerabilities. KEY=… signs it, and writes a dnf repository
	@$(if $(KEY),GNUPGHOME=$${GNUPGHOME:-$$HOME/.gnupg} GPG_TTY=$$(tty)) tests/inside tools rpm/release out/portable $(RID) "$(KEY)"
	@dotnet list src/PcmkKpatch package --vulnerable --include-transitive --no-restore

check-reproducible: ## build the last commit twice, in two folders, and compare the programs and packages
	@tests/inside tools tests/package/check-reproducible

lint: ## check style, scripts, manual pages and the spec; prints a line for each check
	@tests/inside tools tests/lint

format: ## format the C# code as the build requires
	dotnet format whitespace PcmkKpatch.sln
	dotnet format style PcmkKpatch.sln

# The runtime collects garbage after 64 MB instead of after the size of the processor's cache. Virtual machines often
# do not report that size. Then it is 256 KB, and the simulator spends a quarter of its time on garbage.
unit test test-all qualify soak replay pairs: export DOTNET_GCgen0size := 4000000

# .NET only optimizes busy code after no new code has run for a moment. Thousands of short tests postpone that again and
# again, so TC_CallCountingDelayMs turns this delay off.
unit: ## run all unit tests with a part of the simulated clusters; takes a few minutes
	@dotnet build tests/PcmkKpatch.Tests -c Release --nologo -v quiet
	@PCMK_KPATCH_WORLDS=60 PCMK_KPATCH_EVERY=480 DOTNET_TC_CallCountingDelayMs=0 \
	    dotnet tests/PcmkKpatch.Tests/bin/Release/net11.0/PcmkKpatch.Tests.dll --settings tests/nunit.runsettings --filter 'TestCategory!=Tool'

test: ## run some tests of each kind, also on real clusters; the last line is the summary
	@tests/run gate

test-all: ## run the whole suite. ONLY="test_hook.py -k apt" chooses tests, as for pytest
	@tests/run all $(ONLY)

qualify: ## run the tests that take hours, once for each release; ONLY chooses tests
	@tests/run qualify $(ONLY)

shell: ## open a shell with the labs' tools; see tests/lab/README.md
	@tests/inside tools bash

remove-labs: ## remove all files that the demo and the tests left on this machine
	@tests/inside --remove

capture-golden: ## update the outputs of crm_mon, cibadmin and crm_simulate of each release that the parsers' tests use; check them with git diff
	@tests/inside tools tests/lab/capture-golden

capture-release: ## record what the released COMMIT stores; from then on, the tests open these samples and upgrade from it
	@tests/inside tools tests/lab/capture-release $(COMMIT)
	PCMK_KPATCH_REFRESH=1 dotnet run --project tests/PcmkKpatch.ToolTests -c Release -- --filter FullyQualifiedName~FrozenJournalTests

SIMULATION := dotnet run --project tests/PcmkKpatch.Tests -c Release -- --filter

soak: ## simulate clusters with random faults for HOURS (default 1), starting at SEED (default: random); prints the seed if a law is broken
	PCMK_KPATCH_HOURS=$(or $(HOURS),1) PCMK_KPATCH_SEED=$(SEED) $(SIMULATION) FullyQualifiedName=PcmkKpatch.Tests.Suites.RandomWorldTests.soak

fuzz: ## fuzz our own parsers, FUZZ_SECONDS (default 120) each; needs afl++
	tests/fuzz

replay: ## simulate the cluster of SEED again, and print everything that happens
	PCMK_KPATCH_SEED=$(SEED) $(SIMULATION) FullyQualifiedName=PcmkKpatch.Tests.Suites.RandomWorldTests.replay

pairs: ## simulate runs in which two calls fail, for every pair of calls: about 20 minutes
	PCMK_KPATCH_PAIRS=all $(SIMULATION) FullyQualifiedName~PairTests

transcripts: ## update the transcripts of the simulated stories; check them with git diff
	PCMK_KPATCH_REFRESH=1 $(SIMULATION) FullyQualifiedName~TranscriptTests

reference: ## write docs/reference.md and the manual pages from the code
	PCMK_KPATCH_REFRESH=1 dotnet run --project tests/PcmkKpatch.ToolTests -c Release -- --filter FullyQualifiedName~ReferenceTests

formats: can-run-tools ## write the sample of each stored format that has a new number; never changes a sample
	@PCMK_KPATCH_REFRESH=1 tests/inside tools dotnet run --project tests/PcmkKpatch.ToolTests -c Release -- --filter FullyQualifiedName~WrittenFormatTests

reliability: ## write docs/dev/figures.md from the last runs of "make test-all" and "make qualify"
	@tests/reliability

# The programs, installed as on a node.
bench-product: can-run-labs deps
	@$(MAKE) --no-print-directory build
	@$(MAKE) --no-print-directory install DESTDIR=$(CURDIR)/out/bench/product >/dev/null

out/bench/%: bench/%.c
	@mkdir -p $(@D)
	gcc -O2 -Wall -Werror -o $@ $<

bench: bench-product out/bench/measure ## compare rollouts and updates with an administrator's script, the monitor with ocf:pacemaker:Dummy, and queries with dnf
	@tests/inside tools bench/run out/bench/product out/bench/measure
	@tests/inside tools bench/update out/bench/product
	@tests/inside tools bench/dnf out/bench/product out/bench/measure

bench-update: bench-product ## only compare "pcmk-kpatch update" with the vendor's steps, and measure it with 2,000 packages
	@tests/inside tools bench/update out/bench/product

bench-plan: can-run-tools $(PRODUCT) out/bench/measure out/bench/clocked ## measure status and plan with 32 nodes and 2,000 resources, compared with crm_mon and crm_simulate
	@tests/inside tools bench/plan out out/bench/clocked out/bench/measure $(SIMULATIONS)

bench-commands: bench-product out/bench/measure ## measure each command beside the tool that it must call, and the CPU usage of status --watch, on three nodes
	@tests/inside tools bench/commands out/bench/product out/bench/measure

bench-dnf: bench-product out/bench/measure ## only compare the preview of "update" and the self-check with dnf, on a repository of RHEL's size
	@tests/inside tools bench/dnf out/bench/product out/bench/measure

bench-rollouts: bench-product ## measure rollouts over NODES (default 3 8 16), compared with a single run
	@tests/inside tools bench/rollouts out/bench/product $(NODES)

bench-kernel: bench-product ## measure a load on a real kernel compared with kpatch alone, and how long corosync waits meanwhile
	@tests/inside tools bench/kernel out/bench/product

demo: can-run-labs ## show a rollout on a real cluster of three nodes on this machine
	@$(MAKE) --no-print-directory deps
	@# Compiles while the packages are downloaded. The analyzers are for those who change the code.
	@$(MAKE) --no-print-directory -j2 core-tree build PUBLISH_OPTIONS=-p:RunAnalyzersDuringBuild=false
	@d=$${PCMK_KPATCH_LAB:-$${XDG_CACHE_HOME:-$$HOME/.cache}/pcmk-kpatch-lab}/product && rm -rf $$d && \
	    $(MAKE) --no-print-directory install DESTDIR=$$d >/dev/null && tests/inside core tests/lab/demo $$d

picture: bench-product ## draw the picture in monitoring.md from the report of a real rollout
	@tests/inside tools tests/lab/picture out/bench/product docs/timeline.svg

clean: ## remove what was built
	rm -rf out src/*/bin src/*/obj tests/*/bin tests/*/obj

"""Answers questions about packages from one view of dnf 4, and decides nothing. DnfSession.cs starts it.

Each line of its input is a question in JSON, and gets one line as its answer. DnfMessages.cs explains their members.
It must run with Python 3.6 and dnf 4.4.2, which RHEL 8.4 has."""

import contextlib
import json
import logging
import os
import re
import sys
import time
from typing import Any, Dict, Iterable, List, Optional, Set, Tuple

import dnf  # type: ignore[import]
import dnf.cli.cli  # type: ignore[import]
import hawkey  # type: ignore[import]
import libdnf  # type: ignore[import]
import rpm

Json = Dict[str, Any]
Key = Tuple[str, str, str]

PATCH = "kpatch-patch"
NEEDS_KERNEL = re.compile(r"kernel(\(|(-core|-modules[a-z-]*)?(-uname-r)?( |$))")
DEPENDENCY = (libdnf.transaction.TransactionItemReason_DEPENDENCY, libdnf.transaction.TransactionItemReason_WEAK_DEPENDENCY)


def key_of(package: Any) -> Key:
    return package.name, re.sub("^0:", "", package.evr), package.arch


def describe(package: Any, **more: Any) -> Json:
    return {"id": dict(zip(("name", "version", "architecture"), key_of(package))), **more}


def provided(package: Any, name: str) -> List[str]:
    """The versions in which the package provides that name."""
    return [text[len(name) + 3:] for text in map(str, package.provides) if text.startswith(name + " = ")]


class Log(logging.Handler):
    """If a plugin crashes, dnf only logs that, and continues without it: for example, without your version locks."""

    def __init__(self) -> None:
        super().__init__(logging.ERROR)
        self.errors: List[str] = []
        logging.getLogger("dnf").addHandler(self)

    def emit(self, record: logging.LogRecord) -> None:
        # That passes on the log of libdnf, which has no such plugin, and raises the errors that matter.
        if (record.module, record.funcName) == ("logging", "write"):
            return
        lines = record.getMessage().strip().splitlines() or [""]
        plugin = re.findall(r"dnf-plugins/([\w-]+)\.py", "".join(lines))
        self.errors.append("its plugin {} has crashed: {}".format(plugin[0], lines[-1]) if plugin else lines[-1])

    def require_clean(self) -> None:
        if self.errors:
            raise dnf.exceptions.Error(self.errors[0])


class View:
    def __init__(self, base: Any, options: List[str]) -> None:
        """Sets dnf up as its command line does."""
        self.base = base
        conf = base.conf
        conf.read(priority=dnf.conf.PRIO_MAINCONFIG)
        conf.substitutions.update_from_etc(conf.installroot, varsdir=conf.varsdir)
        conf.exit_on_lock = "--exit-on-lock" in options
        # Otherwise dnf notes each download, and deletes it after the next transaction.
        conf.keepcache = True
        # dnf reads the flags only once, and a plugin may make it do that.
        conf.tsflags = [*conf.tsflags, "test"]
        if "--disableexcludes" in options:
            conf.disable_excludes = ["all"]
        # Some plugins need the command line, and ask it what the command does.
        cli = dnf.cli.cli.Cli(base)
        cli.demands.resolving = cli.demands.sack_activation = cli.demands.available_repos = cli.demands.root_user = True
        # The plugin kpatch would add a live patch, and hide the kernels without one.
        base.init_plugins(disabled_glob=["kpatch"], cli=cli)
        base.pre_configure_plugins()
        base.read_all_repos()
        base.configure_plugins()
        if "--norepos" in options:
            base.repos.all().disable()
        self.repositories = list(base.repos.iter_enabled())
        for repository in self.repositories:
            if "--cacheonly" in options:
                repository._repo.setSyncStrategy(dnf.repo.SYNC_ONLY_CACHE)
            else:
                repository._repo.expire()
        self.sack = base.fill_sack()
        self.settings = (conf.best, conf.install_weak_deps)
        self.held_patches = self.show_patches()

    def query(self) -> Any:
        """All packages, also those that an exclusion or a version lock hides."""
        return self.sack.query(flags=hawkey.IGNORE_REGULAR_EXCLUDES).filter(arch__neq=["src", "nosrc"])

    def show_patches(self) -> Set[Any]:
        """Ends the exclusions of live patches, but not their version locks. Returns those that either has hidden."""
        patches = self.query().filter(provides=PATCH)
        hidden = set(patches) - set(self.sack.query().filter(provides=PATCH))
        if hidden:
            self.sack.remove_excludes(patches)
            self.sack.add_includes(patches)
            self.base._plugins.run_sack()
        return hidden

    def find(self, query: Any, ids: List[Json]) -> Dict[Key, List[Any]]:
        """The packages with each of these ids. Several repositories may have the same one."""
        found: Dict[Key, List[Any]] = {(one["name"], one["version"], one["architecture"]): [] for one in ids}
        for package in query.available().filter(name=[key[0] for key in found]):
            found.get(key_of(package), []).append(package)
        return found

    def select(self, packages: List[Any]) -> Any:
        return dnf.selector.Selector(self.sack).set(pkg=packages)

    def list_kernels(self, question: Json) -> Json:
        """The packages of all kernels, their live patches and advisories, and other vendors' modules."""
        kernels = self.query().filter(name__glob="kernel*").apply()
        # ELRepo's kernel-ml-core provides kernel-ml-uname-r.
        running = [one for one in kernels.installed() if "modules" not in one.name
                   and question["running"] in provided(one, "kernel-uname-r") + provided(one, one.name.replace("-core", "-uname-r"))]
        core = next((package.name for package in running), question["core"])
        cores = kernels.filter(name=core)
        patches = self.query().filter(provides=PATCH)
        # The repositories keep thousands of packages of older minor releases.
        if question["since"]:
            kernels = kernels.filter(evr__gte=question["since"]).union(cores)
        modules = self.find_modules(question["modules"], kernels)
        drivers = [package for package in modules if not package.name.startswith("kernel")]
        allowed = set(self.sack.query().filter(pkg=[*kernels, *patches, *drivers]))

        def entry(package: Any, releases: Optional[List[str]] = None) -> Json:
            return describe(package, built=package.buildtime, repository=package.reponame, releases=releases or [], modules=modules.get(package, []),
                            is_allowed=package in allowed, is_in_updates=package in allowed and package not in self.held_patches)

        # Each package finds the advisories of all its versions.
        advised = self.query().filter(pkg=list({(one.name, one.arch): one for one in cores.union(patches)}.values()))
        named = set() if question["since"] else set(cores)
        return {
            "core": core,
            "kernels": [entry(package, provided(package, "kernel-uname-r") if package in named else None) for package in kernels],
            "patches": [entry(package, provided(package, PATCH)) for package in patches],
            "drivers": [{**entry(package), "fits": self.find_fitting(package, kernels)} for package in drivers],
            "advisories": [self.describe_advisory(one) for one in advised.get_advisory_pkgs(hawkey.LT | hawkey.EQ | hawkey.GT)],
            "repositories": self.describe_repositories(),
        }

    def find_modules(self, names: List[str], kernels: Any) -> Dict[Any, List[str]]:
        """The packages that have one of these kernel modules, each with those that it has."""
        found: Dict[Any, List[str]] = {}
        everything = self.query().difference(self.query().filter(name__glob="kernel*")).union(kernels).apply()
        owners: Dict[str, List[str]] = {}
        for package in everything.installed().filter(name__glob="*kmod*") if names else []:
            for path in package.files:
                if "/lib/modules/" in path and ".ko" in path:
                    owners.setdefault(os.path.basename(path).split(".ko")[0].replace("-", "_"), []).append(package.name)
        for name in names:
            # The kernel writes _ for each - in the name of a module's file.
            providers = everything.filter(provides=["kmod({}.ko)".format(word) for word in (name, name.replace("_", "-"))])
            for package in providers.union(everything.filter(name=owners[name])) if name in owners else providers:
                found.setdefault(package, []).append(name)
        return found

    @staticmethod
    def find_fitting(driver: Any, kernels: Any) -> Optional[List[str]]:
        """The versions of the kernels that have all that the package requires of a kernel. None if it requires nothing."""
        needs = [need for need in driver.requires if NEEDS_KERNEL.match(str(need))]
        fitting = [{key_of(package)[1] for package in kernels.filter(provides=need)} for need in needs]
        return sorted(set.intersection(*fitting)) if fitting else None

    def describe_advisory(self, package: Any) -> Json:
        advisory = package.get_advisory(self.sack)
        return describe(package, advisory=advisory.id or "", is_security=advisory.type == hawkey.ADVISORY_SECURITY, severity=advisory.severity or "",
                        updated=int(advisory.updated.timestamp()), references=[one.id for one in advisory.references if one.id])

    def describe_repositories(self) -> List[Json]:
        """dnf disables a repository that does not answer, if skip_if_unavailable lets it."""
        return [{"name": one.id, "answers": one.enabled, "made": one._repo.getMaxTimestamp() if one.enabled else 0,
                 "checked": int(time.time() - one._repo.getAge()) if one.enabled else 0} for one in self.repositories]

    def list_sources(self, _: Json) -> Json:
        """The repositories that have a package that is installed here, and those with an advisory about one."""
        ours = self.query().available().filter(name=[package.name for package in self.query().installed()]).apply()
        advised = ours.filter(advisory_type=["security", "bugfix", "enhancement", "newpackage"]).apply()
        names = [one.id for one in self.repositories]
        return {"with_packages": [name for name in names if ours.filter(reponame=name)],
                "with_advisories": [name for name in names if advised.filter(reponame=name)],
                "upgrades": [describe(package, repository=package.reponame) for package in self.sack.query().filter(upgrades_by_priority=True).latest()]}

    def find_advised(self, packages: Iterable[Any]) -> Any:
        """Each version of these packages that an advisory names. One package finds those of all its versions."""
        each = {(one.name, one.arch): one for one in packages}
        return self.query().filter(pkg=list(each.values())).get_advisory_pkgs(hawkey.LT | hawkey.EQ | hawkey.GT)

    def keep_newer(self, found: Iterable[Any], packages: List[Json]) -> List[Any]:
        versions = {(one["name"], one["architecture"]): one["version"] for one in packages}
        return [one for one in found if self.sack.evr_cmp(one.evr, versions.get((one.name, one.arch), one.evr)) > 0]

    def list_fixes(self, question: Json) -> Json:
        """The security advisories about newer versions of these packages."""
        found = self.find_advised(self.query().filter(name=[one["name"] for one in question["packages"]]))
        newer = map(self.describe_advisory, self.keep_newer(found, question["packages"]))
        return {"has_advisories": bool(found), "fixes": [one for one in newer if one["is_security"]]}

    def filter_advised(self, query: Any, advisories: List[str], cves: List[str]) -> Any:
        """The versions that have the fix of one of these."""
        found = query.filter(empty=True)
        for key, ids in (("advisory__gte", advisories), ("advisory_cve__gte", cves)):
            found = found.union(query.filter(**{key: ids})) if ids else found
        return found

    def keep_chosen(self, fixes: Iterable[Any], ids: Iterable[str], with_security: bool = False) -> Iterable[Any]:
        """Those of an advisory with one of these ids or CVEs. The advisory of a kernel has hundreds of CVEs."""
        wanted = set(ids)
        chosen: Dict[str, bool] = {}
        for fix in fixes:
            advisory = fix.get_advisory(self.sack)
            if advisory.id not in chosen:
                chosen[advisory.id] = ((with_security and advisory.type == hawkey.ADVISORY_SECURITY) or advisory.id in wanted
                                       or (bool(wanted) and any(one.id in wanted for one in advisory.references)))
            if chosen[advisory.id]:
                yield fix

    def find_advisories(self, question: Json) -> Json:
        """Each package of the advisories with these ids or CVEs."""
        ids = question["ids"]
        cves = [one for one in ids if one.startswith("CVE-")]
        found = self.keep_chosen(self.find_advised(self.filter_advised(self.query(), list(set(ids) - set(cves)), cves)), ids)
        return {"has_advisories": True, "fixes": [self.describe_advisory(one) for one in found if one.arch not in ("src", "nosrc")]}

    def find_named(self, word: str) -> Any:
        return dnf.subject.Subject(word).get_best_solution(self.sack, query=self.query(), with_filenames=False)["query"]

    def narrow(self, query: Any, question: Json) -> Any:
        """Only the packages that the question names, if it names any."""
        return query.filter(pkg=[one for word in question["names"] for one in self.find_named(word)]) if question["names"] else query

    def match(self, question: Json) -> Json:
        """What the names, advisories and CVEs stand for."""
        ids = question["advisories"] + question["cves"]
        kernels = self.narrow(self.query().filter(name__glob=["kernel*", PATCH + "*"]), question)
        return {"names": {word: sorted({one.name for one in self.find_named(word)}) for word in question["names"]},
                "known": [one for one in ids if self.filter_advised(self.query(), [one], [one])],
                "kernels": [describe(one)["id"] for one in (self.filter_advised(kernels, ids, ids) if ids else kernels)]}

    def keep_wanted(self, packages: List[Any], fixes: Iterable[Any], question: Json) -> List[Any]:
        """If the question only wants some fixes: the packages for which one of these is among them."""
        ids, with_security = question["advisories"] + question["cves"], question["upgrade"] == "security"
        names = {fix.name for fix in self.keep_chosen(fixes, ids, with_security)} if ids or with_security else None
        return [one for one in packages if names is None or one.name in names]

    def find_upgrades(self, question: Json) -> Json:
        """The newest versions that the question allows for these packages, which need not be installed here."""
        offered = self.sack.query().available().filter(name=[one["name"] for one in question["packages"]])
        newest = self.keep_newer(self.narrow(offered.difference(self.find_hidden(question)), question).latest(), question["packages"])
        wanted = self.keep_wanted(newest, self.keep_newer(self.find_advised(newest), question["packages"]), question)
        beside = set(self.query().filter(provides=self.base.conf.installonlypkgs))
        return {"upgrades": [describe(one, bytes=one.downloadsize, is_install_only=one in beside, is_dependency=False) for one in wanted]}

    def look_up(self, question: Json) -> Json:
        """Which of these packages the repositories have, and which of them an exclusion or a version lock hides."""
        allowed = self.find(self.sack.query(), question["packages"])
        offered = {key: same[0] for key, same in self.find(self.query(), question["packages"]).items() if same}
        return {"offered": [describe(package)["id"] for package in offered.values()],
                "hidden": [describe(package)["id"] for key, package in offered.items() if not allowed[key]]}

    def find_all(self, ids: List[Json]) -> Any:
        return self.sack.query().filter(pkg=[package for same in self.find(self.sack.query(), ids).values() for package in same])

    def find_installed(self, ids: List[Json]) -> Any:
        keys = {(one["name"], one["version"], one["architecture"]) for one in ids}
        return self.query().filter(pkg=[one for one in self.query().installed().filter(name=[key[0] for key in keys]) if key_of(one) in keys])

    def find_hidden(self, question: Json) -> Any:
        available = self.sack.query().available()
        if question["only"] is not None:
            return available.difference(self.find_all(question["only"])).apply()
        return self.find_all(question["hide"]).union(available.filter(name=question["keep"])).apply()

    def resolve(self, question: Json) -> Json:
        """What a transaction would change, or why it is impossible."""
        hidden = self.find_hidden(question)
        self.base.reset(goal=True)
        self.sack.add_excludes(hidden)
        try:
            self.add_jobs(question)
            self.base.resolve(allow_erasing=bool(question["may_remove"]))
            return self.describe_transaction(question, hidden)
        except (dnf.exceptions.DepsolveError, dnf.exceptions.MarkingError) as error:
            return {"arriving": [], "leaving": [], "skipped": [], "problem": str(error)}
        finally:
            self.sack.remove_excludes(hidden)

    def add_jobs(self, question: Json) -> None:
        base = self.base
        base.conf.best = self.settings[0] and not question["may_skip"]
        base.conf.install_weak_deps = self.settings[1] and question["upgrade"] != "none"
        for package in base.add_remote_rpms(question["files"]):
            base.package_install(package)
        if question["upgrade"] != "none":
            self.add_upgrades(question)
        for key, same in self.find(self.sack.query(), question["install"]).items():
            if not same:
                raise dnf.exceptions.MarkingError("no repository has {}-{}.{}, or a version lock hides it".format(*key))
            base.goal.install(select=self.select(same))
        for same in filter(None, self.find(self.sack.query(), question["install_if_possible"]).values()):
            base.goal.install(select=self.select(same), optional=True)
        for package in self.find_installed(question["remove"]):
            base.goal.erase(package)
        if question["may_remove"]:
            base.goal.add_protected(self.query().installed().difference(self.find_installed(question["may_remove"])))

    def add_upgrades(self, question: Json) -> None:
        """As "dnf upgrade" with these names and options. Another node may have a package that this one lacks."""
        base, types = self.base, ["security"] if question["upgrade"] == "security" else []
        if hasattr(base, "add_security_filters"):
            base.add_security_filters("gte", types=types, advisory=question["advisories"], cves=question["cves"])
        elif types or question["advisories"] or question["cves"]:
            upgrades = self.sack.query().upgrades()
            advised = self.filter_advised(upgrades, question["advisories"], question["cves"])
            base._update_security_filters = [advised, upgrades.filter(advisory_type__gte=types)] if types else [advised]
        if not question["names"]:
            base.upgrade_all()
        for word in question["names"]:
            with contextlib.suppress(dnf.exceptions.MarkingError):
                base.upgrade(word)

    def describe_transaction(self, question: Json, hidden: Any) -> Json:
        transaction = self.base.transaction
        arriving, leaving = transaction.install_set, transaction.remove_set
        beside = set(self.query().filter(provides=self.base.conf.installonlypkgs)) if arriving else set()
        dependencies = {item.pkg for item in transaction if item.action in dnf.transaction.FORWARD_ACTIONS and item.reason in DEPENDENCY}
        return {
            "arriving": [describe(one, bytes=one.downloadsize, is_install_only=one in beside, is_dependency=one in dependencies) for one in arriving],
            "leaving": [describe(package)["id"] for package in leaving],
            "skipped": [describe(package, reason=self.explain(package, arriving)) for package in self.find_skipped(question, hidden, arriving, leaving)],
        }

    def find_skipped(self, question: Json, hidden: Any, arriving: Set[Any], leaving: Set[Any]) -> Iterable[Any]:
        """The newest version of each package that the question is about, unless the transaction has it."""
        if question["upgrade"] == "none":
            return []
        newest = self.narrow(self.query().difference(hidden), question).filter(upgrades_by_priority=True).latest()
        keys = {key_of(package) for package in arriving}
        obsolete = {package.name for package in leaving} - {package.name for package in arriving}
        skipped = {key_of(package): package for package in newest if key_of(package) not in keys and package.name not in obsolete}.values()
        versions = {package.name: package.evr for package in arriving}
        fixes = self.query().installed().latest().get_advisory_pkgs(hawkey.GT) if skipped else []
        left = (fix for fix in fixes if fix.name not in versions or self.sack.evr_cmp(versions[fix.name], fix.evr) < 0)
        return self.keep_wanted(list(skipped), left, question)

    def explain(self, package: Any, arriving: Set[Any]) -> Optional[str]:
        """Why the solver cannot add the package to the transaction. None if an exclusion or a version lock hides it."""
        if not self.sack.query().filter(pkg=[package]):
            return None
        goal = dnf.goal.Goal(self.sack)
        for wanted in [package, *(other for other in arriving if other.name != package.name)]:
            goal.install(wanted)
        return "" if goal.run(ignore_weak_deps=True) else "; ".join(goal.problem_rules()[0])

    def test(self, _: Json) -> Json:
        """rpm's own test of the transaction that was resolved last. It changes nothing."""
        if not self.base._ts.isTsFlagSet(rpm.RPMTRANS_FLAG_TEST):  # type: ignore[attr-defined]
            raise dnf.exceptions.Error("a plugin has changed tsflags, so the test would install the packages")
        if self.base.transaction:
            self.base.do_transaction()
        return {}

    def download(self, question: Json) -> Json:
        """Checks the signatures as gpgcheck says, and imports no key."""
        packages = []
        for key, same in self.find(self.sack.query(flags=hawkey.IGNORE_EXCLUDES), question["packages"]).items():
            if not same:
                raise dnf.exceptions.Error("no repository has {}-{}.{} any more".format(*key))
            packages.append(min(same, key=lambda package: (package.repo.priority, package.repo.cost)))
        self.base.conf.destdir = question["folder"]
        for repository in self.repositories:
            repository.pkgdir = question["folder"]
        self.base.download_packages(packages)
        return {"files": [describe(package, name=os.path.basename(package.localPkg()), distrust=self.base.package_signature_check(package)[1])
                          for package in packages]}


def main() -> None:
    # Plugins print to the standard output.
    answers = os.fdopen(os.dup(1), "w")
    os.dup2(2, 1)
    log = Log()
    with dnf.Base() as base:
        try:
            view = View(base, sys.argv[1:])
            log.require_clean()
            for line in sys.stdin:
                question = json.loads(line)
                answer = getattr(view, question["ask"])(question)
                log.require_clean()
                print(json.dumps(answer), file=answers, flush=True)
        except (dnf.exceptions.Error, hawkey.Exception, libdnf.error.Error, OSError) as error:
            print(json.dumps({"error": str(error), "locked_by": getattr(error, "pid", None)}), file=answers, flush=True)


if __name__ == "__main__":
    main()
    # Python would need a tenth of a second to free its memory.
    os._exit(0)

# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Check the requirements of a run before anything is changed. Report all problems at once, each with a solution."""

from __future__ import annotations

import importlib.util
import os
import shlex
import shutil
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from functools import partial
from pathlib import Path
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base import build_cache, command, platforms
from ansible_collections.slipway.platform.plugins.module_utils._base.collection import ROOT
from ansible_collections.slipway.platform.plugins.module_utils._base.document.suggest import did_you_mean, nearest
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput, SlipwayError
from ansible_collections.slipway.platform.plugins.module_utils._base.hints import Started
from ansible_collections.slipway.platform.plugins.module_utils._base.ports import Listener, listener_of
from ansible_collections.slipway.platform.plugins.module_utils._base.problems import Problem, Severity, error_texts, warning_texts
from ansible_collections.slipway.platform.plugins.module_utils._clients.apt import apt
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws import identity
from ansible_collections.slipway.platform.plugins.module_utils._environment.model import installed
from ansible_collections.slipway.platform.plugins.module_utils._environment.model.machine import FOR_A_CLUSTER
from ansible_collections.slipway.platform.plugins.module_utils._images.builder import ability
from ansible_collections.slipway.platform.plugins.module_utils._infra.kind import kernel

GIB = 1024**3
_TAGS_OF_ANSIBLE = ("all", "tagged", "untagged", "always", "never")
_RESULTS = "results of earlier runs"
_NEEDS_ROOT = Problem(
    "user",
    "this user is not root, but the embedded cluster and registry need root",
    "run it again as root (sudo -i)",
)
_IN_THE_TOOLBOX = "with Docker or Podman, it also runs in the toolbox: see ./slipway toolbox --help"
_NOT_ROOT = Problem(
    "user",
    "this user is not root, so the check looks neither at containers, nor at the firewall, nor at root's caches and "
    "free disk; without --check, this run needs root (sudo -i)",
    severity=Severity.WARNING,
)

Further = Callable[[Collection[str]], Iterable[Problem]]
"""Returns the problems that later tasks would report. It takes the variables that have an error already."""


@dataclass(frozen=True)
class Request:
    """The requirements of an environment on this machine. Sizes are in GiB; ``ports`` maps a TCP port to the setting that defines it.

    ``files``: paths by setting, empty if unset; ``asked``: the tags of this run; ``tags``: all known tags; ``absent``: names of missing results of
    earlier runs; ``problems``: those that other checks found.
    ``nodes``: "new" or "existing" if the run starts the nodes of the embedded cluster.
    ``builds``, ``architecture``, ``mixed_nodes``, ``skipped`` and ``has_state_backend``: as the options of the module.
    """

    environment: str
    started: Started
    settings: Mapping[str, Any] = field(default_factory=dict)
    files: Mapping[str, str] = field(default_factory=dict)
    root: bool = False
    programs: Mapping[str, str] = field(default_factory=dict)
    ports: Mapping[int, str] = field(default_factory=dict)
    own_processes: str = ""
    disk: Mapping[str, float] = field(default_factory=dict)
    memory: float = 0.0
    tags: Sequence[str] = ()
    asked: Sequence[str] = ()
    absent: Sequence[str] = ()
    absent_because: str = ""
    problems: Sequence[Problem] = ()
    nodes: str = ""
    packages: Mapping[str, str] = field(default_factory=dict)
    check_mode: bool = False
    builds: str = ""
    architecture: str = ""
    mixed_nodes: Sequence[str] = ()
    skipped: Sequence[str] = ()
    has_state_backend: bool = True


@dataclass(frozen=True)
class Machine:
    """The facts of a machine. Tests provide their own. ``without_debian`` returns the reason why it can't get Debian's packages, or nothing."""

    uid: int
    which: Callable[[str], str | None]
    listener: Callable[[int], Listener | None]
    free_disk: Callable[[Path], int]
    available_memory: int
    unreadable: Callable[[Path], str]
    without_debian: Callable[[], str] = str
    for_nodes: Callable[[], Sequence[Problem]] = tuple
    cannot_build: Callable[[str], str] = lambda _architecture: ""


@dataclass(frozen=True)
class Result:
    environment: str
    changed: bool = False
    warnings: Sequence[str] = ()


def this_machine() -> Machine:
    meminfo = Path("/proc/meminfo")  # only Linux has it, and only the embedded cluster asks for memory
    memory = _available_memory(meminfo) if meminfo.exists() else 0
    facts = (os.geteuid(), command.which, listener_of, _free_disk, memory, unreadable, _without_debian)
    return Machine(*facts, kernel.of_this_machine, partial(ability.obstacle, build_cache.cache_dir()))


def check(request: Request, machine: Machine, further: Further = lambda _invalid: ()) -> Result:
    """Raise ``InvalidInput`` with a line for each error, or return the warnings. Ask ``further`` if the run stops."""
    if request.check_mode and request.root and machine.uid != 0:
        request = _for_an_ordinary_user(request, machine)
    problems = list(_problems(_with_causes_of_unset(request), machine))
    if not any(problem.stops for problem in problems):
        return Result(request.environment, warnings=warning_texts(problems))
    invalid = {problem.variable for problem in problems if problem.stops}
    problems += further(invalid)
    errors = error_texts(problems)
    head = "1 problem prevents" if len(errors) == 1 else f"{len(errors)} problems prevent"
    lines = [f"{head} this run in environment {request.environment}:"]
    lines += (f"- {error}" for error in errors)
    lines += (f"  next:  {step}" for step in _without_aws(request))
    raise InvalidInput("\n".join(lines), findings=errors, warnings=warning_texts(problems))


def of_empty_settings(settings: Mapping[str, Any]) -> list[Problem]:
    """Return a problem for each empty setting, so that the check of the inventory finds its line."""
    return [Problem.about(name, "is not set", "write its value in that line") for name, value in settings.items() if value == ""]


def _with_causes_of_unset(request: Request) -> Request:
    """If a line of the inventory tells why a setting has no value, stop for that line. The setting is written there.

    An empty text needs only its line, since a value in another file may not override it. Its other problems only follow from it.
    """
    unset = {problem.subject for problem in _settings(request)}
    empty = {problem.subject: problem for problem in of_empty_settings(request.settings)}
    lines = {problem.subject: problem.location for problem in request.problems if problem.location.line}
    remaining = [problem for problem in request.problems if problem.subject not in empty]
    remaining += [replace(problem, location=lines[name]) for name, problem in empty.items() if name in lines]
    causes = [problem for problem in remaining if problem.subject in unset and problem.location.file]
    explained = {cause.subject for cause in causes}
    settings = {name: value for name, value in request.settings.items() if name not in explained}
    problems = [replace(each, severity=Severity.ERROR) if each in causes else each for each in remaining]
    return replace(request, settings=settings, problems=problems)


def _problems(request: Request, machine: Machine) -> Iterator[Problem]:
    yield from _tags(request)
    yield from _settings(request)
    yield from _files(request, machine)
    yield from _absent(request)
    yield from _with_the_toolbox([*_user(request, machine), *_programs(request.programs, machine)], request, machine)
    yield from _packages(request.packages)
    yield from _ports(request, machine)
    yield from _disk(request.disk, machine)
    yield from _memory(request.memory, machine)
    yield from _nodes(request, machine)
    yield from _mixed_nodes(request)
    yield from _builds(request, machine)
    yield from request.problems


def _with_the_toolbox(lacks: Sequence[Problem], request: Request, machine: Machine) -> list[Problem]:
    """Name the other way once, after the first thing that the machine lacks. Root on Debian installs it instead."""
    has_toolbox = (request.started.folder / ".devcontainer/toolbox/host.sh").is_file()
    can_install = machine.uid == 0 and machine.which("apt-get")
    if not lacks or not has_toolbox or can_install:
        return list(lacks)
    first, *others = lacks
    return [Problem(first.subject, str(first), _IN_THE_TOOLBOX, separator="; "), *others]


def _nodes(request: Request, machine: Machine) -> Iterator[Problem]:
    if request.nodes == "new":
        yield from machine.for_nodes()
        yield from _shared_disk(request.disk, machine)
    elif request.nodes:
        # Nodes that exist have worked here, and their repair must not depend on our judgement.
        yield from (problem.as_warning() for problem in machine.for_nodes())


def _builds(request: Request, machine: Machine) -> Iterator[Problem]:
    if not request.builds or (machine.uid == 0 and request.builds == "servers"):
        return
    if any(_user(request, machine)) or any(_programs(request.programs, machine)):
        return  # these come first
    emulated = "" if request.builds == "servers" else request.architecture  # most servers are only unpacked
    if cause := machine.cannot_build(emulated):
        may_build_nothing = machine.uid == 0 and request.builds == "changed_services"
        yield Problem("builds", cause, severity=Severity.error_if(not may_build_nothing))


def _mixed_nodes(request: Request) -> Iterator[Problem]:
    if request.mixed_nodes:
        built = request.architecture or platforms.architecture()
        selector = "a nodeSelector in slipway_patches"
        yield Problem(
            "slipway_architecture",
            f"the nodes are {' and '.join(request.mixed_nodes)}, but images are built for {built} alone",
            f"set slipway_architecture: {built}, and keep the pods on those nodes with {selector}",
            Severity.WARNING,
        )


def obstacles_to_a_cluster(machine: Machine) -> list[str]:
    """Return the reasons for which no new embedded cluster can start, whatever its inventory says."""
    needs_root = [_NEEDS_ROOT] if machine.uid != 0 else []
    programs = FOR_A_CLUSTER | {"buildah": "buildah"}
    errors = error_texts([*needs_root, *_programs(programs, machine), *machine.for_nodes()])
    return errors or list(filter(None, [machine.cannot_build("")]))


def _for_an_ordinary_user(request: Request, machine: Machine) -> Request:
    """A check builds and starts nothing, so it only warns of what root's run would lack."""
    lacks = [_NOT_ROOT, *_programs(request.programs, machine), *_ports(request, machine)]
    unseen = [f"{port} ({setting})" for port, setting in sorted(request.ports.items()) if _is_unseen(port, machine)]
    if unseen:
        cause = f"only root can tell whether this environment is what listens on {', '.join(unseen)}"
        lacks.append(Problem("ports", cause))
    lacks += _memory(request.memory, machine)
    lacks += machine.for_nodes() if request.nodes else ()
    problems = [*request.problems, *(problem.as_warning() for problem in lacks)]
    return replace(request, root=False, programs={}, ports={}, disk={}, memory=0.0, nodes="", problems=problems)


def _is_unseen(port: int, machine: Machine) -> bool:
    listener = machine.listener(port)
    return listener is not None and not listener.pid


def _without_aws(request: Request) -> Iterable[str]:
    """Yield the next steps for a person without credentials. Only a checkout has `make`."""
    if not any(problem.subject == identity.CREDENTIALS for problem in request.problems):
        return
    started = request.started
    yield "sign in to AWS, and run the same command again"
    if (started.collection / "scripts/rehearse").is_file() and started.collection.resolve() == started.folder.resolve():
        yield f"make rehearse ENV={request.environment}  # or run this environment on this machine, with a simulated AWS"
        yield "make local-prod  # or, after make local, try promotions on the embedded cluster"
    elif door := started.of("local").script():
        yield f"{door} add-prod  # or, after {door} deploy, try promotions on the embedded cluster; make local-prod and make rehearse need Slipway's checkout"


def _tags(request: Request) -> Iterable[Problem]:
    known = (*request.tags, *_TAGS_OF_ANSIBLE)
    for tag in request.asked:
        if tag not in known:
            yield Problem("--tags", f"unknown tag {tag}", did_you_mean(tag, request.tags))
    for tag in request.skipped:
        # A playbook that imports ours may have tags of its own.
        if tag not in known and (near := nearest(tag, request.tags)) and near not in request.skipped:
            cause = f"--skip-tags {tag} skips nothing of Slipway"
            yield Problem("--skip-tags", cause, f"did you mean `{near}`?", Severity.WARNING)


def _absent(request: Request) -> Iterable[Problem]:
    if request.absent and not request.has_state_backend:
        if not any(problem.stops for problem in (*_settings(request), *request.problems)):
            yield Problem(_RESULTS, "no results can be read until the inventory is right")
    elif request.absent and request.absent_because:
        yield Problem(_RESULTS, request.absent_because)
    elif request.absent:
        missing = f"{', '.join(request.absent)} of an earlier run is missing"
        yield Problem(
            _RESULTS,
            f"environment {request.environment} does not exist yet ({missing})",
            f"create it first with: {request.started.command('site')}",
        )


def _settings(request: Request) -> Iterable[Problem]:
    for name, value in request.settings.items():
        if value is None or value == "":
            yield Problem.about(name, "is not set", f"set it in {request.started.settings()}")


def _files(request: Request, machine: Machine) -> Iterable[Problem]:
    for name, path in request.files.items():
        if path and (trouble := machine.unreadable(Path(path))):
            yield Problem.about(
                name,
                f"names {path}, which can't be read ({trouble})",
                f"correct it in {request.started.settings()}",
            )


def _user(request: Request, machine: Machine) -> Iterable[Problem]:
    if request.root and machine.uid != 0:
        yield _NEEDS_ROOT


def _programs(programs: Mapping[str, str], machine: Machine) -> Iterable[Problem]:
    missing = {program: package for program, package in programs.items() if machine.which(program) is None}
    if missing:
        # Without --no-remove, apt resolves a conflict by removing packages, such as Docker's.
        install = "install with: apt-get install --no-remove" if machine.which("apt-get") else "their packages in Debian are:"
        yield Problem(
            "programs",
            f"not installed: {', '.join(sorted(missing))}",
            f"{install} {' '.join(sorted(set(missing.values())))}",
            separator="; ",
        )
    if "mmdebstrap" in programs and (trouble := machine.without_debian()):
        yield Problem("programs", trouble)


def _packages(needed: Mapping[str, str]) -> Iterable[Problem]:
    missing = {imported: name for imported, name in needed.items() if not is_installed(imported)}
    if packages := [name for imported, name in missing.items() if not installed.is_collection(imported)]:
        install = f"pip install --requirement {shlex.quote(str(Path(ROOT, 'requirements.txt')))}"
        yield Problem(
            "packages",
            f"these Python packages are missing: {', '.join(packages)}",
            f"install with: {install}",
            separator="; ",
        )
    if collections := [name for imported, name in missing.items() if installed.is_collection(imported)]:
        install = f"ansible-galaxy collection install {' '.join(collections)}"
        yield Problem(
            "packages",
            f"these collections are missing: {', '.join(collections)}",
            f"install with: {install}",
            separator="; ",
        )


def is_installed(imported: str) -> bool:
    try:
        return importlib.util.find_spec(imported) is not None
    except ImportError:  # its parent is missing, too
        return False


def _ports(request: Request, machine: Machine) -> Iterable[Problem]:
    for port, setting in sorted(request.ports.items()):
        listener = machine.listener(port)
        if listener is None or (request.own_processes and request.own_processes in listener.command):
            continue
        # A user who can't see the process may be unable to tell it from our own. Root is required anyway, and will see it.
        if listener.pid or not (request.root and machine.uid != 0):
            yield Problem(
                setting,
                f"port {port} ({setting}) is in use by {listener}",
                f"stop it, or choose another port with {setting}",
            )


def _disk(disk: Mapping[str, float], machine: Machine) -> Iterable[Problem]:
    for path, needed in disk.items():
        free = machine.free_disk(_existing(Path(path))) / GIB
        if free < needed:
            yield Problem(
                "disk",
                f"{path} has {free:.1f} GiB free, but {needed:g} GiB are needed",
                _more_disk(Path(path)),
            )


def _shared_disk(disk: Mapping[str, float], machine: Machine) -> Iterable[Problem]:
    """Warn if folders on a single disk have room only apart. A cache that is filled already needs less."""
    folders = [_existing(Path(path)) for path in disk]
    if len({each.stat().st_dev for each in folders}) == 1:
        free, needed = machine.free_disk(folders[0]) / GIB, sum(disk.values())
        if max(disk.values()) <= free < needed:
            together = f"{' and '.join(disk)} have {free:.1f} GiB free together"
            cause = f"{together}, but a first run may need {needed:g} GiB"
            yield Problem("disk", cause, _more_disk(folders[0]), Severity.WARNING)


def _more_disk(path: Path) -> str:
    mount = next(each for each in (path, *path.parents) if os.path.ismount(each) or each == each.parent)
    largest = f"du -xh -d2 {shlex.quote(str(mount))} | sort -h | tail"
    move = "export XDG_CACHE_HOME=DISK/cache XDG_DATA_HOME=DISK/data"
    return f"free some space ({largest}), or use a larger disk: {move}"


def _free_disk(path: Path) -> int:
    return shutil.disk_usage(path).free


def _memory(needed: float, machine: Machine) -> Iterable[Problem]:
    available = machine.available_memory / GIB
    if available < needed:
        yield Problem(
            "memory",
            f"{available:.1f} GiB of memory are available, but {needed:g} GiB are needed",
            "stop other programs, or remove nodes from kind_nodes",
        )


def unreadable(path: Path) -> str:
    """Return the system's reason why a file can't be read, or ""."""
    try:
        with path.open("rb") as file:
            file.read(1)
    except OSError as error:
        return error.strerror or str(error)
    return ""


def _without_debian() -> str:
    try:
        apt.find_mirror()
    except SlipwayError as error:
        return error.message
    return ""


def _existing(path: Path) -> Path:
    return next(p for p in (path, *path.parents) if p.exists())


def _available_memory(meminfo: Path) -> int:
    rows: Sequence[str] = meminfo.read_text().splitlines()
    return next(int(row.split()[1]) * 1024 for row in rows if row.startswith("MemAvailable:"))

# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Compile programs of a Go module into the machine's cache, each only once for the same source."""

from __future__ import annotations

import platform
import re
from collections import Counter
from collections.abc import Mapping
from dataclasses import dataclass, field, replace
from pathlib import Path

from ansible_collections.slipway.platform.plugins.module_utils._base import build_cache
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import Progress
from ansible_collections.slipway.platform.plugins.module_utils._base.ticker import Ticker
from ansible_collections.slipway.platform.plugins.module_utils._images.go import go

_FOLDER = "programs"
_VERSION = "{version}"
_NAME = re.compile(r"[A-Za-z0-9][A-Za-z0-9._-]*")
_PACKAGE = re.compile(r"[A-Za-z0-9.][A-Za-z0-9._~/-]*")
_SYMBOL = re.compile(r"[A-Za-z0-9._~/-]+\.[A-Za-z_][A-Za-z0-9_]*")


@dataclass(frozen=True)
class Program:
    """``name``: the file's name. ``package``: its main package, as a folder of the source (``./cmd/a``) or an import path. ``extends``: see ``go.build``.

    ``runs_here``: this machine needs it, too.
    """

    name: str
    package: str = "."
    extends: str = ""
    runs_here: bool = False


@dataclass(frozen=True)
class Request:
    """``source``: the folder with go.mod and go.sum. ``cache``: ``_base.build_cache.cache_dir()``.

    ``symbols``: string variables to set in every program that has them (``example.org/app/build.Version``). ``{version}`` in a value stands for the version
    that go.mod has of the program's module. ``modules``: modules of go.mod whose files are wanted.
    ``foreign``: the architecture of images, if their programs would not run on this machine.
    """

    source: Path
    programs: tuple[Program, ...]
    cache: Path
    symbols: Mapping[str, str] = field(default_factory=dict)
    modules: tuple[str, ...] = ()
    foreign: str = ""


@dataclass(frozen=True)
class Compiled:
    """``path``: absolute path of the program. ``built``: whether this run compiled it, or would do so. ``seconds``: duration of that.

    ``here``: the path of the same program for this machine, with ``runs_here``.
    """

    path: str
    built: bool
    seconds: float
    here: str = ""


@dataclass(frozen=True)
class Result:
    programs: dict[str, Compiled]
    modules: dict[str, str] = field(default_factory=dict)

    @property
    def changed(self) -> bool:
        return any(program.built for program in self.programs.values())


def check(request: Request) -> None:
    """Raise ``InvalidInput`` for the first option that can't be right."""
    if not (request.source / "go.mod").is_file():
        raise InvalidInput(f"source: {request.source} has no go.mod; write the folder of a Go module")
    if not request.programs and not request.modules:
        raise InvalidInput("programs: the list is empty; name at least one program")
    for index, program in enumerate(request.programs):
        if not _NAME.fullmatch(program.name):
            raise InvalidInput(f"programs[{index}].name: {program.name!r} is not a file name; use letters, digits, '.', '_' and '-'")
        if not _is_package(program.package):
            raise InvalidInput(f"programs[{index}].package: {program.package!r} is not a Go package; write ./folder or an import path")
        if program.extends and not (_is_package(program.extends) and program.package.startswith(".")):
            raise InvalidInput(f"programs[{index}].extends: write the import path of a main package, and a folder of source as package")
    for index, module in enumerate(request.modules):
        if not _is_package(module):
            raise InvalidInput(f"modules[{index}]: {module!r} is not a Go module; write its path as in go.mod, without a version")
    repeated = [name for name, count in Counter(program.name for program in request.programs).items() if count > 1]
    if repeated:
        raise InvalidInput(f"programs: {repeated[0]!r} is there more than once; give each program its own name")
    for name, value in request.symbols.items():
        if not _SYMBOL.fullmatch(name):
            raise InvalidInput(f"symbols: {name!r} is not a variable; write its package and its name, such as example.org/app/build.Version")
        if re.search(r"""[\s'"]""", value):
            raise InvalidInput(f"symbols: the value of {name} contains blanks or quotes, which the Go linker does not accept; remove them")


def _is_package(path: str) -> bool:
    return bool(_PACKAGE.fullmatch(path)) and "..." not in path


def plan(request: Request, toolchain: go.Toolchain) -> dict[str, dict[str, str]]:
    """Return the inputs of each program, by its name. Its key in the cache depends on nothing else."""
    machine = f"linux/{request.foreign}" if request.foreign else platform.machine()
    shared = {"source": go.source_digest(request.source), "go": toolchain.version, "machine": machine}
    shared |= {f"symbol {name}": value for name, value in request.symbols.items()}
    return {program.name: {**shared, "package": f"{program.package} {program.extends}".strip()} for program in request.programs}


def ensure(request: Request, check_mode: bool, progress: Progress) -> Result:
    """Compile the programs that are not in the cache. In check mode, compile nothing and return the paths that they will have.

    Errors: ``InvalidInput``, ``Untrusted`` (Go has another hash), ``Unreachable`` (Go or modules can't be downloaded),
    ``CommandFailed`` with the compiler's output.
    """
    check(request)
    result = _ensure(request, check_mode, progress)
    needed_here = tuple(program for program in request.programs if program.runs_here)
    native = result
    if request.foreign and needed_here:
        native = _ensure(replace(request, programs=needed_here, modules=(), foreign=""), check_mode, progress)
    programs = dict(result.programs)
    for name in (program.name for program in needed_here):
        for_image, for_machine = result.programs[name], native.programs[name]
        programs[name] = replace(for_image, here=for_machine.path, built=for_image.built or for_machine.built)
    return replace(result, programs=programs)


def _ensure(request: Request, check_mode: bool, progress: Progress) -> Result:
    toolchain = go.find(request.cache)
    if request.foreign:
        toolchain = go.for_images(toolchain, request.foreign)
    wanted = plan(request, toolchain)
    if check_mode:
        return Result({name: _expected(request.cache, name, inputs) for name, inputs in wanted.items()})
    ticker = Ticker(progress)
    compiled = {program.name: _compile(request, program, wanted[program.name], toolchain, ticker) for program in request.programs}
    return Result(compiled, {module: _downloaded(request.source, module, toolchain, ticker) for module in request.modules})


def _downloaded(source: Path, module: str, toolchain: go.Toolchain, ticker: Ticker) -> str:
    with ticker.during(f"downloading {module}"):
        return str(go.module_folder(toolchain, source, module))


def _expected(cache: Path, name: str, inputs: Mapping[str, str]) -> Compiled:
    path = build_cache.place(cache / _FOLDER, name, inputs) / name
    return Compiled(str(path), not path.exists(), 0.0)


def _compile(request: Request, program: Program, inputs: Mapping[str, str], toolchain: go.Toolchain, ticker: Ticker) -> Compiled:
    def build(folder: Path, log: Path) -> None:
        version = go.program_version(toolchain, request.source, program.extends or program.package)
        symbols = {name: value.replace(_VERSION, version) for name, value in request.symbols.items()}
        go.build(toolchain, request.source, program.package, folder / program.name, log=log, symbols=symbols, extends=program.extends)

    made = build_cache.ensure_shown(request.cache / _FOLDER, program.name, inputs, build, ticker, f"compiling {program.name}")
    return Compiled(str(made.path / program.name), made.built, made.seconds)

# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Build programs with the Go toolchain, and read files from Go modules.

The toolchain downloads modules itself (go.mod and go.sum pin versions and content). Modules and build cache are in this project's cache, so that the
user's own stay unchanged and a second clone compiles nothing again.
"""

from __future__ import annotations

import hashlib
import json
import re
import shutil
import tempfile
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import contextmanager
from dataclasses import dataclass, replace
from functools import cached_property
from pathlib import Path

from ansible_collections.slipway.platform.plugins.module_utils._base import command
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import CommandFailed, InvalidInput, Unreachable
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import read_json
from ansible_collections.slipway.platform.plugins.module_utils._clients.downloads.pins import GO_VERSION
from ansible_collections.slipway.platform.plugins.module_utils._images.go.toolchain import ENVIRONMENT, locate

_COMPILE_DEADLINE = 3600.0
_DOWNLOAD_DEADLINE = 900.0
_EXTENSION = "extension"  # the build tag of files that compile only with those of another package
_LOCAL_MODULE = re.compile(r"^(?!\s*//).*=>\s*(\.\./\S*)", re.MULTILINE)

# Kubernetes has much code that seldom runs. Without inlining, the compiler needs a third less time for it.
_NOT_INLINED = ("k8s.io/api", "k8s.io/client-go", "k8s.io/kubectl", "k8s.io/kubernetes")
FLAGS = ("-trimpath", "-gcflags=all=-dwarf=false", *(f"-gcflags={module}/...=-dwarf=false -l" for module in _NOT_INLINED))
"""Builds share compiled packages only if they have the same flags. The linker would drop the tables for debuggers (DWARF) anyway."""


@dataclass(frozen=True)
class Toolchain:
    """A go program and its environment. ``version``: as printed by ``go version`` (go1.26.8). ``locate`` returns the program's path."""

    locate: Callable[[], str]
    version: str
    env: Mapping[str, str]

    @cached_property
    def go(self) -> str:
        """The path of the program. The first use may download it."""
        return self.locate()


def for_images(toolchain: Toolchain, architecture: str) -> Toolchain:
    """Return the toolchain that compiles for Linux on an architecture."""
    return replace(toolchain, env={**toolchain.env, "GOOS": "linux", "GOARCH": architecture})


def find(cache: Path) -> Toolchain:
    """Return the pinned toolchain, without downloading or starting it. ``cache`` is ``_base.build_cache.cache_dir()``."""
    env = {
        "GOMODCACHE": str(cache / "go" / "mod"),
        "GOCACHE": str(cache / "go" / "build"),
        **ENVIRONMENT,
        "GOFLAGS": "-buildvcs=false",
        "GOWORK": "off",
        "CGO_ENABLED": "0",
        # The compiler collects its garbage less often, as long as it is small.
        "GOGC": "400",
        "GOMEMLIMIT": "3GiB",
    }
    return Toolchain(lambda: locate(cache), GO_VERSION, env)


def source_digest(source: Path) -> str:
    """Return the SHA-256 (hex) of the names and contents of a build's source files, without tests.

    This includes the folders that its go.mod puts in place of modules (``replace ... => ../folder``).
    """
    pins = source / "go.mod"
    replacements = _LOCAL_MODULE.findall(pins.read_text()) if pins.is_file() else []
    digest = hashlib.sha256()
    for folder in (source, *(source / replacement for replacement in replacements)):
        for path in sorted(path for path in folder.rglob("*") if path.is_file() and not path.name.endswith("_test.go")):
            digest.update(f"{path.relative_to(source)}\0".encode() + hashlib.sha256(path.read_bytes()).digest())
    return digest.hexdigest()


def module_folder(toolchain: Toolchain, pins: Path, module: str) -> Path:
    """Return the folder of a module at the version in ``pins``/go.mod, and download it if necessary."""
    argv = [toolchain.go, "mod", "download", "-json", module]
    try:
        done = command.run(argv, deadline=_DOWNLOAD_DEADLINE, env=toolchain.env, cwd=pins)
    except CommandFailed as error:
        raise _no_modules(module, error) from error
    return Path(read_json(done.stdout, "the output of go mod download")["Dir"])


def download(toolchain: Toolchain, source: Path, log: Path) -> None:
    """Download all modules for a build of ``source``, so that the compiler does not wait for them."""
    try:
        command.run([toolchain.go, "mod", "download"], deadline=_DOWNLOAD_DEADLINE, env=toolchain.env, cwd=source, log=log)
    except CommandFailed as error:
        raise _no_modules(source.name, error) from error


def _no_modules(what: str, error: CommandFailed) -> Unreachable:
    advice = "check that this machine reaches a Go module proxy (go env GOPROXY)"
    return Unreachable(f"the Go modules of {what} could not be downloaded; {advice}\n{error.message}", **error.facts)


def build(
    toolchain: Toolchain, source: Path, package: str, target: Path, *, log: Path, symbols: Mapping[str, str] | None = None, tags: str = "", extends: str = ""
) -> None:
    """Compile ``package`` (a path in the module ``source``) into the file ``target``.

    The same source gives the same bytes (-trimpath); ``symbols`` are set with -X. The compiler runs with low priority.
    ``extends``: a main package of another module, whose files are compiled with those of the folder ``package``.
    """
    flags = " ".join(["-s", "-w", *(f"-X {name}={value}" for name, value in (symbols or {}).items())])
    with _download_errors(package), tempfile.NamedTemporaryFile("w", suffix=".json") as overlay:
        overlay.write(json.dumps({"Replace": _borrowed(toolchain, source, package, extends) if extends else {}}))
        overlay.flush()
        chosen = [f"-tags={tags},{_EXTENSION}", f"-overlay={overlay.name}"] if extends else [f"-tags={tags}"]
        argv = [toolchain.go, "build", *FLAGS, *chosen, f"-ldflags={flags}", "-o", str(target), package]
        command.run(niced(argv), deadline=_COMPILE_DEADLINE, env=toolchain.env, cwd=source, log=log)


def _borrowed(toolchain: Toolchain, source: Path, package: str, extends: str) -> dict[str, str]:
    """Return the files of ``extends`` that the folder ``package`` lacks, by the paths that they would have there. Go can't import a main package."""
    listed = command.run([toolchain.go, "list", "-json=Dir,GoFiles,EmbedFiles", extends], deadline=_DOWNLOAD_DEADLINE, env=toolchain.env, cwd=source)
    found, folder = read_json(listed.stdout, "the output of go list"), (source / package).resolve()
    return {str(folder / name): f"{found['Dir']}/{name}" for name in (*found["GoFiles"], *found.get("EmbedFiles", ())) if not (folder / name).exists()}


def program_version(toolchain: Toolchain, source: Path, package: str) -> str:
    """Return the version of the module that contains the program ``package``, as in ``source``/go.mod. It is empty for packages of ``source`` itself."""
    argv = [toolchain.go, "list", "-f", "{{.Name}} {{with .Module}}{{.Version}}{{end}}", package]
    with _download_errors(package):
        name, _, version = command.run(argv, deadline=_DOWNLOAD_DEADLINE, env=toolchain.env, cwd=source).stdout.strip().partition(" ")
    if name != "main":
        raise InvalidInput(f"the Go package {package} is a library (package {name}); name a package main, which can be compiled into a program")
    return version


@contextmanager
def _download_errors(package: str) -> Iterator[None]:
    """Distinguish a module that could not be downloaded from other errors of the Go toolchain.

    The compiler's own errors contain files and lines, the others a URL.
    """
    try:
        yield
    except CommandFailed as error:
        if re.search(r': (?:Get|reading) "?https?://', error.message) is None:
            raise
        raise _no_modules(package, error) from error


def niced(argv: Sequence[str], which: Callable[[str], str | None] = shutil.which) -> list[str]:
    """Return the command with a lower priority if the machine has nice(1)."""
    nice = which("nice")
    return [nice, *argv] if nice else list(argv)

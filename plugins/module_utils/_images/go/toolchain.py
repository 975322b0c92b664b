# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Get the pinned Go from its makers' module golang.org/toolchain, without another Go (https://go.dev/doc/toolchain#download)."""

from __future__ import annotations

import base64
import hashlib
import os
import re
import shutil
import zipfile
from collections.abc import Mapping
from pathlib import Path

from ansible_collections.slipway.platform.plugins.module_utils._base import build_cache, command, platforms
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Denied, Missing, NotFound, Unreachable
from ansible_collections.slipway.platform.plugins.module_utils._clients.downloads import download, pins
from ansible_collections.slipway.platform.plugins.module_utils._clients.http import urls

# Go's own default for GOPROXY. It is written in the toolchain, which is not here yet.
_DEFAULT_PROXY = "https://proxy.golang.org"
_MODULE = "golang.org/toolchain"
_ADVICE = f"set GOPROXY to a Go module proxy that has {_MODULE}, or put {pins.GO_VERSION} on PATH"

ENVIRONMENT = {"GOTOOLCHAIN": "local", "GOROOT": ""}
"""Keeps a go program from using the files of another version."""


def locate(cache: Path) -> str:
    """Return the path of the pinned go program: in the cache, else on PATH, else after its download."""
    for entry in re.split("[,|]", os.environ.get("GOPROXY", "")):
        if "@" in entry and "://" in entry:  # Go would quote a malformed password
            download.base_url(entry.strip(), "GOPROXY")
    host = f"{platforms.system()}-{platforms.architecture()}"
    inputs = {"go": pins.GO_VERSION, "sum": pins.GO_SUMS.get(host, "")}
    if not build_cache.place(cache / "go", "toolchain", inputs).is_dir() and (installed := _on_path()):
        return installed
    if host not in pins.GO_SUMS:
        raise Missing(f"no Go is pinned for {platforms.of_this_machine()}; put {pins.GO_VERSION} on PATH", program="go")
    return str(build_cache.ensure(cache / "go", "toolchain", inputs, lambda folder, _log: _install(host, folder)).path / "bin" / "go")


def proxies(environ: Mapping[str, str]) -> list[str]:
    """Return the URLs in GOPROXY, which is a variable or a line that ``go env -w`` wrote. Like Go, ignore all after direct or off."""
    found = []
    for entry in filter(None, (each.strip() for each in re.split("[,|]", environ.get("GOPROXY") or _written_proxy(environ) or _DEFAULT_PROXY))):
        if entry in ("direct", "off"):
            break
        found.append(download.base_url(entry if "://" in entry else f"https://{entry}", "GOPROXY"))
    return found


def module_sum(archive: zipfile.ZipFile) -> str:
    """Return the hash that go.sum would have. It covers names and contents only, so a proxy may compress the files in its own way."""
    lines = "".join(f"{hashlib.sha256(archive.read(each)).hexdigest()}  {each.filename}\n" for each in sorted(archive.infolist(), key=lambda e: e.filename))
    return f"h1:{base64.b64encode(hashlib.sha256(lines.encode()).digest()).decode()}"


def _on_path() -> str | None:
    program = shutil.which("go")
    if program and command.run([program, "env", "GOVERSION"], deadline=60, env=ENVIRONMENT, check=False).stdout.strip() == pins.GO_VERSION:
        return program
    return None


def _written_proxy(environ: Mapping[str, str]) -> str:
    settings = Path(environ.get("GOENV") or Path(environ.get("XDG_CONFIG_HOME") or Path(environ.get("HOME", "/root")) / ".config") / "go" / "env")
    written = re.findall("^GOPROXY=(.*)$", settings.read_text(errors="replace"), re.MULTILINE) if settings.is_file() else []
    return written[-1] if written else ""


def _install(host: str, folder: Path) -> None:
    version, target = f"v0.0.1-{pins.GO_VERSION}.{host}", folder / "module.zip"
    with download.advised(pins.GO_VERSION, _ADVICE):
        url = _download(version, target)
        try:
            with zipfile.ZipFile(target) as archive:
                download.check(url, module_sum(archive), pins.GO_SUMS[host])
                _unpack(archive, f"{_MODULE}@{version}", folder)
        except zipfile.BadZipFile as error:
            raise Unreachable(f"{urls.shown(url)} is not a module: {error}") from error
    target.unlink()


def _download(version: str, target: Path) -> str:
    """Ask one proxy after the other, and return the URL that answered."""
    failures = []
    for proxy in proxies(os.environ):
        url = f"{proxy}/{_MODULE}/@v/{version}.zip"
        try:
            download.save(url, target)
        except (Denied, NotFound, Unreachable) as error:
            failures.append(error.message)
        else:
            return url
    raise Unreachable("\n".join(failures) or "GOPROXY names no proxy")


def _unpack(archive: zipfile.ZipFile, root: str, folder: Path) -> None:
    """Restore what a module can't contain: executable bits, and further files named go.mod."""
    for name in archive.namelist():
        if name.endswith("_test.go") or "/testdata/" in name:  # Go's own tests are half of the files
            continue
        inside = Path(name).relative_to(root)
        path = folder / (inside.with_name("go.mod") if inside.name == "_go.mod" else inside)
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_bytes(archive.read(name))
        if inside.is_relative_to("bin") or inside.is_relative_to("pkg/tool"):
            path.chmod(0o755)

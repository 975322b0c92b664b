# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Run Helm or Kustomize on a copy of a team's files, with no cluster, plugin or other program."""

from __future__ import annotations

import hashlib
import json
import os
import tempfile
import time
from collections.abc import Callable, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path

from ansible_collections.slipway.platform.plugins.module_utils._base import build_cache, command, files
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import CommandFailed
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import (
    KEPT,
    RENDERED,
    RENDERING_MEMORY,
    RENDERING_SECONDS,
    Unreadable,
    read_file,
    read_json,
    size_text,
)
from ansible_collections.slipway.platform.plugins.module_utils._base.ticker import Ticker
from ansible_collections.slipway.platform.plugins.module_utils._clients.downloads import fetch
from ansible_collections.slipway.platform.plugins.module_utils._delivery.manifests.objects import Finding, Refused
from ansible_collections.slipway.platform.plugins.module_utils._delivery.manifests.tree import steps_up

_LIMITED = f'ulimit -d {RENDERING_MEMORY.most * 1024}; exec "$@"'


def find(name: str) -> str:
    return str(fetch.pinned_or_installed(name, build_cache.cache_dir(), Ticker(lambda _line: None)))


def reason(said: str) -> str:
    """Return the error of a program in one line; empty if it has named none."""
    error = said.partition("Error: ")[2].partition("\n\nUse --debug")[0]
    return " ".join(error.split())[:1000]


@dataclass(frozen=True)
class Program:
    """``contents``: the files that it sees. ``file``: the one to name in an error.

    ``case``: gives a command a further place in the cache, for another version of the files.
    """

    name: str
    contents: Mapping[str, bytes]
    file: str
    sleep: Callable[[float], None] = time.sleep
    case: str = ""

    def run(self, arguments: Sequence[str], zone: str = "UTC", delay: float = 0.0) -> str:
        """Return the output, or raise ``Refused``. ``delay``: the seconds to wait, unless the result is known.

        Several steps of a run need the same objects, so the last result of each command is cached.
        """
        argv = [find(self.name), *arguments]
        slot = build_cache.cache_dir() / "rendered" / build_cache.key_of({"command": repr([argv, zone, self.case])})
        key = build_cache.key_of({path: hashlib.sha256(each).hexdigest() for path, each in self.contents.items()})
        if (result := _cached(slot, key)) is None:
            self.sleep(delay)
            result = self._result(argv, zone)
            with suppress(OSError):  # the cache may be read-only
                files.make_private_folder(slot.parent)
                files.write(slot, json.dumps({key: result}))
        output, error = result
        if error:
            raise Refused(Finding(self.file, "", f"{self.name} fails: {error}", _advice(error)))
        return output

    def _result(self, argv: Sequence[str], zone: str) -> tuple[str, str]:
        """Return the output and the error. Raise ``Refused`` for a failure that may not come again."""
        with tempfile.TemporaryDirectory(prefix="slipway-manifests-") as temporary:
            home = Path(temporary).resolve()
            folder = home.joinpath("files", *[".service"] * max(map(steps_up, self.contents)))
            self._copy_to(folder)
            variables = {**dict.fromkeys(("HOME", "PATH", "KUBECONFIG"), str(home / "nothing")), "TZ": zone}
            limited, seconds = ["/bin/sh", "-c", _LIMITED, self.name, *argv], RENDERING_SECONDS.most
            try:
                done = command.run(limited, deadline=seconds, env=variables, cwd=folder, check=False, inherit=False)
            except CommandFailed:
                raise self._refused(f"did not finish within {seconds} s", RENDERING_SECONDS.advice) from None
        if len(done.stdout) > RENDERED.size:
            raise self._refused(f"writes more than {size_text(RENDERED.size)}", RENDERED.advice)
        if not done.status:
            return done.stdout, ""
        if error := reason(done.stderr.replace(f"{folder}/", "").replace(f"{home}/files/", "")):
            return "", error
        raise self._refused(f"fails: it has crashed, or needs more than {RENDERING_MEMORY.most} MiB of memory", "")

    def _copy_to(self, folder: Path) -> None:
        folder.mkdir(parents=True)
        for path, content in self.contents.items():
            target = Path(os.path.normpath(folder / path))
            target.parent.mkdir(parents=True, exist_ok=True)
            target.write_bytes(content)

    def _refused(self, message: str, hint: str) -> Refused:
        return Refused(Finding(self.file, "", f"{self.name} {message}", hint))


def _cached(slot: Path, key: str) -> tuple[str, str] | None:
    with suppress(OSError, Unreadable, KeyError):
        output, error = read_json(read_file(slot, KEPT), str(slot), KEPT)[key]
        return output, error
    return None


def _advice(error: str) -> str:
    if "execution error at" in error:  # the functions required and fail
        any_value = "any value will do for the tag of the service's image, and for an object that you omit"
        return f"set the value in a file under `values` in score.yaml; {any_value}"
    if "requires kubeVersion" in error:
        return 'write the version of your clusters below `manifests` in score.yaml, as in kubernetes: "1.33"'
    return ""

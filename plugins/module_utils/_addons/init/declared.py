# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The result of reading a file that describes production: services as Compose has them, and what those can't say."""

from __future__ import annotations

import re
from collections.abc import Mapping
from dataclasses import dataclass, field

from ansible_collections.slipway.platform.plugins.module_utils._addons.init import passwords
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.draft import Data, Note, label
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.entry import Entry
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.folder import Word, joined, leaves
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.passwords import MARK, mark, unmarked
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.questions import Answer, Question, Topic

BY_GATEWAY = "the gateway ends TLS, and spreads the requests"
NO_BUILDPACKS = "the image is built from a Containerfile"
_A_PROCESS = "add metadata.slipway.processes: {NAME: {command: [PROGRAM]}}"
BY_FOLDER = "the service is named after its folder"
PRIMARY = "x-primary"
"""The key of the service that a file declares to be the front."""
_OF_THE_GATEWAY = ("host", "x-forwarded-proto")
"""A probe sends these headers as the gateway does."""


@dataclass(frozen=True)
class Need:
    """A resource that the program needs. ``variables``: the output for each variable that leads to it."""

    type: str
    where: str
    variables: Mapping[str, str] = field(default_factory=dict)
    extensions: tuple[str, ...] = ()


@dataclass(frozen=True)
class Scale:
    """The number and the memory of a Procfile's process."""

    replicas: int | None
    memory: str


@dataclass
class Declared:
    """``services``, ``configs``: as in a compose file. ``additions``: keys for a service that other files describe.

    ``serves``: it gets requests, though no port is named. ``hosts``: its public names until now.
    ``secrets``, ``generated``: the variables that people set in secret, and those that get a random value.
    ``kept``: the services that run as they are, whatever their image. ``gone``: the network of each private host.
    ``guards``: signs that not everybody reached the program.
    """

    files: list[str] = field(default_factory=list)
    services: dict[str, Data] = field(default_factory=dict)
    configs: Data = field(default_factory=dict)
    additions: Data = field(default_factory=dict)
    serves: bool = False
    hosts: set[str] = field(default_factory=set)
    kept: list[str] = field(default_factory=list)
    gone: dict[str, str] = field(default_factory=dict)
    secrets: set[str] = field(default_factory=set)
    generated: set[str] = field(default_factory=set)
    needs: list[Need] = field(default_factory=list)
    scales: dict[Word, Scale] = field(default_factory=dict)
    jobs: list[tuple[Word, Word]] = field(default_factory=list)
    migration: str = ""
    tests: str = ""
    notes: list[Note] = field(default_factory=list)
    questions: list[Question] = field(default_factory=list)
    guards: list[str] = field(default_factory=list)

    @property
    def lasting(self) -> set[str]:
        """The names of the processes that the platform kept running."""
        scaled = [name for name, scale in self.scales.items() if scale.replicas]
        return {label(name, 20) for name in (*self.services, *scaled)}

    def ask_for_process(self, name: str, evidence: str, do: str = _A_PROCESS) -> None:
        """Ask about a process that is declared, but not carried over."""
        answers = (Answer("Yes", do=do), Answer("No"))
        text = unmarked(f"Must {name} run in production?")
        self.questions.append(Question(Topic.PROCESSES, text, unmarked(evidence), answers))


def unknown(name: str) -> str:
    """Return the value of a variable that no file has."""
    return mark(re.sub(r"\W", "_", name))


def path_in(entry: Entry, is_rooted: bool = False) -> Word:
    """Take a path that counts from the application's folder. ``is_rooted``: so does one with a leading slash."""
    if entry.is_computed:
        raise entry.wrong("the path itself, since init runs no template")
    written = entry.text().replace("\\", "/")
    path = joined(".", written.lstrip("/") if is_rooted else written)
    if leaves(path) or "://" in entry.text():
        raise entry.wrong("a path inside the application's folder")
    return Word(path, entry.where)


def request(check: Entry, port: int | None, default_path: str = "/") -> Data:
    """Take the path and the headers of a check, and return them as a healthcheck. Without a port, the first counts."""
    path = "" if check["path"].is_computed else check["path"].text()
    probe: Data = {"path": "/" + (path or default_path).removeprefix("/"), "port": port}
    headers = check["headers"].named() if check["headers"].is_map else {}
    for name in [name for name in headers if name.lower() in _OF_THE_GATEWAY]:
        headers.pop(name).take()
    harmless = {name: entry for name, entry in headers.items() if not _is_login(name, str(entry.value))}
    if harmless:
        probe["httpHeaders"] = [{"name": name, "value": entry.text()} for name, entry in harmless.items()]
    return {"request": probe}


def _is_login(name: str, value: str) -> bool:
    return name.lower() in ("authorization", "cookie") or passwords.is_named(name, value) or bool(MARK.search(value))

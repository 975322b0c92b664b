# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A service while it is described, and the notes about all that did not get into it."""

from __future__ import annotations

import re
import shlex
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field, replace
from typing import Any, TypeVar

from ansible_collections.slipway.platform.plugins.module_utils._addons.init.choices import Choices
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.dockerfile import Image
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.folder import Folder
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.passwords import Passwords
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.source import Source
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._base.slugs import slug
from ansible_collections.slipway.platform.plugins.module_utils._delivery.manifests.objects import below
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.questions import Answer, Question, Topic
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.validate import FILE_NAME

Data = dict[str, Any]
_Meant = TypeVar("_Meant")
CONTAINER = ("containers", "web")
SLIPWAY = ("metadata", "slipway")
REPEAT = "remove score.yaml, and repeat init with"
TARGET_PORT = ("service", "ports", "http")
_OF_DEVELOPERS = re.compile(r"(?i)(?<![a-z])(?:dev|development|local|test|tests|testing|ci|e2e)(?![a-z])")
_OURS = ("dns", "web", "env", "login")


def label(text: str, most: int = 30) -> str:
    """Return a name that Kubernetes takes. It leaves room for a second one: `shop-worker`."""
    name = slug(text)
    return (name if len(name) > 1 and name[0].isalpha() else f"app-{name}")[:most].strip("-")


def is_for_developers(name: str) -> bool:
    return bool(_OF_DEVELOPERS.search(name))


def route_to(port: str) -> Data:
    return {"dns": {"type": "dns"}, "web": {"type": "route", "params": {"host": "${resources.dns.host}", "port": port}}}


def lines(at: tuple[str, ...], value: Any) -> Data:
    """Return the part of score.yaml that has ``value`` below these keys, for an answer."""
    return {at[0]: lines(at[1:], value) if at[1:] else value}


@dataclass(frozen=True)
class Note:
    """``instead``: the line to write. ``matters``: the service may not work without it."""

    where: str
    what: str
    why: str
    instead: str = ""
    matters: bool = False


@dataclass(frozen=True)
class Guess:
    """``at``: the keys that lead to the line in score.yaml. ``why``: completes "guess: ..."."""

    at: tuple[str, ...]
    what: str
    why: str


@dataclass(eq=False)
class Server:
    """A service of the compose file that becomes a resource. ``settings``: its variables, to recognise them.

    ``origin``: what asks for one that is no such service.
    """

    name: str
    type: str
    hosts: set[str] = field(default_factory=set)
    more: Data = field(default_factory=dict)
    settings: dict[str, str] = field(default_factory=dict, repr=False)
    secrets: tuple[str, ...] = ()
    origin: str = "the source"


@dataclass
class Project:
    """All that the services of an application share. ``peers``: each service by its host names.

    ``absent``: the same for those of the compose file that are left out. ``secrets``: the variables that a file
    declares to be secret. ``tests``: the command for the tests, if a file names one. ``published``: the ready-made
    images of the folder's own program. ``guards``: signs in the files of Kamal that not everybody reached it.
    ``used``: the Dockerfiles and manifests that the services use.
    """

    folder: Folder
    choices: Choices = field(default_factory=Choices)
    used: set[str] = field(default_factory=set)
    hidden: Passwords = field(default_factory=Passwords)
    notes: list[Note] = field(default_factory=list)
    servers: list[Server] = field(default_factory=list)
    peers: dict[str, Draft] = field(default_factory=dict)
    absent: dict[str, str] = field(default_factory=dict)
    secrets: set[str] = field(default_factory=set)
    tests: str = ""
    published: set[str] = field(default_factory=set)
    guards: list[str] = field(default_factory=list)

    def command(self, **options: Any) -> str:
        """Return the command of this run, with further options."""
        return replace(self.choices, **options).command(self.folder.root)

    def choose(self, doubt: str, by_command: Mapping[str, _Meant], is_sure: bool = True, at: str = ".") -> _Meant:
        """Return the only candidate, or list the command for each. A score.yaml in ``at`` has made the choice."""
        if (is_sure and len(by_command) == 1) or self.folder.first(at, FILE_NAME):
            return next(iter(by_command.values()))
        raise InvalidInput("\n  ".join([f"nothing is written: {doubt}. Choose by a command:", *by_command]))

    def for_workloads(self, option: str, *names: str) -> str:
        """Return the advice to keep or skip them."""
        listed = ",".join(dict.fromkeys([*getattr(self.choices, option), *names]))
        return f"{REPEAT} --manifests {shlex.quote(self.choices.manifests)} --{option} {listed}"

    def pass_over(self, paths: Sequence[str], why: str, option: str, matters: bool = True) -> None:
        self.notes += [Note("", path, why, f"to use it, {REPEAT} {option}", matters) for path in paths]


@dataclass(eq=False)
class Draft:
    """``folder``: that of score.yaml. ``ours``: `metadata.slipway`. ``item``: further keys for the inventory.

    ``listens``: its ports; the first gets the route. ``published``: those on the developer's machine.
    ``own``: the resource of each secret that people set. ``files``: further ones to write, by path.
    ``answers``: those that a person gave in the terminal. ``given``: all variables of the image and of the files.
    ``ports``: `service.ports`, if the team's manifests name them. ``awaits_changes``: the first check refuses those.
    ``lasting``: the processes that a file keeps running.
    """

    project: Project = field(repr=False)
    name: str
    folder: str
    source: Source
    image: Image = field(default_factory=Image)
    container: Data = field(default_factory=lambda: {"image": "."})
    variables: dict[str, str] = field(default_factory=dict)
    given: dict[str, str] = field(default_factory=dict, repr=False)
    annotations: dict[str, str] = field(default_factory=dict)
    ours: Data = field(default_factory=dict)
    resources: Data = field(default_factory=dict)
    item: Data = field(default_factory=dict)
    listens: list[tuple[int, str]] = field(default_factory=list)
    published: list[str] = field(default_factory=list)
    routed: bool = False
    called: bool = False
    own: dict[str, str] = field(default_factory=dict)
    files: dict[str, str] = field(default_factory=dict)
    questions: list[Question] = field(default_factory=list)
    guesses: list[Guess] = field(default_factory=list)
    answers: list[Answer] = field(default_factory=list)
    container_name: str = CONTAINER[1]
    ports: Data = field(default_factory=dict)
    awaits_changes: bool = False
    lasting: set[str] = field(default_factory=set)
    _names: dict[tuple[str, str], str] = field(default_factory=dict)

    def note(self, where: str, what: str, why: str, instead: str = "") -> None:
        self.project.notes.append(Note(where, what, why, instead))

    def ask(self, where: str, what: str, why: str, instead: str = "") -> None:
        self.project.notes.append(Note(where or self.name, what, why, instead, matters=True))

    def question(self, topic: Topic, text: str, evidence: str, *answers: Answer) -> None:
        """Leave a question in score.yaml. No environment with a policy takes the service until it is answered."""
        if all(asked.text != text for asked in self.questions):
            self.questions.append(Question(topic, text, evidence, answers))

    def guess(self, at: tuple[str, ...], what: str, why: str) -> None:
        """Mark a line of score.yaml, in the file and in the output. A wrong guess must fail loudly; else ask."""
        if all(marked.at != at for marked in self.guesses):
            self.guesses.append(Guess(at, what, why))

    def lines_of_variable(self, name: str, value: str) -> Data:
        return lines(("containers", self.container_name, "variables", name), value)

    def may_have(self, *keys: str) -> bool:
        """Tell whether `metadata.slipway` has one of these keys, or gets it by an answer."""
        added = [below(answer.lines, *SLIPWAY) for question in self.questions for answer in question.answers]
        return any(key in settings for settings in (self.ours, *added) for key in keys)

    def is_set(self, variable: str) -> bool:
        return variable in self.variables or variable in self.given

    def is_for_production(self, where: str) -> bool:
        """Tell whether production reads a file. It reads one for development only if its settings name it."""
        file = where.rpartition(":")[0]
        if not is_for_developers(file):
            return True
        module = ".".join(file.removesuffix(".py").split("/")[-2:])
        chosen = (self.given | self.variables).get("DJANGO_SETTINGS_MODULE")
        entries = [text for name, text in self.source.code.items() if name.endswith(("wsgi.py", "asgi.py"))]
        return module in (chosen or " ".join(entries))

    def has(self, *types: str) -> bool:
        return any(resource["type"] in types for resource in self.resources.values())

    def resource(self, wanted: str, declaration: Data) -> str:
        """Declare a resource once, and return its name."""
        key = (wanted, declaration["type"])
        if key not in self._names:
            name = label(wanted, 60 if declaration["type"] == "secret" else 20)
            if len(f"{self.name}-{name}") > 63:  # the name of its Secret, perhaps with a number at its end
                name = label(wanted, 59 - len(self.name))
            free = (f"{name}-{number}" if number > 1 else name for number in range(1, len(self.resources) + 3))
            self._names[key] = next(each for each in free if each not in (*self.resources, *_OURS))
            self.resources[self._names[key]] = declaration
        return self._names[key]

    def output(self, server: Server, output: str) -> str:
        return f"${{resources.{self.use(server)}.{output}}}"

    def use(self, server: Server) -> str:
        server.more["type"] = server.type  # the same object for all services, which may come to share it
        return self.resource(server.name, server.more)

    def uses(self, server: Server) -> bool:
        return (server.name, server.type) in self._names

    def secret(self, name: str) -> str:
        """Return the placeholder of a secret that people set."""
        self.own[name] = self.resource(name, {"type": "secret", "class": "own"})
        return f"${{resources.{self.own[name]}.value}}"

    def call(self, peer: Draft, port: int = 0) -> str:
        """Return the host of a service, or of this one."""
        peer.called = True
        if (port or not peer.listens) and (port or 80, "TCP") not in peer.listens:
            peer.listens.append((port or 80, "TCP"))
        if peer is self:
            return self.name
        return f"${{resources.{self.resource(peer.name, {'type': 'service', 'params': {'workload': peer.name}})}.host}}"

# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Format commands and paths for hints, so that users can run them in the folder in which they started Ansible."""

from __future__ import annotations

import json
import os
import re
import shlex
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, replace
from pathlib import Path

from ansible_collections.slipway.platform.plugins.module_utils._base import own_playbooks
from ansible_collections.slipway.platform.plugins.module_utils._base.verbs import FLAGS, flags, spelled, spelled_variable

SCRIPT = "_SLIPWAY_SCRIPT"
"""This environment variable has the path by which a person in another folder called ./slipway."""
VERBS = "_SLIPWAY_VERBS"
"""./slipway, make and the pipelines set this environment variable. Without it, a person has typed ansible-playbook."""
_INSTALLED = ("ansible_collections", "slipway", "platform")
# Backticks mark a playbook that a message tells to run in this environment, with its options.
_NAMED = re.compile(r"`(?:playbooks/)?(?P<playbook>[a-z]+)\.yml(?P<options>(?: (?:--tags |-e \w+=)[\w,-]+)*)`")
_BARE = re.compile(r"-e (?P<variable>[a-z_]+)=(?P<value><[^>]*>|\.\.\.|[^\s,;)`]*[^\s,;)`.])")
_WHOLE_COMMAND = re.compile(r"ansible-playbook |slipway\.platform\.\w+ |\.yml(?: -\S+ \S+)* \Z")


def command(cli_prefix: str, start: str, playbook: str, variables: Mapping[str, object]) -> str:
    """Return the verb after ``cli_prefix`` that runs a playbook with these variables. Without a prefix or such a verb, add them to ``start``, its own command.

    None and "" set nothing, and a list is joined by commas. The variables check, diff, verbose and tags are the options of ansible-playbook.
    """
    texts = {name: text for name, value in variables.items() if (text := _text(value)) and not (name in FLAGS and value is False)}
    if cli_prefix and (words := spelled(playbook, texts)):
        return f"{cli_prefix} {shlex.join(words)}"
    extra = [word for name, text in texts.items() if name not in FLAGS for word in ("-e", _assignment(name, text))]
    return " ".join([start, *map(shlex.quote, [*extra, *flags(texts)])])


def with_verbs(message: str, cli_prefix: str, start: Callable[[str], str] | None = None) -> str:
    """Replace the playbooks that a message has in backticks by their verbs. Modules name playbooks, because they also run in other people's plays.

    ``start``: without a prefix, it returns the call of ansible-playbook for a playbook.
    """

    def verb(found: re.Match[str]) -> str:
        variables = {name or "tags": value for name, value in re.findall(r"(?:--tags |-e (\w+)=)(\S+)", found["options"])}
        if not spelled(found["playbook"], variables):
            return found[0]
        call = start(found["playbook"]) if start else ""
        return command(cli_prefix, call, found["playbook"], variables)

    return _NAMED.sub(verb, message) if (cli_prefix or start) and ".yml" in message else message


def with_options(message: str, cli_prefix: str, playbook: str, names_verb: bool = False) -> str:
    """Replace each ``-e name=value`` that a message advises for the running playbook by the option of its verb.

    ``names_verb``: the person has typed another verb, such as ship, which lacks these options.
    """

    def option(found: re.Match[str]) -> str:
        verb, words = spelled_variable(playbook, found["variable"], found["value"])
        if not verb or _WHOLE_COMMAND.search(message[: found.start()]):
            return found[0]
        if not words:
            return f"{cli_prefix} {verb} {found['value']}"
        return " ".join([*words, *([f"(an option of {cli_prefix} {verb})"] if names_verb else [])])

    return _BARE.sub(option, message) if cli_prefix else message


def as_typed(message: str) -> str:
    """Name ./slipway as the person called it. Use it only for the terminal: reports and state keep the usual name."""
    typed = os.environ.get(SCRIPT)
    return re.sub(r"(?<![\w./])\./slipway(?= )", lambda _: shlex.quote(typed), message) if typed else message


def _text(value: object) -> str:
    if isinstance(value, list | tuple):
        return ",".join(map(str, value))
    return "" if value is None else str(value).lower() if isinstance(value, bool) else str(value)


def _assignment(name: str, text: str) -> str:
    """Ansible cuts `name=text` at spaces, reads its quotes and escapes, and evaluates it as a template. Only marked JSON keeps any text as it is."""
    if re.search(r"""["'\\{}]|#jinja2""", text) or not text.isprintable():
        return json.dumps({name: {"__ansible_unsafe": text}})
    return f'{name}="{text}"' if " " in text else f"{name}={text}"


@dataclass(frozen=True)
class Started:
    """The start of a run. ``folder``: working directory; ``collection``: folder with ``playbooks/``; ``inventories``: paths or lists of hosts.

    ``by_verb``: False if the person has typed ansible-playbook, and so gets advice in that form.
    """

    folder: Path
    collection: Path
    inventories: Sequence[str]
    by_verb: bool = True

    def command(self, playbook: str, /, **variables: object) -> str:
        """Return the command that runs a playbook such as ``verify`` with these variables: the verb of ./slipway, where there is one. Append nothing."""
        return command(self.cli_prefix(), self.ansible(playbook), playbook, variables)

    def of(self, environment: str) -> Started:
        """Return the start of a run in another environment, whose inventory is in ``inventories/``, or else beside this one."""
        given = [self.folder / each for each in self.inventories[:1]]
        beside = [(path.parent if path.is_file() else path).parent / environment for path in given]
        found = (each for each in (self.folder / environment, self.folder / "inventories" / environment, *beside) if any(each.glob("hosts*")))
        return replace(self, inventories=[str(next(found, environment))])

    def ansible(self, playbook: str) -> str:
        """Return the call of ansible-playbook: by file in a checkout, by name if ``ansible-galaxy`` installed the collection."""
        parts = ["ansible-playbook", self._playbook(playbook)]
        for inventory in self.inventories:
            parts += ["-i", inventory if "," in inventory else self._near(Path(inventory))]
        return shlex.join(parts)

    def cli_prefix(self) -> str:
        """Return ``script``, unless the person has typed ansible-playbook."""
        return self.script() if self.by_verb else ""

    def script(self) -> str:
        """Return the start of a daily command, such as ``./slipway local``; "" if the folder has no such script, or the run has no single inventory."""
        if len(self.inventories) != 1 or not (self.folder / "slipway").is_file():
            return ""
        path, inventories = (self.folder / self.inventories[0]).resolve(), (self.folder / "inventories").resolve()
        if inventories not in path.parents:
            return ""
        name = path.relative_to(inventories).parts[0]
        return shlex.join(["./slipway", name]) if any((inventories / name).glob("hosts*")) else ""

    def settings(self) -> str:
        """Return the file for settings of all hosts."""
        for inventory in self.inventories:
            if "," not in inventory:
                path = Path(inventory).resolve()
                return self._near((path if path.is_dir() else path.parent) / "group_vars/all.yml")
        return "group_vars/all.yml beside the inventory"

    def _playbook(self, name: str) -> str:
        root = self.collection.resolve()
        if root.parts[-3:] == _INSTALLED:
            own = own_playbooks.find(self.folder, name)
            return own.path.name if own else f"slipway.platform.{name}"
        short = root / f"{name}.yml"
        return self._near(short if short.exists() else root / f"playbooks/{name}.yml")

    def _near(self, path: Path) -> str:
        return str(path.relative_to(self.folder) if path.is_relative_to(self.folder) else path)

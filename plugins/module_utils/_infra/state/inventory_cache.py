# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Note in a file what an inventory says about the way to its cluster, because Ansible needs seconds to read it.

A note counts only while all that Ansible read for it is unchanged. If that can't be known, there is none.
"""

from __future__ import annotations

import hashlib
import json
import os
import re
import stat
import sys
from collections.abc import Callable, Iterator, Sequence
from contextlib import suppress
from dataclasses import asdict, dataclass, field, fields, replace
from pathlib import Path
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base import files
from ansible_collections.slipway.platform.plugins.module_utils._base.collection import ROOT
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import SlipwayError
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import INVENTORY, KEPT, read_file, read_json_file, read_text

# A script, a program, the settings of an inventory plugin, or an encrypted file, which could be the latter.
_DYNAMIC = re.compile(rb"\A#!|\0|\bplugin\b|\$ANSIBLE_VAULT")
_UNREADABLE = (OSError, ValueError, SlipwayError)


@dataclass(frozen=True)
class Note:
    """The answer of the step ``inventory_cache``. It has no secret. ``state_backend``: the option of modules.

    ``sources``: the files and folders that it came from, besides the inventory and Ansible's settings; None if it also
    came from something else, such as a lookup. ``digest``: that of all these when the note was made. ``scores``: the
    score.yaml of each service. ``promotion``: the registries of promotions, and the access to them.
    """

    state_backend: dict[str, Any]
    policy: str
    services: list[str]
    tools_namespace: str
    sources: list[str] | None
    digest: str = ""
    scores: list[str] = field(default_factory=list)
    promotion: dict[str, str] = field(default_factory=dict)

    def write(self, path: Path) -> None:
        files.make_state_folder(path.parent)
        files.write_if_different(path, json.dumps(asdict(self), indent=1, sort_keys=True) + "\n")


def load(path: Path) -> Note | None:
    """Return None if the file is missing or damaged."""
    try:
        found = read_json_file(path, KEPT)
        return Note(**found) if "promotion" in found else None  # a note without this field is incomplete
    except (*_UNREADABLE, TypeError):
        return None


@dataclass(frozen=True)
class Cache:
    """The note of an environment. ``inventory`` counts from ``project``, in which Ansible runs.

    ``program``: ansible-playbook, which may be a wrapper with settings of its own.
    """

    project: Path
    inventory: Path
    program: str = ""

    @property
    def path(self) -> Path:
        return self.project / ".slipway" / self.inventory.name / "door.json"

    def read(self) -> Note | None:
        """Return the note if it still counts."""
        note = load(self.path)
        return note if note and note.digest and note.digest == self._digest(note.sources) else None

    def renew(self, ask: Callable[[], Note]) -> Note:
        """Ask Ansible, and keep the answer unless a file has changed meanwhile."""
        before, note = self._digest(()), ask()
        if (digest := self._digest(note.sources)) and before == self._digest(()):
            with suppress(OSError):  # the next command asks again
                replace(note, digest=digest).write(self.path)
        return note

    def _digest(self, sources: Sequence[str] | None) -> str:
        """Hash all that Ansible reads for a note. Return "" if that is more than files, or one can't be read."""
        if sources is None:
            return ""
        folder = self.project / self.inventory
        settings = sorted(each for each in os.environ.items() if each[0].startswith("ANSIBLE_") or each[0] == "HOME")
        try:
            own = {path.relative_to(folder): read_file(path, INVENTORY) for path in files_below(folder)}
            others = [*self._configurations(), ROOT / "MANIFEST.json", *(self.project / each for each in sources)]
            others += [Path(self.program)] if self.program else []
            contents = [(path, read_file(path, KEPT)) for each in others for path in files_below(each)]
            open_to_all = self.project.stat().st_mode & stat.S_IWOTH  # Ansible then ignores its ansible.cfg
        except _UNREADABLE:
            return ""
        if any(_is_dynamic(path, content) for path, content in own.items()):
            return ""
        inputs = (sys.executable, ROOT, folder, folder.resolve(), open_to_all, settings, own, contents)
        keys = [each.name for each in fields(Note)]  # an older note lacks some
        return hashlib.sha256(ascii((inputs, keys)).encode()).hexdigest()

    def _configurations(self) -> list[Path]:
        """Return each file that Ansible may take its settings from."""
        named = os.path.expandvars(os.environ.get("ANSIBLE_CONFIG", ""))
        names = (named, "ansible.cfg", "~/.ansible.cfg", "/etc/ansible/ansible.cfg")
        paths = (self.project / os.path.expanduser(each) for each in names)  # noqa: PTH111 - keeps an unknown ~name
        return [path / "ansible.cfg" if path.is_dir() else path for path in paths]


def _is_dynamic(path: Path, content: bytes) -> bool:
    if path.parts[0] in ("group_vars", "host_vars"):
        return False
    return "vars_plugins" in path.parts or bool(_DYNAMIC.search(content))


def files_below(path: Path, above: Sequence[Path] = ()) -> Iterator[Path]:
    """Yield a file, or the files of a folder as Ansible finds them: behind links, too, but without hidden ones."""
    if path.is_file():
        yield path
    elif path.is_dir() and path.resolve() not in above:
        for each in sorted(path.iterdir()):
            if not each.name.startswith("."):
                yield from files_below(each, [*above, path.resolve()])


def written_services(inventory: Path) -> list[str]:
    """Return the names in the first list ``slipway_services`` that has some. This evaluates no template, and skips files that it can't read."""
    from ansible_collections.slipway.platform.plugins.module_utils._base.document.document import parse_all

    for path in sorted(files_below(inventory), key=lambda each: "host_vars" not in each.parts):
        with suppress(*_UNREADABLE):
            text = read_text(path, INVENTORY)
            documents = parse_all(text, str(path), INVENTORY, ("!vault", "!unsafe"))[0] if "slipway_services" in text else []
            if documents and (names := _services_in(documents[0].data)):
                return names
    return []


def _services_in(value: Any) -> list[str]:
    """In a file of hosts, the variables are below `all` and `vars`."""
    for key in ("all", "vars", "slipway_services"):
        value = value.get(key, value) if isinstance(value, dict) else None
    return [each["name"] for each in value if isinstance(each, dict) and isinstance(each.get("name"), str)] if isinstance(value, list) else []

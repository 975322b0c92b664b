# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find the playbooks of a project that wrap Slipway's, so that every way in runs the team's own plays.

A file counts only if it imports Slipway's playbook of its name: an older Ansible project may have a ``site.yml`` or a
``backup.yml`` for its servers. ``scripts/deliver`` of a project has the same rule, and a test compares the two.
"""

from __future__ import annotations

import re
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path

from ansible_collections.slipway.platform.plugins.module_utils._base.collection import ROOT
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import SlipwayError
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import KEPT, read_file

_OF_SLIPWAY = re.compile(r"slipway[./]platform[./](?:playbooks/)?(\w+)")
"""The name in the collection, or a path into it."""
_OWN_FOLDER = re.compile(r"\A\{\{ *playbook_dir *\}\}/")
_LAST_STAGE = {"site": "deploy"}
"""A team may import the stages one by one, to put its plays between them."""


@dataclass(frozen=True)
class OwnPlaybook:
    """``files``: the playbook, and those of the project that it imports. ``has_plays``: it does more than import."""

    path: Path
    files: tuple[Path, ...]
    has_plays: bool


@dataclass(frozen=True)
class _Content:
    imports: tuple[str, ...]
    has_plays: bool


def named(project: Path, name: str) -> Path | None:
    """Return the project's file with the name of a playbook, whatever it does."""
    return next(_files(project, name), None)


def find(project: Path, name: str) -> OwnPlaybook | None:
    """Return the project's playbook that takes the place of ``slipway.platform.<name>``."""
    for path in _files(project, name):
        contents: dict[Path, _Content] = {}
        imported = set(_of_slipway(path.resolve(), contents))
        if imported & {name, _LAST_STAGE.get(name)}:
            return OwnPlaybook(path, tuple(contents), any(each.has_plays for each in contents.values()))
    return None


def _files(project: Path, name: str) -> Iterator[Path]:
    candidates = (project / f"{name}.yml", project / f"{name}.yaml")
    return filter(Path.is_file, candidates)


def _of_slipway(path: Path, contents: dict[Path, _Content]) -> Iterator[str]:
    """Yield the names of Slipway's playbooks that a file imports, and add the team's own files to ``contents``."""
    if path.parent == (ROOT / "playbooks").resolve():  # a clone imports them by their paths
        yield path.stem
        return
    if path in contents:
        return
    try:
        contents[path] = _parsed(read_file(path, KEPT).decode(errors="replace"))
    except (OSError, SlipwayError):  # a playbook of another collection, or one whose absence Ansible reports
        return
    for written in contents[path].imports:
        target = _OWN_FOLDER.sub("", written.strip())
        if ours := _OF_SLIPWAY.search(target):
            yield ours[1]
        else:
            yield from _of_slipway((path.parent / target).resolve(), contents)


def _parsed(text: str) -> _Content:
    """Read only the nodes, since Ansible has tags of its own, such as !vault."""
    import yaml  # most commands find no such file

    try:
        root = yaml.compose(text, Loader=yaml.SafeLoader)
    except (yaml.YAMLError, RecursionError):
        # Ansible must get the file, to report the mistake. Otherwise, the run would go on without the team's plays.
        return _Content(tuple(re.findall(r"\S*slipway\S*|[\w./-]+\.ya?ml", text)), has_plays=True)
    entries = root.value if isinstance(root, yaml.SequenceNode) else ()
    pairs = [pair for entry in entries if isinstance(entry, yaml.MappingNode) for pair in entry.value]
    imports = [str(value.value) for key, value in pairs if str(key.value).endswith("import_playbook")]
    return _Content(tuple(imports), any(key.value == "hosts" for key, _ in pairs))

# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The files of a new project. They are made from the collection's own, so that there is one text of each: its inventories and settings, and examples/project.

``hello``, the name of the sample service, becomes the name of the project's first service, in texts and in paths.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Sequence
from dataclasses import dataclass, replace
from pathlib import Path

DOCUMENTATION = "https://example.org/slipway/platform/docs"
LAST = "ansible.cfg"
"""Written last: a folder with this file has a complete project."""
GUESTS = {"local-stage": "stage", "local-prod": "prod"}
"""The environments on the cluster of local, each with its label before local's domain."""

TOOLBOX = (
    ".devcontainer/devcontainer.json",
    *(f".devcontainer/toolbox/{name}" for name in ("Containerfile", "command.py", "host.sh", "project.py", "start.py")),
)
"""A project has its own copy, since a machine that uses the toolbox may lack Ansible and this collection."""

ON_AWS = ("dev", "stage", "prod")

_SAMPLE = re.compile(r"\bhello\b")
_TEMPLATE = "examples/project"
# Parts of the collection's files that a project has no use for, and their replacements.
_EDITS: dict[str, tuple[tuple[re.Pattern[str], str], ...]] = {
    "inventories/": (
        (re.compile(r"^  - name: herald\n(?:    .*\n)+", re.MULTILINE), ""),
        (re.compile(r"^    flags: .*\n", re.MULTILINE), ""),  # those of the collection's own example
        (re.compile(r"# (?=- .*:role/slipway-deliver\b)"), ""),  # only a project has a pipeline, and a run refuses a role that does not exist
        (re.compile("examples/hello"), "services/hello"),
        (re.compile(r"(?:\.\./)*docs/"), f"{DOCUMENTATION}/"),
    ),
    LAST: ((re.compile(r"^collections_path\b.*\n", re.MULTILINE), ""),),
    ".gitignore": ((re.compile(r"\n# Only in this checkout.*", re.DOTALL), ""),),
}
_SMALL = (
    (re.compile(r"^\| `(\.gitlab-ci|scripts/).*\n", re.MULTILINE), ""),
    (re.compile(r"; `local`, .* are links to them"), "; `local` is a link to one"),
    (re.compile("(?=Before the first run on AWS)"), "`./slipway local add-aws` adds dev, stage, prod and pipelines.\n"),
)
"""The README of a project that has only local."""
_PYTHON = "# Python packages for slipway.platform, in the versions that it was tested with.\n"


@dataclass(frozen=True)
class File:
    """``path`` is relative to the project. A link has its target as ``text``."""

    path: str
    text: str
    mode: int = 0o644
    link: bool = False


def files(collection: Path, name: str) -> list[File]:
    """Return the files of a project whose first service has this name, in the order in which to write them."""
    template = collection / _TEMPLATE
    found = [
        *(_read(path, path.relative_to(template).as_posix()) for path in _below(template)),
        File("requirements.txt", _pinned((collection / "requirements.lock").read_text())),
        *_inventories(collection, lambda folder: folder not in GUESTS),
        *(_read(collection / own, own) for own in (*TOOLBOX, "slipway", ".gitattributes", ".gitignore", LAST)),
    ]
    # An interrupted run must not leave a scenario that counts as the user's own.
    return _named(sorted(found, key=lambda file: (file.path == LAST, file.path.endswith("molecule.yml"))), name)


def is_of_aws(file: File) -> bool:
    """Tell whether a file belongs to dev, stage, prod or the pipelines, which a small project gets later."""
    first, _, rest = file.path.partition("/")
    if first == "inventories":
        return rest.partition("/")[0] not in ("local", "none.yml")
    return first in (*ON_AWS, ".github", ".gitlab-ci.yml", "scripts")


def small(found: Sequence[File]) -> list[File]:
    """Return the files of a project that has only local."""
    kept = [file for file in found if not is_of_aws(file)]
    return [replace(file, text=_edited(file.text, _SMALL)) if file.path == "README.md" else file for file in kept]


def of_shared_cluster(collection: Path, namespace: str) -> list[File]:
    """Return the inventories that a project gets on request. ``namespace``: that of the services in local."""
    # The collection may lack its own links to this folder: ansible-galaxy leaves them out if the source's path is relative or has a link.
    shared_settings = [File(f"inventories/{guest}/group_vars", "../local/group_vars", link=True) for guest in GUESTS]
    own_files = [file for file in _inventories(collection, GUESTS.__contains__) if file not in shared_settings]
    return _named([*shared_settings, *own_files], namespace)


def _inventories(collection: Path, wanted: Callable[[str], bool]) -> list[File]:
    """Return the files below some names in inventories/, and a short link to each environment."""
    folder = collection / "inventories"
    paths = [path for path in _below(folder) if wanted(path.relative_to(folder).parts[0])]
    environments = [path.parent.name for path in paths if path.match("inventories/*/hosts.yml")]
    return [*(_read(path, path.relative_to(collection).as_posix()) for path in paths), *(File(each, f"inventories/{each}", link=True) for each in environments)]


def _named(found: Sequence[File], name: str) -> list[File]:
    return [File(_SAMPLE.sub(name, file.path), _SAMPLE.sub(name, file.text), file.mode, file.link) for file in found]


def _below(folder: Path) -> Sequence[Path]:
    return sorted(path for path in folder.rglob("*") if (path.is_symlink() or path.is_file()) and "__pycache__" not in path.parts)


def _read(source: Path, path: str) -> File:
    if source.is_symlink():
        return File(path, str(source.readlink()), link=True)
    text = source.read_text(encoding="utf-8")
    for begin, edits in _EDITS.items():
        if path.startswith(begin):
            text = _edited(text, edits)
    return File(path, text, 0o755 if source.stat().st_mode & 0o100 else 0o644)


def _edited(text: str, edits: Sequence[tuple[re.Pattern[str], str]]) -> str:
    for pattern, replacement in edits:
        text = pattern.sub(replacement, text)
    return text


def _pinned(lock: str) -> str:
    """Return every package of the lock file, without hashes: with them, pip would want some for a user's packages."""
    return _PYTHON + "".join(f"{line.rstrip()}\n" for line in re.findall(r"^[\w.-]+==[^\\\n]+", lock, re.MULTILINE))

# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find the files that a run reads from the repository, and those of them that a commit does not have as they are."""

from __future__ import annotations

import re
from collections.abc import Collection, Iterator, Mapping, Sequence
from contextlib import suppress
from pathlib import Path

from ansible_collections.slipway.platform.plugins.module_utils._base import own_playbooks
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import SlipwayError
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import INVENTORY, read_file
from ansible_collections.slipway.platform.plugins.module_utils._clients import git
from ansible_collections.slipway.platform.plugins.module_utils._images.builder import source
from ansible_collections.slipway.platform.plugins.module_utils._infra.state.inventory_cache import files_below

_COMMENT = re.compile(r"(?m)(?:^|\s)#.*")
_WORD = re.compile(r"[\w.@+/-]+")


def of_settings(project: Path, settings: Collection[Path]) -> set[Path]:
    """Return inventories and policies, the files that they link to or name, and Ansible's configuration and playbooks.

    Any variable may name a file, also in a template. So each word counts that is the path of one.
    """
    paths = {project / "ansible.cfg", *settings, *_own_plays(project)}
    for top in settings:
        folder = top if top.is_dir() else top.parent
        for file in files_below(top):
            paths.add(file)
            paths.update(_named_in(file, [project, folder]))
    resolved = {path.resolve() for path in paths}
    return {path for path in resolved if not project.resolve().is_relative_to(path)}


def _own_plays(project: Path) -> list[Path]:
    """Return the playbooks with plays of the team, and the folder in which those find their roles."""
    found = filter(None, (own_playbooks.find(project, name) for name in ("site", "promote")))
    files = [file for playbook in found if playbook.has_plays for file in playbook.files]
    return [*files, project / "roles"] if files else []


def _named_in(file: Path, folders: Collection[Path]) -> Iterator[Path]:
    try:
        text = read_file(file, INVENTORY).decode(errors="replace")
    except (OSError, SlipwayError):  # the run names a file that it can't read
        return
    words = set(_WORD.findall(_COMMENT.sub("", text)))
    # A plain word, such as a service's name, may equal a folder's by chance.
    for word in (word for word in words if "/" in word or "." in word):
        for folder in folders:
            with suppress(OSError):  # too long for a path
                places = (folder / word, folder / word.lstrip("/"))
                yield from (path for path in places if _is_named(path, folder))


def _is_named(path: Path, folder: Path) -> bool:
    """A service is no setting. And ``{{ inventory_dir }}/..`` only leads to another folder."""
    if not path.exists() or (path / "score.yaml").exists():
        return False
    return not folder.resolve().is_relative_to(path.resolve())


def uncommitted(project: Path, paths: Collection[Path]) -> list[str]:
    """Return the files among these that differ from the last commit of the project's repository, if it has one."""
    with suppress(SlipwayError):  # without git, nothing can be told
        top = source.outermost(project)
        if top and (head := source.head(top)):
            return [shown(file, project) for file in differing({top: head}, paths)]
    return []


def differing(commits: Mapping[Path, str], paths: Collection[Path]) -> list[Path]:
    """Return the files below the paths that differ from the commit of their repository. Ignored files don't count."""
    return sorted({file for top, commit in commits.items() for file in _differing_in(top, commit, paths)})


def _differing_in(top: Path, commit: str, paths: Collection[Path]) -> Iterator[Path]:
    inside = [path for path in paths if path.is_relative_to(top)]
    if not inside:
        return
    submodules = _submodules(top)
    # git matches no path below a submodule, and a read file there depends on the submodule's commit.
    read = [folder for folder in submodules if any(_overlap(path, folder) for path in inside)]
    own = [path for path in inside if not any(map(path.is_relative_to, submodules))]
    wanted = ["--", *(f":(literal){path.relative_to(top)}" for path in (*own, *read))]
    changed = git.changed_names(top, "--ignore-submodules=dirty", commit, *wanted)
    untracked = git.names(top, "ls-files", "-z", "--others", "--exclude-standard", *wanted)
    yield from (top / name for name in (*changed, *untracked, *_overlooked(top, commit, wanted)))
    for folder in (folder for folder in read if (folder / ".git").exists()):
        parts = [folder if folder.is_relative_to(path) else path for path in inside]
        yield from _differing_in(folder, "HEAD", parts)


def _overlooked(top: Path, commit: str, wanted: Sequence[str]) -> Iterator[str]:
    """Yield the changed files that git diff skips for their mark: assume-unchanged or skip-worktree."""
    for entry in git.names(top, "ls-files", "-z", "-v", *wanted):
        mark, _, name = entry.partition(" ")
        is_marked = mark.islower() or mark == "S"
        if is_marked and (top / name).is_file() and not (top / name).is_symlink():
            committed = git.run(top, "ls-tree", commit, "--", f":(literal){name}").split()
            if git.run(top, "hash-object", "--", name).strip() not in committed:
                yield name


def _submodules(top: Path) -> list[Path]:
    if not (top / ".gitmodules").exists():
        return []
    entries = git.names(top, "ls-files", "-z", "--stage")
    return [top / entry.partition("\t")[2] for entry in entries if entry.startswith("160000 ")]


def _overlap(one: Path, other: Path) -> bool:
    return one.is_relative_to(other) or other.is_relative_to(one)


def shown(file: Path, project: Path) -> str:
    folder = project.resolve()
    return str(file.relative_to(folder) if file.is_relative_to(folder) else file)

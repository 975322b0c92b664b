# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Identify the source of an image, a folder, and copy it so that the copy is the same on every machine. git names its files and its version."""

from __future__ import annotations

import hashlib
import os
import re
import stat
import tempfile
from collections.abc import Callable, Sequence
from dataclasses import dataclass, replace
from itertools import accumulate
from pathlib import Path
from urllib.parse import urlsplit, urlunsplit

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import CommandFailed, InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._clients.git import answers as _answers
from ansible_collections.slipway.platform.plugins.module_utils._clients.git import is_shallow
from ansible_collections.slipway.platform.plugins.module_utils._clients.git import run as _git
from ansible_collections.slipway.platform.plugins.module_utils._images.builder import ignore

_TAG_DIGITS = 12
_NEVER_COMMITTED = 315532800
"""Time of files that no commit has: 1980, the earliest that ZIP files and thereby Python packages can have."""


@dataclass(frozen=True)
class Source:
    """A folder. ``revision`` is the last commit that changed it, or empty if there is none; ``epoch`` is that commit's time in seconds.

    Commits to other folders or to files that ``.containerignore`` ignores do not change these values. ``files`` are the paths that git tracks or
    would track, without ignored ones; ``content`` is a digest (hex) over them.
    """

    path: Path
    revision: str
    epoch: int
    dirty: bool
    content: str
    url: str
    files: tuple[str, ...]

    @property
    def tag(self) -> str:
        """``sha-<commit>``, or ``dirty-<content>`` if the folder differs from it or was never committed."""
        return f"dirty-{self.content[:_TAG_DIGITS]}" if self.dirty else f"sha-{self.revision[:_TAG_DIGITS]}"


@dataclass(frozen=True)
class _WorkTree:
    """The source without its submodules and nested clones, or one of these. ``prefix`` is its path in the source with a ``/`` at the end.

    ``files`` and ``left_out`` are relative to ``folder``.
    """

    folder: Path
    prefix: str
    files: tuple[str, ...]
    left_out: tuple[str, ...]

    @property
    def last_commit(self) -> tuple[str, int]:
        if not _answers(self.folder, "rev-parse", "--verify", "HEAD"):
            return "", _NEVER_COMMITTED
        last = _git(self.folder, "log", "-1", "--format=%H %ct", *self._wanted).split()
        return (last[0], int(last[1])) if last else ("", _NEVER_COMMITTED)

    @property
    def changed(self) -> bool:
        """Tell whether files differ from the last commit. Each submodule is a part of its own, so only its commit counts here."""
        status = ("status", "--porcelain", "--untracked-files=all", "--ignore-submodules=dirty")
        return not _in_git(self.folder) or bool(_git(self.folder, *status, *self._wanted).strip())

    @property
    def _wanted(self) -> list[str]:
        return ["--", ".", *(f":(exclude,literal){name}" for name in sorted(self.left_out))]


def identify(path: Path, containerfile: str) -> Source:
    """Identify a folder. ``containerfile`` is always part of it. Raise ``InvalidInput`` if the folder or the files of a submodule are missing."""
    if not path.is_dir():
        raise InvalidInput(f"the source {path} is not a folder on this machine", path=str(path))
    rules = ignore.read(path)
    return _source(path, _parts(path, "", lambda name: name != containerfile and ignore.ignored(rules, name)))


def identify_part(path: Path, containerfile: str, ignored: Callable[[str], bool]) -> Source:
    """Identify some files of a large folder. No change of an ignored file counts, not even its removal."""
    top, *inner = _parts(path, "", ignored)
    former = _former(path, containerfile)
    wanted = {*top.files, *(part.prefix.rstrip("/") for part in inner), *(name for name in former if not ignored(name))}
    needed = {step for name in wanted for step in _steps(name)}
    # Name whole folders, since git gets these names as arguments.
    left_out = {next((step for step in _steps(name) if step not in needed), "") for name in (*top.left_out, *former)}
    return _source(path, [replace(top, left_out=tuple(left_out - {""})), *inner])


def _steps(name: str) -> list[str]:
    """Return a, a/b and a/b/c for a/b/c."""
    return list(accumulate(name.split("/"), lambda above, step: f"{above}/{step}"))


def _former(path: Path, since: str) -> set[str]:
    """Return the files of the last commit, and those that were removed after the last change of one file."""
    if not _answers(path, "rev-parse", "--verify", "HEAD"):
        return set()
    found = _git(path, "ls-tree", "-r", "-z", "--name-only", "HEAD")
    if last := _git(path, "log", "-1", "--format=%H", "--", f":(literal){since}").strip():
        found += _git(
            path,
            "log",
            "-z",
            "--format=",
            "--name-only",
            "--relative",
            "--no-renames",
            "--diff-filter=D",
            f"{last}..HEAD",
        )
    return set(found.split("\0")) - {""}


def _source(path: Path, parts: Sequence[_WorkTree]) -> Source:
    files = tuple(sorted(f"{part.prefix}{name}" for part in parts for name in part.files))
    revision, epoch = parts[0].last_commit
    return Source(path, revision, epoch, not revision or any(part.changed for part in parts), _content(path, files), _url(path), files)


def matching(source: Source, pattern: str) -> list[str]:
    """Return the files that a line of a ``.containerignore`` would match, and the links that it could pass."""
    rules = ignore.parse([pattern])
    passed = {name for name in source.files if _may_be_folder(source, name) and ignore.passes(rules, name)}
    return [name for name in source.files if name in passed or ignore.ignored(rules, name)]


def _may_be_folder(source: Source, name: str) -> bool:
    """Tell whether a file is a link that may lead to a folder in the image: all but those to a file of the source."""
    link = source.path / name
    if not link.is_symlink():
        return False
    to_file = link.is_file() and not link.readlink().is_absolute()
    return not (to_file and link.resolve().is_relative_to(source.path.resolve()))


def selected(source: Source, patterns: Sequence[str]) -> list[str]:
    """Return the files that these sources of COPY match."""
    rules = ignore.selecting(patterns)
    return [name for name in source.files if ignore.ignored(rules, name)]


def digest_of(source: Source, patterns: Sequence[str]) -> str:
    """Return a digest (hex) over the files that these sources of COPY match.

    A source without a match may lead through a link, so all files count then.
    """
    found = [selected(source, [pattern]) for pattern in patterns]
    return content_of(source, [name for names in found for name in names]) if all(found) else source.content


def content_of(source: Source, files: Sequence[str]) -> str:
    """Return a digest (hex) over some files. A link among them may lead to any other, so then all count."""
    return source.content if any((source.path / name).is_symlink() for name in files) else _content(source.path, tuple(sorted(set(files))))


def containerfile(folder: Path, wanted: str = "Containerfile") -> str:
    """Return the name of the file that describes the image. ``Dockerfile`` takes the place of a missing ``Containerfile``."""
    other = "Dockerfile"
    return other if wanted == "Containerfile" and not (folder / wanted).is_file() and (folder / other).is_file() else wanted


def tracked(path: Path) -> tuple[str, ...]:
    """Return the files of a folder that git tracks or would track, whether or not they get into an image."""
    return tuple(f"{part.prefix}{name}" for part in _parts(path, "", lambda _: False) for name in part.files)


def links(path: Path) -> dict[str, str]:
    """Return the symbolic links among the tracked files, with their targets."""
    parts = _parts(path, "", lambda name: not (path / name).is_symlink())
    return {f"{part.prefix}{name}": str((part.folder / name).readlink()) for part in parts for name in part.files}


def repository(path: Path) -> Path | None:
    """Return the top of the git repository that contains a folder."""
    real = Path(os.path.realpath(path))
    if "GIT_DIR" not in os.environ and not any(os.path.lexists(folder / ".git") for folder in (real, *real.parents)):
        return None  # git would find none either, and starting it takes longer than reading a service
    try:
        return Path(_git(path, "rev-parse", "--show-toplevel").rstrip("\n"))
    except CommandFailed:
        return None


def outermost(path: Path) -> Path | None:
    """Return the repository of a folder, or the one that has it as a submodule."""
    top = repository(path)
    above = _git(top, "rev-parse", "--show-superproject-working-tree").rstrip("\n") if top else ""
    return outermost(Path(above)) if above else top


def head(path: Path) -> str:
    """Return the commit that is checked out; "" before the first one."""
    return _git(path, "rev-parse", "HEAD").strip() if _answers(path, "rev-parse", "--verify", "HEAD") else ""


def descends_from(path: Path, commit: str, descendant: str = "HEAD") -> bool:
    """Tell whether a commit is the descendant, or is known to be in its history."""
    return _answers(path, "merge-base", "--is-ancestor", "--end-of-options", commit, descendant)


def tags(path: Path) -> dict[str, str]:
    """Return the commit of each tag."""
    listed = _git(path, "for-each-ref", "--format=%(refname:strip=2) %(objectname) %(*objectname)", "refs/tags")
    return {words[0]: words[-1] for words in map(str.split, listed.splitlines())}


def uncommitted(path: Path) -> list[str]:
    """Return the files of a folder that differ from the last commit, from the top of the repository."""
    listed = _git(path, "status", "--porcelain", "-z", "--no-renames", "--untracked-files=all", "--", ".")
    return [each[3:] for each in listed.split("\0") if each]


def lacks_history(source: Source) -> bool:
    """Tell whether a shallow clone ends at the revision. git then takes that commit for the author of all its files."""
    if not source.revision or not is_shallow(source.path):
        return False
    known_parents = _git(source.path, "log", "-1", "--format=%P", source.revision).strip()
    header = _git(source.path, "cat-file", "commit", source.revision).partition("\n\n")[0]
    return "\nparent " in header and not known_parents


def history(path: Path) -> list[str]:
    """Return the commits of all branches and tags, newest first. Raise ``InvalidInput`` if the clone lacks the older ones."""
    if not _in_git(path) or is_shallow(path):
        raise InvalidInput(f"{path} is not in a git repository with its whole history; in a shallow clone, run: git fetch --unshallow", path=str(path))
    return _git(path, "rev-list", "--all", "--date-order").split()


def _parts(folder: Path, prefix: str, ignored: Callable[[str], bool]) -> list[_WorkTree]:
    """Return the folder and its submodules and nested clones, which git lists by the names of their folders only."""
    files, left_out, inner = [], [], []
    for name in _listed(folder):
        here, path = folder / name, f"{prefix}{name}"
        if here.is_dir() and not here.is_symlink():
            found = _parts(here, f"{path}/", ignored) if (here / ".git").exists() else []
            if not ignored(path) and not any(here.iterdir()):
                raise InvalidInput(f"the submodule {here} has no files; get them first: git submodule update --init --recursive", path=str(here))
            if ignored(path) and not any(part.files for part in found):
                left_out.append(name)
            else:
                inner += found
        elif ignored(path):
            left_out.append(name)
        elif os.path.lexists(here):
            files.append(name)
    return [_WorkTree(folder, prefix, tuple(files), tuple(left_out)), *inner]


def _listed(folder: Path) -> list[str]:
    """Return the names of the files that git tracks or would track, also if the folder is in no repository or ignored by the one around it."""
    command = ("ls-files", "-z", "--cached", "--others", "--exclude-standard", "--deduplicate", "--", ".")
    found = _git(folder, *command) if _in_git(folder) else ""
    if not found:
        with tempfile.TemporaryDirectory() as empty:
            _git(Path(empty), "init", "--quiet")
            found = _git(folder, f"--git-dir={empty}/.git", "--work-tree=.", *command)
    return [name.rstrip("/") for name in found.split("\0") if name]


def copy(source: Source, target: Path) -> None:
    """Copy the files of the source, with modes 0644 and 0755 and the commit's time. Nothing else in the folder gets into an image."""
    for name in source.files:
        origin, copied = source.path / name, target / name
        copied.parent.mkdir(parents=True, exist_ok=True)
        if origin.is_symlink():
            copied.symlink_to(origin.readlink())
        else:
            copied.write_bytes(origin.read_bytes())
            copied.chmod(0o755 if _executable(origin) else 0o644)
    for folder, _, names in os.walk(target, topdown=False):
        for name in (*names, ""):
            os.utime(Path(folder, name), (source.epoch, source.epoch), follow_symlinks=False)
        Path(folder).chmod(0o755)


def _content(path: Path, files: tuple[str, ...]) -> str:
    digest = hashlib.sha256()
    for name in files:
        file = path / name
        kind = "l" if file.is_symlink() else "x" if _executable(file) else "f"
        data = str(file.readlink()).encode() if kind == "l" else file.read_bytes()
        digest.update(f"{kind} {name}\0".encode() + hashlib.sha256(data).digest())
    return digest.hexdigest()


def _executable(path: Path) -> bool:
    """Return git's executable bit: that of the owner. The others depend on the umask."""
    return bool(path.stat().st_mode & stat.S_IXUSR)


def _in_git(path: Path) -> bool:
    return repository(path) is not None


def _url(path: Path) -> str:
    """Return the URL of the remote repository without credentials; "" if there is none."""
    try:
        url = _git(path, "remote", "get-url", "origin").strip()
    except CommandFailed:
        return ""
    parts = urlsplit(url)
    if parts.scheme in ("http", "https", "ssh", "git"):
        return urlunsplit(parts._replace(netloc=parts.netloc.rpartition("@")[2]))
    return url if re.fullmatch(r"[\w.-]+@[\w.-]+:.*", url) else ""

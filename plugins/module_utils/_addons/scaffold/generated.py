# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The generated files: which of them Slipway wrote in a project, and how each gets its new text."""

from __future__ import annotations

import re
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, replace
from pathlib import Path

from ansible_collections.slipway.platform.plugins.module_utils._addons.scaffold import doubled, jobs, lock, merging, pins
from ansible_collections.slipway.platform.plugins.module_utils._addons.scaffold.files import TOOLBOX, File
from ansible_collections.slipway.platform.plugins.module_utils._addons.scaffold.lock import Entry, Lock
from ansible_collections.slipway.platform.plugins.module_utils._addons.scaffold.merging import Marks, Merged, Text

IAM, VAULT, SCRIPTS = "inventories/iam/", "inventories/vault/", "scripts/"
EVERYWHERE = ("slipway", ".gitattributes", *TOOLBOX)
"""The generated files that a project has even without pipelines."""
PINS = (pins.COLLECTIONS, pins.PACKAGES)
_FOLDERS = (SCRIPTS, ".github/", IAM, VAULT)
_TRUST = re.compile(rf"{IAM}[^/]+/trust-\w+\.json|{VAULT}[^/]+\.json")
_ACCOUNT = re.compile(r"(?<=iam::)\d{12}(?=:)")
_SAMPLE = jobs.Origin()


def is_generated(path: str) -> bool:
    """Tell whether ``upgrade`` keeps a file current. All others belong to the team from the start."""
    return path in (*EVERYWHERE, ".gitlab-ci.yml") or path.startswith(_FOLDERS)


def is_trust(path: str) -> bool:
    return bool(_TRUST.fullmatch(path))


def entries(template: Iterable[File]) -> dict[str, Entry]:
    """Return the entries of a lock for all generated files and pins. They are the same in every project."""
    files = [file for file in (*template, *jobs.policies(_SAMPLE)) if is_generated(file.path) or file.path in PINS]
    return {file.path: Entry(lock.digest_of(file.text), marked(file.path, file.text).marks) for file in files}


def edition(current: Mapping[str, Entry]) -> str:
    return lock.digest_of(" ".join(entry.digest for _, entry in sorted(current.items())))


def marked(path: str, text: str, origins: Sequence[jobs.Origin] = ()) -> Text:
    """Mark the lines of a file as if it had Slipway's samples in the place of the project's values."""
    lines = merging.lines_of(text)
    return Text(lines, tuple(merging.mark(_general(path, line, origins)) for line in lines))


def _general(path: str, line: str, origins: Sequence[jobs.Origin]) -> str:
    for origin in origins:
        line = line.replace(f"branches: [{origin.branch}]", f"branches: [{_SAMPLE.branch}]")
    if not is_trust(path):
        return line
    for origin in origins:
        for own, sample in zip(_claims(origin), _claims(_SAMPLE), strict=True):
            line = line.replace(own, sample)
    return _ACCOUNT.sub("", line).strip().rstrip(",")


def _claims(origin: jobs.Origin) -> list[str]:
    """Return the parts of a trust policy that name the project."""
    plain = f"{origin.owner}/{origin.repository}"
    numbered = f"{origin.owner}@{origin.owner_id}/{origin.repository}@{origin.repository_id}"
    repository = [f":{plain}:", f'"{plain}/', f":{numbered}:"]
    branch = [f'heads/{origin.branch}"', f':ref:{origin.branch}"']
    return [*repository, *branch, f'/{origin.gitlab}"', f'"{origin.gitlab}:']


@dataclass(frozen=True)
class Authorship:
    """``current``: the entries of the installed Slipway. ``origins``: the values that the project's files may have."""

    folder: Path
    locked: Lock
    current: Mapping[str, Entry]
    origins: Sequence[jobs.Origin]

    def base(self, path: str) -> Marks | None:
        """Return the text from which a file of the project comes; None if it is missing, or not from Slipway."""
        file = self.folder / path
        text = lock.text_of(file)
        if file.is_symlink() or not text or "\N{REPLACEMENT CHARACTER}" in text:
            return None
        own, written = self.own(path).marks, self.written(path)
        entry = self.locked.entries.get(path)
        if entry and entry.digest == lock.digest_of(text):
            return own
        if not entry:
            return own if own == self.current[path].marks else None
        return written if merging.comes_from(own, written) else None

    def own(self, path: str) -> Text:
        return marked(path, lock.text_of(self.folder / path), self.origins)

    def written(self, path: str) -> Marks:
        """Return the marks of the lines that Slipway wrote into a file; none if the lock does not tell them."""
        entry = self.locked.entries.get(path, Entry(""))
        if entry.marks:
            return entry.marks
        if entry.digest == self.current[path].digest:
            return self.current[path].marks
        is_unchanged = entry.digest == lock.digest_of(lock.text_of(self.folder / path))
        return self.own(path).marks if is_unchanged else ()

    def renewed(self, file: File, base: Marks) -> Merged:
        """Return the new text of a file with the team's changes, and those of them that it lacks."""
        own, new = self.own(file.path), marked(file.path, file.text, self.origins)
        if is_trust(file.path):  # a line of the old policy may let in somebody whom the new one keeps out
            known = {*new.marks, *base, *self.written(file.path)}
            added = merging.overwrite((), own, new).lost
            lost = [line for line in added if own.marks[line.number - 1] not in known]
            return Merged(file.text, lost or merging.brought_back(base, own, new))
        merged = merging.merge(base, own, new)
        before = replace(file, text="".join(own.lines))
        merged = _without_doubled_keys(before, merged)
        after = replace(file, text=merged.text)
        is_broken = after != file and (not doubled.is_readable(after) or doubled.newly(before, after))
        if is_broken:
            merged = merging.overwrite(base, own, new)
            merged = replace(merged, lost=merged.lost or merging.brought_back(base, own, new))
        return replace(merged, lost=doubled.with_key_lines(merged.lost, before, replace(file, text=merged.text)))


def _without_doubled_keys(before: File, merged: Merged) -> Merged:
    """A key that both sides have added is a conflict, wherever they put it. Only the team's lines of that key go."""
    blocks = [block for key in doubled.newly(before, replace(before, text=merged.text)) for block in key.blocks]
    places = {place for block in blocks if merged.added.keys() >= set(block) for place in block}
    return merging.without(merged, places) if places else merged

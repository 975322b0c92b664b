# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find certificates in files of this machine, regardless of their format and names.

Files are read one by one, because certificates are parsed by the interpreter, so threads would only wait for each other.
"""

from __future__ import annotations

import os
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from functools import partial
from pathlib import Path

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry import inventory
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.model import ObservedCertificate, Problem
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.options import FilePart, Request
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.plan import Context
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.sources import content, keys, kubeconfig, kubelet, paths

KeyFile = tuple[Path, bool]  # the path, and whether the user gave it as the key


@dataclass
class _Named:
    """A file, and the parts that name it: by its own path, or by a pattern."""

    path: Path
    own: list[FilePart] = field(default_factory=list)
    patterns: list[FilePart] = field(default_factory=list)

    def parts(self) -> list[FilePart]:
        """Return the parts, most specific first: the file's own path before a pattern, a longer pattern before a shorter one."""
        return [*self.own, *sorted(self.patterns, key=lambda part: -len(part.path))]


def collect(parts: Sequence[FilePart], request: Request, context: Context) -> Iterator[ObservedCertificate]:  # noqa: ARG001  as every source
    """Yield the certificates of the files that ``parts`` name. Each file is opened once, even if several parts name it."""
    named: dict[Path, _Named] = {}
    for part in parts:
        yield from inventory.alone(partial(_gather, part, named), _row(part.path, part), part.path)
    # The rows of a folder follow each other, so that its authorities can be linked (signers.py).
    used = {
        path: each
        for path, each in sorted(named.items(), key=lambda item: str(item[0].parent))
        if each.own or not kubelet.left_behind(path, named.__contains__)
    }
    partners = {path: _key_file(path, each, used) for path, each in used.items()}
    of_keys = {partner[0] for partner in partners.values() if partner}
    for path, each in used.items():
        closest = each.parts()
        row = _row(each.path, next((part for part in closest if part.thresholds), closest[0]))
        chosen = bool(each.own) and path not in of_keys
        yield from inventory.alone(partial(_look, each.path, row, _Passwords(closest, context), chosen, partners[path]), row, str(each.path))


def _key_file(path: Path, named: _Named, others: Mapping[Path, _Named]) -> KeyFile | None:
    """Return the file with a certificate's key: the given one, or one with a fitting name that is read anyway."""
    if given := next((part.key_file for part in named.own if part.key_file), ""):
        return Path(os.path.expanduser(given)).absolute(), True  # noqa: PTH111  this one does not raise
    name = keys.name_for(path.name, lambda name: path.parent / name in others)
    return (path.parent / name, False) if name else None


def _look(path: Path, row: ObservedCertificate, passwords: content.Passwords, chosen: bool, key: KeyFile | None) -> Iterator[ObservedCertificate]:
    some = False
    for each in of_file(path, row, passwords, chosen, key):
        some = True
        yield each
    if chosen and not some:
        yield replace(row, problems=(Problem("no_certificate", "it is a kubeconfig without certificates"),))


def of_file(
    path: Path, row: ObservedCertificate, passwords: content.Passwords = content.none, chosen: bool = True, key: KeyFile | None = None
) -> Iterator[ObservedCertificate]:
    """Yield the rows of a file. ``row``: their common values. ``chosen``: the user named this file, so it is a problem if it has no certificate."""
    try:
        data = paths.content(path)
    except paths.Unreadable as error:
        if chosen or not paths.is_folder(path):
            yield replace(row, problems=(Problem(error.code, str(error)),))
        return
    if kubeconfig.looks_like(data):
        yield from kubeconfig.found(data, row, path.parent)
        return
    found = content.parse(data, passwords)
    if key:
        found = _with_key(found, *key, passwords)
    if chosen or content.meant(found, path.name):
        yield from content.rows(found, row)


def _with_key(found: content.Content, path: Path, given: bool, passwords: content.Passwords) -> content.Content:
    try:
        return found.with_key(content.parse(paths.content(path), passwords), str(path), sure=given)
    except paths.Unreadable as error:  # a file that was not given as a key has a row of its own
        return replace(found, remarks=(*found.remarks, Problem(error.code, f"its key should be in {path}: {error}"))) if given else found


def _gather(part: FilePart, named: dict[Path, _Named]) -> Iterator[ObservedCertificate]:
    """Add the files of a part to ``named``. Yield a row for each problem."""
    path = paths.expanded(part.path)
    if not paths.is_pattern(part.path) or paths.is_file(path):  # a name may have brackets
        _name(path, named).own.append(part)
        return
    some = False
    for each in paths.matching(str(path)):
        some = True
        if isinstance(each, OSError):
            yield replace(_row(each.filename, part), problems=(Problem("unreadable", f"this folder can't be read: {each.strerror}"),))
        else:
            _name(each, named).patterns.append(part)
    if not some:
        yield replace(_row(path, part), problems=(Problem("missing", "there is no such file"),))


def _name(path: Path, named: dict[Path, _Named]) -> _Named:
    return named.setdefault(path.absolute(), _Named(path))


def _row(path: Path | str, part: FilePart) -> ObservedCertificate:
    return ObservedCertificate("file", str(path), {"path": str(path)}, thresholds=part.thresholds)


class _Passwords:
    """The passwords of a file's parts, read when a store needs them. They never appear in a message."""

    def __init__(self, parts: Sequence[FilePart], context: Context) -> None:
        self._parts, self._context = parts, context

    def __call__(self) -> Sequence[bytes]:
        """Return the passwords. Raise ``InvalidInput`` if there should be some, but none can be read."""
        found: list[bytes] = []
        missing: InvalidInput | None = None
        for part in self._parts:
            try:
                found += self._of(part)
            except InvalidInput as error:
                missing = missing or error
        if missing and not found:
            raise missing
        return found

    def _of(self, part: FilePart) -> Iterator[bytes]:
        if part.password_variable:
            value = self._context.environ.get(part.password_variable)
            if value is None:
                raise InvalidInput(f"its password should be in the environment variable {part.password_variable}, which is not set")
            yield value.encode(errors="surrogateescape")
        if part.password_file:
            try:
                yield paths.content(paths.expanded(part.password_file)).rstrip(b"\r\n")
            except paths.Unreadable as error:
                raise InvalidInput(f"its password should be in {part.password_file}: {error}") from None

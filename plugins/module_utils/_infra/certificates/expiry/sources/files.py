# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find certificates in files of the controller or of a host, regardless of their format and names.

Files are read one by one, because certificates are parsed by the interpreter, so threads would only wait for each other.
"""

from __future__ import annotations

import math
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from functools import partial
from pathlib import Path

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import CommandFailed, InvalidInput, Unreachable
from ansible_collections.slipway.platform.plugins.module_utils._clients.x509 import pem
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry import inventory
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.host import stores
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.model import ObservedCertificate, Problem, Thresholds
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.options import ContentPart, FilePart, Request
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.place import HOST_LABEL, Place
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.plan import Context
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.sources import content, keys, kubeconfig, kubelet, paths
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.sources.disks import Disk, HostDisk

KeyFile = tuple[Path, bool]  # the path, and whether the user gave it as the key
_CONTROLLER = Disk(Place())


@dataclass
class _Named:
    """A file, and the parts that name it: by its own path, or by a pattern."""

    path: Path
    own: list[FilePart] = field(default_factory=list)
    patterns: list[FilePart] = field(default_factory=list)

    def parts(self) -> list[FilePart]:
        """Return the parts, most specific first: the file's own path before a pattern, a longer pattern before a shorter one."""
        return [*self.own, *sorted(self.patterns, key=lambda part: -len(part.path))]

    def thresholds(self) -> list[Thresholds | None]:
        """Return all thresholds that judge it; None stands for the task's.

        A part with thresholds is an exception to less specific patterns, but never to its equals.
        """
        ranked = [(math.inf if part in self.own else len(part.path), part) for part in self.parts()]
        lowest = max((rank for rank, part in ranked if part.thresholds), default=0)
        specific = [part for rank, part in ranked if rank >= lowest]
        asking = [part for part in specific if part.thresholds or not _adds_secret(part)]
        return list(dict.fromkeys(part.thresholds for part in asking)) or [None]


def _adds_secret(part: FilePart) -> bool:
    return bool(part.password_file or part.password_variable or part.key_file)


def collect(parts: Sequence[FilePart], request: Request, context: Context) -> Iterator[ObservedCertificate]:
    """Yield the certificates of the files that ``parts`` name, on the machine that the request means."""
    place = context.place
    if request.remote_src:
        return _of_host(parts, context)
    rows = _of_disk(parts, Disk(place), context)
    if request.remote_src is False or not place.is_remote:
        return rows
    advice = f"write remote_src: true for the files of {place.target}, or remote_src: false for the controller's"
    doubt = Problem("incomplete", f"this was read on the controller, not on {place.target}; {advice}")
    return (replace(row, problems=(doubt, *row.problems)) for row in rows)


def _of_host(parts: Sequence[FilePart], context: Context) -> Iterator[ObservedCertificate]:
    host = context.place.target
    try:
        disk = HostDisk(context.place, parts)
    except Unreachable as error:
        problem = Problem("unreachable", f"{host} can't be reached: {error.message}")
    except CommandFailed as error:
        problem = Problem("unreadable", f"the files of {host} can't be read: {error.message}")
    else:
        return _of_disk(parts, disk, context)
    return (replace(_row(part.path, part, host), problems=(problem,)) for part in parts)


def _of_disk(parts: Sequence[FilePart], disk: Disk, context: Context) -> Iterator[ObservedCertificate]:
    """Open each file once, even if several parts name it. Each part gets a row, unless it supplies a key."""
    named: dict[Path, _Named] = {}
    answered: set[FilePart] = set()
    for part in parts:
        for row in inventory.alone(partial(_gather, part, named, disk), _row(part.path, part, disk.host), part.path):
            answered.add(part)
            yield row
    yield from _of_named(named, answered, disk, context)
    advice = "correct it, or write optional: true if it may find none"
    problem = Problem("no_certificate", f"none of the files that it matches has a certificate; {advice}")
    yield from (_without_match(part, problem, disk) for part in parts if part not in answered)


def _of_named(
    named: Mapping[Path, _Named],
    answered: set[FilePart],
    disk: Disk,
    context: Context,
) -> Iterator[ObservedCertificate]:
    """Yield the rows of the files. ``answered`` receives the parts whose files have a row or are a key."""
    # The rows of a folder follow each other, so that its authorities can be linked (signers.py).
    used = {
        path: file
        for path, file in sorted(named.items(), key=lambda item: str(item[0].parent))
        if file.own or not (disk.is_other(path) or kubelet.left_behind(path, named.__contains__, disk.kubelet_settings))
    }
    partners = {path: _key_files(path, file, used, disk) for path, file in used.items()}
    of_keys = {key_path for key_files in partners.values() for key_path, _ in key_files}
    for path, file in used.items():
        closest = file.parts()
        row = _row(file.path, closest[0], disk.host)
        chosen = bool(file.own) and path not in of_keys
        look = partial(_look, file.path, row, Passwords(closest, context, disk), chosen, partners[path], disk)
        rows = list(inventory.alone(look, row, str(file.path)))
        if path in of_keys:
            rows = [each for each in rows if not each.is_left_out]
        if path in of_keys or not all(each.is_left_out for each in rows):
            answered.update(closest)
        for limits in file.thresholds():
            yield from (each if each.thresholds is limits else replace(each, thresholds=limits) for each in rows)


def _without_match(part: FilePart, problem: Problem, disk: Disk) -> ObservedCertificate:
    row = _row(disk.located(part.path), part, disk.host)
    return replace(row, problems=(problem,), is_left_out=part.optional)


def _key_files(path: Path, named: _Named, others: Mapping[Path, _Named], disk: Disk) -> list[KeyFile]:
    """Return the files with a certificate's key: the given ones, or one with a fitting name that is read anyway."""
    if given := dict.fromkeys(part.key_file for part in named.own if part.key_file):
        return [(_located(written, disk), True) for written in given]
    name = keys.name_for(path.name, lambda name: path.parent / name in others)
    return [(path.parent / name, False)] if name else []


def _located(key_file: str, disk: Disk) -> Path:
    try:
        return disk.located(key_file).absolute()
    except paths.Unreadable:  # reading it gives the row its problem
        return Path(key_file).absolute()


def _look(
    path: Path,
    row: ObservedCertificate,
    passwords: content.Passwords,
    chosen: bool,
    key_files: Sequence[KeyFile],
    disk: Disk,
) -> Iterator[ObservedCertificate]:
    each_key: Sequence[KeyFile | None] = key_files or [None]
    rows = [found for key in each_key for found in of_file(path, row, passwords, chosen, key, disk)]
    yield from rows
    if chosen and not rows:
        yield replace(row, problems=(Problem("no_certificate", "it is a kubeconfig without certificates"),))


def of_file(
    path: Path,
    row: ObservedCertificate,
    passwords: content.Passwords = content.none,
    chosen: bool = True,
    key: KeyFile | None = None,
    disk: Disk = _CONTROLLER,
) -> Iterator[ObservedCertificate]:
    """Yield the rows of a file. ``row``: their common values. ``chosen``: the user named this file, so it is a problem if it has no certificate."""
    try:
        data = disk.content(path)
    except paths.Unreadable as error:
        if chosen or not disk.is_folder(path):
            yield replace(row, problems=(Problem(error.code, str(error)),))
        return
    if kubeconfig.looks_like(data):
        yield from kubeconfig.found(data, row, path.parent, read=disk.content)
        return
    found = content.parse(data, passwords)
    if key:
        found = _with_key(found, *key, passwords, disk)
    if chosen or content.meant(found, path.name):
        yield from content.rows(found, row)
    elif doubt := _doubt(data, found, path.name):
        yield replace(row, name=f"{row.name} ({doubt})", is_left_out=True)


def _doubt(data: bytes, found: content.Content, name: str) -> str:
    """Return why a match of a pattern has no row although it may be meant as a store; "" if it is something else."""
    if not data:
        return "it is empty"
    if pem.ENCODED_CERTIFICATE in data:
        return "its certificates in base64 are not read"
    is_like_store = stores.is_named_so(name) and "key" not in name.lower()
    return "it has only a key" if found.private and is_like_store else ""


def _with_key(
    found: content.Content,
    path: Path,
    given: bool,
    passwords: content.Passwords,
    disk: Disk,
) -> content.Content:
    try:
        return found.with_key(content.parse(disk.content(path), passwords), str(path), sure=given)
    except paths.Unreadable as error:  # a file that was not given as a key has a row of its own
        return replace(found, remarks=(*found.remarks, Problem(error.code, f"its key should be in {path}: {error}"))) if given else found


def _gather(part: FilePart, named: dict[Path, _Named], disk: Disk) -> Iterator[ObservedCertificate]:
    """Add the files of a part to ``named``. Yield a row for each problem."""
    path, matches = disk.located(part.path), disk.matches(part.path)
    if matches is None and not (part.optional and disk.is_absent(path)):
        _name(path, named).own.append(part)
        return
    some = False
    for match in matches or ():
        some = True
        if isinstance(match, OSError):
            problem = Problem("unreadable", f"this folder can't be read: {match.strerror}")
            yield replace(_row(match.filename, part, disk.host), problems=(problem,))
        else:
            _name(match, named).patterns.append(part)
    if not some:
        yield _without_match(part, Problem("missing", "there is no such file"), disk)


def _name(path: Path, named: dict[Path, _Named]) -> _Named:
    return named.setdefault(path.absolute(), _Named(path))


def _row(path: Path | str, part: FilePart, host: str) -> ObservedCertificate:
    labels = {"path": str(path), HOST_LABEL: host} if host else {"path": str(path)}
    return ObservedCertificate("file", f"{host}:{path}" if host else str(path), labels, thresholds=part.thresholds)


class Passwords:
    """The passwords of a file's parts, read when a store needs them. They never appear in a message."""

    def __init__(self, parts: Sequence[FilePart | ContentPart], context: Context, disk: Disk) -> None:
        self._parts, self._context, self._disk = parts, context, disk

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

    def _of(self, part: FilePart | ContentPart) -> Iterator[bytes]:
        if part.password_variable:
            value = self._context.environ.get(part.password_variable)
            if value is None:
                raise InvalidInput(f"its password should be in the environment variable {part.password_variable}, which is not set")
            yield value.encode(errors="surrogateescape")
        if part.password_file:
            try:
                yield self._disk.password(part.password_file).rstrip(b"\r\n")
            except paths.Unreadable as error:
                raise InvalidInput(f"its password should be in {part.password_file}: {error}") from None

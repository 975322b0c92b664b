# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Compile each template of the collection once, and not at each use. Only code is kept, and never a value."""

from __future__ import annotations

import hashlib
import marshal
import os
import struct
import sys
import tempfile
import zlib
from collections.abc import Callable
from contextlib import suppress
from pathlib import Path
from typing import Any

import jinja2
from ansible import constants, release

# Another release may compile by a setting that the key lacks. It runs without the cache until test_compiled_once.py has passed with it.
RELEASES = ("2.19.", "2.20.", "2.21.", "2.22.")
MOST_BYTES = 16 * 1024**2
"""A larger file starts anew, which drops the templates of earlier releases."""

_COLLECTION = Path(__file__).parents[2]
_OWN = tuple(f"{folder}/{part}/" for folder in (_COLLECTION, _COLLECTION.resolve()) for part in ("roles", "playbooks"))
_MARKS = tuple(f"{part}_{end}_string" for part in ("block", "variable", "comment") for end in ("start", "end"))
_SYNTAX = (*_MARKS, "line_statement_prefix", "line_comment_prefix", "trim_blocks", "lstrip_blocks", "newline_sequence", "keep_trailing_newline")
_HEAD = struct.Struct("<II")  # length and checksum of an entry
_KEY = hashlib.sha256().digest_size


class Entries:
    """A file to which the workers append. The main process reads what is new before each task, so the next worker inherits it."""

    def __init__(self, descriptor: int, known: dict[bytes, bytes]) -> None:
        self._descriptor, self._known, self._offset = descriptor, known, 0

    def read(self) -> bool:
        """Take in the new entries. Return whether the file is whole: Python may crash on damaged code."""
        data, at = os.pread(self._descriptor, MOST_BYTES, self._offset), 0
        while at + _HEAD.size <= len(data):
            length, checksum = _HEAD.unpack_from(data, at)
            entry = data[at + _HEAD.size : at + _HEAD.size + length]
            if len(entry) <= _KEY or zlib.crc32(entry) != checksum:
                break
            self._known[entry[:_KEY]] = entry[_KEY:]
            at += _HEAD.size + length
        self._offset += at
        return at == len(data) < MOST_BYTES

    def add(self, key: bytes, code: bytes) -> None:
        self._known[key] = code
        with suppress(OSError):  # a full disk only makes the run slower
            os.write(self._descriptor, _HEAD.pack(len(key + code), zlib.crc32(key + code)) + key + code)


def keep(cache: Path, writes: bool) -> Callable[[], object]:
    """Make Ansible use the cache for the collection's templates, and return what to call before each task.

    They stay in the folder ``cache``, if it exists and the run ``writes``; otherwise in a file without a name.
    A user's templates are compiled as usual: they may hold secrets, and their code depends on the user's filters.
    """
    known: dict[bytes, bytes] = {}
    try:
        environment, source_file, settings = _of_ansible()
        kept = _opened(cache / "templates", known, writes)
        entries = kept if kept and writes else _unnamed(known)
    except (ImportError, AttributeError, OSError):
        return lambda: None
    original = environment.compile

    def compile_once(self: Any, source: Any, name: Any = None, filename: Any = None, raw: bool = False, defer_init: bool = False) -> Any:
        if raw or defer_init or not (filename or source_file()).startswith(_OWN):
            return original(self, source, name, filename, raw, defer_init)
        # Ansible reads a backslash in two ways, and only the parsed template shows which.
        parsed = self.parse(source, name, filename) if isinstance(source, str) and "\\" in source else type(source).__name__
        inputs = (settings, str(source), parsed, name, filename, [*self.extensions], [getattr(self, each) for each in _SYNTAX])
        key = hashlib.sha256(ascii(inputs).encode()).digest()
        if key not in known:
            entries.add(key, marshal.dumps(original(self, source, name, filename)))
        return marshal.loads(known[key])

    environment.compile = compile_once
    return entries.read


def _unnamed(known: dict[bytes, bytes]) -> Entries:
    with tempfile.TemporaryFile("a+b", dir=constants.DEFAULT_LOCAL_TMP) as file:  # type: ignore[attr-defined]
        return Entries(os.dup(file.fileno()), known)


def _of_ansible() -> tuple[Any, Callable[[], str], tuple[object, ...]]:
    """Return Ansible's class of Jinja environments, a way to find the file of the current template, and what else its code depends on.

    These are private names. If one is missing, the run is only slower.
    """
    if not release.__version__.startswith(RELEASES):
        raise ImportError(release.__version__)
    from ansible._internal._datatag._tags import Origin
    from ansible._internal._templating._jinja_bits import AnsibleEnvironment
    from ansible._internal._templating._jinja_common import _TemplateConfig
    from ansible._internal._templating._utils import TemplateContext

    current, origin = TemplateContext.current, Origin.get_tag

    def source_file() -> str:
        return getattr(origin(getattr(current(optional=True), "template_value", None)), "path", None) or ""

    return AnsibleEnvironment, source_file, (release.__version__, jinja2.__version__, sys.version, _TemplateConfig.allow_embedded_templates)


def _opened(path: Path, known: dict[bytes, bytes], writes: bool) -> Entries | None:
    """Read the file of earlier runs, unless another user could have written it. Remove one that is damaged or too large."""
    with suppress(OSError):
        descriptor = os.open(path, os.O_NOFOLLOW | (os.O_RDWR | os.O_APPEND | os.O_CREAT if writes else os.O_RDONLY), 0o600)
        about, entries = os.fstat(descriptor), Entries(descriptor, known)
        if about.st_uid == os.geteuid() and not about.st_mode & 0o022 and entries.read():
            return entries
        os.close(descriptor)
        if writes:
            path.unlink()
    return None

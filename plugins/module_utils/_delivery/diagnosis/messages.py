# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tell a program's own messages from the rest of its log, whose text a visitor may have chosen. Pure functions."""

from __future__ import annotations

import re
from collections.abc import Iterator
from http import HTTPStatus
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.limits import Unreadable, read_json

_OWN_KEY = re.compile(
    r"(?i)(?:.*[._])?(?:err(?:or)?s?|msg|message|exception|exc_info|stack|traceback|cause|reason)"
    r"|(?:error|exception|stack)[._]?(?:message|detail|trace|stack_trace)|event|fields|log|@m|@x"
)
"""The fields in which libraries for logging put a message or an error."""
_OBJECT = re.compile(r'\{\s*"')
_FIELD = re.compile(r'"([\w.@]+)":\s*"((?:[^"\\]|\\.)*)"')
_PAIR = re.compile(r'(?<!\S)([\w.@]+)=(?:"((?:[^"\\]|\\.)*)"|(\S*))')
_STATUSES = "|".join(re.escape(status.phrase) for status in HTTPStatus if status >= 400)
# An access log has the method. Django writes only the status in words, and then the path.
_REQUEST = re.compile(
    r"\b(?:GET|HEAD|POST|PUT|PATCH|DELETE|OPTIONS)\b[ \"']+(?:/|https?://)"
    rf"|\b(?:{_STATUSES})(?: \([^()]{{1,200}}\))?: /"
)


def own(line: str) -> list[str]:
    """Return the messages of a line. The record of a request has none."""
    texts = [part for text in _texts(line) for part in text.splitlines()]
    return [text for text in texts if not _REQUEST.search(text)]


def _texts(line: str) -> list[str]:
    """Take JSON and logfmt apart, since their other fields may describe a request."""
    if _OBJECT.match(line):
        try:
            return list(_of_fields(read_json(line, "a log line")))
        except Unreadable:  # a long line has lost its middle
            return [_unescaped(value) for key, value in _FIELD.findall(line) if _OWN_KEY.fullmatch(key)]
    pairs = _PAIR.findall(line)
    if not any(_OWN_KEY.fullmatch(key) and quoted for key, quoted, _ in pairs):
        return [line]
    values = [quoted or bare for key, quoted, bare in pairs if _OWN_KEY.fullmatch(key)]
    outside = _PAIR.sub("", line)
    return [outside.strip(), *map(_unescaped, values)]


def _unescaped(value: str) -> str:
    try:
        return str(read_json(f'"{value}"', "a field of a log line"))
    except Unreadable:
        return value


def _of_fields(value: Any) -> Iterator[str]:
    if isinstance(value, str):
        yield value
    elif isinstance(value, list):
        for item in value:
            yield from _of_fields(item)
    elif isinstance(value, dict):
        yield from _of_fields([item for key, item in value.items() if _OWN_KEY.fullmatch(key)])

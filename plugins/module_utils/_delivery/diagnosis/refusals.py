# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read from a program's messages where it could not write. Pure functions.

A folder follows only from a known form of a message, which ties a whole path to the error. "Permission denied" also
needs a sign that the program wrote, and did not read.
"""

from __future__ import annotations

import posixpath
import re
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from itertools import takewhile

_MOST, _NEAR = 5, 6
_READ_ONLY = re.compile(r"read-?only file ?system|\bEROFS\b", re.IGNORECASE)
_REFUSED = re.compile(
    rf"{_READ_ONLY.pattern}|permission denied|\bEACCES\b|AccessDeniedException"
    r"|access to the path .* is denied|ENOENT: no such file or directory, mkdir",
    re.IGNORECASE,
)
_OTHER_RIGHTS = re.compile(
    r"(?i)permission denied (?:for|to) |publickey|\b(?:exec|bind|listen|connect|dial)\b"
    r"|\A(?:\S*sh): (?:line )?\d+: [^ :]+: Perm"
)
_CODE_ALONE = re.compile(r"\s+code: '\w+',?")  # Node.js repeats it below the message

_ERROR = r"(?i:read-only file system|permission denied)"
_QUOTES = "'\"\u2018\u2019"
_QUOTED = "(?:'[^']+'|\"[^\"]+\"|\u2018[^\u2019]+\u2019)"
_BARE = r"[^\s:'\"()]+"
_END = r"(?=\Z|[,;)\]}\"]|\.?\s*\Z|\s+[{(\[]|\s+at )"
_PAIR = rf"(?:(?P<source>{_QUOTED}) -> )?(?P<path>{_QUOTED}){_END}"
_GO_CALL = r"(?P<call>(?:open|mkdir)(?:at)?|create|touch:)"
_FORMS = tuple(
    map(
        re.compile,
        (
            rf"\[Errno \d+\] {_ERROR}: {_PAIR}",  # Python
            rf"\b(?:EROFS|EACCES): {_ERROR}, (?P<call>\w+) {_PAIR}",  # Node.js
            rf"\bENOENT: no such file or directory, (?P<call>mkdir) {_PAIR}",  # its recursive mkdir hides the cause
            rf"(?<![\w/]){_GO_CALL} (?P<path>/{_BARE}): {_ERROR}",  # Go
            # After a word, as in "cannot open database", it is a sentence, and names no relative path.
            rf"(?:\A|[:\d\]] |[\"=]){_GO_CALL} (?!(?:failed|error|file|dir\w*):)(?P<path>{_BARE}): {_ERROR}",
            # Shells, coreutils and BusyBox
            rf": (?:cannot|can't) (?P<call>touch|create(?: directory| regular file)?) (?P<path>{_QUOTED}): {_ERROR}",
            rf"\d: (?:cannot|can't) (?P<call>create) (?P<path>{_BARE}): {_ERROR}",
            rf"\A\S+: (?P<call>line) \d+: (?P<path>{_BARE}): {_ERROR}\Z",
            rf"\b(?P<call>mkdir|open)\(\) (?P<path>{_QUOTED}) failed \(\d+: {_ERROR}\)",  # nginx
            rf"{_ERROR} @ (?P<call>\w+) - (?P<path>{_BARE})(?: \(Errno::|\):?\Z|\Z)",  # Ruby
            rf"\b(?P<call>FileNotFoundException): (?P<path>[^:()]+) \({_ERROR}\)",  # Java
            rf"\bFileSystemException: (?P<path>[^:]+): {_ERROR}",
            rf"\bAccessDeniedException: (?P<path>{_BARE})\Z",
            rf"\b(?P<call>file_put_contents|fopen)\((?P<path>[^()]+)\): [Ff]ailed to open stream: {_ERROR}",  # PHP
            rf"Access to the path (?P<path>{_QUOTED}) is denied",  # .NET
            rf"Exception(?: \(\d+\))?: {_ERROR} : (?P<path>{_QUOTED}){_END}",
        ),
    )
)
_PLAIN_PATH = re.compile(r"[\w./][\w ./@+=,~-]*")
_MAKES_FOLDER = re.compile(r"(?i)mkdir|makedirs|mkdtemp|create ?director")
_WRITES_FILE = re.compile(
    r"""\A(?:create|touch)|\.touch\(|file_put_contents|FileHandler|baseFilename|OutputStream"""
    r"""|\bwrite_(?:text|bytes)\b|open\(.*(?:, |mode=)['"][wax][bt+]*['"]"""
)
_OPENS_FILE = re.compile(r"\b(?:f?open|openat|rb_sysopen|FileNotFoundException)\b|\Aline\Z")
_OWN_OUTPUT = re.compile(r"\.(?:pid|log|lock)\Z|(?:\A|/)(?:logs?|\.?cache)(?:/|\Z)")
"""Programs write these paths themselves, so nobody else has left them something to read there."""


@dataclass(frozen=True)
class Refusal:
    """``folder`` is "" if the message leaves a doubt. A relative one begins at the image's WORKDIR."""

    message: str
    folder: str


def folders(messages: Sequence[str]) -> list[str]:
    """Return the last folders that a program could not write to."""
    sure = [refusal.folder for refusal in _refusals(messages) if refusal.folder]
    return list(dict.fromkeys(sure))[-_MOST:]


def doubtful(messages: Sequence[str]) -> list[str]:
    """Return the messages that may tell of a refused write."""
    return [refusal.message for refusal in _refusals(messages) if not refusal.folder]


def is_of_write(text: str) -> bool:
    """Tell whether a text has the error that only a write can cause."""
    return bool(_READ_ONLY.search(text))


def _refusals(messages: Sequence[str]) -> Iterator[Refusal]:
    for number, message in enumerate(messages):
        if not _REFUSED.search(message) or _CODE_ALONE.fullmatch(message):
            continue
        form = next(filter(None, (form.search(message) for form in _FORMS)), None)
        folder = _folder(form, _stack(messages, number)) if form else ""
        if folder or is_of_write(message) or not _OTHER_RIGHTS.search(message):
            yield Refusal(message, folder)


def _stack(messages: Sequence[str], number: int) -> str:
    """Return the innermost calls of an error. Python writes them before it, and the others after it."""
    before, after = messages[max(0, number - _NEAR) : number], messages[number + 1 : number + 1 + _NEAR]
    near = reversed(before) if "[Errno" in messages[number] else after
    return "\n".join(takewhile(lambda line: line[:1].isspace(), near))


def _folder(form: re.Match[str], stack: str) -> str:
    written = form["path"].strip(_QUOTES)
    if not _PLAIN_PATH.fullmatch(written):
        return ""
    path = posixpath.normpath(re.sub(r"\A/+", "/", written))
    call = form.groupdict().get("call") or stack
    makes_folder = _MAKES_FOLDER.search(call)
    writes_file = _WRITES_FILE.search(call) or _WRITES_FILE.search(stack)
    # Of two paths, the first may have been unreadable.
    is_write = not form.groupdict().get("source") and (makes_folder or writes_file or _OWN_OUTPUT.search(path))
    if not (is_write or is_of_write(form[0])):
        return ""
    is_file = writes_file or _OPENS_FILE.search(call) or posixpath.splitext(path)[1]
    if makes_folder:
        return path
    if is_file:
        return posixpath.dirname(path) or "."
    return "" if call else path  # an unknown call may have meant a file or a folder

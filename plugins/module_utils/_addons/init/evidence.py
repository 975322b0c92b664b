# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Show a whole command in a question. Each word keeps its place, but one that may be a password becomes `...`."""

from __future__ import annotations

import re
from collections.abc import Sequence
from itertools import pairwise

from ansible_collections.slipway.platform.plugins.module_utils._addons.init import commands

_HIDDEN = "..."
_PLAIN = re.compile(r"(?:(?:[A-Z]?[a-z]+|[A-Z]+|[0-9]{1,5})(?![A-Za-z0-9])|[-_./:=,;*$'(){}\[\]> ])*")
_NAME = re.compile(r"-{0,2}[A-Za-z][\w.-]{0,40}=|-[pP](?=.)")
_OF_A_LOGIN = re.compile(r"(?i)pass|pwd|secret|token|key|user|admin|login|auth|identified")
_LONGEST = 200


def of(words: Sequence[str]) -> str:
    program = re.sub(r"[^\w./:@$>()-]", "?", words[0][:60])
    shown = [_shown(words[0], False) if "=" in words[0] else program]
    has_login = bool(_OF_A_LOGIN.search(program.rpartition("/")[2].partition("=")[0]))
    masked = commands.without_passwords(words, _HIDDEN)
    for before, word in pairwise(masked):
        is_a_value = not word.startswith(("-", "/", ">"))
        shown.append(_shown(word, is_a_value and (has_login or before in ("-p", "-P", "-w"))))
        has_login |= "/" not in word and "=" not in word and bool(_OF_A_LOGIN.search(word))
    return " ".join(shown)


def _shown(word: str, is_secret: bool) -> str:
    name = found[0] if (found := _NAME.match(word)) else ""
    value = word.removeprefix(name)
    is_a_sentence = " " in value
    has_login = name in ("-p", "-P") or _OF_A_LOGIN.search(word if is_a_sentence else name)
    if is_secret or has_login or len(value) > _LONGEST or not _PLAIN.fullmatch(value):
        return name + _HIDDEN
    return f'{name}"{value}"' if is_a_sentence or not word else word

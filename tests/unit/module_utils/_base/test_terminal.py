# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

import unicodedata

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import printable, printable_all


@pytest.mark.parametrize(
    ("text", "shown"),
    [
        ("", ""),
        ("Zoë, café, 2 → 3 ✓ 発送 \\x1b", "Zoë, café, 2 → 3 ✓ 発送 \\x1b"),
        ("a\N{NO-BREAK SPACE}b", "a\N{NO-BREAK SPACE}b"),
        ("v1\x1b[1A\x1b[2Kv2", "v1\\x1b[1A\\x1b[2Kv2"),
        ("v1\x9b2Kv2\x7f", "v1\\x9b2Kv2\\x7f"),
        ("denied\rallowed", "denied\\rallowed"),
        ("denied\b\b\x00\x07", "denied\\x08\\x08\\x00\\x07"),
        ("one\ntwo\tthree", "one\\ntwo\\tthree"),
        ("one\u2028two\u2029\x85", "one\\u2028two\\u2029\\x85"),
        ("\u202egnp.\u2066x\u2069", "\\u202egnp.\\u2066x\\u2069"),
        ("he\u200bllo\ufeff\u00ad\u3164", "he\\u200bllo\\ufeff\\xad\\u3164"),
        ("hello\U000e0041\ufe01", "hello\\U000e0041\\ufe01"),
        ("\udc80", "\\udc80"),
    ],
)
def test_what_a_terminal_would_obey_or_hide_is_shown(text: str, shown: str) -> None:
    assert printable(text) == shown


def test_a_text_of_several_lines_keeps_its_lines() -> None:
    assert printable("one\n\ttwo\x1b[2J\r\n", lines=True) == "one\n\ttwo\\x1b[2J\\r\n"


def test_no_control_character_passes() -> None:
    everything = "".join(map(chr, (*range(0x3000), *range(0xD800, 0xD900), *range(0xFE00, 0x10000), *range(0xE0000, 0xE0200))))
    assert not {unicodedata.category(char) for char in printable(everything)} & {"Cc", "Cf", "Cs", "Zl", "Zp"}


def test_all_texts_of_a_value_are_made_printable() -> None:
    value = {"a\N{ESCAPE}": ["\x1b", {"b": ("\r\n", 1, None)}]}
    assert printable_all(value) == {"a\\x1b": ["\\x1b", {"b": ["\\r\n", 1, None]}]}

# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A parser reads back from a JUnit report what was written, whatever the texts contain."""

from __future__ import annotations

import random
from xml.etree import ElementTree

from ansible_collections.slipway.platform.plugins.module_utils._base import junit

PIECES = ("a", " ", "<", ">", "&", '"', "'", "\n", "\t", "]]>", "&amp;", "ü", "\U0001f512", "\x00", "\ud800", "\uffff")
REPLACED = str.maketrans(dict.fromkeys("\x00\ud800\uffff", "\ufffd"))


def test_a_parser_reads_back_each_text() -> None:
    chance = random.Random(50)
    for _ in range(200):
        name, said, message = ("".join(chance.choices(PIECES, k=chance.randrange(6))) for _ in range(3))
        case = junit.Case({"name": name}, said, "failure", {"message": message})
        root = ElementTree.fromstring(junit.text({}, [({"name": name}, [case])]).encode())
        [[[failure]]] = root
        read = [root[0].get("name"), root[0][0].get("name"), failure.text or "", failure.get("message")]
        assert read == [each.translate(REPLACED) for each in (name, name, said, message)]


def test_totals_count_each_outcome() -> None:
    outcomes = [junit.PASSED, "failure", *["error"] * 2, *["skipped"] * 3]
    cases = [junit.Case({}, "", each) for each in outcomes]
    assert junit.totals(cases) == {"tests": "7", "failures": "1", "errors": "2", "skipped": "3"}


def test_a_silent_pass_has_no_output() -> None:
    root = ElementTree.fromstring(junit.text({}, [({}, [junit.Case({}, ""), junit.Case({}, "said")])]))
    assert [[each.tag for each in case] for case in root[0]] == [[], ["system-out"]]

# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._base import yaml as _yaml
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import Limit, Unreadable

DEPTH = 100
LIMIT = Limit("note", 8192, "write less", 250)


def test_documents() -> None:
    assert _yaml.read_all("a: &x [1, two]\nb: *x\n---\n---\nc: 2024-02-29\n", "f", LIMIT)[:2] == [{"a": [1, "two"], "b": [1, "two"]}, None]
    assert _yaml.read_one("", "f", LIMIT) is None
    assert _yaml.read_one("a: b", "f", LIMIT) == {"a": "b"}
    with pytest.raises(Unreadable, match="f contains 2 YAML documents"):
        _yaml.read_one("a\n---\nb", "f", LIMIT)


def test_nested_as_deep_as_the_limit() -> None:
    limit = Limit("note", 1 << 20, "write less", 10_000)
    assert _yaml.read_one("[" * DEPTH + "]" * DEPTH, "f", limit)
    assert _yaml.read_one(f"- &a {'[' * 40}{']' * 40}\n- {'[' * 50}*a{']' * 50}", "f", limit)


@pytest.mark.parametrize(
    ("text", "problem"),
    [
        ("a: 1\nb: " + "[" * 1000, rf"f, line 2: has more than {DEPTH} levels"),
        ("\n".join(" " * depth + "a:" for depth in range(DEPTH + 2)), rf"f, line {DEPTH + 1}: has more than {DEPTH} levels"),
        ("- &a " + "[" * 10 + "]" * 10 + f"\n- {'[' * 95}*a{']' * 95}", "f, line 2: has more than"),
        (
            "- &a [x, x, x, x, x, x, x, x, x]\n- &b [*a, *a, *a]\n- [*b, *b, *b, *b, *b, *b, *b, *b]",
            "f, line 3: has more than 250 values after its aliases are expanded; write less",
        ),
        (f"- &a {'x' * 4000}\n- *a\n- *a", "f, line 3: is larger than 8192 bytes after its aliases are expanded; write less"),
        ("a: &a {<<: *a}", "f, line 1: an anchor contains itself"),
        ("a: &a\n  b: [*a]", "f, line 1: an anchor contains itself"),
        ("x" * 9000, "f is larger than the limit of 8192 bytes; write less"),
    ],
)
def test_beyond_a_limit(text: str, problem: str) -> None:
    with pytest.raises(Unreadable, match=problem):
        _yaml.read_all(text, "f", LIMIT)


@pytest.mark.parametrize(
    ("text", "problem"),
    [
        ("a: [1", r"f is not valid YAML, line \d: "),
        ("a: *b", "f is not valid YAML, line 1: "),
        ("a: b\nc: 2023-02-30", "f is not valid YAML, line 2: this is not a valid timestamp; quote it if it is text"),
        ("a: !!bool perhaps", "this is not a valid bool"),
        ("a: !!int ''", "this is not a valid int"),
        ("a: !secret b", "f is not valid YAML, line 1: "),
        (b"a: \xff", "f is not valid YAML: "),
        ("a: \x01", "f is not valid YAML: "),
    ],
)
def test_what_is_no_yaml(text: str | bytes, problem: str) -> None:
    with pytest.raises(Unreadable, match=problem):
        _yaml.read_all(text, "f", LIMIT)


def test_an_error_quotes_no_line() -> None:
    with pytest.raises(Unreadable) as caught:
        _yaml.read_all("token: hunter2: x", "f", LIMIT)
    assert "hunter2" not in str(caught.value)


def test_other_programs_read_the_same_values() -> None:
    """Kubernetes reads 1e3 and 0o17 as numbers, and older parsers y as a truth value."""
    texts = ["1e3", "0o17", "0x1f", "1_000", "1:30", "y", "N", "no", "~", ".5", "", "2026-12-24"]
    value = {"texts": texts, "plain": ["10m", "64Mi", "./x", "v1.4.0"], "lines": "one\n  two\n", "number": 1}
    written = _yaml.portable(value)
    assert _yaml.read_one(written, "f", LIMIT) == value
    assert [line[2:] for line in written.splitlines() if line.startswith("- ") and line[2] not in "\"'"] == value["plain"]
    assert "lines: |\n  one\n    two\n" in written


def test_a_diff_shows_a_file_line_by_line() -> None:
    assert _yaml.text_of({"flags.json": '{\n  "a": 1\n}\n'}) == 'flags.json: |\n  {\n    "a": 1\n  }\n'
    assert "\\e[2J" in _yaml.text_of({"x": "a\n\x1b[2J"})
    assert "\\u202E" in _yaml.text_of({"x": "a\n\u202e"})

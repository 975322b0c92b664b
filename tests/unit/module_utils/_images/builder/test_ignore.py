# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

from pathlib import Path

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._images.builder import ignore


@pytest.mark.parametrize(
    ("lines", "path", "expected"),
    [
        ([], "a", False),
        (["# a", "", "  "], "a", False),
        (["*.md"], "README.md", True),
        (["*.md"], "docs/README.md", False),
        (["**/*.md"], "docs/more/README.md", True),
        (["**/*.md"], "README.md", True),
        (["docs"], "docs/more/README.md", True),
        (["docs/"], "docs/a", True),
        (["/docs"], "docs/a", True),
        (["./docs/../docs"], "docs/a", True),
        (["docs/**"], "docs/more/a", True),
        (["doc"], "docs/a", False),
        (["*"], "hello/app.py", True),
        (["*", "!hello"], "hello/app.py", False),
        (["*", "!hello", "**/__pycache__"], "hello/__pycache__/app.pyc", True),
        (["!a", "*"], "a", True),
        (["*.md", "!README.md"], "README.md", False),
        (["te?t"], "test", True),
        (["te?t"], "te/t", False),
        (["[ab].txt"], "b.txt", True),
        (["[^ab].txt"], "b.txt", False),
        (["[a-c].txt"], "b.txt", True),
        ([r"\*.txt"], "*.txt", True),
        ([r"\*.txt"], "a.txt", False),
        (["a.b"], "axb", False),
        (["a*/b?d"], "any/bad/file", True),
        (["a**d"], "a/b/cd", True),
        (["*a" * 40 + "b"], "a" * 200, False),  # a regular expression would try it for longer than anybody lives
        (["**/a/" * 20 + "b"], "a/" * 60, False),
        (["."], "a", False),
    ],
)
def test_the_last_rule_that_fits_decides(lines: list[str], path: str, expected: bool) -> None:
    assert ignore.ignored(ignore.parse(lines), path) is expected


def test_the_first_file_that_is_there_counts(tmp_path: Path) -> None:
    assert ignore.read(tmp_path) == ()
    (tmp_path / ".dockerignore").write_text("a\n")
    assert ignore.ignored(ignore.read(tmp_path), "a")
    (tmp_path / ".containerignore").write_text("b\n")
    assert not ignore.ignored(ignore.read(tmp_path), "a")


@pytest.mark.parametrize("name", [".containerignore", ".dockerignore"])
@pytest.mark.parametrize("encoding", ["utf-8", "utf-8-sig"])
@pytest.mark.parametrize("end", ["\n", "\r\n", "\r"])
def test_the_marks_and_line_ends_of_editors(tmp_path: Path, name: str, encoding: str, end: str) -> None:
    (tmp_path / name).write_bytes(end.join(["passwords.txt", "größe", ""]).encode(encoding))
    rules = ignore.read(tmp_path)
    assert [ignore.ignored(rules, path) for path in ("passwords.txt", "größe", "a")] == [True, True, False]


@pytest.mark.parametrize("encoding", ["cp1252", "utf-16", "utf-16-le", "utf-16-be", "utf-32"])
def test_another_encoding_is_refused(tmp_path: Path, encoding: str) -> None:
    (tmp_path / ".dockerignore").write_bytes("a\ngröße\n".encode(encoding))
    with pytest.raises(InvalidInput, match=r"\.dockerignore is not UTF-8 text \(line \d\); save the file"):
        ignore.read(tmp_path)

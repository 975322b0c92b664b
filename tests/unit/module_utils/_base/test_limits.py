# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

import ast
from pathlib import Path

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._base import limits
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import Limit, Unreadable
from support.tree import dotted, nodes, python_files, relative

SMALL = Limit("note", 10, "write less", 5)


def test_what_fits_is_read(tmp_path: Path) -> None:
    file = tmp_path / "note"
    file.write_bytes(b"[1,\r\n2,3]")
    assert limits.read_json_file(file, SMALL) == [1, 2, 3]
    assert limits.read_text(file, SMALL) == "[1,\n2,3]"


def test_no_more_of_a_file_is_read_than_its_limit() -> None:
    with pytest.raises(Unreadable, match=r"^/dev/zero is larger than the limit of 10 bytes; write less$"):
        limits.read_file(Path("/dev/zero"), SMALL)


@pytest.mark.parametrize(("opening", "closing"), [("[", "]"), ('{"a":', "}")])
def test_json_is_nested_as_deep_as_the_limit_and_no_deeper(opening: str, closing: str) -> None:
    def nested(depth: int) -> str:
        return opening * depth + "1" + closing * depth

    limit = Limit("note", 1 << 20, "write less", depth=100)
    assert limits.read_json(nested(100), "it", limit)
    for deeper in (101, 100_000):
        with pytest.raises(Unreadable, match=r"^it has more than 100 levels of nested lists and mappings; flatten it$"):
            limits.read_json(nested(deeper), "it", limit)


@pytest.mark.parametrize("text", ["", "{", b"\xff", "9" * 5000])
def test_what_is_no_json_is_an_error_for_users_and_a_value_error_for_programs(text: str | bytes) -> None:
    with pytest.raises(InvalidInput, match=r"^the file is not JSON") as caught:
        limits.read_json(text, "the file")
    assert isinstance(caught.value, ValueError)


def test_the_page_lists_every_limit() -> None:
    assert {each for each in vars(limits).values() if isinstance(each, Limit | limits.Count)} == {*limits.TABLE, *limits.COUNTS}


# Programs of their own, which run elsewhere without the collection.
ALONE = ("_operations/verify/programs.py", "_infra/aws/eks/token.py")
PARSERS = ("json.load", "json.loads", "yaml.load", "yaml.load_all", "yaml.safe_load", "yaml.safe_load_all")


def test_whoever_parses_has_a_limit() -> None:
    """Fresh output of ``json.dumps`` does not count as input."""
    found = [
        f"{relative(path)}:{node.lineno}"
        for path in python_files("plugins")
        if not relative(path).endswith(("_base/limits.py", "_base/yaml.py", *ALONE))
        for node in nodes(path)
        if isinstance(node, ast.Call) and dotted(node.func) in PARSERS and not ast.unparse(node.args[0]).startswith("json.dumps(")
    ]
    assert not found, f"{', '.join(found)}: use read_json of _base/limits.py, or read_one or read_all of _base/yaml.py"

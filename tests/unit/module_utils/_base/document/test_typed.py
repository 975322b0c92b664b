# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""However an editor saves a file, and whatever word it has: it is read as its author sees it, or a message names the cause."""

from __future__ import annotations

import json
import random
from pathlib import Path
from typing import Any

import pytest
import yaml
from ansible_collections.slipway.platform.plugins.module_utils._base import yaml as _yaml
from ansible_collections.slipway.platform.plugins.module_utils._base.document import scalars, structure
from ansible_collections.slipway.platform.plugins.module_utils._base.document.document import parse, parse_all, text_in
from ansible_collections.slipway.platform.plugins.module_utils._base.document.schema import mapping, whole
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import MANIFESTS, SCORE
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score import flags, reading
from ansible_collections.slipway.platform.plugins.module_utils._images.builder import ignore
from ansible_collections.slipway.platform.plugins.module_utils._images.copy import lockfile

ENCODINGS = ("utf-8", "utf-8-sig")
LINE_ENDS = ("\n", "\r\n", "\r")
HIDDEN = "\xa0\u202f\u2009\u3000\u200b\u200e\u2060\ufeff\xad"
TEXT = "name: shop\nweb:\n  image: nginx  # stock\n  args: [serve, --fast]\n  list:\n    - one\n    - {two: 2}\nlast: 'a b'\n"


def value(chance: random.Random, depth: int = 0) -> Any:
    texts = ["NO", "010", "1e3", "", "\U0001f680", "ä\u2028", 'a"\\/\t', "<<", "{[,:", "#", "\x7f"]
    if depth < 3 and chance.random() < 0.6:
        items = [value(chance, depth + 1) for _ in range(chance.randrange(4))]
        return items if chance.random() < 0.5 else dict(zip(chance.sample(texts, len(items)), items, strict=True))
    return chance.choice([*texts, True, None, -7, 10**20, chance.random() * 10 ** chance.randint(-30, 30), 1e-05, 1e22])


def test_json_is_read_as_json_however_it_is_saved(tmp_path: Path) -> None:
    chance = random.Random(1)
    for _ in range(300):
        data, path = {"a": value(chance)}, tmp_path / chance.choice(["f.json", "f.yaml"])
        text = json.dumps(
            data, indent=chance.choice([None, 0, 2, "\t"]), separators=chance.choice([(",", ":"), (" , ", "\t: ")]), ensure_ascii=chance.random() < 0.5
        )
        path.write_bytes(text.replace("\n", chance.choice(LINE_ENDS)).encode(chance.choice(ENCODINGS)))
        document, problems = parse(str(text_in(path, SCORE)), str(path))
        assert document, (text, problems)
        assert json.dumps(document.data) == json.dumps(data) == json.dumps(_yaml.read_one(text, "it", MANIFESTS))


def test_a_word_is_kept_as_written_or_is_what_json_reads() -> None:
    chance = random.Random(2)
    words = ["".join(chance.choices("0001789._-+:exob", k=chance.randint(1, 5))) for _ in range(1500)]
    for word in [*words, "NO", "yes", "On", "off", "y", "=", "<<", ".inf", ".NaN", "2026-01-02", "2026-02-30"]:
        document, _ = parse(f"{word}: {word}\n" if word != "<<" else "'<<': <<\n", "f.yaml")
        if document:
            [(key, read)] = document.data.items()
            assert key == word
            assert read == word or read == json.loads(word) == yaml.safe_load(word), word


@pytest.mark.parametrize(("word", "read"), [("NO", "false"), ("01067", "567"), ("1.10", "1.1"), ("22:00", "1320"), ("+49", "49"), ("2026-01-02", "2026-01-02")])
def test_the_surprises_of_old_yaml_have_advice(word: str, read: str) -> None:
    assert scalars.surprise(word).endswith(f'which reads it as {read}: write it in quotes, "{word}"')
    assert [scalars.surprise(each) for each in ("true", "17", "1.35", "1e3", "v1", "1.2.3")] == [""] * 6


def test_a_word_is_converted_where_no_text_fits() -> None:
    schema = mapping({"a": {"type": "boolean"}, "b": whole(1, 9999), "c": {"type": "number"}, "d": {"type": "string"}, "e": whole(1, 99), "f": whole(1, 9)})
    document, _ = parse("a: yes\nb: 1_000\nc: 1e-3\nd: no\ne: 010\nf: 'on'\n", "f.yaml")
    assert document
    document = structure.settled(document, schema)
    assert document.data == {"a": True, "b": 1000, "c": 0.001, "d": "no", "e": "010", "f": "on"}
    assert [each.hint for each in structure.check(document, schema)] == ["write it without the leading zero: 10", "it takes a whole number from 1 to 9"]


@pytest.mark.parametrize("char", HIDDEN, ids=ascii)
def test_an_invisible_character_anywhere_is_harmless_or_named(char: str) -> None:
    for index in range(len(TEXT)):
        text = TEXT[:index] + char + TEXT[index + (TEXT[index] == " ") :]
        document, problems = parse(text, "f.yaml")
        if not document or document.data != yaml.safe_load(TEXT):
            assert f"U+{ord(char):04X}" in "".join(str(each) for each in [*problems, *(document.warnings if document else ())]), text


def test_typography_and_escapes_give_no_warning() -> None:
    document, _ = parse('a: 10\xa0km\nb: Prêt\u202f?\nc: \U0001f469\u200d\U0001f680 \u2764\ufe0f\nd: "a\\u00a0b"\ne: \u06cc\u200c\u062e\n', "f.yaml")
    assert document
    assert not document.warnings


@pytest.mark.parametrize(
    ("file", "text", "expected"),
    [
        ("f.json", '{"a": 1,\n}', "so it is read as YAML; remove the comma before the closing bracket"),
        ("f.json", '{"a": [\n// b\n1]}', "f.json:2:1: is not JSON: Expecting value; remove the comment"),
        ("f.json", '// b\n{"a": 1}', "f.json:1:1: is not JSON: Expecting value; remove the comment"),
        ("f.yaml", "```yaml\na: 1\n```\n", "which belong to Markdown"),
        ("f.json", '{"a": NaN}', "f.json:1:7: is not JSON: NaN is no number there"),
        ("f.json", '{"a": 1,\n\t"a": 2}', "f.json:2:2: a: is written twice, first on line 1"),
        ("f.json", '{\t"a":\xa01}', "instead of the no-break space (U+00A0) in line 1, column 7"),
        ("f.json", '{"a": "\\ud83d"}', "has half of a character"),
        ("f.yaml", "a:\n  - b\n    - c\n", "f.yaml:3:1: a[0]: YAML joins this line to the text above"),
        ("f.yaml", "a: \u201cb\u201d\n", "the typographic quotes are a part of the text"),
        ("f.yaml", "a: ! b\n", "write the text in quotes"),
        ("f.yaml", 'a: "C:\\data"\n', "write a text with backslashes in single quotes"),
        ("f.yaml", "a: 1\n<<<<<<< HEAD\nb: 1\n=======\n", "resolve the conflict of git in line 2"),
    ],
)
def test_a_slip_has_advice(file: str, text: str, expected: str) -> None:
    document, problems = parse(text, file)
    assert expected in str([*problems, *(document.warnings if document else ())][0])


def test_each_of_several_documents_has_its_lines() -> None:
    documents, _ = parse_all("a: 1\n---\n---\nb: !vault x\n", "f.yaml", tags=["!vault"])
    assert [(each.data, each.place(()).value.line) for each in documents] == [({"a": 1}, 1), ({"b": "x"}, 4)]


def test_a_byte_of_another_encoding_has_its_place(tmp_path: Path) -> None:
    (tmp_path / "f").write_bytes("a: 1\nb: Köln\n".encode("cp1252"))
    assert str(text_in(tmp_path / "f", SCORE)).endswith("f:2:5: is not UTF-8 text; save the file with the encoding UTF-8")


@pytest.mark.parametrize(
    ("key", "written", "expected", "warns"),
    [
        ("targeting", "{in: [x, [SE, NO, 01067]]}", {"in": ["x", ["SE", "NO", "01067"]]}, False),
        ("targeting", "{in: [x, [01067, 10115]]}", {"in": ["x", ["01067", 10115]]}, True),
        ("targeting", "{==: [x, yes]}", {"==": ["x", "yes"]}, True),
        ("targeting", "{==: [x, 1.10]}", {"==": ["x", 1.1]}, True),
        ("targeting", "{if: [{'>': [x, 1_000]}, on, off]}", {"if": [{">": ["x", 1000]}, "on", "off"]}, False),
        ("targeting", "{sem_ver: [x, =, 1.10]}", {"sem_ver": ["x", "=", "1.10"]}, False),
        ("targeting", "{starts_with: [x, +49]}", {"starts_with": ["x", "+49"]}, False),
        ("variants", "{on: NO, off: SE}", {"on": "NO", "off": "SE"}, False),
        ("variants", "{on: {c: NO}, off: {c: SE}}", {"on": {"c": "NO"}, "off": {"c": "SE"}}, False),
        ("variants", "{on: +49, off: +33}", {"on": "+49", "off": "+33"}, True),
        ("variants", "{on: yes, off: no}", {"on": True, "off": False}, True),
        ("variants", "{on: 1e-05, off: 0.5}", {"on": 0.00001, "off": 0.5}, False),
        ("variants", "{on: 01, off: 02}", {"on": "01", "off": "02"}, True),
    ],
)
def test_a_doubtful_word_among_flags(tmp_path: Path, key: str, written: str, expected: Any, warns: bool) -> None:
    settings = {"variants": "{on: true, off: false}", "defaultVariant": "off", key: written}
    (tmp_path / "f.yaml").write_text("flags:\n  a:\n" + "".join(f"    {name}: {text}\n" for name, text in settings.items()))
    document, problems = flags.load(tmp_path / "f.yaml")
    assert document
    assert (problems, json.dumps(document.data["flags"]["a"][key]), bool(document.warnings)) == ([], json.dumps(expected), warns)


def test_an_ignore_file_means_what_people_see(tmp_path: Path) -> None:
    chance = random.Random(3)
    for _ in range(100):
        lines = ["keys", "my notes/*.txt", "!my notes/open.txt"]
        line, char = chance.randrange(3), chance.choice(HIDDEN)
        index = chance.choice([0, len(lines[line])] if char.isspace() else range(len(lines[line])))
        lines[line] = (lines[line][:index] + char + lines[line][index:]).replace(" ", chance.choice(" \xa0"))
        (tmp_path / ".dockerignore").write_bytes(chance.choice(LINE_ENDS).join(lines).encode(chance.choice(ENCODINGS)))
        rules = ignore.read(tmp_path)
        assert [ignore.ignored(rules, name) for name in ("keys/a", "my notes/a.txt", "my notes/open.txt", "app.py")] == [True, True, False, False], lines


@pytest.mark.parametrize(("first", "added"), [("utf-8", "utf-16-le"), ("utf-16", "utf-8")])
def test_an_ignore_file_with_a_line_in_another_encoding(tmp_path: Path, first: str, added: str) -> None:
    (tmp_path / ".dockerignore").write_bytes("a\n".encode(first) + ".env\n".encode(added))
    with pytest.raises(InvalidInput, match=r"\.dockerignore is not UTF-8 text"):
        ignore.read(tmp_path)


def test_a_lock_file_after_an_editor_or_a_merge(tmp_path: Path) -> None:
    path, digest = tmp_path / "images.lock.yml", f"sha256:{'a' * 64}"
    lockfile.write(path, {"a:1": digest})
    text, again = path.read_text(), f'  "a:1": {digest}\n'
    for encoding in ENCODINGS:
        path.write_bytes((text + again).replace("\n", "\r\n").encode(encoding))
        assert lockfile.read(path) == {"a:1": digest}
    for wrong, message in ((text + again.replace("aa", "bb"), "is written twice"), (text.replace("a:1", "a:1\u200b"), "U.200B")):
        path.write_text(wrong, encoding="utf-8")
        with pytest.raises(InvalidInput, match=message):
            lockfile.read(path)


@pytest.mark.parametrize(("saved", "mounted"), [("a\r\nb\r", "a\r\nb\r"), ("#!/bin/sh\r\nls\r\n", "#!/bin/sh\nls\n")])
def test_only_a_script_loses_its_line_ends(tmp_path: Path, saved: str, mounted: str) -> None:
    (tmp_path / "f").write_bytes(saved.encode())
    assert reading.source(tmp_path / "f") == mounted

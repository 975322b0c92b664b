# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""An upgrade never leaves a key twice, and names the team's lines that give way."""

from __future__ import annotations

import json
import random

import pytest
import yaml
from ansible_collections.slipway.platform.plugins.module_utils._addons.scaffold import generated, lock
from ansible_collections.slipway.platform.plugins.module_utils._addons.scaffold.files import File

NAMES = ("workflow", "default", "variables", "cache")
PIPELINE = ".gitlab-ci.yml"


class Strict(yaml.BaseLoader):
    def construct_mapping(self, node, deep=False):
        keys = [key.value for key, _ in node.value]
        assert len(keys) == len(set(keys)), keys
        return super().construct_mapping(node, deep)


def renewed(folder, path, base, own, new):
    (folder / path).write_text(own)
    authorship = generated.Authorship(folder, lock.read(folder), {}, ())
    return authorship.renewed(File(path, new), generated.marked(path, base).marks)


def extended(chance, base, side):
    """Add keys at any place of the file or of its jobs. Each value is unique, and names its side."""

    def with_key(mapping, name, value):
        items = list(mapping.items())
        items.insert(chance.randint(0, len(items)), (name, value))
        return dict(items)

    result = dict(base)
    for number in range(chance.randint(1, 3)):
        text = f"{side}{number}"
        name, value = chance.choice(NAMES), chance.choice([text, [text], {"rules": [{"if": text}]}, f"{text}\nmore"])
        job = chance.choice(["", *base])
        result = {**result, job: with_key(result[job], name, value)} if job else with_key(result, name, value)
    return result


@pytest.mark.parametrize("path", [PIPELINE, "devcontainer.json"])
def test_generated_upgrades_double_no_key_and_lose_nothing_in_silence(tmp_path, path):
    def text(value):
        return yaml.safe_dump(value, sort_keys=False) if path == PIPELINE else json.dumps(value, indent=2) + "\n"

    base = {f"job{number}": {f"step{each}": f"base {number} {each}" for each in range(3)} for number in range(2)}
    named = kept = 0
    for seed in range(150):
        chance = random.Random(seed)
        own, new = (text(extended(chance, base, side)) for side in ("own", "new"))
        merged = renewed(tmp_path, path, text(base), own, new)
        read = str(yaml.load(merged.text, Strict))
        lost = [line for line in merged.lost if line.text]
        assert [line.text for line in lost] == [own.split("\n")[line.number - 1] for line in lost], seed
        for number in range(3):
            assert (f"new{number}" in read) == (f"new{number}" in new), seed
            assert (f"own{number}" in read) + (f"own{number}" in str(lost)) == (f"own{number}" in own), seed
        named, kept = named + bool(lost), kept + ("own" in read)
    assert min(named, kept) > 20


def test_only_the_lines_of_the_doubled_key_give_way(tmp_path):
    base = "---\nstages: [a]\njob:\n  script: a\n  stage: a\n"
    own = base.replace("---\n", '---\n"workflow":\n  rules:\n\n  - if: $OWN\nown: {script: b}\n')
    merged = renewed(tmp_path, PIPELINE, base, own, base + "workflow: {name: new}\n")
    named = [(line.number, line.text) for line in merged.lost]
    assert named == [(2, '"workflow":'), (3, "  rules:"), (5, "  - if: $OWN")]
    assert list(yaml.load(merged.text, Strict)) == ["own", "stages", "job", "workflow"]
    assert {merged.text.split("\n")[line.key_line - 1] for line in merged.lost} == {"workflow: {name: new}"}


def test_a_key_that_the_team_has_doubled_itself_is_no_conflict(tmp_path):
    base = "---\nstages: [a]\njob:\n  script: a\n"
    own = base.replace("---\n", "---\nown: 1\nown: 2\n")
    merged = renewed(tmp_path, PIPELINE, base, own, base + "new: 1\n")
    assert (merged.text, merged.lost) == (own + "new: 1\n", [])

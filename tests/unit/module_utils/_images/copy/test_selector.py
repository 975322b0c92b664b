# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The option select: which tags it takes, and a task that keeps a repository in step."""

from __future__ import annotations

import random
import re

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput, NotFound
from ansible_collections.slipway.platform.plugins.module_utils._images.copy.selector import Selector
from support import images
from support.actions import run
from support.registry import serve

SIGNATURE = f"sha256-{'1' * 64}.sig"
VERSIONS = ["v1.4.0", "v1.4.9", "v1.10.0", "v1.10.0-alpine", "v2.0.0-rc.9", "v2.0.0-rc.10"]
TAGS = ["latest", "1", "1.4", "20260101", *VERSIONS, SIGNATURE]


@pytest.mark.parametrize(
    ("select", "chosen"),
    [
        ({"tags": ["*"], "exclude_tags": ["v*"]}, ["1", "1.4", "20260101", "latest"]),
        ({"tags": ["v1.?.[0-5]", "latest"]}, ["latest", "v1.4.0"]),
        ({"newest": 2}, ["v1.4.9", "v1.10.0"]),
        ({"newest": 1, "prereleases": True}, ["v2.0.0-rc.10"]),
        ({"versions": "=1.4"}, ["v1.4.0", "v1.4.9"]),
        ({"versions": "<=1.4 != 1.4.0"}, ["v1.4.9"]),
        ({"versions": ">1.4, <2", "prereleases": True}, ["v1.10.0-alpine", "v1.10.0"]),
        ({"versions": ">=v2.0.0-rc.9"}, ["v2.0.0-rc.9", "v2.0.0-rc.10"]),
        ({"tags": ["*-alpine"], "versions": ">=1.10.0", "prereleases": True}, ["v1.10.0-alpine"]),
    ],
)
def test_selected_tags(select, chosen):
    assert Selector.read(select).choose(TAGS) == chosen


def test_versions_of_other_schemes():
    newest = Selector.read({"newest": 1})
    assert newest.choose(["9.6.24", "16.4", "16.10", "16"]) == ["16.10"]
    assert newest.choose(["2026.09.30", "2026.10.01"]) == ["2026.10.01"]
    assert newest.choose(["1.2.0", "v1.2.0", "v1.2.0_b7", "1.1.0"]) == ["1.2.0", "v1.2.0", "v1.2.0_b7"]


@pytest.mark.parametrize("seed", range(20))
def test_generated_ranges_agree_with_the_order_of_numbers(seed):
    chance = random.Random(seed)
    versions = sorted({tuple(chance.randint(0, 11) for _ in range(3)) for _ in range(40)})
    low, high = sorted(chance.sample(versions, 2))
    names = {version: "v" + ".".join(map(str, version)) for version in versions}
    noise = [name + "-rc.1" for name in names.values()] + [name.rpartition(".")[0] for name in names.values()]
    newest = chance.randint(1, 9)
    selector = Selector.read({"versions": f">={names[low]},<{names[high]}", "newest": newest})
    expected = [names[version] for version in versions if low <= version < high][-newest:]
    assert selector.choose({*names.values(), *noise}) == expected


@pytest.mark.parametrize(
    ("select", "words"),
    [
        ({"tags": ["release-*"]}, "and 5 more matches select.tags"),
        ({"tags": ["sha256-*"]}, "matches select.tags"),
        ({"tags": ["latest"], "exclude_tags": ["l*"]}, "none of 'latest' is left after exclude_tags"),
        ({"tags": ["latest", "1.4"], "newest": 1}, "none of '1.4', 'latest' is a whole version"),
        ({"versions": ">=3"}, "is in the range"),
        ({"versions": ">=2"}, "set prereleases: true"),
    ],
)
def test_an_empty_selection_names_the_step_that_left_nothing(select, words):
    with pytest.raises(NotFound, match=re.escape(words)):
        Selector.read(select).choose(TAGS)


@pytest.mark.parametrize(
    "select",
    [
        {},
        {"exclude_tags": ["latest"]},
        {"tags": [], "newest": 1},
        {"tags": ["*"], "prereleases": False},
        {"newest": 0},
        *({"tags": [pattern]} for pattern in ("", ".*", r"^v1\..*$", "v[1", "a|b", "v" * 200)),
        *({"versions": text} for text in ("", "1.4", "^1.4", ">=1.x", ">=1 || <0.5", ">=1<2", ">=" + "1" * 5000)),
    ],
)
def test_invalid_selections(select):
    with pytest.raises(InvalidInput):
        Selector.read(select)


@pytest.fixture
def mirror():
    with serve() as source, serve() as destination:
        for tag in ("v1.0.0", "v1.1.0", "v1.2.0", "latest"):
            images.cosign(source, "app", images.layered(source, "app", [b"base", tag.encode()], tag))

        def task(*entries, check_mode=False, **options):
            usual = {"source": f"{source.host}/app", "destination": f"{destination.host}/app"}
            arguments = {"images": [usual | entry for entry in entries], "plain_http": [source.host, destination.host]}
            return run("image_promote", check_mode, **arguments, **options)

        yield source, destination, task


def own_tags(fake):
    return sorted(tag for _, tag in fake.tagged if not tag.startswith("sha256-"))


def test_a_task_keeps_a_repository_in_step(mirror):
    source, destination, task = mirror
    entry = {"select": {"newest": 2}}
    planned = task(entry, check_mode=True)
    assert re.findall(r"app:(\S+) sha256", planned["diff"]["after"]) == ["v1.1.0", "v1.2.0"]
    assert destination.count("PUT") + destination.count("POST") == 0
    done = task(entry)
    signed = [(image["source"].rpartition(":")[2], len(image["referrers"])) for image in done["images"]]
    assert signed == [("v1.1.0", 1), ("v1.2.0", 1)]
    again = task(entry)
    assert (again["changed"], again["requests"]) == (False, 16), "it looks for later signatures"
    assert task(entry, referrers="ignore")["requests"] == 5
    images.layered(source, "app", [b"base", b"next"], "v1.3.0")
    assert [image["state"] for image in task(entry)["images"]] == ["unchanged", "changed"]
    assert own_tags(destination) == ["v1.1.0", "v1.2.0", "v1.3.0"]


def test_selected_tags_are_immutable_unless_they_may_move(mirror):
    source, destination, task = mirror
    everything = {"select": {"tags": ["*"]}}
    task(everything, {"select": {"newest": 1}}, moving_tags=["latest"], publish="fixed")
    assert own_tags(destination) == ["v1.0.0", "v1.1.0", "v1.2.0"]
    task(everything)
    images.layered(source, "app", [b"other"], "latest")
    assert [image["reason"] for image in task(everything)["images"]] == ["tag_conflict", "", "", ""]
    assert task(everything, moving_tags=["latest"])["changed"]


def test_a_selection_without_tags_fails_and_the_others_go_on(mirror):
    source, destination, task = mirror
    absent = {"source": f"{source.host}/absent", "select": {"newest": 1}}
    result = task({"select": {"versions": ">=2"}}, absent, {"select": {"newest": 1}})
    assert [image["reason"] for image in result["images"]] == ["not_found", "not_found", ""]
    assert result["failed"]
    assert "select matches no tag of" in result["msg"]
    assert own_tags(destination) == ["v1.2.0"]


def test_entries_that_conflict_are_refused_before_any_write(mirror):
    source, destination, task = mirror
    select = {"select": {"newest": 1}}
    onward = {"source": f"{destination.host}/app", "destination": f"{destination.host}/b"}
    for entries, options, words in (
        ([select, {"source": f"{source.host}/app:latest", "tags": ["v1.2.0"]}], {}, "entries 1 and 2: both set"),
        ([select | {"source": f"{source.host}/app:latest"}], {}, "select chooses the tags"),
        ([select | {"tags": ["v1"]}], {}, "exclude each other"),
        ([select | {"destination": f"{source.host}/app"}], {}, "to themselves"),
        ([select, select | onward], {}, "later task"),
        ([{"select": {"tags": [1.10]}}], {}, "in quotes"),
        ([select], {"publish": "none"}, "by digest"),
    ):
        assert words in task(*entries, **options)["msg"]
    assert not destination.requests or destination.count("GET") == destination.count()


@pytest.mark.parametrize("form", ["rc{}", "rc-{}", "rc.{}", "beta{}-alpine", "alpine3.{}", "r{}", "{}-debian12"])
def test_numbers_in_a_suffix_count_as_numbers(form):
    numbers = sorted({9, 11, *random.Random(form).sample(range(300), 8)})
    tags = [f"v1.0.1-{form.format(number)}" for number in numbers]
    assert Selector.read({"newest": 3, "prereleases": True}).choose(tags) == tags[-3:]
    assert Selector.read({"versions": f">{tags[2]}"}).choose(tags) == tags[3:]


def test_a_mirror_gets_a_signature_that_comes_after_the_image():
    with serve() as source, serve() as mirror:
        digest = images.image(source, tag="v1.0.0")
        entry = {"source": f"{source.host}/app", "destination": f"{mirror.host}/prod/app", "select": {"newest": 1}}

        def changes(**more):
            return run("image_promote", images=[entry], plain_http=[source.host, mirror.host], **more)["changed"]

        assert (changes(), changes()) == (True, False)
        images.refer(source, "app", digest)
        assert (changes(referrers="ignore"), changes(), changes()) == (False, True, False)
        assert len(images.listed(mirror, digest)) == 1


def test_the_number_of_a_candidate_counts_in_each_spelling():
    chance = random.Random(9)
    for _ in range(50):
        numbers = sorted(chance.sample(range(1, 30), 4))
        tags = [f"3.13.0{chance.choice(['rc', '-rc', '-rc.', '-RC'])}{number}" for number in numbers]
        assert Selector.read({"newest": 2, "prereleases": True}).choose(["3.12.8", *tags]) == tags[-2:]
        assert Selector.read({"newest": 1}).choose(["3.12.8", *tags]) == ["3.12.8"]


def test_the_number_of_a_build_counts_but_not_its_platform():
    chance = random.Random(7)
    for _ in range(50):
        word = chance.choice(["", "build.", "b-"])
        variant = chance.choice(["", "-jre", "-jre-alpine-3.21"])
        tags = [f"17.0.9_{word}{number}{variant}" for number in sorted(chance.sample(range(1, 30), 4))]
        assert Selector.read({"newest": 2}).choose(["17.0.8_99", *tags]) == tags[-2:]
    platforms = ["1.2.3_amd64", "1.2.3_armv6", "1.2.3_armv7"]
    assert Selector.read({"newest": 1}).choose(["1.2.2_amd64", *platforms]) == platforms

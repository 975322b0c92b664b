# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Images in ECR that collect the tags of commits."""

from __future__ import annotations

import json
import random
import subprocess
from pathlib import Path

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.connection import Access, Aws
from ansible_collections.slipway.platform.plugins.module_utils._images.builder import crowded
from support import aws


@pytest.mark.parametrize("seed", range(3))
def test_years_of_merges_and_versions_stay_below_the_limit(seed: int) -> None:
    chance = random.Random(seed)
    history, tags, versions = [], ["sha-0123456789ab", "commit-by-hand"], 0
    for _ in range(40):
        removed = set(crowded.surplus(tags, history))
        assert all(tag.startswith("commit-") for tag in removed)
        tags = [tag for tag in tags if tag not in removed]
        for _ in range(chance.randrange(60)):
            history.insert(0, f"{chance.getrandbits(160):040x}")
            tags += [f"commit-{history[0][:12]}", *([f"v1.{(versions := versions + 1)}.0"] if chance.random() < 0.3 else [])]
        chance.shuffle(tags)
        kept = [f"commit-{commit[:12]}" in set(tags) for commit in history[::10]]
        assert kept == sorted(kept, reverse=True), "the oldest go first"
        assert len(tags) < 1000
    assert len(history) + versions > 1000
    assert {"commit-by-hand", f"commit-{history[300][:12]}"} <= set(tags)


def test_the_newest_commits_keep_their_tags_among_many_versions() -> None:
    history = [f"{number:012x}" for number in range(60)]
    tags = [f"v1.{number}.0" for number in range(900)] + [f"commit-{commit}" for commit in history]
    assert crowded.surplus(tags, history) == tags[:-11:-1]


@pytest.mark.slow
def test_ecr_loses_the_oldest_tags_and_keeps_the_image(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    def git(*arguments: str) -> str:
        who = ("-c", "user.name={{ 40 + 2 }}", "-c", "user.email=a@example.org")
        return subprocess.run(["git", *who, *arguments], cwd=tmp_path, capture_output=True, text=True, check=True).stdout.strip()

    monkeypatch.setattr(crowded, "MOST", 3)
    monkeypatch.setattr(crowded, "NEWEST", 1)
    with aws.running() as simulated:
        simulated.into(monkeypatch)
        ecr, connection = simulated.client("ecr"), Aws(Access(simulated.region, endpoint_url=simulated.url))
        uri = ecr.create_repository(repositoryName="shop")["repository"]["repositoryUri"]
        git("init")
        tags = ["v1.0.0", "commit-000000000000"]
        for _ in range(3):
            git("commit", "--allow-empty", "--message", "$(id)")
            tags.append(f"commit-{git('rev-parse', 'HEAD')[:12]}")
        manifest = json.dumps({"schemaVersion": 2, "mediaType": "application/vnd.oci.image.manifest.v1+json", "config": {}, "layers": []})
        [digest] = {ecr.put_image(repositoryName="shop", imageManifest=manifest, imageTag=tag)["image"]["imageId"]["imageDigest"] for tag in tags}
        image = f"{uri}@{digest}"
        git("clone", "--depth=1", tmp_path.as_uri(), "shallow")
        with pytest.raises(InvalidInput, match="git fetch --unshallow"):
            crowded.make_room(connection, [image], tmp_path / "shallow", False)
        results = [crowded.make_room(connection, [image], tmp_path, check).removed for check in (True, False, False)]
        assert results == [{image: tags[1:3]}, {image: tags[1:3]}, {}]
        assert sorted(ecr.describe_images(repositoryName="shop")["imageDetails"][0]["imageTags"]) == sorted([tags[0], *tags[3:]])

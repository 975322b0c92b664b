# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A pod's limit on its node's disk has room for its logs and all its temporary folders."""

from __future__ import annotations

import random
from pathlib import Path
from typing import Any

import pytest
import yaml
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.values import number
from support import inventories, score

NAME = "ephemeral-storage"
SIZES = ["100K", "64Mi", "1.5Gi", "3G", "20Gi"]


def pods(folder: Path, seed: int, **settings: Any) -> list[dict[str, Any]]:
    """Return the pods of a service with folders and volumes of any size, an init container, a migration, a worker and a job."""
    dice = random.Random(seed)
    own = {
        "writable": {path: dice.choice(SIZES) for path in dice.sample(["/tmp", "/a", "/b"], dice.randint(1, 3))},
        "migrate": {"args": ["migrate"]},
        "processes": {"worker": {"args": ["work"]}},
        "cron": {"tidy": {"args": ["tidy"], "schedule": "@hourly"}},
    }
    fill = {"image": ".", "before": {"web": {"ready": "complete"}}, "volumes": {"/one": {"source": "${resources.one}"}}}
    containers = {"web": {"image": ".", "volumes": {"/two": {"source": "${resources.two}"}}}, "fill": fill}
    resources = {name: {"type": "volume", "class": "ephemeral", "params": {"size": dice.choice(SIZES)}} for name in ("one", "two")}
    data = {"apiVersion": "score.dev/v1b1", "metadata": {"name": "hello", "slipway": own}, "containers": containers, "resources": resources}
    found = score.render([score.write(folder, yaml.safe_dump(data))], bindings=[], secrets=[], settings=settings, namespace_objects=True).definitions
    [defaults] = [each["spec"]["limits"][0]["default"] for each in found if each["kind"] == "LimitRange"]
    assert (NAME in defaults) == (NAME in settings.get("limits", {})), "the pods of backups have no limit, and must not get one"
    specs = [each["spec"].get("jobTemplate", each)["spec"] for each in found if each["kind"] in ("Deployment", "Job", "CronJob")]
    assert len(specs) == 4
    return [each["template"]["spec"] for each in specs]


def amounts(pod: dict[str, Any], kind: str) -> list[str | None]:
    return [each["resources"][kind].get(NAME) for each in (*pod.get("initContainers", ()), *pod["containers"])]


@pytest.mark.parametrize("seed", range(8))
def test_full_folders_leave_room_for_the_logs_and_nothing_is_reserved(tmp_path: Path, seed: int) -> None:
    for pod in pods(tmp_path, seed, log_storage="1Gi"):
        needed = 2**30 + sum(number(each["emptyDir"]["sizeLimit"]) or 0 for each in pod["volumes"] if "emptyDir" in each)
        assert all(needed <= (number(str(limit)) or 0) < needed + 2**20 for limit in amounts(pod, "limits"))
        assert set(amounts(pod, "requests")) == {"0"}


@pytest.mark.parametrize(
    ("settings", "asked", "limit"),
    [
        ({}, None, None),
        ({"log_storage": "1Gi", "limits": {NAME: "5Gi"}}, None, "5Gi"),
        ({"log_storage": "1Gi", "requests": {NAME: "500Gi"}}, "500Gi", "512000Mi"),
    ],
)
def test_the_inventory_decides(tmp_path: Path, settings: dict[str, Any], asked: str | None, limit: str | None) -> None:
    for pod in pods(tmp_path, 0, **settings):
        assert (set(amounts(pod, "requests")), set(amounts(pod, "limits"))) == ({asked}, {limit})


@pytest.mark.parametrize(("text", "words"), [("1GB", "write 1Gi"), ("10Mi", "less than the 100Mi"), ("512", "less than the 100Mi"), ("-1", "not an amount")])
def test_a_wrong_amount_is_refused_by_the_first_check(tmp_path: Path, text: str, words: str) -> None:
    assert words in inventories.of_text(tmp_path, f"release_log_storage: '{text}'").mistakes[0]
    with pytest.raises(InvalidInput, match=words):
        pods(tmp_path, 0, log_storage=text)


def test_an_empty_amount_turns_the_limit_off(tmp_path: Path) -> None:
    assert inventories.of_text(tmp_path, "release_log_storage: ''").mistakes == []

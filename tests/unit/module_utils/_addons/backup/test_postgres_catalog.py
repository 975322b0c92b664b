# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The way to a moment, in generated lives of a server with backups, restores and upgrades; and the pods that take it."""

from __future__ import annotations

import json
import random
from dataclasses import dataclass, field
from datetime import UTC, datetime
from typing import Any

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.postgres import catalog, pods
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.store.access import Access
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.targets import LABEL
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import CommandFailed, NotFound
from ansible_collections.slipway.platform.plugins.module_utils._data.postgres.dumps.staging import name_of
from ansible_collections.slipway.platform.plugins.module_utils._data.postgres.sql import identifier
from support.pod_security import violations

STEP = 3 << 30  # positions need more than 32 bits


@dataclass
class Life:
    """A server, one minute after the other. ``past``: for each minute its era, and the timeline that wrote each record of its log."""

    past: dict[int, tuple[int, tuple[int, ...]]] = field(default_factory=dict)
    backups: dict[str, int] = field(default_factory=dict)
    files: dict[str, dict[str, Any]] = field(default_factory=lambda: {"points": {}})
    histories: dict[str, str] = field(default_factory=dict)

    @classmethod
    def of(cls, chance: random.Random) -> Life:
        life, era, timeline, log = cls(), 1, 1, tuple[int, ...]()
        for minute in range(40):
            event = chance.choices(["write", "save", "restore", "upgrade"], [6, 3, 2, 0.3])[0] if minute else "save"
            if event == "upgrade":
                era, timeline, log = era + 1, 1, ()
            elif event == "restore":
                log, timeline = chance.choice([each for at, each in life.past.values() if at == era]), timeline + 1
                life._branch(era, timeline, log, minute)
            life.past[minute] = era, (log := (*log, timeline))
            life.backups |= {f"b{minute}": minute} if event in ("save", "upgrade") else {}
            life._write(f"archive/main/17-{era}", f"{timeline:08X}00000000", minute)
            life._write(f"archive/main/17-{era}/{timeline:08X}00000000", f"{timeline:08X}{len(log):016X}-0.zst", minute)
            life._write("points", catalog.Mark(time(minute, 30), era, timeline, len(log) * STEP, f"p{minute}").id, minute)
        return life

    def _branch(self, era: int, timeline: int, log: tuple[int, ...], minute: int) -> None:
        self._write(f"archive/main/17-{era}", f"{timeline:08X}.history", minute)
        ends = {each: (place + 1) * STEP for place, each in enumerate(log)}
        self.histories[f"archive/main/17-{era}/{timeline:08X}.history"] = "".join(f"{each}\t{text(end)}\tbefore 2026\n\n" for each, end in ends.items())

    def _write(self, folder: str, name: str, minute: int) -> None:
        self.files.setdefault(folder, {".": {}})[name] = {"time": 60 * minute}

    def _backup(self, label: str, minute: int) -> dict[str, Any]:
        era, log = self.past[minute]
        position = {"start": text(len(log) * STEP - 1), "stop": text(len(log) * STEP)}
        where = {"database": {"id": era}, "archive": dict.fromkeys(position, f"{log[-1]:08X}{0:016}"), "lsn": position}
        content = {"info": {"size": 1, "repository": {"delta": 1}}, "error": False, "reference": None}
        return {"label": label, "timestamp": {"start": 60 * minute + 1, "stop": 60 * minute + 9}, **content, **where}

    def run(self, command: str, *words: str) -> str:
        if command == "info":
            eras = [{"id": era, "system-id": era, "version": "17"} for era in sorted({era for era, _ in self.past.values()})]
            return json.dumps([{"name": "main", "status": {"code": 0}, "db": eras, "backup": [self._backup(*each) for each in self.backups.items()]}])
        if command == "repo-get":
            return self.histories[words[-1]]
        return json.dumps(self.files[words[-1]]) if "--output=json" in words else "\n".join(self.files[words[-1]])


def time(minute: int, second: int) -> datetime:
    return datetime.fromtimestamp(60 * minute + second, UTC)


def text(position: int) -> str:
    return f"{position >> 32:X}/{position % 2**32:X}"


@pytest.mark.parametrize("seed", range(25))
def test_each_moment_and_point_starts_from_the_newest_backup_of_its_own_past(seed: int) -> None:
    life = Life.of(random.Random(seed))
    found = catalog.read(life.run)
    points = {point.name: point for point in found.kept("db").points}
    for minute, (era, log) in life.past.items():
        before = {label: life.past[at] for label, at in life.backups.items() if at <= minute}
        wanted = [label for label, (its_era, its_log) in before.items() if its_era == era and log[: len(its_log)] == its_log][-1]
        for restore_to in (time(minute, 30), points[f"p{minute}"], *([None] if minute == max(life.past) else [])):
            plan = found.plan(restore_to)
            assert plan.backup.label == wanted
            assert plan.options[-1] == f"--target-timeline={'current' if before[wanted][1][-1] == log[-1] else log[-1]}"
            assert plan.last == ("" if restore_to else f"{log[-1]:08X}{len(log):016X}")
    with pytest.raises(NotFound, match="no backup"):
        found.plan(time(0, 9))


def test_a_store_that_cannot_be_read_is_not_empty() -> None:
    answer = [{"status": {"code": 99}, "repo": [{"status": {"message": "unable to decrypt"}}], "backup": []}]
    with pytest.raises(CommandFailed, match="unable to decrypt"):
        catalog.read(lambda *_: json.dumps(answer))


def test_each_copy_has_a_name_of_its_own_that_postgresql_keeps_whole() -> None:
    chance = random.Random(1)
    databases = {"a" * chance.randint(1, 55) + chance.choice(("_b", "_c")) for _ in range(200)}
    labels = ("a", "load", "old", "z" * 16)
    assert all(map(LABEL.fullmatch, labels))
    assert len({identifier(name_of(database, label)) for database in databases for label in labels}) == len(databases) * len(labels)


def test_a_restored_server_is_restricted_and_no_service_leads_to_it() -> None:
    wish = pods.Wish("one", "image", ["sh", "-c", "echo $(TLS) $$"], tls=b"key")
    *_, pod = pods.objects(wish, "drill", Access([], [], [], [], "", [], "history"), b"login")
    assert violations(pod["spec"]) == []
    assert pod["metadata"]["labels"][pods.NAME] != "postgres"
    assert pod["spec"]["containers"][0]["command"][-1] == "echo $$(TLS) $$$$"


def test_a_restored_server_gets_the_nodes_of_the_server_and_no_other_patch() -> None:
    placement = {"nodeSelector": {"pool": "data"}, "tolerations": [{"key": "data", "operator": "Exists"}]}
    volumes = [{"name": "more", "configMap": {"name": "only-beside-the-server"}}]
    given = [
        {"set": "postgres", "kind": "Pod", "name": "postgres", "merge": {"spec": placement | {"volumes": volumes}}},
        {"set": "redis", "kind": "Pod", "merge": {"spec": {"nodeSelector": {"pool": "cache"}}}},
    ]
    wish, access = pods.Wish("one", "image", ["true"]), Access([], [], [], [], "", [], "history")
    (*needed, plain), (*same, placed) = (pods.objects(wish, "drill", access, b"", chosen) for chosen in ([], given))
    assert (placed["spec"], same) == (plain["spec"] | placement, needed)

# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The rules of the backups with restic that need no program: listings, retention, schedules, placement and declarations."""

from __future__ import annotations

import ast
import random
import shutil
from dataclasses import replace
from datetime import UTC, datetime, timedelta
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup import settings
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.files import claims, manifests, task
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.files.pod import listing, mysql, points
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.targets import BackupTarget, declared
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import CommandFailed, InvalidInput
from support.pod_security import violations
from support.tree import CORE

START = datetime(2026, 1, 1, tzinfo=UTC)
NAMES = ("a", "a b", "a.b", "a-", "b\n", "é", "\udcff", "$(x)")


def change(root: Path, chance: random.Random) -> None:
    """Do one thing that a service does to its files."""
    paths = sorted(root.rglob("*"))
    new = chance.choice([root, *(each for each in paths if each.is_dir())]) / chance.choice(NAMES)
    old, step = chance.choice(paths) if paths else None, chance.randrange(6)
    if old and step == 0:
        shutil.rmtree(old) if old.is_dir() else old.unlink()
    elif old and step == 1 and old.is_file():
        old.write_bytes(old.read_bytes() + b"more")
    elif old and step == 2 and not new.exists() and old not in new.parents:
        old.rename(new)
    elif not new.exists():
        new.mkdir() if step == 3 else new.write_bytes(chance.randbytes(5))


def test_writers_cause_no_difference_but_a_lost_file_does(tmp_path: Path) -> None:
    for seed in range(30):
        chance, live, copy = random.Random(seed), tmp_path / f"live{seed}", tmp_path / f"copy{seed}"
        live.mkdir()
        for _ in range(25):
            change(live, chance)
        before = list(listing.hashed(live))
        tick(tmp_path, before)
        change(live, chance)
        change(live, chance)
        shutil.copytree(live, copy)
        change(live, chance)
        record = list(listing.settled(live, before, 0))
        assert listing.summary(listing.comparable(record, listing.hashed(copy))) == listing.summary(record), seed
        if still := [each.path for each in record if not each.folder and each.hash != listing.MOVING]:
            victim = copy / chance.choice(still)
            victim.unlink() if seed % 2 else victim.write_bytes(b"wrong")
            assert listing.summary(listing.comparable(record, listing.hashed(copy))) != listing.summary(record), seed


def tick(folder: Path, entries: list[listing.Entry]) -> None:
    """Wait for the next tick of the file system's clock, as the start of restic does."""
    newest = max((int(each.state.split()[-1]) for each in entries), default=0)
    while (folder / "tick").touch() or (folder / "tick").stat().st_ctime_ns <= newest:
        pass


def history(chance: random.Random) -> list[points.Saved]:
    at, found = START, []
    for number in range(chance.randrange(1, 120)):
        at += chance.choice([timedelta(minutes=30)] * 6 + [timedelta(hours=9), timedelta(days=1), timedelta(days=90)])
        size = chance.choice([0, 10, 100, 100, 100, 100])
        found.append(points.Saved(f"r{number}", f"d{number}", at, chance.choice(["", "", "", "named"]), size, size))
    return found


def snapshots(saved: list[points.Saved]) -> list[dict[str, Any]]:
    return [{"id": id_, "hostname": points.HOST, "tags": tags} for each in saved for id_, tags in ((each.data, [points.DATA]), (each.record, each.tags))]


def test_retention_never_removes_the_last_good_copy() -> None:
    for seed in range(150):
        chance = random.Random(seed)
        saved, keep = history(chance), timedelta(days=chance.choice([1, 7, 35]))
        others = [{"id": "killed", "hostname": points.HOST, "tags": [points.DATA]}, {"id": "foreign", "hostname": "laptop", "tags": [points.DATA]}]
        gone = points.expired([*snapshots(saved), *others], keep)
        left = points.among([each for each in snapshots(saved) if each["id"] not in gone])
        assert "killed" in gone
        assert "foreign" not in gone
        assert left[-3:] == saved[-3:]
        assert [each for each in left if each.entries][-1:] == [each for each in saved if each.entries][-1:]
        recent = [each for each in saved if saved[-1].at - each.at < keep]
        assert {each.at.date() for each in recent} <= {each.at.date() for each in left}
        assert {each for each in recent if each.name} <= set(left)
        assert len([each for each in left[:-3] if left[-2].at - each.at >= keep]) <= 2
        assert points.expired(snapshots(left), keep) == []


def test_unproven_points_take_the_place_of_no_proven_one() -> None:
    for seed in range(100):
        chance = random.Random(seed)
        share, keep = chance.random(), timedelta(days=chance.choice([1, 7, 35]))
        saved = [replace(each, moving=1, unproven=int(chance.random() < share)) for each in history(chance)]
        gone = points.expired(snapshots(saved), keep)
        assert not {each.record for each in points.kept([each for each in saved if not each.unproven], keep)} & set(gone)


def test_data_without_any_point_stays() -> None:
    assert points.expired([{"id": "killed", "hostname": points.HOST, "tags": [points.DATA]}], timedelta(days=1)) == []


def test_a_wrong_clock_expires_nothing() -> None:
    saved = [points.Saved(f"r{hour}", f"d{hour}", START + timedelta(hours=hour), entries=1) for hour in (*range(20), 24 * 3650)]
    assert points.kept(saved, timedelta(days=7)) == saved


def test_every_slice_is_read_in_a_week() -> None:
    saved: list[points.Saved] = []
    for hour in range(24 * 8):
        now = START + timedelta(hours=hour)
        saved.append(points.Saved("", "", now, read=points.due(saved, now)))
    assert [each.read for each in saved if each.read] == [1, 2, 3, 4, 5, 6, 7, 1]


@pytest.mark.parametrize("minutes", [2, 7, 15, 60, 90, 300, 1440, 20000])
def test_the_schedule_meets_the_objective(minutes: int) -> None:
    def values(field: str, size: int) -> range:
        first, _, step = field.replace("*", "0/1").partition("/")
        return range(int(first.partition("-")[0]), size, int(step or size))

    for name in map(str, range(20)):
        minute, hour, *_ = manifests.schedule(timedelta(minutes=minutes), name).split()
        runs = [60 * each + offset for each in values(hour, 24) for offset in values(minute, 60)]
        assert max(later - run for run, later in zip(runs, [*runs[1:], runs[0] + 1440], strict=True)) < minutes


def test_a_dump_that_ends_anywhere_else_is_refused() -> None:
    lines = [b"-- Dumping data for table `a``b`\n", b"INSERT INTO `a``b` VALUES\n", b"(1),\n", b"(2);\n", b"UNLOCK TABLES;\n", b"-- Dump completed\n"]
    assert mysql.summary(lines)["a`b"][0] == 2
    assert mysql.summary([lines[0], b"INSERT INTO `a``b` (` VALUES (`) VALUES (1),\n", *lines[3:]]) == mysql.summary(lines)
    for end in range(len(lines)):
        with pytest.raises(CommandFailed, match="cut off"):
            mysql.summary(lines[:end])


def workload(kind: str, labels: dict[str, str], **spec: Any) -> dict[str, Any]:
    pod = {"containers": [{}], "volumes": [{"name": "data", "persistentVolumeClaim": {"claimName": "shop-data"}}]}
    return {"kind": kind, "metadata": {"name": "shop"}, "spec": {"selector": {"matchLabels": labels}, "template": {"spec": pod}, **spec}}


def template(*users: claims.User) -> dict[str, Any]:
    source = manifests.Source({"method": "files"}, {"runAsUser": 1000}, beside=users)
    work = manifests.Work("backup-shop-data", "shop", "shop-data", source, {"step": "save"}, "image")
    found: dict[str, Any] = manifests.cron_job(work, timedelta(hours=1))["spec"]["jobTemplate"]["spec"]["template"]
    return found


@pytest.mark.parametrize(
    "theirs", [[{"app": "a"}], [{"app.kubernetes.io/name": "a", "role": "web"}, {"app.kubernetes.io/name": "a", "role": "cron", "b": "c"}]]
)
def test_the_pod_runs_beside_the_users_of_a_disk_or_anywhere_without_them(theirs: list[dict[str, str]]) -> None:
    pod = template(*claims.users([workload("Deployment", labels) for labels in theirs], "shop-data"))
    (term,) = pod["spec"]["affinity"]["podAffinity"]["requiredDuringSchedulingIgnoredDuringExecution"]
    for labels in (*theirs, pod["metadata"]["labels"]):
        assert all(labels[each["key"]] in each["values"] for each in term["labelSelector"]["matchExpressions"])
    assert not any(labels.items() <= pod["metadata"]["labels"].items() for labels in theirs), "their Services would send requests to it"
    assert not violations(pod["spec"])


def test_a_claim_of_a_stateful_set_belongs_to_one_pod() -> None:
    found = [workload("StatefulSet", {"app": "a"}, volumeClaimTemplates=[{"metadata": {"name": "db"}}])]
    assert [each.labels for each in claims.users(found, "db-shop-12")] == [{"statefulset.kubernetes.io/pod-name": "shop-12"}]
    assert not claims.users(found, "db-shop-x-0")


def test_the_pod_gets_all_files_that_its_program_imports() -> None:
    files = [file for pattern in manifests.SHIPPED for file in CORE.glob(pattern)]
    shipped = {".".join(file.relative_to(CORE).with_suffix("").parts) for file in files}
    assert len({file.name for file in files}) == len(files), "the names are the keys of a ConfigMap"
    for node in (node for file in files for node in ast.walk(ast.parse(file.read_text())) if isinstance(node, ast.ImportFrom)):
        _, ours, module = f"{node.module}.".partition("module_utils.")
        assert not ours or module[:-1] in shipped or all(module + each.name in shipped for each in node.names), node.module


class Cluster:
    def __init__(self, *found: str, **labelled: dict[str, str]) -> None:
        places = [each.split("/") for each in found]
        self.claims = [{"metadata": {"namespace": namespace, "name": name, "labels": labelled.get(name)}} for namespace, name in places]

    def find(self, _kind: object, namespace: str | None) -> list[dict[str, Any]]:
        return [each for each in self.claims if namespace in (None, each["metadata"]["namespace"])]


ROLES = {
    "release": {"backups": [{"name": name, "kind": "volume", "namespace": "shop", "claim": name, "service": "shop"} for name in ("shop-data", "shop-tmp")]},
    "amqp": {"backups": [{"name": "jobs", "namespace": "amqp", "claim": "jobs", "service": "shop", "dispensable": "in transit"}]},
}


def parts_with(cluster: Any, *wishes: dict[str, Any], earlier: Any = ()) -> tuple[list[BackupTarget], list[str]]:
    read = settings.read({"claims": list(wishes)}, "local", Path("/"))
    entries, warnings = task._entries(cluster, read.claims, ROLES | {"backup": {"backups": earlier}})
    return declared(ROLES | {"backup": {"backups": entries}}), warnings


def test_users_add_claims_and_overrule_the_roles() -> None:
    names = ("shop/shop-data", "shop/shop-tmp", "shop/old", "shop/left", "amqp/jobs", "charts/data-search-0", "charts/data-search-1", "charts/cache")
    cluster: Any = Cluster(*names, old={claims.COPY: "old1"})
    assert claims.undeclared(cluster, declared(ROLES)) == ["charts/cache", "charts/data-search-0", "charts/data-search-1", "shop/left"]
    targets, warnings = parts_with(
        cluster,
        {"namespace": "shop", "claim": "*-tmp", "dispensable": "thumbnails"},
        {"namespace": "amqp", "claim": "jobs"},
        {"namespace": "charts", "claim": "data-search-*", "service": "search"},
        {"namespace": "charts", "claim": "*", "dispensable": "caches"},
    )
    saved = {target.claim: (target.kind, target.services) for target in targets if not target.dispensable}
    assert saved == {"shop-data": ("volume", ("shop",)), "jobs": ("volume", ("shop",))} | {f"data-search-{n}": ("volume", ("search",)) for n in (0, 1)}
    assert (claims.undeclared(cluster, targets), warnings) == (["shop/left"], [])


def test_the_claims_of_charts_are_saved_unless_they_are_dispensable() -> None:
    def parts(cluster: Any, earlier: Any = ()) -> tuple[list[BackupTarget], list[str]]:
        wishes = [settings.Claim("charts", "cache*", dispensable="a cache"), settings.Claim("charts", "logs", may_change=("*",))]
        entries, warnings = task._entries(cluster, wishes, ROLES | {"backup": {"backups": earlier}}, ["charts", "amqp"])
        return [target for target in declared(ROLES | {"backup": {"backups": entries}}) if not target.dispensable], warnings

    found, warnings = parts(Cluster("charts/data-0", "charts/cache-0", "charts/logs", "amqp/jobs", "other/data"))
    accepted = {target.claim: target.declared.get("may_change") for target in found}
    assert (accepted, warnings) == ({"data-0": None, "logs": ["*"], "shop-data": None, "shop-tmp": None}, [])
    later, [warning] = parts(Cluster("charts/logs"), [target.declared for target in found if target.role == "backup"])
    assert (later, "charts/data-0" in warning) == (found, True)


def test_a_lost_claim_stays_a_part() -> None:
    wish = {"namespace": "charts", "claim": "data-*"}
    before, _ = parts_with(Cluster("charts/data-0"), wish)
    after, warnings = parts_with(Cluster(), wish, earlier=[target.declared for target in before if target.role == "backup"])
    assert after == before
    assert "there is no such claim" in warnings[0]


@pytest.mark.parametrize(
    ("wish", "said"),
    [
        ({"claim": "a"}, r"claims\[0\].namespace"),
        ({"namespace": "a", "claim": "a/b"}, r"claims\[0\].claim"),
        ({"namespace": "a", "claim": "a", "dispensable": True}, "write a text"),
        ({"namespace": "a", "claim": "a", "dispensable": "false"}, "write the reason"),
        ({"namespace": "a", "claim": "a", "dispensible": "cache"}, "dispensable"),
        ({"namespace": "a", "claim": "a", "user": True}, "write a number"),
        ({"namespace": "a", "claim": "a", "may_be_empty": "no"}, "true or false"),
    ],
)
def test_a_wrong_declaration_names_its_correction(wish: dict[str, Any], said: str) -> None:
    with pytest.raises(InvalidInput, match=said):
        settings.read({"claims": [wish]}, "local", Path("/"))

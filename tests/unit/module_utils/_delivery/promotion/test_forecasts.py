# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The plan of prod tells what the migrations of stage will do to prod's own data, and approvals cover the losses."""

from __future__ import annotations

import json
from collections.abc import Iterator
from dataclasses import dataclass, field, replace
from datetime import UTC, datetime
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._addons.ship import glance
from ansible_collections.slipway.platform.plugins.module_utils._base import waivers
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput, NotReady
from ansible_collections.slipway.platform.plugins.module_utils._data.schema import record
from ansible_collections.slipway.platform.plugins.module_utils._data.schema.forecast import Trail
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion import attest, plan, report
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion.environments import Source
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion.prepare import Prepared, Request, Service, prepare
from ansible_collections.slipway.platform.plugins.module_utils._images.signing.public import pem
from support import databases, kube_api, signing
from support.databases import NewDatabase
from support.migrating import FIRST, PSQL, Site
from support.registry import FakeRegistry, serve

pytestmark = pytest.mark.slow

POLICY = "environment: prod\nfrom: stage\nkeys: {ci: ci.pub, eve: eve.pub}\ngates: {verified: {by: [ci]}}\n"
ERASE = "ALTER TABLE articles DROP body, ADD text text;"
LOSS = "LOSES DATA hello-db: drops articles.body, which has 3 values"


@dataclass
class Way:
    """Stage and prod, and the registry between them. The images are made as their versions are released."""

    stage: Site
    prod: Site
    fake: FakeRegistry
    registry: Any
    folder: Path
    patch: pytest.MonkeyPatch
    keys: dict[str, Any] = field(default_factory=lambda: {name: signing.key(name) for name in ("ci", "eve")})

    def __post_init__(self) -> None:
        (self.folder / "policy.yml").write_text(POLICY)
        for name, key in self.keys.items():
            (self.folder / f"{name}.pub").write_text(pem(key.public_key))
        self.stage.digest = self.prod.digest = self.image

    def image(self, version: int) -> str:
        index = {"schemaVersion": 2, "mediaType": "application/vnd.oci.image.index.v1+json", "manifests": []}
        return self.fake.add_manifest("stage/hello", index | {"annotations": {"of": str(version)}}, f"b{version}")

    def in_stage(self, version: int, sql: str = "", by: str = "ci", schema: Any = None) -> None:
        self.stage.attach(self.patch)
        self.stage.release(version, sql)
        trail = Trail.of(record.read(self.stage.client, "hello", "hello"), self.image(version))
        fields = {"environment": "stage", "passed": True, "schema": schema or (trail and trail.to_json())}
        said = attest.AttestationSpec("verified", f"{self.fake.host}/stage/hello@{self.image(version)}", fields)
        attest.attest([said], self.keys[by], lambda _: self.registry, datetime.now(UTC))

    def in_prod(self, version: int, sql: str = "") -> None:
        self.prod.attach(self.patch)
        self.prod.release(version, sql)

    def plan(self, version: int, saved: Prepared | None = None, has_backups: bool = True) -> Prepared:
        self.prod.attach(self.patch)
        host = self.fake.host
        service = Service("hello", f"{host}/stage/hello:b{version}", f"{host}/prod/hello", (f"v{version}.0.0",))
        here = Source("prod", self.folder / "ledger.jsonl", self.prod.kubeconfig, "hello")
        sent = [{"before": json.dumps(self.prod.manifests(1)), "after": json.dumps(self.prod.manifests(version))}]
        held = plan.parse(json.loads(json.dumps(saved.plan)), "the plan") if saved else None
        request = Request("prod", self.folder / "policy.yml", (service,), "mia", (here,), saved=held)
        return prepare(replace(request, sent=sent, psql=PSQL, has_backups=has_backups), lambda _: self.registry, datetime.now(UTC))


def rows(prepared: Prepared) -> list[str]:
    """Return the lines about schemas that an approver reads."""
    lines = [" ".join(line.split()) for line in report.planned(plan.parse(prepared.plan, "the plan"), {})]
    return [line for line in lines if line.startswith(("LOSES", "may break", "schema", "deletes"))]


@pytest.fixture(scope="module")
def new() -> Iterator[NewDatabase]:
    with databases.of_postgres() as server:
        yield server


@pytest.fixture
def way(new: NewDatabase, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[Way]:
    with kube_api.running() as one, kube_api.running() as other, serve(FakeRegistry()) as fake:
        for name in ("stage", "prod"):
            (tmp_path / name).mkdir()
        stage, prod = Site(one, new(), tmp_path / "stage"), Site(other, new(), tmp_path / "prod")
        with signing.connect(fake) as registry:
            made = Way(stage, prod, fake, registry, tmp_path, monkeypatch)
            made.in_stage(1, FIRST)
            made.in_prod(1, FIRST)
            yield made


def test_a_skipped_version_counts_and_a_table_that_only_prod_has_does_not(way: Way) -> None:
    way.prod.database.run("CREATE TABLE archive (id integer); ALTER TABLE articles ADD by_hand text;")
    way.in_stage(2, ERASE)
    way.in_stage(3, "ALTER TABLE articles RENAME title TO heading;")
    planned = way.plan(3)
    assert rows(planned) == [
        LOSS,
        "may break the running hello: drops articles.body; renames articles.title to articles.heading",
        "schema hello: adds articles.text; not examined: archive, articles.by_hand, which stage lacks",
    ]
    assert planned.plan["losses"] == ["hello-db/articles.body"]
    assert LOSS in " ".join(" ".join(glance.lines(plan.parse(planned.plan, "the plan"))).split())
    assert "secret" not in json.dumps(planned.plan["forecasts"])


def test_the_values_of_prod_decide_about_a_type_also_in_a_skipped_version(way: Way) -> None:
    way.in_stage(2, "ALTER TABLE articles ALTER body TYPE varchar(6);")
    assert rows(way.plan(2))[0] == "may break the running hello: changes articles.body from text to varchar(6), which keeps all values"
    way.in_stage(3, "ALTER TABLE articles ALTER body TYPE text;")
    assert "losses" not in way.plan(3).plan
    way.prod.database.run("UPDATE articles SET body = 'too long' WHERE id = 1;")
    assert rows(way.plan(3))[0] == "LOSES DATA hello-db: changes articles.body from text to varchar(6), which alters 1 value"


def test_a_column_that_a_pending_version_has_made_loses_nothing(way: Way) -> None:
    way.in_stage(2, "ALTER TABLE articles ADD note text; CREATE TABLE tags (name text, old text);")
    way.in_stage(3, "ALTER TABLE articles ALTER note TYPE varchar(1); ALTER TABLE tags DROP old;")
    assert rows(way.plan(3)) == ["schema hello: adds articles.note; adds the table tags; not examined: changes to rows"]


def test_a_drop_for_the_tenants_of_stage_may_hit_those_of_prod(way: Way) -> None:
    for site, tenant in ((way.stage, "demo"), (way.prod, "north")):
        site.database.run(f"CREATE SCHEMA {tenant}; CREATE TABLE {tenant}.orders AS SELECT 1 AS id, 'ring' AS note;")
    way.in_stage(2, "ALTER TABLE demo.orders DROP note;")
    loss, _, rest = rows(way.plan(2))
    assert loss == "LOSES DATA hello-db: may drop north.orders.note, which has 1 value"
    assert rest.endswith("not examined: the changes to demo.orders.note, which prod lacks; north.orders, which stage lacks")


def test_without_approvers_and_backups_a_loss_of_values_needs_a_waiver(way: Way) -> None:
    for site in (way.stage, way.prod):
        site.database.run("ALTER TABLE articles ADD unused text;")
    way.in_stage(2, f"{ERASE} ALTER TABLE articles DROP unused;")

    def denials(has_backups: bool) -> list[str]:
        verdicts = way.plan(2, has_backups=has_backups).plan["verdicts"]
        return [each["reason"] for each in verdicts if (each["gate"], each["outcome"]) == ("data", "deny")]

    [reason] = denials(has_backups=False)
    assert "write `data_loss: [hello-db/articles.body]`" in reason
    assert denials(has_backups=True) == []
    with waivers.applied({"data_loss": ["hello-db/articles.body"]}):
        assert denials(has_backups=False) == []


def test_partitions_of_prod_are_no_drops(way: Way) -> None:
    events = "CREATE TABLE events (day integer) PARTITION BY LIST (day);"
    way.in_stage(2, events)
    way.in_prod(2, events)
    way.prod.database.run("CREATE TABLE events_1 PARTITION OF events FOR VALUES IN (1);")
    way.in_stage(3)
    assert rows(way.plan(3)) == ["schema hello: no change; not examined: changes to rows"]


def test_a_loss_that_prod_has_behind_it_is_not_told_again(way: Way) -> None:
    again = "ALTER TABLE articles DROP body; ALTER TABLE articles ADD body text;"
    way.in_stage(2, again)
    assert rows(way.plan(2))[0] == LOSS.replace("drops", "drops and creates anew")
    way.in_prod(2, again)
    way.in_stage(3)
    assert "losses" not in way.plan(3).plan


def test_a_hotfix_that_passed_stage_later_hides_no_loss(way: Way) -> None:
    way.in_stage(2, ERASE)
    way.in_stage(3)
    way.in_prod(3)
    way.in_stage(4)
    assert rows(way.plan(4))[0] == LOSS


def test_the_part_of_a_failed_migration_in_stage_counts(way: Way) -> None:
    with pytest.raises(NotReady):
        way.in_stage(2, f"{ERASE} SELECT nothing;")
    way.in_stage(3)
    assert rows(way.plan(3))[0] == LOSS


def test_a_migration_that_a_restore_of_stage_has_undone_does_not_count(way: Way) -> None:
    way.in_stage(2, ERASE)
    way.stage.database.run(f"DROP TABLE articles; {FIRST}")
    way.in_stage(3, "ALTER TABLE articles RENAME body TO text;")
    assert rows(way.plan(3))[0] == "may break the running hello: renames articles.body to articles.text"


def test_counts_stay_outside_the_hash_and_a_further_loss_needs_new_approvals(way: Way) -> None:
    way.stage.database.run("ALTER TABLE articles ADD old text;")
    way.in_stage(2, f"{ERASE} ALTER TABLE articles DROP old;")
    approved = way.plan(2)
    way.prod.database.run("UPDATE articles SET body = 'more';")
    later = way.plan(2, approved)
    assert (later.hash, later.changed_since, rows(later)[0]) == (approved.hash, (), LOSS.replace("3", "4"))
    way.prod.database.run("ALTER TABLE articles DROP body;")  # as an interrupted release does
    assert way.plan(2, approved).changed_since == ()
    way.prod.database.run("ALTER TABLE articles ADD old text;")
    denied = way.plan(2, approved)
    assert denied.outcome == "deny"
    [reason] = denied.changed_since
    assert reason == "the migrations would lose data that the plan does not name: hello-db/articles.old"


def test_an_edited_plan_cannot_hide_a_loss(way: Way) -> None:
    way.in_stage(2, ERASE)
    saved = way.plan(2).plan
    with pytest.raises(InvalidInput, match="was changed after it was saved"):
        plan.parse({**saved, "losses": []}, "the plan")
    told = report.planned(plan.parse({**saved, "forecasts": []}, "the plan"), {})
    assert any(line.split() == ["LOSES", "DATA", "hello-db/articles.body"] for line in told)


def test_data_out_of_reach_has_no_count_but_the_loss_is_named(way: Way) -> None:
    way.in_stage(2, ERASE)
    way.prod.closed = True
    assert rows(way.plan(2)) == [
        "LOSES DATA hello-db: drops articles.body (not counted)",
        "may break the running hello: drops articles.body",
        "schema hello: adds articles.text; not examined: the data in prod: the API server answered 403",
    ]


def test_a_stage_that_was_built_anew_leaves_a_doubt(way: Way) -> None:
    way.prod.database.run("CREATE TABLE archive (id integer);")
    way.in_stage(2, ERASE)
    record.delete(way.stage.client, "hello", "hello")
    way.in_stage(3)
    loss, _, rest = rows(way.plan(3))
    assert loss == LOSS.replace("drops", "may drop")
    assert rest.endswith("that stage has not recorded; they may drop the tables archive")


@pytest.mark.parametrize(
    ("signed", "reason"),
    [({"by": "eve"}, "of which stage has signed no record"), ({"schema": {"steps": 1}}, "whose record can't be read")],
)
def test_without_a_trusted_record_nothing_is_examined(way: Way, signed: dict[str, Any], reason: str) -> None:
    way.in_stage(2, ERASE, **signed)
    [row] = rows(way.plan(2))
    assert row.startswith(f"schema hello: not examined: its migration, {reason}")

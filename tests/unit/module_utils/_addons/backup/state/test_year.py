# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A year in ECR with the settings of the shipped prod: builds, releases, scans, ECR's cleanup and the backups."""

from __future__ import annotations

import json
import random
from collections.abc import Iterator
from datetime import UTC, datetime, timedelta
from fnmatch import fnmatchcase
from typing import Any

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup import settings
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.state import images
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci import ecr, referrers
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.access import Access
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.reference import Digest
from ansible_collections.slipway.platform.plugins.module_utils._delivery.deployed import pins
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion import attestations
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion.attest import AttestationSpec, attest
from ansible_collections.slipway.platform.plugins.module_utils._images.signing import attached
from ansible_collections.slipway.platform.plugins.module_utils._images.signing.dsse import Trust
from ansible_collections.slipway.platform.plugins.module_utils._infra.state import history
from support import aws, signing
from support.actions import run
from support.registry import FakeRegistry, Fault, serve
from support.roles import variable
from support.tree import CHECKOUT, load_yaml

from simulator.corrections import ecr_lifecycle

START = datetime(2025, 1, 1, tzinfo=UTC)
KEY = signing.key("prod")
PROD = load_yaml(CHECKOUT / "inventories/prod/group_vars/all.yml")
UNTAGGED = {
    "rulePriority": 5,
    "selection": {"tagStatus": "untagged", "countType": "sinceImagePushed", "countUnit": "days", "countNumber": 30},
    "action": {"type": "expire"},
}


class Ecr(FakeRegistry):
    """The images of the simulated account's repositories, whose settings say which tags move and what expires."""

    def __init__(self, api: Any) -> None:
        super().__init__(referrers_api=True, most_referrers=100, deletes=False)
        self.api, self.pushed = api, dict[tuple[str, str], datetime]()

    def take_fault(self, method: str, path: str) -> Fault | None:
        name, _, tag = path.removeprefix("/v2/").partition("/manifests/")
        if method != "PUT" or (name, tag) not in self.tagged:
            return None
        [repository] = self.api.describe_repositories(repositoryNames=[name])["repositories"]
        if any(fnmatchcase(tag, rule["filter"]) for rule in repository.get("imageTagMutabilityExclusionFilters", ())):
            return None
        return Fault(method, path, 400, body=b'{"errors": [{"code": "TAG_INVALID", "message": "immutable"}]}')

    def expire(self, name: str, now: datetime) -> None:
        rules = json.loads(self.api.get_lifecycle_policy(repositoryName=name)["lifecyclePolicyText"])["rules"]
        gone = {(name, digest) for digest in ecr_lifecycle.expired(rules, list(self._stored(name, now)), now)}
        self.manifests = {key: manifest for key, manifest in self.manifests.items() if key not in gone}
        self.tagged = {key: digest for key, digest in self.tagged.items() if (key[0], digest) not in gone}

    def _stored(self, name: str, now: datetime) -> Iterator[ecr_lifecycle.Stored]:
        for key in (key for key in self.manifests if key[0] == name):
            manifest = json.loads(self.manifests[key][1])
            tags = [tag for (repository, tag), digest in self.tagged.items() if (repository, digest) == key]
            parts = [part["digest"] for part in manifest.get("manifests", ())]
            subject = manifest.get("subject", {}).get("digest", "")
            yield ecr_lifecycle.Stored(key[1], self.pushed.setdefault(key, now), tags, parts, subject)


@pytest.fixture
def account(monkeypatch: pytest.MonkeyPatch) -> Iterator[aws.Aws]:
    """It has repositories with the retired rule for untagged manifests, and then gets prod's."""
    given = {name: value for name, value in PROD.items() if name.startswith("registry_")}
    wanted = variable("registry", "__registry_repositories", registry_repositories=["hello", "herald"], **given)
    wanted = [{name: item[name] for name in ("name", "mutable_tags", "lifecycle")} for item in wanted]
    earlier = [item | {"lifecycle": {"rules": [*item["lifecycle"]["rules"], UNTAGGED]}} for item in wanted]
    with aws.running() as running:
        running.into(monkeypatch)
        for repositories in ([*earlier, {"name": "backups/hello"}], wanted):
            assert run("ecr_repository", **running.params(), repositories=repositories)["changed"]
        yield running


def test_each_stored_revision_keeps_its_build_and_its_attestations(account: aws.Aws) -> None:
    dice, builds, revisions = random.Random(1), list[Digest](), list[Digest]()
    with serve(fake := Ecr(account.client("ecr"))), signing.connect(fake) as registry:
        for day in range(365):
            now = START + timedelta(days=day)
            builds += [signing.push(registry, "herald", f"sha-{day}-{merge}").digest for merge in range(3)]
            if day % 25 == 0:
                existing = [digest for digest in builds if ("herald", str(digest)) in fake.manifests]
                released = dice.choice([existing[0], existing[-1]])  # a return to an old commit reuses its build
                pins.pin(registry, "herald", "prod", {str(digest) for digest in (*revisions, released)})
                revisions = [*revisions, released][-history.KEEP :]
                say(fake, f"herald@{released}", "verified", now, environment="prod", passed=True)
            if day % 5 == 4:
                fake.expire("herald", now)
        assert all(facts(fake, "herald", digest) for digest in revisions if registry.manifest("herald", str(digest)))
        assert 300 <= sum(("herald", str(digest)) in fake.manifests for digest in builds) <= 300 + history.KEEP + 1


def test_the_backups_follow_an_image_that_runs_all_year(account: aws.Aws, monkeypatch: pytest.MonkeyPatch) -> None:
    api = account.client("ecr")
    with serve(first := Ecr(api)), serve(second := Ecr(api)), signing.connect(first) as registry:
        monkeypatch.setattr(ecr, "region_of", lambda _: account.region)
        monkeypatch.setattr(ecr, "is_ecr", second.host.__eq__)
        digest = signing.push(registry, "hello", "v1.0.0").digest
        image, access = f"{first.host}/hello@{digest}", Access(plain_http=frozenset({first.host, second.host}))
        copies = settings.Registry(f"{second.host}/{PROD['slipway_backups']['registry']['host'].partition('/')[2]}")
        for day in range(0, 365, 2):
            now = START + timedelta(days=day)
            say(first, f"hello@{digest}", "scanned", now, scanner="grype", findings=[])
            if day % 14 == 0:
                say(first, f"hello@{digest}", "verified", now, environment="prod", passed=day != 140)
                first.expire("hello", now)
                assert images.send([image], [image], copies, access, False) == (True, [])
        assert images.send([image], [image], copies, access, False) == (False, [])
        live, saved = facts(first, "hello", digest), facts(second, "backups/hello", digest)
        assert {("scanned", START), ("scanned", now), ("verified", START + timedelta(days=140))} <= live <= saved
        assert len(saved) < len(live) + 60 < 140
        with signing.connect(second) as copy:
            shared = copy.manifest("backups/hello", referrers.overflow_tag(digest)).json["manifests"]
            assert len(shared) == len(referrers.further(copy, "backups/hello", digest).read()), "the tag has moved"


def say(fake: Ecr, image: str, kind: str, now: datetime, **fields: Any) -> None:
    with signing.connect(fake) as registry:
        attest([AttestationSpec(kind, f"{fake.host}/{image}", fields)], KEY, lambda _: registry, now)


def facts(fake: Ecr, repository: str, digest: Digest) -> set[tuple[str, datetime]]:
    with signing.connect(fake) as registry:
        found = attached.read(registry, repository, digest, Trust({"prod": KEY.public_key})).statements
    assert attestations.problems(found) == ()
    return {(fact.type, fact.time) for fact in attestations.facts(found)}

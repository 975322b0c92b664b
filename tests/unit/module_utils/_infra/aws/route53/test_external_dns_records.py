# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Records change hands between Slipway and external-dns. tests/integrations/test_dns.py asks the real program."""

from __future__ import annotations

import random
from collections.abc import Iterator
from dataclasses import replace
from fnmatch import fnmatchcase
from typing import Any

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._base import documented
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Conflict, InvalidInput, NotReady
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.route53 import external, options, ownership
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.route53.ownership import OwnershipSpec, Records
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.route53.records import Record, found, target
from ansible_collections.slipway.platform.plugins.module_utils._infra.external_dns.registry import PREFIX, Registry
from botocore.exceptions import ClientError
from support.aws_core import Account, account

OURS = {"dns_name": "ours.eu-central-1.elb.amazonaws.com", "zone_id": "Z215JYRZR1TBD5", "evaluate_target_health": False}
THEIRS = OURS | {"dns_name": "theirs.eu-central-1.elb.amazonaws.com"}
SHOP = "shop.dev.example.com"
ASKED = {"zone": "example.com", "registry": {"owner": "dev", "prefix": PREFIX}, "names": [SHOP], "alias": OURS, "exclusive": True}


def alias(name: str, to: dict[str, Any] = OURS, kind: str = "A") -> dict[str, Any]:
    return Record(name, kind, alias=to).set()


def mark(registry: Registry, name: str, kind: str = "A") -> dict[str, Any]:
    return Record(registry.mark_of_alias(name, kind), "TXT", 300, (registry.text,)).set()


def after(zone: list[Any], plan: Any, wanted: OwnershipSpec) -> list[Any]:
    changes = list(plan(wanted, Records(zone, wanted.registry)))
    assert all(each.before is None or each.before in zone for each in changes)
    return [each for each in zone if each not in [change.before for change in changes]] + [each.after for each in changes if each.after]


def content(zone: list[Any]) -> dict[str, Any]:
    assert len({found(each).key for each in zone}) == len(zone)
    return {found(each).key: found(each).state() for each in zone}


def test_in_any_zone_no_name_is_lost_and_records_of_others_stay() -> None:
    for seed in range(200):
        chance = random.Random(seed)
        registry = Registry("dev", *chance.choice([(PREFIX, ""), ("", ""), ("txt.", ""), ("", "-own"), ("%{record_type}-x-", "")]))
        names = [f"{first}.example.com" for first in chance.sample(["shop", "api", "www.shop", "b.c", "x" * 40, "mail", "blog", "wiki"], 7)]
        ours, others = names[: chance.randint(1, 4)], names[4:]
        kinds = chance.choice([["A"], ["A", "AAAA"]])
        own = [alias(name, kind=kind) for name in ours for kind in kinds if name != ours[-1] or seed % 2]
        foreign = [alias(name, chance.choice([OURS, THEIRS])) for name in others] + [Record(ours[0], "TXT", 60, ("v=spf1 -all",)).set()]
        foreign += [mark(replace(registry, owner="dev2"), name) for name in others[1:]]
        stale = [mark(replace(registry, owner="lost"), name) for name in ours if chance.random() < 0.3]
        wanted = OwnershipSpec(registry, ours, OURS, exclusive=chance.random() < 0.5, dual_stack=len(kinds) == 2)

        given = after(own + foreign + stale, ownership.hand_over, wanted)
        assert content(given) == content(own + foreign + [mark(registry, found(each).name, each["Type"]) for each in own]), seed
        assert after(given, ownership.hand_over, wanted) == given, seed
        assert content(after(given, ownership.take_back, wanted)) == content(own + foreign), seed
        assert content(after(given, ownership.remove, wanted)) == content(foreign), seed


def test_a_rebuilt_cluster_takes_the_names_and_the_lost_one_cannot_remove_them() -> None:
    lost, new = Registry("lost"), Registry("new")
    zone = [alias(SHOP, THEIRS), alias(SHOP, THEIRS, "AAAA"), mark(lost, SHOP), mark(lost, SHOP, "AAAA")]
    moved = after(zone, ownership.hand_over, OwnershipSpec(new, [SHOP], OURS, exclusive=True, overwrite=True))
    assert content(moved) == content([alias(SHOP), alias(SHOP, kind="AAAA"), mark(new, SHOP), mark(new, SHOP, "AAAA")])
    assert after(moved, ownership.remove, OwnershipSpec(lost, [SHOP], targets=[THEIRS["dns_name"]], exclusive=True)) == moved


@pytest.mark.parametrize(
    ("zone", "told"),
    [
        ([alias(SHOP, THEIRS)], "leads to theirs.eu-central-1.elb.amazonaws.com; choose another name"),
        ([alias(SHOP, THEIRS), mark(Registry("team"), SHOP)], "external-dns manages it for team"),
        ([alias(SHOP) | {"SetIdentifier": "blue"}], "has a routing policy"),
        ([Record(SHOP, "CNAME", 60, ("example.org",)).set()], "is no alias"),
        ([alias(SHOP), Record(f"_external-dns-cname.{SHOP}", "TXT", 60, ("note",)).set()], "has other content"),
    ],
)
def test_a_name_of_others_is_refused(zone: list[Any], told: str) -> None:
    with pytest.raises(Conflict, match=told):
        after(zone, ownership.hand_over, OwnershipSpec(Registry("team"), [SHOP], OURS))


class Zone:
    def __init__(self, dns: Account) -> None:
        self.dns, self._client = dns, dns.client("route53")
        self._id = self._client.create_hosted_zone(Name="example.com", CallerReference="x")["HostedZone"]["Id"]

    def change(self, action: str, *records: Any) -> None:
        self._client.change_resource_record_sets(HostedZoneId=self._id, ChangeBatch={"Changes": [{"Action": action, "ResourceRecordSet": r} for r in records]})

    def targets(self) -> dict[str, str]:
        listed = self._client.list_resource_record_sets(HostedZoneId=self._id)["ResourceRecordSets"]
        return {found(each).key: target(each) for each in listed if each["Type"] not in ("NS", "SOA")}


@pytest.fixture
def zone(monkeypatch: pytest.MonkeyPatch) -> Iterator[Zone]:
    with account(monkeypatch, documented.options("external_dns_records"), options.handover, external.ensure) as dns:
        yield Zone(dns)


def test_check_mode_a_run_a_second_run_and_the_way_back(zone: Zone) -> None:
    zone.change("CREATE", alias(SHOP))
    before = zone.targets()
    assert zone.dns.run(check=True, **ASKED).changed
    assert zone.targets() == before
    zone.dns.fault("error", "route53", "ChangeResourceRecordSets", code="InvalidChangeBatch", status=400, message="overtaken")
    assert zone.dns.run(**ASKED).changed
    assert zone.targets() == before | {f"_external-dns-cname.{SHOP} TXT": '"heritage=external-dns,external-dns/owner=dev"'}
    assert not zone.dns.run(**ASKED).changed
    zone.change("UPSERT", alias(SHOP, OURS | {"evaluate_target_health": True}), alias(SHOP, kind="AAAA"))
    assert zone.dns.run(**ASKED, state="released").after[f"{SHOP} A"] == {"alias": OURS}
    assert zone.targets() == before


def test_the_policy_allows_the_names_of_the_environment_only(zone: Zone) -> None:
    zone.change("CREATE", alias("old.example.com"), mark(Registry("dev"), "old.example.com"))
    policy = zone.dns.run(**ASKED | {"names": [SHOP, "example.com"]}, domain="dev.example.com").policy
    patterns = policy["Statement"][2]["Condition"]["ForAllValues:StringLike"]["route53:ChangeResourceRecordSetsNormalizedRecordNames"]
    allowed = [SHOP, "new.dev.example.com", "example.com", "_external-dns-cname.example.com", "old.example.com", "_external-dns-aaaa.old.example.com"]
    refused = ["shop.example.com", "shop.stage.example.com", "mydev.example.com"]
    assert [name for name in allowed + refused if any(fnmatchcase(name, each) for each in patterns)] == allowed


def test_a_missing_or_foreign_name_is_told(zone: Zone) -> None:
    with pytest.raises(NotReady, match=f"still without {SHOP} after 300 s.*log of external-dns"):
        zone.dns.run(**ASKED, state="published")
    zone.change("CREATE", alias(SHOP))
    assert not zone.dns.run(**ASKED, state="published").changed
    with pytest.raises(InvalidInput, match="not in zone"):
        zone.dns.run(**ASKED | {"names": ["example.org"]})


def test_the_simulator_compares_a_change_with_the_present_record(zone: Zone) -> None:
    zone.change("CREATE", alias(SHOP), alias("z.example.com"))
    for action, record, told in (("CREATE", alias(SHOP, THEIRS), "already exists"), ("DELETE", alias(SHOP, THEIRS), "do not match")):
        with pytest.raises(ClientError, match=told):
            zone.change(action, record)
    zone.change("DELETE", alias(SHOP))
    with pytest.raises(ClientError, match="not found"):
        zone.change("DELETE", alias(SHOP))
    zone.change("CREATE", alias(SHOP))

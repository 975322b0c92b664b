# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Statements at an image that never changes, in a registry that takes 100 referrers and lets nobody delete."""

from __future__ import annotations

from contextlib import contextmanager
from datetime import UTC, datetime, timedelta

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._base.clock import stamp
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Conflict
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci import overflow, referrers
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.access import Access
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.reference import Reference
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates import nights
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion import attestations, repeats, soak_times
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion.attest import AttestationSpec, attest
from ansible_collections.slipway.platform.plugins.module_utils._images.copy.model import Image, Request
from ansible_collections.slipway.platform.plugins.module_utils._images.copy.promote import promote
from ansible_collections.slipway.platform.plugins.module_utils._images.signing import attached
from ansible_collections.slipway.platform.plugins.module_utils._images.signing.dsse import Trust
from support import signing
from support.registry import FakeRegistry, serve

START = datetime(2027, 1, 1, tzinfo=UTC)
KEYS = {name: signing.key(name) for name in ("stage", "prod")}
TRUST = Trust({name: key.public_key for name, key in KEYS.items()})


class Shop:
    def __init__(self, fake, registry):
        self.fake, self.registry, self.image = fake, registry, signing.push(registry, "stage")

    def say(self, where, kind, now=START, **fields):
        wanted = AttestationSpec(kind, f"{self.fake.host}/{where}@{self.image.digest}", fields)
        return attest([wanted], KEYS[where], lambda _: self.registry, now).changed

    def day(self, where, number):
        now = START + timedelta(days=number)
        self.say(where, "deployed", now, environment=where, release=str(number))
        self.say(where, "verified", now, environment=where, passed=True)
        self.say(where, "scanned", now, scanner="grype", findings=[])
        night = {"environment": where, "since": stamp(now + timedelta(hours=10))}
        self.say(where, "slept", now + timedelta(hours=10), **night)
        self.say(where, "slept", now + timedelta(hours=22), **night, until=stamp(now + timedelta(hours=22)))

    def fill(self, count):
        for number in range(count):
            artifact = referrers.Artifact("application/x", b"{}", {"number": str(number)})
            _, body = referrers.packed(artifact, self.image)
            self.fake.store("stage", self.image.media_type, body)
        referrers.upload(self.registry, "stage", artifact)

    def facts(self, where, kind):
        found = attached.read(self.registry, where, self.image.digest, TRUST).statements
        assert attestations.problems(found) == ()
        return [fact for fact in attestations.facts(found) if fact.type == kind]

    def promote(self, version):
        source, destination = (Reference.parse(f"{self.fake.host}/{each}") for each in ("stage:one", "prod"))
        request = Request((Image(source, destination, (version,)),), Access(plain_http=frozenset({self.fake.host})))
        assert not promote(request, sleep=lambda _: None).images[0].reason

    def referrers(self, where):
        return len(referrers.direct(self.registry, where, self.image.digest))


@contextmanager
def shop(**settings):
    fake = FakeRegistry(**{"referrers_api": True, "most_referrers": 100, "deletes": False, **settings})
    with serve(fake), signing.connect(fake) as registry:
        yield Shop(fake, registry)


@pytest.mark.slow
def test_the_statements_stop_growing_and_keep_their_start_through_promotions(monkeypatch):
    monkeypatch.setattr(repeats, "NEWEST", 3)
    with shop() as one:
        one.fill(26)
        for day in range(16):
            one.day("stage", day)
            if day in (3, 15):
                one.promote(f"v{day}")
            if day in (3, 4, 5):
                one.day("prod", day)
        assert one.referrers("stage") == one.referrers("prod") == overflow.ROUTINE
        assert len(referrers.referrers(one.registry, "stage", one.image.digest)) < 50
        assert len(one.facts("stage", "deployed")) < 6
        for where in ("stage", "prod"):
            times = [fact.time for fact in one.facts(where, "verified") if fact.by == "stage"]
            assert (times[0], times[-1]) == (START, START + timedelta(days=15))
            told = nights.told(fact.predicate for fact in one.facts(where, "slept") if fact.by == "stage")
            assert [until - since for since, until in told.items()] == [timedelta(hours=12)] * 16
        assert len([fact for fact in one.facts("prod", "verified") if fact.by == "prod"]) == 3
        assert not one.say("stage", "deployed", environment="stage", release="15")


@pytest.mark.parametrize(("there", "referring"), [(29, 33), (30, 33), (45, 46), (100, 100)])
def test_a_rejection_and_every_record_have_room(there, referring):
    with shop() as one:
        one.fill(there)
        one.say("stage", "verified", environment="stage", passed=True)
        one.say("stage", "verified", environment="stage", passed=False)
        notice = soak_times.Notice("stage", 1, START, True)
        soak_times.give(one.registry, "stage", str(one.image.digest), notice)
        assert [one.say("stage", "rejected", reason="loses orders") for _ in range(2)] == [True, False]
        assert one.referrers("stage") == referring
        assert [len(one.facts("stage", kind)) for kind in ("verified", "rejected")] == [2, 1]
        assert soak_times.notices(one.registry, "stage", str(one.image.digest), "stage") == [notice]


@pytest.mark.parametrize(("listing", "referring"), [(True, 30), (False, 32)])
def test_statements_are_attached_where_no_tag_may_move(listing, referring):
    with shop(immutable=True, listing=listing) as one:
        one.fill(overflow.ROUTINE)
        for day in range(3):
            one.say("stage", "verified", START + timedelta(days=day), environment="stage", passed=True)
            if listing:
                one.promote(f"v{day}")
        assert len(one.facts("stage", "verified")) == 3
        assert len(one.facts("prod", "verified")) == (3 if listing else 0)
        assert one.referrers("stage") == referring


def test_a_rejection_has_room_where_no_tag_may_move_or_be_listed():
    with shop(immutable=True, listing=False) as one:
        one.fill(79)
        for day in range(2):  # the first creates the index
            one.say("stage", "verified", START + timedelta(days=day), environment="stage", passed=True)
        with pytest.raises(Conflict, match=r"has 80 attachments.*registry_mutable_tags"):
            one.say("stage", "verified", START + timedelta(days=2), environment="stage", passed=True)
        assert one.say("stage", "verified", environment="stage", passed=False)
        assert one.say("stage", "rejected", reason="loses orders")

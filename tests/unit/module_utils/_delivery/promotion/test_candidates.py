# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A version stands for the candidate that runs, and for the images that are new in it."""

from datetime import UTC, datetime, timedelta

import pytest
import yaml
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates import policy
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion import attestations, candidates, soak_times
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion.plan import Change, Plan, State
from ansible_collections.slipway.platform.plugins.module_utils._images.signing import attached
from ansible_collections.slipway.platform.plugins.module_utils._images.signing.public import pem
from ansible_collections.slipway.platform.plugins.module_utils._images.signing.statement import Statement, Subject
from support import signing
from support.registry import serve

KEY, STRANGER = signing.key("stage"), signing.key("stranger")


class Registry:
    def __init__(self, fake, client, folder):
        self.fake, self.client, self.now = fake, client, datetime(2027, 1, 1, tzinfo=UTC)
        self.stage, self.prod = (candidates.Folder(f"r.io/{name}", lambda _: client) for name in ("stage", "prod"))
        (folder / "stage.pub").write_text(pem(KEY.public_key))
        rules = {"environment": "prod", "from": "stage", "keys": {"stage": "stage.pub"}, "gates": {}}
        (folder / "policy.yml").write_text(yaml.safe_dump(rules))
        self.policy = policy.load(folder / "policy.yml")

    def promote(self, where, version, content, service="shop", description="a"):
        image = signing.push(self.client, f"{where}/{service}", content)
        self.fake.tagged[f"{where}/{service}", version] = str(image.digest)
        after = {"version": version, "description": description}
        self.sign(where, service, image, "promoted", plan="p", gates=[], approvals=[], before={}, after=after)
        return image

    def runs(self, image, order=1, description="a", key=KEY):
        self.sign("stage", "shop", image, "running", key, order=order, release="1", description=description)

    def leaves(self, image, order=2):
        soak_times.give(self.client, "stage/shop", str(image.digest), soak_times.Notice("stage", order, self.now, True))

    def sign(self, where, service, image, kind, key=KEY, **fields):
        self.now += timedelta(minutes=1)
        said = attestations.predicate(kind, {"environment": where, **fields}, key.name, self.now)
        statement = Statement(attestations.predicate_type(kind), (Subject(f"{where}/{service}", image.digest),), said)
        attached.attach(self.client, f"{where}/{service}", image, statement, key)

    def candidate(self, version="v1.0.0", plans=()):
        return candidates.for_promotion(version, ["shop"], self.stage, self.policy, plans).get("shop")

    def rejected(self, version, plans=()):
        return candidates.for_rejection(version, ["shop", "mail"], [self.prod, self.stage], "prod", plans)


@pytest.fixture
def registry(tmp_path):
    with serve() as fake, signing.connect(fake) as client:
        yield Registry(fake, client, tmp_path)


def waiting(tag, digest):
    change = Change("shop", f"r.io/stage/shop:{tag}", str(digest), "r.io/prod/shop", "v1.0.0", {})
    return [Plan("prod", "stage", "mia", "", (change,), State())]


def test_the_candidate_that_runs_counts_unless_a_plan_waits_or_the_tag_exists(registry):
    assert registry.candidate() is None
    first, second = (registry.promote("stage", f"v1.0.0-rc.{number}", str(number)) for number in (9, 10))
    registry.runs(second)
    assert registry.candidate() == "v1.0.0-rc.10"
    assert registry.candidate(plans=waiting("v1.0.0-rc.9", first.digest)) == "v1.0.0-rc.9"
    registry.leaves(second)
    registry.runs(first, key=STRANGER)
    with pytest.raises(InvalidInput, match=r"name one of v1.0.0-rc.10, v1.0.0-rc.9"):
        registry.candidate()
    registry.runs(first)
    assert registry.candidate() == "v1.0.0-rc.9"
    registry.promote("stage", "v1.0.0", "9")
    assert registry.candidate() is None


def test_the_description_tells_candidates_of_the_same_image_apart(registry):
    image = registry.promote("stage", "v1.0.0-rc.1", "same", description="a")
    registry.promote("stage", "v1.0.0-rc.2", "same", description="b")
    for order, (description, tag) in enumerate((("b", "v1.0.0-rc.2"), ("a", "v1.0.0-rc.1")), 1):
        registry.runs(image, order, description)
        assert registry.candidate() == tag


def test_a_rejected_version_spares_the_image_that_a_rollback_needs(registry):
    for version, content in (("v1.0.0", "old"), ("v2.0.0", "new")):
        shop, _ = registry.promote("prod", version, content), registry.promote("prod", version, "same", "mail")
    images, [note] = registry.rejected("v2.0.0")
    assert (images, note[:35]) == ([f"r.io/prod/shop@{shop.digest}"], "mail v2.0.0 has the image of v1.0.0")
    registry.promote("prod", "v3.0.0", "new")
    with pytest.raises(InvalidInput, match=r"v3.0.0 has no new image"):
        registry.rejected("v3.0.0")
    assert registry.rejected("v4.0.0") == ([], [])


def test_a_waiting_version_is_rejected_at_its_candidate(registry):
    image = registry.promote("stage", "v1.0.0-rc.1", "one")
    assert registry.rejected("v1.0.0", waiting("v1.0.0-rc.1", image.digest)) == ([f"r.io/stage/shop@{image.digest}"], [])


def test_a_candidate_is_rejected_with_its_own_release_but_not_with_an_earlier_one(registry):
    for candidate in ("v1.0.0-rc.2", "v2.0.0-rc.1"):
        image = registry.promote("stage", candidate, "one")
    registry.promote("prod", "v1.0.0", "one")
    assert registry.rejected("v1.0.0-rc.2") == ([f"r.io/stage/shop@{image.digest}"], [])
    with pytest.raises(InvalidInput, match=r"has the image of v1\.0\.0"):
        registry.rejected("v2.0.0-rc.1")

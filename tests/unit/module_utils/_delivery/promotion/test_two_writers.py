# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""No statement gets lost when writers meet at an image, whichever request of one the others overtake."""

from __future__ import annotations

import json
import random
import re
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from datetime import UTC, datetime, timedelta
from functools import partial
from typing import Any

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Conflict, SlipwayError
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci import names, referrers
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.access import Access
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.layout import Descriptor
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.reference import Digest, Reference
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion import attestations, soak_times
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion.attest import AttestationSpec, attest
from ansible_collections.slipway.platform.plugins.module_utils._images.copy.model import Image, Request
from ansible_collections.slipway.platform.plugins.module_utils._images.copy.promote import promote
from ansible_collections.slipway.platform.plugins.module_utils._images.signing import attached
from ansible_collections.slipway.platform.plugins.module_utils._images.signing.dsse import Trust
from support import signing
from support.registry import FakeRegistry, Fault, serve
from support.tree import CHECKOUT

pytestmark = pytest.mark.usefixtures("on_separate_machines")
START = datetime(2027, 1, 1, tzinfo=UTC)
KEY = signing.key("ada")
FIELDS: list[tuple[str, dict[str, Any]]] = [
    ("verified", {"environment": "prod", "passed": True}),
    ("verified", {"environment": "prod", "passed": False}),
    ("tested", {"suite": "unit", "passed": True}),
    ("rejected", {"reason": "loses orders"}),
]
REGISTRIES = {
    "ECR": ({"referrers_api": True}, 45),
    "immutable ECR": ({"referrers_api": True, "immutable": True}, 45),
    "embedded": ({}, 1),
    "embedded, with an old image": ({}, 45),
}
STORED = CHECKOUT / "tests/fixtures/stored"


class Overtaken(FakeRegistry):
    """Before it writes a tag, it runs the next of ``meanwhile``, which may return a fault for that write."""

    meanwhile: list[Callable[[], Fault | None]]

    def take_fault(self, method: str, path: str) -> Fault | None:
        if method == "PUT" and re.search("prod/manifests/sha256-", path) and self.meanwhile:
            return self.meanwhile.pop(0)()
        return super().take_fault(method, path)


class Writers:
    """Each writer has a client of its own. ``reported``: the times of the statements whose writer has succeeded."""

    def __init__(self, fake: Overtaken, attachments: int) -> None:
        self.fake, self.reported, self.now = fake, set[datetime](), START
        fake.meanwhile = []
        with signing.connect(fake) as registry:
            for repository in ("stage", "prod"):
                self.image = signing.push(registry, repository)
                artifacts = [referrers.Artifact("application/x", b"{}", {"n": str(n)}) for n in range(attachments)]
                packed = [referrers.packed(artifact, self.image) for artifact in artifacts]
                referrers.upload(registry, repository, artifacts[0])
                for _, body in packed:
                    fake.store(repository, names.MANIFEST, body)
                if not fake.referrers_api:
                    referrers.fallback(registry, repository, self.image.digest).begin([entry for entry, _ in packed])

    def _time(self) -> datetime:
        self.now += timedelta(minutes=1)
        return self.now

    def sign(self, kind: str, fields: dict[str, Any], repository: str = "prod") -> datetime:
        time = self._time()
        fields = {**fields, "reason": str(time)} if kind == "rejected" else fields
        with signing.connect(self.fake) as registry:
            wanted = AttestationSpec(kind, f"{self.fake.host}/{repository}@{self.image.digest}", fields)
            attest([wanted], KEY, lambda _: registry, time)
        return time

    def notice(self) -> datetime:
        time = self._time()
        with signing.connect(self.fake) as registry:
            soak_times.give(registry, "prod", str(self.image.digest), soak_times.Notice("prod", 1, time, True))
        return time

    def promotion(self) -> datetime:
        time = self.sign(*FIELDS[1], repository="stage")
        self.copy("stage", "prod")
        return time

    def copy(self, source: str, destination: str) -> None:
        places = (Reference.parse(f"{self.fake.host}/{name}") for name in (f"{source}:one", destination))
        image = Image(next(places), next(places), ("one",))
        request = Request((image,), Access(plain_http=frozenset({self.fake.host})), "require")
        if (copied := promote(request, sleep=lambda _: None).images[0]).reason:
            raise SlipwayError(copied.msg)

    def run(self, write: Callable[[], datetime], stops_the_overtaken: bool = False) -> Fault | None:
        with suppress(SlipwayError):
            self.reported.add(write())
        return Fault("PUT", "", 403) if stops_the_overtaken else None

    def readable(self, repository: str = "prod") -> set[datetime]:
        with signing.connect(self.fake) as registry:
            found = attached.read(registry, repository, self.image.digest, Trust({"ada": KEY.public_key})).statements
            notices = soak_times.notices(registry, repository, str(self.image.digest), "prod")
        assert attestations.problems(found) == ()
        return {*(fact.time for fact in attestations.facts(found)), *(notice.at for notice in notices)}


@contextmanager
def writers(registry: str) -> Iterator[Writers]:
    settings, attachments = REGISTRIES[registry]
    with serve(fake := Overtaken(**settings)):  # type: ignore[arg-type]
        yield Writers(fake, attachments)


@pytest.mark.slow
@pytest.mark.parametrize("registry", REGISTRIES)
@pytest.mark.parametrize("seed", range(4))
def test_each_reported_statement_can_be_read_and_copied(registry: str, seed: int) -> None:
    dice = random.Random(f"{registry} {seed}")
    with writers(registry) as team:
        writes = [*(partial(team.sign, *statement) for statement in FIELDS), team.notice, team.promotion]
        for _ in range(3):
            others = [partial(team.run, dice.choice(writes), dice.random() < 0.2) for _ in range(3)]
            team.fake.meanwhile = [step for other in others for step in [lambda: None] * dice.randrange(3) + [other]]
            team.run(dice.choice(writes))
            team.fake.meanwhile = []
            assert team.reported <= team.readable()
        assert len(team.reported) >= 3
        team.copy("prod", "backup")
        assert team.reported <= team.readable("backup")


@pytest.mark.parametrize("registry", ["ECR", "embedded"])
def test_a_late_writer_that_dies_after_its_write_hides_nothing(registry: str) -> None:
    with writers(registry) as team:
        first = team.sign(*FIELDS[0])
        tags = dict(team.fake.tagged)
        approver = team.sign(*FIELDS[1])
        of_approver, team.fake.tagged = team.fake.tagged, tags  # the late writer sees none of it
        late = team.sign(*FIELDS[2])
        team.fake.tagged = of_approver | team.fake.tagged
        assert team.readable() == {first, approver, late}
        last = team.sign(*FIELDS[0])
        team.fake.listing = False
        assert team.readable() == {first, approver, late, last}, "the next writer has repaired the shared tag"


def test_a_list_of_tags_without_an_answer_is_no_empty_one() -> None:
    with writers("ECR") as team:
        team.sign(*FIELDS[0])
        team.fake.faults.append(Fault("GET", "/tags/list", 500, times=100))
        with pytest.raises(SlipwayError, match="list the tags"):
            team.readable()


def test_an_attachment_that_another_tool_deletes_stays_deleted() -> None:
    with writers("embedded") as team:
        kept = team.sign(*FIELDS[0])
        tag = "prod", referrers.tag_of(team.image.digest)
        before, known = team.fake.tagged[tag], set(team.fake.manifests)
        team.sign(*FIELDS[3])
        team.fake.tagged[tag] = before
        [rejection] = (key for key in team.fake.manifests.keys() - known if team.fake.manifests[key][0] != names.INDEX)
        del team.fake.manifests[rejection]
        assert team.readable() == {kept}


@pytest.mark.parametrize("version", [1, 2])
def test_a_stored_list_opens_and_takes_further_entries(version: int) -> None:
    stored = json.loads((STORED / f"attachments-{version}.json").read_text())
    new = Descriptor(names.MANIFEST, Digest.of(b"new"), 3)
    with serve() as fake, signing.connect(fake) as registry:
        for tag, body in stored["tags"].items():
            fake.store("shop", names.INDEX, body.encode(), tag)
        further = referrers.further(registry, "shop", Digest.parse(stored["image"]))
        further.add([new])
        assert {str(entry.digest) for entry in further.read()} == {*stored["attachments"], str(new.digest)}


def test_the_list_of_a_later_release_is_not_overwritten() -> None:
    with writers("ECR") as team:
        later = {"mediaType": names.INDEX, "manifests": [], "annotations": {"dev.slipway.list.format": "3"}}
        team.fake.add_manifest("prod", later, referrers.overflow_tag(team.image.digest))
        with pytest.raises(Conflict, match="written by a newer release"):
            team.sign(*FIELDS[0])

# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Make the registry tell what an environment runs: the begin and the end of each image's stay (``_delivery.promotion.stays``), and the moving tags.

Before a release, the images that it will replace get a notice, so that an interrupted run leaves no claim. Afterwards, everything is derived from the
history in the cluster, so that any later run completes what an earlier one could not write.
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterable, Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass, field, replace
from datetime import datetime
from functools import cache, partial
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base import timestamps
from ansible_collections.slipway.platform.plugins.module_utils._base.clock import stamp
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import NotFound, SlipwayError, Unreachable
from ansible_collections.slipway.platform.plugins.module_utils._base.hints import Started
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.objects import flatten
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.access import Connect, access
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.ecr import is_ecr
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.reference import Digest, Reference, check_tag
from ansible_collections.slipway.platform.plugins.module_utils._delivery.deployed import pins
from ansible_collections.slipway.platform.plugins.module_utils._delivery.deployed.release_state import ReleaseState, built_images
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.model import Verdict
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion import attestations, soak_times
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion.attestations import Fact
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion.rejections import UNCHECKED, Rejections
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion.soak_times import CLAIM, Notice
from ansible_collections.slipway.platform.plugins.module_utils._delivery.release import running
from ansible_collections.slipway.platform.plugins.module_utils._images.copy.model import Image, Request
from ansible_collections.slipway.platform.plugins.module_utils._images.copy.promote import promote
from ansible_collections.slipway.platform.plugins.module_utils._images.signing import attached
from ansible_collections.slipway.platform.plugins.module_utils._images.signing.dsse import Signer, Trust
from ansible_collections.slipway.platform.plugins.module_utils._images.signing.options import signer
from ansible_collections.slipway.platform.plugins.module_utils._images.signing.statement import Statement, Subject
from ansible_collections.slipway.platform.plugins.module_utils._infra.state import history
from ansible_collections.slipway.platform.plugins.module_utils._infra.state.history import Revision

_PARALLEL = 8
_URGENT = {"request_timeout": 5, "deadline": 20}  # a rollback waits for this
_RECORDS = 2  # of each service: the last one may name a version that has not arrived


@dataclass(frozen=True)
class Published:
    """``published``: a line for each notice, statement and moving tag. ``pinned``: one for each new pin."""

    published: list[str] = field(default_factory=list)
    warnings: list[str] = field(default_factory=list)
    pinned: list[str] = field(default_factory=list)

    @property
    def changed(self) -> bool:
        return bool(self.published or self.pinned)


@dataclass(frozen=True)
class Course:
    """The images of an environment. ``runs``: those that serve, by service. ``leaving``: those of them that a release has begun to replace, and since when.

    ``past``: the revisions that have served, oldest first, with their images; none if the cluster pulls its state.
    ``descriptions``: the hash of the description that each image serves with. Another one ends the soak of the one before.
    """

    runs: Mapping[str, str]
    leaving: Mapping[str, datetime] = field(default_factory=dict)
    past: Sequence[tuple[Revision, Collection[str]]] = ()
    descriptions: Mapping[str, str] = field(default_factory=dict)

    @classmethod
    def of(cls, revisions: Sequence[Revision], now: datetime) -> Course:
        current = history.current(revisions)
        runs, leaving = built_images(current.manifests if current else ()), dict[str, datetime]()
        for each in reversed(history.pending(revisions)):
            coming = built_images(history.standing(revisions, [each])).values()
            leaving |= {image: _created(each, now) for image in runs.values() if image not in coming}
        served = (each for each in revisions if each.status in (history.DEPLOYED, history.SUPERSEDED))
        return cls(runs, leaving, [(each, set(built_images(each.manifests).values())) for each in served])

    @property
    def release(self) -> str:
        """Name the current revision. Its time tells it from the one of that number before a teardown."""
        return _name(self.past[-1][0]) if self.past else "pulled"

    def is_hearsay(self, image: str) -> bool:
        """Tell whether only revisions that somebody else has stored say that an image runs, or that it ran."""
        past = self.past[-1:] if image in self.runs.values() else self.past
        return {each.trust for each, images in past if image in images} == {history.FOREIGN}

    def ended(self, image: str, claim: Fact) -> datetime | None:
        """Return when an image left after a statement, or the statement's own time if that is unknown. None if it has stayed."""
        number = str(claim.predicate["release"]).partition("@")[0]
        if not (self.past and number.isdecimal()):
            return None if image in self.runs.values() else claim.time
        later = [(each, images) for each, images in self.past if each.number >= int(number)]
        if not later or image not in later[0][1] or (later[0][0].number == int(number) and _name(later[0][0]) != claim.predicate["release"]):
            return claim.time
        return next((_created(each, claim.time) for each, images in later if image not in images), None)

    def stay(self, image: str, now: datetime) -> tuple[datetime, datetime | None] | None:
        """Return begin and end of an image's last stay in the history."""
        found: tuple[datetime, datetime | None] | None = None
        for each, images in self.past:
            if image in images and (found is None or found[1]):
                found = _created(each, now), None
            elif image not in images and found and not found[1]:
                found = found[0], _created(each, now)
        return found


@dataclass
class Marks:
    """The statements and notices of an environment at an image. Signatures are not checked, because the next environment's policy does that."""

    image: str
    environment: str
    connect: Connect
    now: datetime
    done: list[str] = field(default_factory=list)

    def __post_init__(self) -> None:
        place = Reference.parse(self.image)
        self._at = self.connect(place.registry), place.repository
        self._digest = str(place.digest)
        claims = self._claims(None)
        self.claim = max(claims, key=soak_times.order_of, default=None)
        self._all = soak_times.in_order(claims, soak_times.notices(*self._at, self._digest, self.environment))

    def follow(self, course: Course) -> None:
        """Give the notice that is due."""
        stay = soak_times.last(self._all)
        if self.claim is None or stay.gone:
            return
        ended, leaving = course.ended(self.image, self.claim), course.leaving.get(self.image)
        if ended or (stay.until and not leaving and not course.past):  # without a history, nothing proves that it has stayed
            self._give(stay.until or ended or self.now, gone=True)
        elif leaving and not stay.until:
            self._give(leaving, gone=False)

    def remove(self, course: Course) -> None:
        """End the stay for a teardown."""
        stay = soak_times.last(self._all)
        if self.claim and not stay.gone:
            self._give(stay.until or course.ended(self.image, self.claim) or course.leaving.get(self.image, self.now), gone=True)

    def vouch(self, course: Course, key: Callable[[], Signer]) -> None:
        """Sign that the image runs, or its stay in the history if no run has done that."""
        stay, known = soak_times.last(self._all), course.stay(self.image, self.now)
        if self.image in course.leaving or course.is_hearsay(self.image):
            return
        if self.image not in course.runs.values():
            if self.claim is None and known and known[1]:
                self._give(known[1], gone=True, order=2)  # first, so that an interrupted run leaves no open claim
                self._sign(key(), course, known[0], order=1)
        elif self.claim is None and not self._all:
            self._sign(key(), course, known[0] if known else self.now)
        elif self.claim is None or stay.gone:
            self._sign(key(), course, self.now)
        elif stay.until or not self._is_signed_by(key()) or self.claim.predicate.get("description") != course.descriptions.get(self.image):
            self._sign(key(), course, None)

    def _is_signed_by(self, key: Signer) -> bool:
        """The next environment may trust only one of the keys that release here, so each signs for itself."""
        noticed = max((each.order for each in self._all if isinstance(each, Notice)), default=0)
        return any(soak_times.order_of(each) > noticed for each in self._claims(Trust({key.name: key.public_key})))

    def _claims(self, trust: Trust | None) -> list[Fact]:
        kind = attestations.predicate_type(CLAIM)
        found = attached.read_types(*self._at, Digest.parse(self._digest), lambda listed: listed == kind, trust).statements
        if lost := next((one for one in found if one.code == "unreadable"), None):
            raise Unreachable(f"{lost.reference}: {lost.problem}")
        return [fact for fact in attestations.facts(found) if (fact.type, fact.environment) == (CLAIM, self.environment)]

    def _next(self) -> int:
        return max(map(soak_times.order_of, self._all), default=0) + 1

    def _give(self, at: datetime, gone: bool, order: int = 0) -> None:
        notice = Notice(self.environment, order or self._next(), min(at, self.now), gone)
        soak_times.give(*self._at, self._digest, notice)
        self._all.append(notice)
        self.done.append(f"{self.image} {'has left' if gone else 'is leaving'} {self.environment}")

    def _sign(self, key: Signer, course: Course, since: datetime | None, order: int = 0) -> None:
        fields = {"environment": self.environment, "order": order or self._next(), "release": course.release, "since": since and stamp(since)}
        fields["description"] = course.descriptions.get(self.image)
        subject = self._at[0].manifest(self._at[1], self._digest).descriptor
        said = attestations.predicate(CLAIM, fields, key.name, self.now)
        attached.attach(*self._at, subject, Statement(attestations.predicate_type(CLAIM), (Subject(self._at[1], subject.digest),), said), key)
        self.done.append(f"{self.image} {'ran' if order else 'runs'} in {self.environment}")


def publish(params: Mapping[str, Any], started: Started, now: datetime) -> Published:
    """Run ``deployed_publish``. Only the step before an ordinary release raises an error; all others warn."""
    scope, step = params["scope"], params["step"]
    urgent = step == "teardown" or bool(params["revision"] or scope["promotion"].get("rollback"))
    done = Published()
    try:
        state = ReleaseState.read(params["store"], scope)
        asked = Rejections.of({**scope["rejections"], "policy": "", **(_URGENT if urgent and step != "after" else {})})
        problems = _STEPS[step](_Run(params, state, asked, now, done))
    except SlipwayError as error:
        problems = [error.message]
    if not problems:
        return done
    environment, why = scope["rejections"]["environment"], "; ".join(dict.fromkeys(problems))
    if step == "before" and not urgent and not scope["rejections"].get("unchecked") and (params["signer"] or scope["purpose"] == "promote"):
        raise Unreachable(f"nothing was released, because the soak of the running version can't be ended: {why}; {UNCHECKED}")
    mend = f"To complete it, run with the key of {environment}: {started.command('verify', rollout=False)}"
    if step == "teardown":
        mend = f"Until the next release in {environment}, promote nothing from it that had not soaked"
    done.warnings.append(f"the registry may not tell what runs in {environment}, so soaks and moving tags may be wrong: {why}. {mend}")
    return done


@dataclass(frozen=True)
class _Run:
    """The steps. Each returns what it could not do."""

    params: Mapping[str, Any]
    state: ReleaseState
    asked: Rejections
    now: datetime
    done: Published

    def before(self) -> list[str]:
        state, revision = self.state, self.params["revision"]
        coming = built_images(history.chosen(state.revisions, revision).manifests if revision else flatten(self.params["definitions"])).values()
        # A cluster that pulls its state may be out of reach.
        course = Course({image: image for image in self._known()}) if state.scope["pulls"] else self._course()
        leaving = {image: course.leaving.get(image, self.now) for image in course.runs.values() if image not in coming}
        problems = self._each(leaving, lambda marks: marks.follow(Course(course.runs, leaving, course.past)))
        if state.scope["pins"] and not revision:  # a rollback must not wait, and its images have pins
            self._pin()
        return problems

    def _pin(self) -> None:
        """Only warn: the cleanup takes its time, and the next release completes the pins."""
        images = filter(self._is_own, pins.needed(self.state, flatten(self.params["definitions"])))
        wanted = pins.by_repository(images)

        def pin(host: str, repository: str) -> pins.Pinned:
            try:
                return pins.pin(connect(host), repository, self.state.environment, wanted[host, repository])
            except SlipwayError as error:
                risk = f"the cleanup of {host}/{repository} may remove builds that a rollback needs"
                return pins.Pinned(warnings=[f"{risk}: {error.message}. The next release pins them"])

        with self.asked.connect() as connect, ThreadPoolExecutor(_PARALLEL) as pool:
            for pinned in pool.map(lambda place: pin(*place), wanted):
                self.done.pinned.extend(pinned.lines)
                self.done.warnings.extend(pinned.warnings)

    def after(self) -> list[str]:
        course, key = self._course(), cache(partial(signer, self.params["signer"]))
        course = replace(course, descriptions={each.image: found.hash for each in self.state.served(()).values() if (found := self.state.bundle(each))})

        def tell(marks: Marks) -> None:
            marks.follow(course)
            if self.params["signer"]:
                marks.vouch(course, key)

        return [*self._each(self._images(course), tell), *self._move_tags(course)]

    def teardown(self) -> list[str]:
        try:
            course = self._course()
        except SlipwayError:
            course = Course({})
        return self._each(self._images(course), lambda marks: marks.remove(course))

    def _course(self) -> Course:
        state = self.state
        if state.unknown:
            raise Unreachable(state.unknown)
        if not state.scope["pulls"]:
            return Course.of(state.revisions, self.now)
        name = state.scope["namespace"]
        live = running.read({"kubeconfig": self.params["store"]["kubeconfig"], "name": name, "namespace": name}) if state.store else None
        runs = {service: str(each["image"]) for service, each in live.services.items() if service in live.images} if live else {}
        return Course(runs, {image: self.now for image in runs.values() if image not in self._written()})

    def _written(self) -> set[str]:
        return {str(each["image"]) for each in self.params["released"].values() if each.get("image")}

    def _known(self) -> set[str]:
        """Return the images that ran last according to the results and the ledger, which outlive a cluster."""
        recorded: dict[str, list[str]] = {}
        for record in self.state.records.records:
            recorded.setdefault(record.service, []).append(str(record.image))
        return self._written() | {image for images in recorded.values() for image in images[-_RECORDS:]}

    def _images(self, course: Course) -> set[str]:
        return {*course.runs.values(), *self._known(), *(image for _, images in course.past for image in images)}

    def _is_own(self, image: str) -> bool:
        return "@" in image and image.startswith(tuple(f"{name}/" for name in self.asked.registries))

    def _each(self, images: Iterable[str], work: Callable[[Marks], None]) -> list[str]:
        def one(image: str) -> tuple[list[str], str]:
            done: list[str] = []
            try:
                work(Marks(image, self.state.environment, connect, self.now, done))
            except NotFound as error:  # a deleted image has no soak
                return done, "" if "host" in error.facts else error.message
            except SlipwayError as error:
                return done, error.message
            return done, ""

        own = sorted(filter(self._is_own, images))
        if not own:
            return []
        with self.asked.connect() as connect, ThreadPoolExecutor(_PARALLEL) as pool:
            results = list(pool.map(one, own))
        self.done.published.extend(line for lines, _ in results for line in lines)
        return [problem for _, problem in results if problem]

    def _move_tags(self, course: Course) -> list[str]:
        """Point the moving tags at the images that serve, once the environment has received a promotion."""
        tags, to = tuple(self.params["moving_tags"]), self.params["moving_tags_in"]
        if not tags or not self.state.promoted:
            return []
        for tag in tags:
            check_tag(tag)
        settled = {image: Reference.parse(f"{to}/{service}") for service, image in course.runs.items() if image not in course.leaving and self._is_own(image)}
        wrong = self._untagged(settled, tags)
        refused = self._refused(wrong) if wrong else {}
        self.done.warnings.extend(f"{', '.join(tags)} of {settled[image]} did not move: {verdict.reason}" for image, verdict in refused.items())
        images = tuple(Image(Reference.parse(image), settled[image], tags) for image in wrong if image not in refused)
        moved = promote(Request(images, access(self.asked.reached), moving_tags=frozenset(tags))).images if images else ()
        self.done.published.extend(f"{each.destination}:{tag} is {each.digest}" for each in moved if not each.reason for tag in tags)
        hint = "; on ECR, list each moving tag in registry_mutable_tags" if is_ecr(to.partition("/")[0]) else ""
        return [each.msg + hint for each in moved if each.reason]

    def _untagged(self, places: Mapping[str, Reference], tags: Sequence[str]) -> list[str]:
        """Return the images at which one of the tags in their place does not point."""
        wrong = []
        with self.asked.connect() as connect:
            for image, at in places.items():
                found = [connect(at.registry).find(at.repository, tag) for tag in tags]
                if any(each is None or not image.endswith(f"@{each.digest}") for each in found):
                    wrong.append(image)
        return wrong

    def _refused(self, images: Sequence[str]) -> dict[str, Verdict]:
        verdicts = self.state.rejections.verdicts(images, self.now)
        return {image: each for image, each in verdicts.items() if each.code != "unknown" or not self.asked.unchecked}


_STEPS: Mapping[str, Callable[[_Run], list[str]]] = {"before": _Run.before, "after": _Run.after, "teardown": _Run.teardown}


def _name(revision: Revision) -> str:
    return f"{revision.number}@{revision.created}"


def _created(revision: Revision, otherwise: datetime) -> datetime:
    return timestamps.parse(revision.created) if revision.created else otherwise

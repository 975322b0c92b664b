# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find out what the migrations of a plan will do to the environment's databases, and ask the values at stake."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, field
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import SlipwayError
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.client import Client
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import Object
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.migrated import is_migration
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.parts import service_of
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.access import Connect
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.reference import Digest, Reference
from ansible_collections.slipway.platform.plugins.module_utils._data.schema import access
from ansible_collections.slipway.platform.plugins.module_utils._data.schema.catalog import Catalog, shown
from ansible_collections.slipway.platform.plugins.module_utils._data.schema.changes import LOSES, Finding
from ansible_collections.slipway.platform.plugins.module_utils._data.schema.forecast import Forecast, Prediction, Trail, predict
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion import attestations, sent, summary
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion.environments import Source
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion.plan import Change, Plan
from ansible_collections.slipway.platform.plugins.module_utils._delivery.release.schemas import cause_of
from ansible_collections.slipway.platform.plugins.module_utils._images.signing import attached
from ansible_collections.slipway.platform.plugins.module_utils._images.signing.dsse import Trust


@dataclass(frozen=True)
class Forecaster:
    """``running``: the digest of each service here. ``psql``: as in the result of the role postgres.

    ``trust``: the keys that may verify in the previous environment.
    """

    plan: Plan
    here: Source
    running: Mapping[str, str]
    psql: Mapping[str, Any]
    trust: Trust
    connect: Connect

    def all(self) -> tuple[Forecast, ...]:
        """Return a forecast for each migration that the plan runs."""
        pairs = sent.pairs(self.plan.manifests) if self.plan.sent else []
        jobs = [pair.new for pair in pairs if pair.new and is_migration(pair.new)]
        return tuple(map(self._of, sorted(jobs, key=service_of)))

    def _of(self, job: Object) -> Forecast:
        service, upstream = service_of(job), self.plan.upstream
        change = next((change for change in self.plan.changes if change.service == service), None)
        if change is None or change.rollback or not upstream:
            return Forecast(service, unexamined=("its migration, which does not come from a previous environment",))
        try:
            trail = self._trail(change)
        except SlipwayError as error:
            return Forecast(service, unexamined=(f"its migration, whose record can't be read: {cause_of(error)}",))
        if trail is None:
            return Forecast(service, unexamined=(f"its migration, of which {upstream} has signed no record",))
        running = self.running.get(service, "")
        live = self._live(job, trail, bool(running))
        prediction = predict(trail, running, live.catalogs)
        findings = tuple(_findings(service, prediction, live))
        return Forecast(service, findings, (*live.problems, *_gaps(prediction, findings, self.plan)))

    def _trail(self, change: Change) -> Trail | None:
        """Return the trail in the newest verification that has one."""
        source, is_verification = Reference.parse(change.source), attestations.predicate_type("verified").__eq__
        place = (self.connect(source.registry), source.repository, Digest.parse(change.digest))
        facts = attestations.facts(attached.read_types(*place, is_verification, self.trust).statements)
        about = ("verified", change.digest, self.plan.upstream)
        own = [fact.predicate for fact in facts if (fact.type, fact.digest, fact.environment) == about]
        return next((Trail.from_json(said["schema"]) for said in reversed(own) if said.get("schema")), None)

    def _live(self, job: Object, trail: Trail, is_running: bool) -> _Live:
        live, kubeconfig, data = _Live(), self.here.kubeconfig, f"the data in {self.plan.environment}"
        if kubeconfig is None or not kubeconfig.exists():
            return _Live(problems=[f"{data}: this run does not release to its cluster"] if is_running else [])
        try:
            databases = access.of_job(Client.open(kubeconfig), self.here.namespace, job, self.psql)
            live.databases = {database.name: database for database in databases}
            for name in sorted(live.databases.keys() & trail.names.keys()):
                live.catalogs[name] = live.databases[name].catalog()
        except SlipwayError as error:
            live.problems.append(f"{data}: {cause_of(error)}")
            return live
        # A first release may bring its database.
        unpaired = live.databases.keys() ^ trail.names.keys() if is_running else ()
        live.problems += [f"the database {shown(name)}, which only one environment has" for name in sorted(unpaired)]
        return live


@dataclass
class _Live:
    """The databases of this environment, and the catalogs that could be read."""

    databases: dict[str, access.Database] = field(default_factory=dict)
    catalogs: dict[str, Catalog] = field(default_factory=dict)
    problems: list[str] = field(default_factory=list)


def _findings(service: str, prediction: Prediction, live: _Live) -> Iterator[Finding]:
    for name, changes in prediction.changes.items():
        altered, counts = {}, {}
        if name in live.catalogs:
            with suppress(SlipwayError):  # the plan says that these values were not examined
                altered = live.databases[name].altered(changes)
            with suppress(SlipwayError):  # the plan says that a loss was not counted
                counts = live.databases[name].count(change for change in changes if change not in altered)
        for change in changes:
            if change in altered:
                yield Finding(service, name, change.decided(keeps=not altered[change]), altered[change] or None)
            else:
                yield Finding(service, name, change, counts.get(change.name) if change.risk is LOSES else None)


def _gaps(prediction: Prediction, findings: Sequence[Finding], plan: Plan) -> Iterator[str]:
    if doubtful := [finding.change.name for finding in findings if finding.change.is_in_doubt]:
        yield f"whether the values of {summary.some(doubtful)} fit the new type"
    if prediction.unmatched:
        yield f"the changes to {summary.some(prediction.unmatched)}, which {plan.environment} lacks"
    if not prediction.complete:
        tables = f"; they may drop the tables {summary.some(prediction.only_here)}" if prediction.only_here else ""
        yield f"migrations since the running version that {plan.upstream} has not recorded{tables}"
    elif prediction.only_here:
        yield f"{summary.some(prediction.only_here)}, which {plan.upstream} lacks"

# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read what an environment's cluster knows about its data, for the gates ``restored`` and ``tried``."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from dataclasses import replace

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import SlipwayError
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import labels, migrated, migrations, parts
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.client import Client
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import CRON_JOB, DEPLOYMENT, STATEFUL_SET, Object
from ansible_collections.slipway.platform.plugins.module_utils._data.schema.forecast import Forecast
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.model import DRILLS, TRIALS, Facts
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.policy import Policy
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion import drills, sent
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion.plan import Plan
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion.series import Series
from ansible_collections.slipway.platform.plugins.module_utils._images.signing.dsse import Trust
from ansible_collections.slipway.platform.plugins.module_utils._infra.state import needs
from ansible_collections.slipway.platform.plugins.module_utils._infra.state.documents import Store

TRIAL_SERIES = Series("trials", "tried", "trial", kept=100)
_NO_CLUSTER = "its cluster keeps them, and this run has no kubeconfig for it"


def are_needed(policy: Policy) -> bool:
    return policy.needs(DRILLS) or policy.needs(TRIALS)


def read(store: Callable[[], Store | None], namespace: str, plan: Plan, policy: Policy, trust: Trust) -> Facts:
    """``namespace``: that of the services. Facts that can't be read are unknown."""
    facts = Facts()
    if policy.needs(TRIALS) and plan.sent and not _migration_jobs(plan):
        facts = Facts(migrating=frozenset())  # this needs no cluster
    for kind in filter(policy.needs, (DRILLS, TRIALS) if facts.migrating is None else (DRILLS,)):
        try:
            if (opened := store()) is None:
                facts = replace(facts, unknown={**facts.unknown, kind: _NO_CLUSTER})
            elif kind == DRILLS:
                facts = replace(facts, drills=drills.read(opened, trust))
            else:
                facts = replace(facts, migrating=migrating(opened.client, namespace, plan))
                facts = replace(facts, trials=TRIAL_SERIES.read(opened, trust))
        except SlipwayError as error:
            facts = replace(facts, unknown={**facts.unknown, kind: error.message})
    return facts


def with_forecasts(data: Facts, forecasts: Sequence[Forecast]) -> Facts:
    """A schema with an unexamined change is not known to be the same."""
    same = [forecast.service for forecast in forecasts if not (forecast.findings or forecast.unexamined)]
    return replace(data, same_schema=frozenset(same))


def added_to(facts: Facts, data: Facts) -> Facts:
    """Return the facts about a service together with those from ``read``."""
    facts = replace(facts, trials=data.trials, migrating=data.migrating, same_schema=data.same_schema)
    return replace(facts, drills=data.drills, empty=data.empty, unknown={**facts.unknown, **data.unknown})


def migrating(client: Client, namespace: str, plan: Plan) -> frozenset[str] | None:
    """Return the services whose migration the plan would run on data that is in use; None if it has no manifests."""
    if not plan.sent:
        return None
    known = migrations.look(client, namespace)
    running = needs.live(client, namespace, (DEPLOYMENT, STATEFUL_SET, CRON_JOB), labels.selector(""))
    in_use = _secrets(running)
    due = [job for job in _migration_jobs(plan) if not known.baseline([job], [job])]
    return frozenset(parts.service_of(job) for job in due if _secrets([job]) & in_use)


def _migration_jobs(plan: Plan) -> list[Object]:
    return [pair.new for pair in sent.pairs(plan.manifests) if pair.new and migrated.is_migration(pair.new)]


def _secrets(workloads: list[Object]) -> set[str]:
    return {name for _, name in needs.Needs(tuple(workloads)).uses}

# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decide whether a migration that names its files has to run (docs/decisions/083-migrations-by-their-files.md).

The only proof that it need not is a completed Job with the same inputs. So whatever replaces a service's data deletes that Job first.
"""

from __future__ import annotations

from collections.abc import Container, Iterable, Sequence

from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import ready
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.applyset import PART_OF
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.client import Client
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import JOB, Object
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.labels import COMPONENT
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.parts import MIGRATION_INPUTS, id_of, service_of

_RELEASED = f"{COMPONENT}=migration,{PART_OF}"


def inputs_of(manifest: Object) -> str:
    """Return the digest of a migration's inputs; "" for a migration that runs with each image, and for other objects."""
    template = ((manifest.get("spec") or {}).get("template") or {}) if manifest["kind"] == "Job" else {}
    return str(((template.get("metadata") or {}).get("annotations") or {}).get(MIGRATION_INPUTS, ""))


def read(client: Client, namespace: str) -> list[Object]:
    """Return the Jobs of migrations that releases have left in the cluster."""
    return client.find(JOB, namespace, _RELEASED, optional=True)


def proof(job: Object, live: Iterable[Object]) -> Object | None:
    """Return the Job of an earlier image that has done the work of this one.

    It must be the service's only Job: another one, such as that of an interrupted release, may have changed the schema since.
    """
    own = [each for each in live if each["kind"] == "Job" and service_of(each) == service_of(job)] if inputs_of(job) else []
    if len(own) != 1 or id_of(own[0]) == id_of(job) or inputs_of(own[0]) != inputs_of(job) or own[0]["metadata"].get("deletionTimestamp"):
        return None
    return own[0] if ready.is_true(own[0], "Complete") else None


def baseline(before: Sequence[Object], after: Sequence[Object], live: Sequence[Object]) -> list[Object]:
    """Return ``before``, corrected by the ``live`` Jobs: a migration of ``after`` is new in comparison only if it has to run."""
    found, there = list(before), set(map(id_of, live))
    for job in filter(inputs_of, after):
        if proof(job, live):
            found = [*(each for each in found if (each["kind"], service_of(each)) != ("Job", service_of(job))), job]
        elif id_of(job) not in there:
            found = [each for each in found if id_of(each) != id_of(job)]
    return found


def forget(client: Client, namespace: str, services: Container[str] | None = None) -> list[str]:
    """Let the next release migrate these services, or all. Return those whose proof was deleted."""
    jobs = [each for each in read(client, namespace) if inputs_of(each) and (services is None or service_of(each) in services)]
    for each in jobs:
        client.delete(JOB, namespace, each["metadata"]["name"])
    return sorted(set(map(service_of, jobs)))


def next_release(services: Sequence[str]) -> list[str]:
    """Return a line for people about the result of ``forget``."""
    return [f"The next release runs the migration of {', '.join(services)} again"] if services else []

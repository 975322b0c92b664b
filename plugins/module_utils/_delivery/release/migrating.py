# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Prepare the migrations of a release: name those that it leaves out, and let the forced ones run again."""

from __future__ import annotations

from collections.abc import Iterable

from ansible_collections.slipway.platform.plugins.module_utils._base.document.suggest import did_you_mean
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import Progress, check_mode_message_if
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import migrations, plan
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.client import Client
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import Object
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.migrated import is_migration, left_out
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.parts import service_of

COMMAND = "site.yml -e migrate_again=SERVICE"


def refuse_unknown(again: Iterable[str], manifests: Iterable[Object]) -> None:
    """Raise ``InvalidInput`` if a service whose migration must run again has none."""
    migrating = sorted({service_of(each) for each in manifests if is_migration(each)})
    for name in sorted(set(again).difference(migrating)):
        advice = did_you_mean(name, migrating) or "no service has one"
        raise InvalidInput(f"migrate_again: {name!r} is not a service with a migration in this release; {advice}")


def prepare(client: Client, request: plan.Request, command: str, progress: Progress) -> None:
    """Call this once for a release, before its first apply. ``command``: as in ``left_out``."""
    jobs = sorted(filter(is_migration, request.manifests), key=service_of)
    if not jobs:
        return
    known = migrations.look(client, request.namespace, request.again, request.released)
    for job in jobs:
        service = service_of(job)
        if known.forces(job):
            verb = "would run" if request.check else "runs"
            progress(check_mode_message_if(request.check, f"The migration of {service} {verb} again, as asked"))
        elif known.leaves_out(job):
            for line in left_out(service, command, request.check):
                progress(check_mode_message_if(request.check, line))
    if request.again and not request.check:
        migrations.clear_the_way(client, request.namespace, known)

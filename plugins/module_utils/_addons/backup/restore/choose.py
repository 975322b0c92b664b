# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find the targets that a person means by a service and a resource."""

from __future__ import annotations

from collections.abc import Sequence

from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.targets import BackupTarget
from ansible_collections.slipway.platform.plugins.module_utils._base.document.suggest import did_you_mean
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput


def chosen(targets: Sequence[BackupTarget], service: str, resource: str = "") -> list[BackupTarget]:
    """Return the targets of a service, or of all, with the dispensable ones. ``resource``: its key in score.yaml, or the name of its target."""
    saved = [target for target in targets if not target.dispensable]
    services = sorted({name for target in saved for name in target.services})
    if service and service not in services:
        raise InvalidInput(f"there is no service {service!r} with data to save; {did_you_mean(service, services) or 'no service has any'}")
    own = [target for target in targets if not service or service in target.services]
    return _named(own, service, resource) if resource else own


def _named(own: Sequence[BackupTarget], service: str, resource: str) -> list[BackupTarget]:
    named = [target for target in own if resource in (target.resource, target.name)]
    if not named:
        known = {target.resource or target.name for target in own if not target.dispensable}
        raise InvalidInput(f"{service or 'this environment'} has no resource {resource!r} with data to save; {did_you_mean(resource, known)}")
    if all(target.dispensable for target in named):
        raise InvalidInput(f"{named[0].name} is not saved: {named[0].dispensable}")
    return named

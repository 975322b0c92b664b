# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find the parts that a person means by a service and a resource."""

from __future__ import annotations

from collections.abc import Sequence

from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.targets import BackupTarget
from ansible_collections.slipway.platform.plugins.module_utils._base.document.suggest import did_you_mean
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput


def chosen(parts: Sequence[BackupTarget], service: str, resource: str = "") -> list[BackupTarget]:
    """Return the parts of a service, or of all, with the dispensable ones. ``resource``: its key in score.yaml, or the name of its part."""
    saved = [part for part in parts if not part.dispensable]
    services = sorted({name for part in saved for name in part.services})
    if service and service not in services:
        raise InvalidInput(f"there is no service {service!r} with data to save; {did_you_mean(service, services) or 'no service has any'}")
    own = [part for part in parts if not service or service in part.services]
    return _named(own, service, resource) if resource else own


def _named(own: Sequence[BackupTarget], service: str, resource: str) -> list[BackupTarget]:
    named = [part for part in own if resource in (part.resource, part.name)]
    if not named:
        known = {part.resource or part.name for part in own if not part.dispensable}
        raise InvalidInput(f"{service or 'this environment'} has no resource {resource!r} with data to save; {did_you_mean(resource, known)}")
    if all(part.dispensable for part in named):
        raise InvalidInput(f"{named[0].name} is not saved: {named[0].dispensable}")
    return named

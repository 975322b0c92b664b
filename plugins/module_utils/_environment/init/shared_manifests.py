# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Choose the names for a service that shares its manifests with others, so that the addresses in them stay right."""

from __future__ import annotations

from ansible_collections.slipway.platform.plugins.module_utils._delivery.manifests import files
from ansible_collections.slipway.platform.plugins.module_utils._delivery.manifests.setting import Tool
from ansible_collections.slipway.platform.plugins.module_utils._delivery.manifests.tree import Tree
from ansible_collections.slipway.platform.plugins.module_utils._environment.init import rendered
from ansible_collections.slipway.platform.plugins.module_utils._environment.init.draft import Project, label
from ansible_collections.slipway.platform.plugins.module_utils._environment.init.folder import leaves
from ansible_collections.slipway.platform.plugins.module_utils._environment.init.manifest_files import Candidate
from ansible_collections.slipway.platform.plugins.module_utils._environment.init.rendered import Rendered


def read(project: Project, candidate: Candidate, name: str) -> Rendered | None:
    """Render the files. A shared chart gets its own name as the release's, on which all its services then agree."""
    found = rendered.read(project, candidate, name, release=name)
    if not found or not _are_shared(found) or candidate.usual.tool is not Tool.HELM:
        return found
    chart = files.chart_metadata(Tree(project.folder.root), candidate.path)
    release = label(str(chart.get("name")))
    return rendered.read(project, candidate, name, release)


def service_name(found: Rendered) -> str:
    """Return the name by which the other workloads of shared files call this service, or ""."""
    names = {service.name for service in found.services}
    if not _are_shared(found) or len(names) != 1:
        return ""
    (name,) = names
    return name if label(name) == name else ""


def _are_shared(found: Rendered) -> bool:
    """Files outside the folder with several of the team's images have a service for each image."""
    lie_outside = all(map(leaves, found.sources[""].paths))
    return lie_outside and len(found.own_images) > 1

# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Choose the image of a service that shares its manifests with others, and names that keep their addresses right."""

from __future__ import annotations

from collections.abc import Sequence

from ansible_collections.slipway.platform.plugins.module_utils._addons.init import images, rendered
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.draft import Project, label
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.manifest_files import Candidate
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.rendered import Rendered
from ansible_collections.slipway.platform.plugins.module_utils._delivery.manifests import files
from ansible_collections.slipway.platform.plugins.module_utils._delivery.manifests.setting import Tool
from ansible_collections.slipway.platform.plugins.module_utils._delivery.manifests.tree import Tree


def read(project: Project, candidate: Candidate, name: str) -> Rendered | None:
    found = rendered.read(project, candidate, name, name, project.choices.image)
    if not found or not found.is_shared:
        return found
    image = project.choices.image or _image_named_like(project, name, found.own_images)
    return rendered.read(project, candidate, name, _release(project, candidate) or name, image)


def service_name(found: Rendered) -> str:
    """Return the name by which the other workloads of shared files call this service, or ""."""
    names = {service.name for service in found.services}
    if not found.is_shared or len(names) != 1:
        return ""
    (name,) = names
    return name if label(name) == name else ""


def _release(project: Project, candidate: Candidate) -> str:
    """All services of a chart must render the same objects, so the release has the chart's name."""
    if candidate.usual.tool is not Tool.HELM:
        return ""
    chart = files.chart_metadata(Tree(project.folder.root), candidate.path)
    return label(str(chart.get("name")))


def _image_named_like(project: Project, name: str, own_images: Sequence[str]) -> str:
    """Guess nothing: with the wrong image, the folder's build would get another program's settings and routes."""
    folder = project.folder.root.name
    for wanted in (name, folder):
        ending = [image for image in own_images if images.ends_with(image, wanted)]
        containing = [image for image in own_images if images.contains(image, wanted)]
        fitting = ending or containing
        if len(fitting) == 1:
            return fitting[0]
    doubt = f"the manifests run several images, and the names do not tell which one the folder {folder} builds"
    return project.choose(doubt, {project.command(image=image): image for image in own_images})

# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read all that a rebuild needs besides the data: the repository ``state``, and the saved images that run."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.state import images, saved
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.state.save import Request
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.targets import BackupContext, listed
from ansible_collections.slipway.platform.plugins.module_utils._base.findings import Coverage
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion.rejections import images_of
from ansible_collections.slipway.platform.plugins.module_utils._infra.state import history


def read(context: BackupContext, environment: Mapping[str, Any]) -> tuple[Coverage, list[str]]:
    """Return what was read, and the problems."""
    repository, request = saved.Saved(context.store), Request.of(environment)
    coverage = Coverage.of("all data of the repository state")
    if fault := repository.fault():
        return coverage, [f"{fault}. Run `backup.yml`, which repairs it, and saves the images anew"]
    state, second = repository.newest(), context.store.given.settings.registry
    serving = history.current(state.revisions)
    running = sorted(images_of(serving.manifests if serving else ()))
    own = [image for image in running if image.partition("/")[0] in request.hosts]
    # Only this registry's folder is saved. The roles build their own images again.
    folder = context.results.get("registry", {}).get("data_dir")
    embedded = [image for image in own if folder and saved.has_place_for(image, state.registry)]
    problems = []
    if lacking := repository.lacks(embedded):
        problems.append(f"the backup storage lacks the image {listed(lacking)}, or a layer of it: run `backup.yml`")
    if second:
        problems += images.unreadable(own, second, request.access)
    copied = own if second else embedded
    others = [image.partition("@")[0] for image in running if image not in copied and not saved.is_of_a_role(image)]
    gaps = [f"the images that only their registry has: {listed(others)}"] if others else []
    return coverage + Coverage.of(*copied, without=gaps), problems

# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""kind_node_image as a task in the background (``async``)."""

from __future__ import annotations

from types import SimpleNamespace
from typing import Any

import pytest
from ansible_collections.slipway.platform.plugins.action.kind_node_image import ActionModule
from ansible_collections.slipway.platform.plugins.module_utils._infra.kind import node_image


def test_a_build_in_the_background_needs_no_more_options_than_another(monkeypatch: pytest.MonkeyPatch) -> None:
    """It starts only if there is anything to build, which depends on the defaults, too."""
    asked: list[node_image.Request] = []
    monkeypatch.setattr(node_image, "inspect_only", lambda request, progress: asked.append(request) or SimpleNamespace(changed=True))
    monkeypatch.setattr(ActionModule, "_execute_module", lambda self, **given: given)
    args = {"files": "/files", "kubernetes_version": "v1.35.4"}
    task: Any = SimpleNamespace(args=args, check_mode=False, async_val=3600, action="kind_node_image")
    nothing: Any = None
    started = ActionModule(task, nothing, nothing, nothing, nothing, nothing).run(task_vars={})
    assert (started["module_args"], started["wrap_async"]) == (args, True)
    assert asked[0].suite == "bookworm"

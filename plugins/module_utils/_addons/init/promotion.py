# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Say what the gate `tested` will ask for, before the first promotion is refused."""

from __future__ import annotations

from ansible_collections.slipway.platform.plugins.module_utils._addons.init import commands
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.draft import Draft


def advice(draft: Draft) -> list[str]:
    declared_tests = draft.project.tests
    smoke = "metadata.slipway.smoke: {command: [PROGRAM, check]}, which runs in a pod with the service's resources"
    if not draft.source.below:
        return [f"{draft.name}: add {smoke}"]
    is_shown = declared_tests and not commands.has_password(draft, [declared_tests])
    tests = declared_tests if is_shown else "YOUR-TESTS"
    secret = [name for name, text in draft.variables.items() if text.endswith(".value}") and name.isidentifier()]
    keys = "".join(f"{name}=build " for name in secret if name in draft.source.asks_for)  # a build gets no secrets
    return [
        f"{draft.name}: add `RUN {keys}{tests}` to a stage with its tools, and metadata.slipway.build: {{tests: unit}}",
        f"  a build has no database; for tests that need one, add {smoke}",
    ]

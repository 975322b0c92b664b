# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Check which templates in a result are evaluated when the variable ``slipway`` is derived.

Every variable ``<name>_result`` counts as a result, so ``own_result`` is that of an invented role ``own``.
``slipway.owned.logs`` collects the key ``logs`` of all results, by role. ``Environment("local")`` has the variables of
inventories/local, and ``of`` evaluates an expression with them.
"""

from __future__ import annotations

import pytest
from support.environments import Environment
from support.roles import trusted


@pytest.mark.parametrize(
    ("written", "read"),
    [
        ("plain", "plain"),
        ("{{ slipway_environment }}", "local"),
        ("{% if true %}chosen{% endif %}", "chosen"),
        ("#jinja2:variable_start_string:'<<',variable_end_string:'>>'\n<< slipway_environment >>", "local"),
    ],
)
def test_templates_deep_in_a_result_of_the_inventory_are_evaluated(written, read):
    """``trusted`` marks the texts as Ansible marks those of an inventory, which may be templates."""
    environment = Environment("local", own_result=trusted({"logs": [{"name": written, "days": 3}]}))
    assert environment.of("slipway.owned.logs") == {"own": [{"name": read, "days": 3}]}


def test_the_result_of_a_role_is_never_a_template():
    """A role's result is not trusted: it contains names from databases, registries and clouds."""
    environment = Environment("local", own_result={"logs": ["{{ 6 * 7 }}"]})
    assert environment.of("slipway.owned.logs") == {"own": ["{{ 6 * 7 }}"]}

# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A run loads only the declaration of an add-on that it doesn't use, and the core works without its rows."""

from __future__ import annotations

import json
import subprocess
import sys
from typing import Any

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._base.collection import PACKAGE
from ansible_collections.slipway.platform.plugins.module_utils._base.verbs import VERBS
from ansible_collections.slipway.platform.plugins.module_utils._ui.cli import main
from support.tree import CHECKOUT, CORE, PLUGINS, action_names, package_of

pytestmark = pytest.mark.slow

LOCAL = {
    "slipway_environment": "local",
    "slipway_namespace": "shop",
    "cluster_provider": "kind",
    "registry_provider": "local",
    "postgres_provider": "local",
    "secrets_provider": "local",
    "ingress_provider": "local",
}
# It needs a process of its own, since other tests have imported the add-ons.
PROGRAM = """
import importlib, json, sys
package, plugins, inventory, with_addons = json.load(sys.stdin)

def model(name):
    return importlib.import_module(f"{package}._environment.model.{name}")

table = model("features")
if not with_addons:
    rows = [row.FEATURE for row in vars(table).values() if "._addons." in getattr(row, "__name__", "")]
    table.FEATURES = tuple(feature for feature in table.FEATURES if feature not in rows)
for plugin in plugins:
    importlib.import_module(package.replace("module_utils", plugin))
results = importlib.import_module(f"{package}._infra.state.results").Results({})
environment = model("environment").Environment(model("settings").Settings.read(inventory.get), results)
view = model("view").view(environment, model("command_line").CommandLine(), {}, str)
model("first_check").options(environment, model("needs").Run(roles=tuple(model("needs").TAKES)), inventory.get, {})
files = [module.__file__ for name, module in sys.modules.items() if "._addons." in name]
settings = list(model("settings").DEFAULTS)
print(json.dumps({"files": files, "modules": list(sys.modules), "view": view, "settings": settings}))
"""


def run(plugins: list[str], inventory: dict[str, Any], with_addons: bool = True) -> Any:
    given = json.dumps([PACKAGE, plugins, inventory, with_addons])
    command = [sys.executable, "-c", PROGRAM]
    return json.loads(subprocess.check_output(command, input=given, text=True, cwd=CHECKOUT / "collections"))


def test_the_environment_loads_no_code_that_renders_or_reaches_a_cluster() -> None:
    """Every run pays for these imports, even `status`."""
    heavy = ("._delivery.manifests.rendering", "._delivery.score.workload", "kubernetes.", "botocore.")
    assert [name for name in run([], LOCAL)["modules"] if any(part in name for part in heavy)] == []


def test_lookups_and_actions_of_the_core_load_only_declarations() -> None:
    actions = [f"action.{name}" for name in action_names() if not package_of(name).is_relative_to(CORE / "_addons")]
    kinds = ("lookup", "filter", "callback")
    others = [f"{kind}.{path.stem}" for kind in kinds for path in PLUGINS.glob(f"{kind}/*.py")]
    files = run([*actions, *others], LOCAL)["files"]
    assert any(file.endswith("gitops/declaration.py") for file in files)
    assert [file for file in files if not file.endswith(("/declaration.py", "/__init__.py"))] == []


def test_without_addons_their_settings_are_unknown_and_empty() -> None:
    inventory = LOCAL | {"slipway_backups": {"keep": "1d"}, "slipway_tree": {"path": "/gitops"}}
    whole, core = run([], inventory), run([], inventory, with_addons=False)
    for setting, key in (("slipway_backups", "backups"), ("slipway_tree", "gitops")):
        assert setting in whole["settings"]
        assert whole["view"][key]
        assert setting not in core["settings"]
        assert core["view"][key] == {}


def test_every_verb_has_its_code() -> None:
    for verb in ("init", *VERBS):
        assert callable(main._of_addon(verb) if verb == "init" else main._code_of(verb)), verb

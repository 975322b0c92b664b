# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The table of features: it is complete, and no feature replaces what another one declares."""

from __future__ import annotations

import importlib
import re
from collections import Counter
from dataclasses import fields

from ansible_collections.slipway.platform.plugins.module_utils._base.collection import PACKAGE
from ansible_collections.slipway.platform.plugins.module_utils._environment.model import view
from ansible_collections.slipway.platform.plugins.module_utils._environment.model.command_line import CommandLine
from ansible_collections.slipway.platform.plugins.module_utils._environment.model.environment import Environment
from ansible_collections.slipway.platform.plugins.module_utils._environment.model.features import FEATURES
from ansible_collections.slipway.platform.plugins.module_utils._environment.model.settings import Settings
from ansible_collections.slipway.platform.plugins.module_utils._infra.state.results import Results
from support.tree import CHECKOUT, CORE

FILES = sorted(path.relative_to(CORE) for path in CORE.rglob("declaration.py"))


def test_the_table_has_every_feature() -> None:
    modules = [importlib.import_module(".".join((PACKAGE, *path.with_suffix("").parts))) for path in FILES]
    assert not [each.__name__ for each in modules if each.FEATURE not in FEATURES], "add them to model/features.py"


def test_no_name_is_declared_twice() -> None:
    for part in ("variables", "inputs", "reads", "view"):
        names = Counter(name for feature in FEATURES for name in getattr(feature, part))
        assert max(names.values()) == 1, names.most_common(1)
    assert not {each.name for each in fields(Settings)} & set(Settings().own)


def test_playbooks_get_the_values_of_every_feature() -> None:
    environment = Environment(Settings(), Results({}))
    whole = view.view(environment, CommandLine(), {}, str)
    for key, derive in (each for feature in FEATURES for each in feature.view.items()):
        assert whole[key] == derive(environment), key


def test_a_feature_names_no_options_of_a_higher_folder() -> None:
    """import-linter does not see names in texts."""
    layers = re.findall(r"(?m)^    (_[a-z]+)$", (CHECKOUT / ".config/importlinter.ini").read_text())
    for path in FILES:
        named = set(re.findall(r'"(_[a-z]+)\.', (CORE / path).read_text()))
        assert named <= set(layers[layers.index(path.parts[0]) :]), path

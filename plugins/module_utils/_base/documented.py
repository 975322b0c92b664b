# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read the options of modules and private steps as argument specs. Do not change the shared results."""

from __future__ import annotations

import importlib
from collections.abc import Mapping
from functools import cache
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.collection import PACKAGE, ROOT
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import MANIFESTS
from ansible_collections.slipway.platform.plugins.module_utils._base.yaml import read_one

Spec = dict[str, Any]

_FRAGMENTS = PACKAGE.replace("module_utils", "doc_fragments")
_KEYS = ("type", "elements", "required", "default", "aliases")


@cache
def options(module: str) -> Spec:
    """Return the options of a module or step, with those of its fragments."""
    return _spec(page(module).get("options", {}))


def fragment(name: str) -> Spec:
    """Return the options of a fragment, such as ``aws`` or ``aws.tags``."""
    return _spec(_fragment(name)["options"])


def own_options(text: str) -> Spec:
    """Return the options in a ``DOCUMENTATION`` alone: Ansible packs no fragments for a module in the background."""
    return _spec(_parsed(text)["options"])


def defaults(spec: Spec) -> dict[str, Any]:
    return {name: option.get("default") for name, option in spec.items()}


@cache
def role_default(role: str, variable: str) -> Any:
    """Return the default of a role's input. It must be a plain value, not a template."""
    file = ROOT / "roles" / role / "defaults/main.yml"
    return read_one(file.read_text(encoding="utf-8"), str(file), MANIFESTS)[variable]


def page(module: str) -> dict[str, Any]:
    """Return a module's documentation, with the options and attributes of its fragments. Its own come last, and win."""
    found = own_page(module)
    for name in found.get("extends_documentation_fragment", ()):
        shared = _fragment(name.removeprefix("slipway.platform."))
        for section in ("options", "attributes"):
            found[section] = shared.get(section, {}) | found.get(section, {})
        if "requirements" in shared:
            found["requirements"] = [*found.get("requirements", ()), *shared["requirements"]]
    return found


def own_page(module: str) -> dict[str, Any]:
    """Return a module's ``DOCUMENTATION``, or the file that a private step has in its place."""
    of_step = ROOT / f"plugins/action/{module}.step.yml"
    if of_step.exists():
        return _parsed(of_step.read_text(encoding="utf-8"))
    code = (ROOT / f"plugins/modules/{module}.py").read_text(encoding="utf-8")  # an import may load Ansible
    return _parsed(code.split('DOCUMENTATION = r"""')[1].partition('"""')[0])


@cache
def _fragment(name: str) -> dict[str, Any]:
    """Import the fragment, because some compute their text."""
    file, _, part = name.partition(".")
    texts = importlib.import_module(f"{_FRAGMENTS}.{file}").ModuleDocFragment
    return _parsed(getattr(texts, part.upper() or "DOCUMENTATION"))


def _parsed(text: str) -> dict[str, Any]:
    found: dict[str, Any] = read_one(text, "DOCUMENTATION", MANIFESTS)
    return found


def _spec(written: Mapping[str, Any]) -> Spec:
    spec = {}
    for name, option in written.items():
        spec[name] = {key: option[key] for key in _KEYS if key in option}
        if "choices" in option:  # a list, or a mapping that describes each
            spec[name]["choices"] = list(option["choices"])
        if "suboptions" in option:
            spec[name]["options"] = _spec(option["suboptions"])
    return spec

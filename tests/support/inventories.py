# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Check an inventory as a run does, with Ansible's own loader, but without a playbook. Generate inventories with odd values."""

from __future__ import annotations

import random
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import Any, NamedTuple

import yaml
from ansible.inventory.manager import InventoryManager
from ansible.parsing.dataloader import DataLoader
from ansible.template import Templar
from ansible.vars.manager import VariableManager
from ansible_collections.slipway.platform.plugins.module_utils._base.problems import Problem, error_texts, warning_texts
from ansible_collections.slipway.platform.plugins.module_utils._environment.inventory.variables import Catalogue
from ansible_collections.slipway.platform.plugins.module_utils._environment.model import checks
from ansible_collections.slipway.platform.plugins.module_utils._environment.model.settings import Settings
from ansible_collections.slipway.platform.plugins.plugin_utils import _inventory
from ansible_collections.slipway.platform.plugins.plugin_utils._environment import evaluated
from support import score
from support.roles import variable
from support.tree import CHECKOUT

CATALOGUE = Catalogue.of(CHECKOUT)


class Verdict(NamedTuple):
    """The lines that a user reads."""

    mistakes: list[str]
    warnings: list[str]

    @classmethod
    def of(cls, problems: Sequence[Problem]) -> Verdict:
        return cls(error_texts(problems), warning_texts(problems))


def of_folder(folder: Path, typed: Mapping[str, Any] | None = None, roles: Sequence[str] = ()) -> Verdict:
    """``typed``: the variables of -e. ``roles``: those whose inputs to validate."""
    loader = DataLoader()
    inventory = InventoryManager(loader=loader, sources=[str(folder / "hosts.yml")])
    variables = VariableManager(loader=loader, inventory=inventory).get_vars(host=inventory.get_host("localhost"), include_hostvars=False)
    variables |= typed or {}
    return Verdict.of(_inventory.problems(variables, typed or {}, Templar(loader, variables=variables), roles=roles))


def of_text(
    folder: Path,
    text: str,
    whole: bool = False,
    roles: Sequence[str] = (),
    restoring: bool = False,
) -> Verdict:
    """Check a single file of variables, all.yml. ``whole``: with the rules about the environment as a whole."""
    file, loader = folder / "all.yml", DataLoader()
    file.write_bytes(text.encode())
    variables = loader.load_from_file(str(file), trusted_as_template=True)
    templar = Templar(loader, variables=variables)
    others = checks.mistakes(Settings.read(lambda name: evaluated(templar, variables, name))) if whole else []
    found = Verdict.of(_inventory.problems(variables, {}, templar, others, roles, restoring=restoring))
    return Verdict(*([line.removeprefix(f"{folder}/") for line in lines] for lines in (found.mistakes, found.warnings)))


_NAMES = ["no", "null", "123", "1e3", "a.b", "A", "a_b", "a-", "a b", "\uff44", "n" * 41, "n" * 63, "n" * 64, "a/b", ""]
_AMOUNTS = [1, 0, 0.5, 512, "1K", "1k", "1e3", "100m", "1.5Gi", "2GB", "1 Gi", "-1", "1Pi", ".5", ""]
_NUMBERS = [0, 1, -1, 1.5, 80, 30443, 32768, 2**31 - 1, 2**31]
_KEYS = ["pod", "count/pods", "ephemeral-storage", "requests.storage", "example.org/gpu", "requests.example.org/gpu", "hugepages-2Mi", "a b", "gpu"]
_SERVICE = "{apiVersion: score.dev/v1b1, metadata: {name: shop}, containers: {web: {image: .}}}"
_IMAGES = {"images": {name: {"reference": f"a/b@{score.DIGEST}"} for name in ("gateway", "postgres", "postgres-exporter")}}


def generated(seed: int) -> dict[str, Any]:
    """Return the settings of an inventory that become part of Kubernetes objects; one or two of them are odd."""
    dice = random.Random(seed)
    name, amount, number, key = (dice.choice(each) for each in (_NAMES, _AMOUNTS, _NUMBERS, _KEYS))
    texts = ("slipway_environment", "slipway_domain", "postgres_storage_class", "ingress_topology_key")
    numbers = ("postgres_memory_mib", "ingress_replicas", "ingress_http_node_port", "ingress_drain_seconds")
    settings = [{each: name} for each in ("part_of", "pull_secret", "storage_class")] + [{"scrape_namespaces": [name]}]
    settings += [{each: number} for each in ("replicas", "user", "min_zones", "leave_seconds")]
    settings += [{kind: {each: amount}} for kind in ("requests", "limits") for each in ("cpu", "memory", key)]
    choices = [
        *({each: name} for each in texts),
        *({each: number} for each in numbers),
        *({f"{role}_scrape_namespaces": [name]} for role in ("postgres", "ingress")),
        *({"release_settings": each} for each in settings),
        *({"release_quota": {each: amount}} for each in ("pods", "limits.memory", key)),
        {"postgres_storage": amount},
    ]
    usual = {"slipway_environment": "test", "slipway_domain": "example.org", "postgres_provider": "local", "ingress_provider": "local"}
    return usual | dice.choice(choices) | dice.choice(choices)


def manifests(seed: int, folder: Path, namespace: str) -> list[dict[str, Any]]:
    """Return the objects that a generated inventory leads to, all in one namespace; none if the check refuses it."""
    given = generated(seed)
    if of_text(folder, yaml.safe_dump(given), whole=True).mistakes or not all(given[name] for name in ("slipway_environment", "slipway_domain")):
        return []
    settings = {"domain": given["slipway_domain"], "quota": given.get("release_quota", {}), **given.get("release_settings", {})}
    options = {"environment": given["slipway_environment"], "namespace": namespace, "settings": settings, "namespace_objects": True}
    found = list(score.render([score.write(folder / "shop", _SERVICE)], images=score.images("shop"), bindings=[], secrets=[], **options).definitions)
    inputs = {
        "postgres": {"__postgres_image": _IMAGES, "__postgres_version": {"major": 17}, "__postgres_configuration": "postgres", "postgres_databases": []},
        "ingress": {"__ingress_image": _IMAGES, "ingress_hostnames": ["a.example.org"]},
    }
    for role in (role for role in inputs if any(name.startswith(role) and not name.endswith("_provider") for name in given)):
        found += variable(role, f"__{role}_objects", **given, **inputs[role], **{f"{role}_namespace": namespace})
    return found

# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Every variable of an inventory: the inputs of the roles, the variables of the features, and the common ones."""

from __future__ import annotations

import importlib
from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from functools import cache
from pathlib import Path
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base import documented, platforms
from ansible_collections.slipway.platform.plugins.module_utils._base import yaml as _yaml
from ansible_collections.slipway.platform.plugins.module_utils._base.collection import PACKAGE
from ansible_collections.slipway.platform.plugins.module_utils._base.feature import TEXT, TEXTS, Feature, Option, Variables
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import MANIFESTS, read_text
from ansible_collections.slipway.platform.plugins.module_utils._environment.model.features import DANGERS, FEATURES
from ansible_collections.slipway.platform.plugins.module_utils._environment.model.infrastructure import role_inputs
from ansible_collections.slipway.platform.plugins.module_utils._environment.model.settings import DEFAULTS, PROVIDERS

STRICT, OWN = "slipway_strict", "slipway_own_variables"


_COMMON: Variables = {
    "slipway_environment": ("Name of the environment. It becomes a label, and a part of the names of objects.", {}),
    "slipway_project": ("Part of the names of the embedded cluster and its registry, so that several projects run on one machine.", {}),
    "slipway_guest_of": ("Environment whose embedded cluster and registry this one uses, behind its gateway. C(./slipway local add-prod) sets that up.", {}),
    "slipway_namespace": ("Namespace of the services.", {}),
    "slipway_domain": (
        "A service's host is its name below this domain, unless its item sets C(host). On OpenShift, it is optional.",
        {},
    ),
    "slipway_architecture": (
        "Architecture for which images are built. If empty, it is that of the nodes.",
        {"choices": ["", *platforms.TARGETS]},
    ),
    "slipway_services": ("Services, with the settings that differ from their C(score.yaml).", {"like": "score_info.services"}),
    "slipway_secrets": ("Names of secrets, never values.", {"like": "secrets_wanted"}),
    "slipway_resources": ("Resources that exist already, such as a database.", {"like": "score_info.resources"}),
    "slipway_project_dir": ("Base folder for the relative paths of services and charts.", {}),
    "slipway_images_lock": ("File with the digests of images that services name by tag. Defaults to C(images.lock.yml) in the project.", {}),
    "slipway_state_dir": ("Folder for the environment's files on this machine.", {}),
    "slipway_state_namespace": ("Namespace of the environment's state and Lease.", {}),
    "slipway_lease_wait": ("Seconds to wait for another run that is changing the environment.", {"like": "lease.wait"}),
    "slipway_purge": ("Whether C(teardown.yml) also removes the data that it would keep.", {"type": "bool", "default": False}),
    "slipway_waivers": (
        "Dangers that you accept, each with the names for which you do. The reference has a page with all waivers.",
        {"options": dict.fromkeys(sorted(DANGERS), TEXTS)},
    ),
    STRICT: (
        "Has no effect. A probable mistake stops each run but a rollback or a restore, unless a waiver names it.",
        {"type": "bool", "default": True},
    ),
    OWN: ("Names of your own variables that resemble Slipway's, with C(*) for any text. They are not checked.", TEXTS),
    "cluster_provider": ("Type of cluster. V(kind) is embedded in this machine.", {"choices": list(PROVIDERS["cluster_provider"])}),
    "cluster_kubeconfig": ("Kubeconfig of an existing cluster.", {}),
    "aws_account_id": ("Account that the credentials must belong to. Write it in quotes.", {}),
    "aws_region": ("AWS region, such as V(eu-central-1).", {}),
    "aws_profile": ("Profile of your AWS configuration. If empty, the credentials of the shell or of this machine apply.", {}),
    "aws_tags": ("Tags of all AWS resources.", {}),
    "aws_network": ("Network of the RDS instance, if the cluster is not Slipway's on EKS.", {"like": "postgres_network"}),
    "aws_cluster_environment": ("Common name of the environments that share a cluster.", {}),
    "aws_registry_environment": ("Common name of the environments that share a registry.", {}),
    "observability_more_namespaces": ("Namespaces to observe besides the environment's own, on an existing or shared cluster.", {"elements": "str"}),
    "promotion_checks": (
        "Checks of each service with a route after a promotion. C(answer), C(uptime) and C(jobs) always run.",
        {"like": "evidence.checks", "default": ["network", "admission"]},
    ),
}

# Inputs whose keys the role leaves to a module.
_INNER: Mapping[str, Option] = {
    "eks_nodegroups": {"like": "eks_nodegroup.nodegroups"},
    "eks_addons": {"like": "eks_addon.addons", "more": {"policies": TEXTS, "service_account": TEXT}},
    "release_settings": {"like": "score_render.settings"},
}

SETTINGS = tuple(DEFAULTS)
_TYPES = {str: "str", int: "int", tuple: "list", dict: "dict"}
_READ_AND_SET = (
    "observability_storage_class",
    "eks_oidc",
    "ingress_cidrs",
    "ingress_embedded",
    "ingress_tags_allowed",
)
"""Inputs that a playbook sets, but from the inventory's own value if there is one."""
_SET_BY_CALLERS = (
    "backup_new_store",
    "release_images",
    "release_imported",
    "release_registry",
    "release_services",
    "release_signer",
)
"""Inputs that site.yml sets outside ``playbooks/tasks/<role>.yml``. A test compares them with all playbooks."""
OF_REMOVAL = ("eks_keep_data", "ingress_balancers", "postgres_keep_data", "registry_purge", "secrets_recovery_days")
"""Inputs that count only for ``<role>_state: absent``, and that teardown.yml sets."""
REPLACED_BY = {"eks_oidc": "slipway_login"}
"""Inputs that the playbooks derive from another setting, if that has a value."""


@dataclass(frozen=True)
class Catalogue:
    """``options``: by variable. ``roles``: the role of each input. ``derived``: inputs that the playbooks set, whatever the inventory says.

    ``inputs``: the options as the roles declare them.
    """

    options: Mapping[str, Option]
    roles: Mapping[str, str]
    derived: frozenset[str]
    inputs: Mapping[str, Option]

    @classmethod
    @cache
    def of(cls, collection: Path) -> Catalogue:
        inputs = {meta.parent.name: role_inputs(meta.parent) for meta in sorted(collection.glob("roles/*/meta"))}
        roles = {name: role for role, options in inputs.items() for name in options}
        declared = {name: option for each in inputs.values() for name, option in each.items()}
        features = (Feature(_COMMON, _INNER), *FEATURES)
        inner = {name: option for feature in features for name, option in feature.inputs.items()}
        options = dict(declared)
        for name, default in DEFAULTS.items():
            options.setdefault(name, {"type": _TYPES[type(default)], **({"default": default} if default else {})})
        options |= {name: options[name] | option for name, option in inner.items()}
        for name, (text, option) in (each for feature in features for each in feature.variables.items()):
            options[name] = {**options.get(name, {}), "description": text, **option}
        given = {name for role in inputs for name in _set_in(collection / f"playbooks/tasks/{role}.yml")}
        given.update(_SET_BY_CALLERS)
        return cls(options, roles, frozenset(given.intersection(roles) - {*SETTINGS, *_READ_AND_SET}), declared)

    @property
    def names(self) -> list[str]:
        """The variables that an inventory can set."""
        return [name for name in self.options if name not in self.derived]

    def option(self, name: str) -> Option:
        """Return the option of a variable with all its keys. Only this reads the documentation of modules, which takes time."""
        return self._whole(self.options[name]) | {"required": False}

    def _whole(self, option: Option) -> Option:
        if "like" in option:
            option = {**(self.options.get(option["like"]) or _like(option["like"])), **option}
        names = _imported(option["keys"]) if "keys" in option else ()
        known = option.get("options") or {name: {"type": "raw"} for name in getattr(names, "__dataclass_fields__", names)}
        known = {name: inner for name, inner in known.items() if name not in option.get("without", ())}
        inner = known | {name: known.get(name, {}) | each for name, each in option.get("more", {}).items()}
        optional = {"required": False} if option.get("optional") else {}
        return option | ({"options": {name: self._whole(each) | optional for name, each in inner.items()}} if inner else {})


def _like(name: str) -> Any:
    """Return the option of a module, such as ``manifest_tree.tree``, or one that the core declares."""
    module, _, option = name.partition(".")
    return _imported(name) if name.startswith("_") else documented.options(module)[option]


def _imported(name: str) -> Any:
    """Return a constant or class of the core, such as ``_addons.backup.settings.VARIABLE``."""
    module, _, constant = name.rpartition(".")
    return getattr(importlib.import_module(f"{PACKAGE}.{module}"), constant)


def _set_in(file: Path) -> Iterator[str]:
    """Yield the variables that the tasks of a file set."""
    tasks = list(_yaml.read_one(read_text(file, MANIFESTS), str(file), MANIFESTS))
    while tasks:
        task = tasks.pop(0)
        yield from task.get("vars", {})
        tasks += [inner for part in ("block", "rescue", "always") for inner in task.get(part, ())]

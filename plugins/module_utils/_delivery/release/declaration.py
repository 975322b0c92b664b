# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The variable ``slipway_patches``, and the option ``patches`` of the modules that apply it."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.document.suggest import did_you_mean
from ansible_collections.slipway.platform.plugins.module_utils._base.document.variable import check_keys, known
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._base.feature import TEXT, EnvironmentLike, Feature, SettingsLike, Variables
from ansible_collections.slipway.platform.plugins.module_utils._base.problems import Problem
from ansible_collections.slipway.platform.plugins.module_utils._base.switches import is_on
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import printable
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import patch_rules
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.patches import UNMATCHED
from ansible_collections.slipway.platform.plugins.module_utils._data.servers.types import SERVERS

NAME = "slipway_patches"
SETS = {
    "eks": "nodes",
    "ingress": "gateway",
    "postgres": "postgres",
    **{kind: kind for kind in SERVERS},
    "secrets": "external-secrets",
    "observability": "observability",
    "backup": "backup-jobs",
}
"""The set of objects that the patches of each role change."""
_PARTS = {"secrets": "operator"}
"""The key of a role's set in the environment's namespaces, if that is not the role's name."""
_TARGET = {"type": "dict", "options": dict.fromkeys(("kind", "name", "service", "process", "role"), TEXT)}


def mistakes(settings: SettingsLike) -> Iterator[Problem]:
    for index, item in enumerate(settings.own[NAME]):
        try:
            _patch(index, item)
        except InvalidInput as error:
            yield Problem(f"{NAME}[{index}]", error.message)


def of_role(settings: SettingsLike, role: str) -> list[dict[str, Any]]:
    return [patch for patch in _patches(settings) if patch["set"] == SETS.get(role)]


def sets(environment: EnvironmentLike, namespaces: Mapping[str, str]) -> list[dict[str, Any]]:
    """Return the sets that have patches, as ``promotion_plan`` takes them."""
    places, idle_roles = {**namespaces, "eks": "kube-system"}, _idle_roles(environment)
    patched_sets = []
    for role, name in SETS.items():
        if role not in idle_roles and (patches := of_role(environment.settings, role)):
            patched_sets.append({"name": name, "namespace": places[_PARTS.get(role, role)], "patches": patches})
    return patched_sets


def view(environment: EnvironmentLike) -> dict[str, Any]:
    """``roles``: the defaults of the modules that roles call. ``services``: the option of ``score_render``.

    The latter also gets the patches of roles without objects, since only it runs to warn of them.
    """
    patches, unused = _patches(environment.settings), {"", *map(SETS.get, _idle_roles(environment))}
    return {
        "roles": {"patches": [patch for patch in patches if patch["set"] not in unused]},
        "services": [patch for patch in patches if patch["set"] in unused],
    }


def _idle_roles(environment: EnvironmentLike) -> list[str]:
    settings, resources = environment.settings, environment.score.get("resources") or {}
    has_objects = {
        "eks": settings.creates_eks and settings.eks_nodes == "auto" and is_on(settings.own["eks_tag_nodes"]),
        "ingress": settings.ingress_provider in ("local", "aws"),
        **{kind: bool(resources.get(kind)) for kind in SERVERS},
        "secrets": settings.secrets_provider == "aws",
        "observability": environment.observed or settings.has_stack,
        "backup": bool(settings.slipway_backups),
    }
    return [role for role, is_busy in has_objects.items() if not is_busy]


def _patches(settings: SettingsLike) -> list[dict[str, Any]]:
    """The first check stops a run with mistakes, and needs the other values of the environment to do so."""
    try:
        return [_patch(index, item) for index, item in enumerate(settings.own[NAME])]
    except InvalidInput:
        return []


def _patch(index: int, item: Any) -> dict[str, Any]:
    title = f"{NAME}[{index}]"
    if not isinstance(item, Mapping):
        raise InvalidInput(f"{title}: write a mapping with target and merge")
    check_keys(item, ("target", "merge"), title)
    target = known(item.get("target"), _TARGET, f"{title}.target")
    role = target.pop("role")
    if not target["kind"]:
        raise InvalidInput(f"{title}.target.kind is missing: write the kind of the objects, or Pod for all pods")
    if role and role not in SETS:
        raise InvalidInput(f"{title}.target.role is {printable(role)}: {did_you_mean(role, SETS)}")
    if role and (target["service"] or target["process"]):
        raise InvalidInput(f"{title}.target has a role and a service: write a patch for each")
    patch_rules.check(target["kind"], item.get("merge"), title)
    return {"title": title, "set": SETS.get(role, ""), **target, "merge": item["merge"]}


_VARIABLES: Variables = {
    NAME: (
        "Changes to rendered objects, such as labels, node selectors and tolerations.",
        {"elements": "dict", "options": {"target": _TARGET, "merge": {"type": "dict"}}},
    ),
}
FEATURE = Feature(
    _VARIABLES,
    reads={NAME: (), "eks_tag_nodes": ""},
    mistakes=mistakes,
    view={"patches": view},
    dangers=(UNMATCHED,),
)

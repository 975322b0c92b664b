# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Plan the changes of a cluster: refuse changes that AWS can't make, and put the updates into a safe order."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from dataclasses import dataclass
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base import waivers
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Conflict, InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws import tags as tagging
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.result import LATER
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.dangers import AUTO_MODE_OFF
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.eks import state
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.eks.cluster_spec import ClusterSpec
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.eks.state import Settings
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.eks.versions import EXTENDED, Offered, one_up

_MODES = ("CONFIG_MAP", "API_AND_CONFIG_MAP", "API")
FOREVER = "secrets are encrypted with {}; this can't be undone, and without the key the cluster can't be recovered: never delete it"
_OFF = "disabling Auto Mode deletes all of its nodes and load balancers, with the workloads on them"
_DRAINED = "EKS drains and ends the nodes of the pool {}; a pod that selects this pool then finds no node"
_UP = "upgrading the control plane from {} to {}; it can only be rolled back within 7 days, and by hand"
_NO_MAP = "EKS stops reading the ConfigMap aws-auth, which can't be undone: principals that are listed only there lose access"


@dataclass(frozen=True)
class Step:
    """Request that has to complete before the next. ``note``: a consequence, which people read before it is sent."""

    what: str
    operation: str
    parameters: Mapping[str, Any]
    note: str = ""


@dataclass(frozen=True)
class Plan:
    """``before`` and ``after``: the requested settings and all tags. ``upgrade``: the new version, "" if it stays."""

    before: Settings
    after: Settings
    steps: tuple[Step, ...] = ()
    upgrade: str = ""


def update(now: Settings, tags: Mapping[str, str], wanted: ClusterSpec, offered: Offered, region: str) -> Plan:
    """Plan an update. ``now``: all settings; ``tags``: the cluster's. Raises ``Conflict`` or ``InvalidInput`` for changes that are not possible."""
    settings = {key: value for key, value in wanted.settings.items() if not _stays(key, value)}
    refuse_unchangeable(now, settings)
    version = str(settings.get("version", now["version"]))
    upgrade = version if version != now["version"] else ""
    if upgrade:
        one_up(now["version"], offered.checked(upgrade, region))
    refuse_policy(settings.get("upgrade_policy", ""), now["upgrade_policy"], version, offered)
    before = state.like(now, settings) | {"tags": dict(tags)}
    after = settings | {"tags": tagging.wanted(tags, wanted.tags, wanted.purge_tags)}
    differing = {key for key in settings if before[key] != after[key]}
    steps = tuple(step for key in _order(settings) if key in differing for step in _steps(key, now, settings, wanted.name))
    return Plan(before, after, steps, upgrade)


def make(wanted: ClusterSpec, offered: Offered, region: str) -> Plan:
    """Plan a new cluster. Raises ``InvalidInput`` for missing or impossible settings."""
    # EKS's own default can be a version whose standard support ends within months.
    settings: Settings = {"version": offered.newest} | state.AT_CREATION | wanted.settings
    missing = [key for key in ("role_arn", "subnets") if not settings.get(key)]
    if missing:
        raise InvalidInput(f"{' and '.join(missing)}: there is no cluster {wanted.name} in {region} yet; set these options to create it")
    version = settings["version"]
    if version != LATER:
        offered.checked(version, region)
        refuse_policy(settings["upgrade_policy"], "", version, offered)
    if (settings.get("auto_mode") or {}).get("enabled") and (settings["access_mode"] == "CONFIG_MAP" or wanted.default_addons):
        raise InvalidInput("auto_mode: it requires access_mode API or API_AND_CONFIG_MAP, and no default_addons; change or leave out these options")
    parameters = state.creation(wanted.name, settings, wanted.tags, wanted.default_addons)
    key = settings.get("kms_key")
    step = Step("create", "create_cluster", parameters, FOREVER.format(key) if key else "")
    return Plan({}, settings | {"tags": dict(wanted.tags)}, (step,))


def refuse_unchangeable(now: Settings, settings: Settings) -> None:
    """Raise ``Conflict`` for settings that a cluster keeps for all its life."""
    for key, instead in (
        ("role_arn", "change the policies of that role instead"),
        ("ip_family", "create another cluster and move there"),
        ("service_cidr", "create another cluster and move there"),
    ):
        if key in settings and settings[key] != now[key]:
            raise _fixed(key, now[key], settings[key], instead)
    if now["kms_key"] and settings.get("kms_key", now["kms_key"]) != now["kms_key"]:
        raise _fixed("kms_key", now["kms_key"], settings["kms_key"], "have KMS rotate that key, or create another cluster")
    role = (settings.get("auto_mode") or {}).get("node_role_arn")
    has = now["auto_mode"]["node_role_arn"]
    if now["auto_mode"]["enabled"] and has and role and role not in (has, LATER):
        raise _fixed("auto_mode.node_role_arn", has, role, "create your own node pools with a NodeClass that names the role, or change that role's policies")
    mode = settings.get("access_mode", "API")
    if _MODES.index(mode) < _MODES.index(now["access_mode"]):
        raise _fixed("access_mode", now["access_mode"], mode, "the mode can only change towards API")
    final = now["endpoint"] | (settings.get("endpoint") or {})
    if not final["public"] and not final["private"]:
        raise InvalidInput("endpoint: with neither public nor private, nobody can reach the cluster; set one of them")


def refuse_policy(wanted: str, now: str, version: str, offered: Offered) -> None:
    """Refuse the policy STANDARD for a version whose standard support has ended (UpgradePolicyRequest)."""
    support = offered.of(version)
    if wanted == "STANDARD" and now != "STANDARD" and support.status == EXTENDED:
        names = ", ".join(each.version for each in offered.versions if each.status != EXTENDED)
        raise Conflict(
            f"upgrade_policy: {version} has been in extended support since {support.end_of_standard_support}, which excludes STANDARD; "
            f"upgrade to {names}, or set EXTENDED, which costs six times as much"
        )


def _stays(key: str, value: Any) -> bool:
    """In check mode, skip immutable settings whose value is not known yet."""
    return value == LATER and key in ("role_arn", "kms_key", "service_cidr", "version")


def _fixed(key: str, now: str, wanted: str, instead: str) -> Conflict:
    return Conflict(f"{key}: the cluster has {now or 'none'}, not {wanted or 'none'}, which EKS can't change; {instead}", option=key)


def _order(settings: Settings) -> list[str]:
    """Return the order of updates: protection first, and the upgrade last among the risky ones. Extend support before the upgrade, shorten it only after."""
    policy = ["upgrade_policy"]
    early, late = (policy, []) if settings.get("upgrade_policy") == "EXTENDED" else ([], policy)
    network = ["endpoint", "subnets", "security_groups"]
    return ["deletion_protection", *early, "logs", "access_mode", *network, "kms_key", "zonal_shift", "auto_mode", "version", *late]


def _config(what: str, name: str, note: str = "", **members: Any) -> list[Step]:
    return [Step(what, "update_cluster_config", {"name": name, **members}, note)]


def _access(now: Settings, wanted: Settings, name: str) -> list[Step]:
    """Change the access mode in single steps, as AWS requires."""
    way = _MODES[_MODES.index(now["access_mode"]) + 1 : _MODES.index(wanted["access_mode"]) + 1]
    return [step for mode in way for step in _config(f"access mode {mode}", name, _NO_MAP if mode == "API" else "", accessConfig={"authenticationMode": mode})]


def _endpoint(now: Settings, wanted: Settings, name: str) -> list[Step]:
    merged = now["endpoint"] | wanted["endpoint"]
    public = merged["public_cidrs"] or None
    return _config("endpoint", name, resourcesVpcConfig=state.endpoint({"endpoint": merged | {"public_cidrs": public}}))


def _auto(now: Settings, wanted: Settings, name: str) -> list[Step]:
    merged = now["auto_mode"] | wanted["auto_mode"]
    if not merged["node_pools"]:
        merged["node_role_arn"] = None
    if now["auto_mode"]["enabled"] and not merged["enabled"]:
        waivers.of_task().require(AUTO_MODE_OFF, name, _OFF, "keep it on, as with eks_nodes: auto")
    leaving = ", ".join(sorted(set(now["auto_mode"]["node_pools"]) - set(merged["node_pools"] or ())))
    note = _DRAINED.format(leaving) if leaving else ""
    return _config("Auto Mode", name, note if merged["enabled"] else _OFF, **state.auto_mode(merged))


def _version(now: Settings, wanted: Settings, name: str) -> list[Step]:
    what, note = f"version {wanted['version']}", _UP.format(now["version"], wanted["version"])
    return [Step(what, "update_cluster_version", {"name": name, "version": wanted["version"]}, note)]


_MEMBERS: dict[str, tuple[str, Callable[[Any], dict[str, Any]]]] = {
    "deletion_protection": ("deletion protection", lambda value: {"deletionProtection": value}),
    "upgrade_policy": ("upgrade policy", lambda value: {"upgradePolicy": {"supportType": value}}),
    "logs": ("logs", lambda value: {"logging": state.logging(value)}),
    "subnets": ("subnets", lambda value: {"resourcesVpcConfig": {"subnetIds": value}}),
    "security_groups": ("security groups", lambda value: {"resourcesVpcConfig": {"securityGroupIds": value}}),
    "zonal_shift": ("zonal shift", lambda value: {"zonalShiftConfig": {"enabled": value}}),
}
_OTHERS = {"access_mode": _access, "endpoint": _endpoint, "auto_mode": _auto, "version": _version}


def _steps(key: str, now: Settings, wanted: Settings, name: str) -> list[Step]:
    """Return the requests for an option: AWS accepts only one type of change at a time ("Only one type of update can be allowed")."""
    if key in _OTHERS:
        return _OTHERS[key](now, wanted, name)
    if key == "kms_key":
        parameters = {"clusterName": name, "encryptionConfig": state.encryption(wanted[key])}
        return [Step("secrets encryption", "associate_encryption_config", parameters, FOREVER.format(wanted[key]))]
    what, members = _MEMBERS[key]
    return _config(what, name, **members(wanted[key]))

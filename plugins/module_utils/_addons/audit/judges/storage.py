# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Judge whether data outlives its pods."""

from __future__ import annotations

import re
from collections.abc import Iterator
from functools import partial

from ansible_collections.slipway.platform.plugins.module_utils._addons.audit.answer import Fact, configured, failed, guarded, passed_over, unknown
from ansible_collections.slipway.platform.plugins.module_utils._addons.audit.judges.common import by_name, each_namespace, each_workload, name_of
from ansible_collections.slipway.platform.plugins.module_utils._addons.audit.judges.stores import CACHE, DATABASE, Store, command_of, stores
from ansible_collections.slipway.platform.plugins.module_utils._addons.audit.snapshot import AuditContext
from ansible_collections.slipway.platform.plugins.module_utils._addons.audit.workloads import Workload, dig, named, owner
from ansible_collections.slipway.platform.plugins.module_utils._base.findings import Coverage
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import Object

_ADD_A_CLAIM = "save the data first, since the change replaces the pod; then keep it in a PersistentVolumeClaim"
_OR_WAIVE = f"waive this if the data may be lost; otherwise {_ADD_A_CLAIM}"
_PASSING = {"emptyDir", "ephemeral", "configMap", "secret", "projected", "downwardAPI", "image"}
_DATA = re.compile(r"(?i)data\b|\b(?:db|uploads?|media|storage|wp-content)\b|^/var/lib/")
_SCRATCH = re.compile(r"(?i)te?mp|cache|run\b|sock|logs?\b|conf|plugins|secret|cert|nginx")
_UNSEEN = "data that other programs keep in their containers"


def storage(context: AuditContext) -> Iterator[Fact]:
    facts = [*each_namespace(context, _claims), *each_workload(context, _volumes)]
    yield from facts
    if all(fact.fallback for fact in facts) and any(map(context.cluster.workloads, context.namespaces)):
        if classes := ", ".join(by_name(context, "StorageClass")):
            text = f"no workload has a claim or runs a known database; the storage classes are {classes}"
            yield configured("cluster", text, Coverage.of("the workloads' programs and volumes", without=[_UNSEEN]))
        else:
            yield failed("cluster", "has no StorageClass", "")


def _claims(context: AuditContext, namespace: str) -> Iterator[Fact]:
    for claim in context.cluster.of("PersistentVolumeClaim", namespace):
        yield from guarded(named(claim), partial(_claim, context, claim))


def _claim(context: AuditContext, claim: Object) -> Iterator[Fact]:
    phase, wanted = dig(claim, "status").get("phase", "Pending"), claim["spec"].get("storageClassName")
    coverage = Coverage.of(named(claim), without=["whether the volumes outlive their nodes", _UNSEEN])
    if phase == "Bound":
        access = ", ".join(claim["spec"].get("accessModes") or [])
        yield configured(named(claim), f"is bound to a volume, with the access {access}", coverage)
        return
    found = by_name(context, "StorageClass").get(wanted, {})
    if phase == "Pending" and found.get("volumeBindingMode") == "WaitForFirstConsumer":
        yield configured(named(claim), f"gets a volume of the class {wanted} with its first pod", coverage)
    elif phase == "Lost":
        yield failed(named(claim), "has lost its volume", "restore the volume or its backup")
    else:
        lacks = f", and the StorageClass {wanted} does not exist" if wanted else ", and has no StorageClass"
        fix = "set storageClassName to a class whose driver runs"
        yield failed(named(claim), f"is {phase}{'' if found else lacks}", fix)


def _volumes(context: AuditContext, workload: Workload) -> Iterator[Fact]:
    written = {mount["name"] for one in workload.containers for mount in _written(one)}
    of_its_node = workload.kind == "DaemonSet" or owner(workload.object)[0] == "Node"
    for volume in workload.volumes:
        if "hostPath" in volume and volume["name"] in written and not of_its_node:
            text = f"writes to a folder of its node (volume {volume['name']}), which stays behind when the pod moves"
            yield failed(workload, text, _ADD_A_CLAIM)
    for container, store in stores(workload):
        yield _kept(workload, container, store)
    if workload.lasting and not of_its_node and not stores(workload):
        yield from _scratch(workload)
    yield from _mounted_claims(context, workload)


def _written(container: Object) -> list[Object]:
    return [mount for mount in container.get("volumeMounts") or [] if not mount.get("readOnly")]


def _passing(workload: Workload) -> set[str]:
    """Return the volumes that end with the pod. A claim template replaces a volume of its name."""
    return {one["name"] for one in workload.volumes if _PASSING & {*one}} - {*map(name_of, workload.claim_templates)}


def _within(path: str, folder: str) -> bool:
    return f"{path.rstrip('/')}/".startswith(f"{folder.rstrip('/')}/")


def lasting_mount(workload: Workload, container: Object, store: Store) -> str | None:
    """Return the path of the lasting volume with a store's data; "" if it has none, and None if that is unclear."""
    lasts = {mount["mountPath"]: mount["name"] not in _passing(workload) for mount in _written(container)}
    variables = container.get("env") or []
    given = [each.get("value") for each in variables if re.fullmatch(r"PGDATA|\w*DATA_?DIR", each["name"])]
    given += re.findall(r"(?:datadir|data-dir|dbpath|--dir)[ =](/\S+)", command_of(container))
    for folder in [*filter(None, given)] or store.folders:
        if around := [path for path in lasts if _within(folder, path)]:
            deepest = max(around, key=len)
            return _unless_covered(deepest, folder, store) if lasts[deepest] else ""
    kept = [path for path in lasts if lasts[path]]
    if not kept or any(given):
        return ""
    return next((path for path in kept if "backup" not in path and _is_likely(path, store, container)), None)


def _unless_covered(path: str, folder: str, store: Store) -> str | None:
    """A runtime may cover a part of the claim with a volume of the image, which ends with the container."""
    return None if store.declared and _within(folder, store.declared) and not _within(path, store.declared) else path


def _is_likely(path: str, store: Store, container: Object) -> bool:
    """A claim at another than the usual place counts only if the container's settings name it."""
    said = " ".join([command_of(container), *(str(each.get("value")) for each in container.get("env") or [])])
    usual = path.startswith("/bitnami/") or any(_within(path, folder) for folder in store.folders)
    return usual or not store.folders or bool(re.search(rf"(?<![\w/]){re.escape(path.rstrip('/'))}(?![\w-])", said))


def _kept(workload: Workload, container: Object, store: Store) -> Fact:
    path, name = lasting_mount(workload, container, store), f"container {container['name']}"
    if path:
        coverage = Coverage.of(f"the volumes of {name}", without=[_UNSEEN])
        return configured(workload, f"runs {store.kind} with a lasting volume at {path}", coverage)
    if store.kind == CACHE and path is not None:
        return passed_over(workload, "runs a cache, whose data ends with its pod")
    if path is None:
        text = f"runs {store.kind}, but no claim of {name} is at the usual place of its data"
        return unknown(workload, text, "check that its data is on the claim, and waive this if so")
    if store.sure and store.kind == DATABASE:
        return failed(workload, "runs a database without a claim for its data, which ends with its pod", _ADD_A_CLAIM)
    runs = "runs" if store.sure else "has the port or the settings of"
    return unknown(workload, f"{runs} {store.kind}, but no claim, so its data ends with its pod", _OR_WAIVE)


def _scratch(workload: Workload) -> Iterator[Fact]:
    """An emptyDir that another container mounts only passes files on. In score.yaml, its owner has asked for one."""
    mounts = [mount for one in workload.containers for mount in one.get("volumeMounts") or []]
    empty = {one["name"] for one in workload.volumes if "emptyDir" in one} & _passing(workload)
    for mount in (mount for one in workload.spec["containers"] for mount in _written(one) if mount["name"] in empty):
        path, alone = mount["mountPath"], sum(each["name"] == mount["name"] for each in mounts) == 1
        if _DATA.search(f"{path} {mount['name']}") and not _SCRATCH.search(f"{path} {mount['name']}"):
            text = f"keeps {path} in an emptyDir, which ends with its pod"
            yield unknown(workload, text, _OR_WAIVE) if alone and not workload.ours else passed_over(workload, text)


def _mounted_claims(context: AuditContext, workload: Workload) -> Iterator[Fact]:
    database = any(store.sure and store.kind == DATABASE for _, store in stores(workload))
    for name in sorted({*workload.claims}):
        claim = by_name(context, "PersistentVolumeClaim", workload.namespace).get(name)
        shared = f"its {workload.replicas} pods share the claim {name}"
        if claim is None:
            text = f"mounts the claim {name}, which does not exist"
            yield failed(workload, text, "create the claim, or correct claimName")
        elif workload.replicas > 1 and database and not workload.claim_templates:
            fix = "replicas: 1, or an operator that gives each pod its own claim"
            yield failed(workload, f"{shared}, and databases damage each other's files", fix)
        elif workload.replicas > 1 and not {"ReadWriteMany", "ReadOnlyMany"} & {*claim["spec"].get("accessModes", [])}:
            fix = "replicas: 1; or, if the program can share its files, copy them to a claim with ReadWriteMany"
            yield failed(workload, f"{shared}, which only a single node can mount", fix)

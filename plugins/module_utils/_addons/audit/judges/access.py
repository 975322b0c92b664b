# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Judge what workloads may do in the API, and where their credentials are written."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from functools import partial
from typing import NamedTuple

from ansible_collections.slipway.platform.plugins.module_utils._addons.audit.answer import Fact, configured, failed, guarded, unknown
from ansible_collections.slipway.platform.plugins.module_utils._addons.audit.judges.common import by_name, each_namespace, each_workload, notes_of
from ansible_collections.slipway.platform.plugins.module_utils._addons.audit.snapshot import AuditContext, Unread
from ansible_collections.slipway.platform.plugins.module_utils._addons.audit.workloads import Workload, dig, named
from ansible_collections.slipway.platform.plugins.module_utils._base.detector import Level
from ansible_collections.slipway.platform.plugins.module_utils._base.findings import Coverage
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import credentials
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import Object


class _Risk(NamedTuple):
    """The fields are words with blanks between them; the core group is "core". ``wide``: it has no namespace."""

    does: str
    groups: str
    resources: str
    verbs: str
    wide: bool = False


_RBAC, _WRITE, _ALL = "rbac.authorization.k8s.io", "create update patch", "do everything"
_SECRETS, _TOKENS = "read all Secrets", "create tokens"
_MAKE_PODS = "pods replicationcontrollers deployments statefulsets daemonsets replicasets jobs cronjobs"
_ADMISSION = (
    "mutatingwebhookconfigurations validatingwebhookconfigurations mutatingadmissionpolicies "
    "mutatingadmissionpolicybindings validatingadmissionpolicies validatingadmissionpolicybindings"
)
# Rights that lead to further ones: https://kubernetes.io/docs/concepts/security/rbac-good-practices/#privilege-escalation-risks
_RISKS = (
    _Risk(_ALL, "*", "*", "*"),
    _Risk(_SECRETS, "core", "secrets", "get list watch"),
    _Risk("run commands in pods", "core", "pods/exec pods/attach */exec */attach", "create get"),
    _Risk("run commands in pods", "core", "nodes/proxy */proxy", "create get", True),
    _Risk("add containers to pods", "core", "pods/ephemeralcontainers */ephemeralcontainers", "update patch"),
    _Risk("start pods", "core apps batch", _MAKE_PODS, _WRITE),
    _Risk("grant rights", _RBAC, "roles rolebindings", f"{_WRITE} bind escalate"),
    _Risk("grant rights", _RBAC, "clusterroles", "bind"),
    _Risk("grant rights", _RBAC, "clusterroles clusterrolebindings", f"{_WRITE} escalate", True),
    _Risk("act as others", "core", "serviceaccounts", "impersonate"),
    _Risk("act as others", "core", "users groups", "impersonate", True),
    _Risk(_TOKENS, "core", "serviceaccounts/token */token", "create"),
    _Risk(_TOKENS, "core", "secrets", "create"),  # Kubernetes fills in a Secret of the type for tokens
    _Risk("change admission", "admissionregistration.k8s.io", _ADMISSION, f"{_WRITE} delete", True),
    _Risk("change the labels of namespaces", "core", "namespaces", "update patch"),
    _Risk("mount any folder of a node", "core", "persistentvolumes", "create", True),
    _Risk("approve certificates", "certificates.k8s.io", "certificatesigningrequests/approval", "update patch", True),
)
_USE_A_SECRET = "move the value into a Secret, refer to it with secretKeyRef, and replace it, since others could read it"
_APPLIED = "kubectl.kubernetes.io/last-applied-configuration"  # repeats the manifest
_PLACES = {"env": "the variable", "command": "the command", "args": "the command"}


def rbac(context: AuditContext, workload: Workload) -> Iterator[Fact]:
    namespace, account = workload.namespace, workload.spec.get("serviceAccountName") or "default"
    faults = []
    # A job without a token can't use the account. A service needs its own all the same, since meshes and clouds know it by that.
    if account == "default" and (workload.lasting or workload.spec.get("automountServiceAccountToken") is not False):
        fix = f"kubectl create serviceaccount -n {namespace} {workload.name}; then set serviceAccountName: {workload.name}"
        fix += ", and give it the imagePullSecrets and rights that it needs of default"
        faults.append(failed(workload, "uses the ServiceAccount default, which all pods of its namespace share", fix))
    for kind, where in (("RoleBinding", namespace), ("RoleBinding", ""), ("ClusterRoleBinding", "")):
        faults += guarded(workload, partial(_rights, context, kind, where, namespace, account))
    text = f"uses the ServiceAccount {account}, which has no right that leads to further ones"
    gaps = ["rights to the resources of operators", "rights in a cloud"]
    yield from faults or [configured(workload, text, Coverage.of(f"the bindings of {account}", without=gaps))]


def _rights(context: AuditContext, kind: str, where: str, namespace: str, account: str) -> Iterator[Fact]:
    """``where``: the namespace of the bindings; empty for all."""
    cluster = context.cluster
    index = context.once(f"{kind} in {where}", lambda: _by_subject(cluster.of(kind, where) if where else cluster.everywhere(kind)))
    names = (f"system:serviceaccount:{namespace}:{account}", f"system:serviceaccounts:{namespace}", "system:serviceaccounts", "system:authenticated")
    for binding in (one for name in names for one in index.get(name, ())):
        role, home = binding["roleRef"], binding["metadata"].get("namespace", "")
        if risks := _risks(_rules(context, role, home), not home, account):
            text = f"may {', '.join(risks)} in {f'the namespace {home}' if home else 'the whole cluster'}, by {named(binding)} to {role['kind']} {role['name']}"
            fix = f"bind the account to a Role with only the rights in use, then take it out of {named(binding)}"
            yield failed(f"ServiceAccount {namespace}/{account}", text, f"{fix}; waive the rights that it needs")


def _rules(context: AuditContext, role: Object, namespace: str) -> list[Object]:
    try:
        roles = by_name(context, role["kind"], namespace if role["kind"] == "Role" else "")
        return list(roles.get(role["name"], {}).get("rules") or [])
    except Unread:
        if role["kind"] == "ClusterRole" and role["name"] == "cluster-admin":  # it is the same in every cluster
            return [{"apiGroups": ["*"], "resources": ["*"], "verbs": ["*"]}]
        raise


def _by_subject(bindings: Sequence[Object]) -> dict[str, list[Object]]:
    index: dict[str, list[Object]] = {}
    for binding in bindings:
        for one in binding.get("subjects") or []:
            home = one.get("namespace") or binding["metadata"].get("namespace")
            index.setdefault(f"system:serviceaccount:{home}:{one['name']}" if one["kind"] == "ServiceAccount" else one["name"], []).append(binding)
    return index


def _risks(rules: Sequence[Object], wide: bool, account: str) -> list[str]:
    """``wide``: the rules apply in the whole cluster."""
    found = [risk.does for risk in _RISKS if wide or not risk.wide for rule in rules if _grants(rule, risk, account)]
    return [_ALL] if _ALL in found else list(dict.fromkeys(found))


def _grants(rule: Object, risk: _Risk, account: str) -> bool:
    """A rule for named objects is as risky as any, except for Secrets and the account's own token."""
    names, verbs = rule.get("resourceNames"), set(risk.verbs.split())
    if names and (risk.does in (_ALL, _SECRETS) or (risk.does, names) == (_TOKENS, [account])):
        return False
    if names and "/" not in risk.resources:
        verbs.discard("create")  # a new object has no name yet
    groups = {group or "core" for group in rule.get("apiGroups") or []}
    pairs = ((risk.groups.split(), groups), (risk.resources.split(), rule.get("resources")), (verbs, rule.get("verbs")))
    return bool(verbs) and all({"*", *any_of} & set(given or []) for any_of, given in pairs)


def secrets_outside(context: AuditContext) -> Iterator[Fact]:
    yield from each_workload(context, _in_workload)
    yield from each_namespace(context, _in_config_maps)


def _in_workload(_context: AuditContext, workload: Workload) -> Iterator[Fact]:
    facts = []
    for one in workload.containers:
        for found in credentials.find(one):
            place = f"{_PLACES.get(found.path[0], f'the {found.path[0]}')} {found.name}".strip()
            facts.append(_credential(workload, f"{place} of container {one['name']}", found))
    notes = notes_of(workload.object) | notes_of(workload.template) | {_APPLIED: ""}
    noted = credentials.find(notes)  # by their values alone: a key that ends with "secret" names one
    facts += [_credential(workload, f"the annotation {found.path[0]}", found) for found in noted]
    gaps = ["files in images", "credentials with neither a known form nor a telling name"]
    coverage = Coverage.of("variables, commands, probes and annotations", "the namespace's ConfigMaps", without=gaps)
    yield from facts or [configured(workload, "no variable or argument looks like a credential", coverage)]


def _in_config_maps(context: AuditContext, namespace: str) -> Iterator[Fact]:
    for one in context.cluster.of("ConfigMap", namespace):
        for found in credentials.find({key: dig(one, key) for key in ("data", "binaryData")}):
            yield _credential(named(one), f"the key {found.name}", found)


def _credential(subject: object, place: str, found: credentials.Found) -> Fact:
    if found.shape or found.level is Level.NAMED:
        kind = found.shape or "a value with the name of a credential"
        return failed(subject, f"{place} has {kind}", _USE_A_SECRET)
    text = f"{place} has a name that fits a credential and a harmless setting alike"
    return unknown(subject, text, f"waive it if it is harmless; otherwise {_USE_A_SECRET}")

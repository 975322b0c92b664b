# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Judge what workloads may do in the API, and where their credentials are written."""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from functools import partial

from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import credentials
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import Object
from ansible_collections.slipway.platform.plugins.module_utils._operations.audit.answer import Fact, configured, failed, guarded
from ansible_collections.slipway.platform.plugins.module_utils._operations.audit.judges.common import each_namespace, each_workload, name_of
from ansible_collections.slipway.platform.plugins.module_utils._operations.audit.snapshot import AuditContext, Unread
from ansible_collections.slipway.platform.plugins.module_utils._operations.audit.workloads import Workload, dig, named

_RBAC = "rbac.authorization.k8s.io"
_WRITE = ("create", "update", "patch")
# Rights that lead to further ones: https://kubernetes.io/docs/concepts/security/rbac-good-practices/#privilege-escalation-risks
_RISKS = (
    ("do everything", ("*",), ("*",), ("*",)),
    ("read all Secrets", ("",), ("secrets",), ("get", "list", "watch")),
    ("run commands in pods", ("",), ("pods/exec", "pods/attach", "nodes/proxy"), ("create", "get")),
    ("start pods", ("", "apps", "batch"), ("pods", "deployments", "statefulsets", "daemonsets", "replicasets", "jobs", "cronjobs"), _WRITE),
    ("grant rights", (_RBAC,), ("roles", "clusterroles", "rolebindings", "clusterrolebindings"), (*_WRITE, "bind", "escalate")),
    ("act as others", ("",), ("users", "groups", "serviceaccounts"), ("impersonate",)),
    ("create tokens", ("",), ("serviceaccounts/token",), ("create",)),
)
_SETTING = re.compile(r"""(?:^|[\s{,])["']?([\w.-]{1,100})["']?[ \t]*[:=](?=[ \t]*(\S{1,200}))""")
_HARMLESS = re.compile(
    r"""(?i)[^=]*(?:existing|pull|tls)[_.-]?secret=.*|[^=]*=["']?(?:true|false|none|no|off|disabled|[\w-]+\.(?:crt|key|pem))\b(?![^\s"',]).*""", re.DOTALL
)
"""A setting that names a Secret or a file, or switches a credential off."""
_PROGRAMS = (".py", ".js", ".mjs", ".ts", ".rb", ".go", ".java", ".lua", ".php")
"""In source code, only a value in quotes is a literal."""
_USE_A_SECRET = "move the value into a Secret, refer to it with secretKeyRef, and replace it, since others could read it"


def rbac(context: AuditContext, workload: Workload) -> Iterator[Fact]:
    namespace, account = workload.namespace, workload.spec.get("serviceAccountName") or "default"
    faults = []
    # A job without a token can't use the account. A service needs its own all the same, since meshes and clouds know it by that.
    if account == "default" and (workload.lasting or workload.spec.get("automountServiceAccountToken") is not False):
        fix = f"kubectl create serviceaccount -n {namespace} {workload.name}; then set serviceAccountName: {workload.name}"
        faults.append(failed(workload, "uses the ServiceAccount default, which all pods of its namespace share", fix))
    for kind, where in (("RoleBinding", namespace), ("RoleBinding", ""), ("ClusterRoleBinding", "")):
        faults += guarded(workload, partial(_rights, context, kind, where, namespace, account))
    yield from faults or [configured(workload, f"uses the ServiceAccount {account}, which has no right that leads to further ones")]


def _rights(context: AuditContext, kind: str, where: str, namespace: str, account: str) -> Iterator[Fact]:
    """``where``: the namespace of the bindings; empty for all."""
    cluster = context.cluster
    index = context.once(f"{kind} in {where}", lambda: _by_subject(cluster.of(kind, where) if where else cluster.everywhere(kind)))
    names = (f"system:serviceaccount:{namespace}:{account}", f"system:serviceaccounts:{namespace}", "system:serviceaccounts", "system:authenticated")
    for binding in (one for name in names for one in index.get(name, ())):
        role, home = binding["roleRef"], binding["metadata"].get("namespace", "")
        if risks := _risks(_rules(context, role, home)):
            text = f"may {', '.join(risks)} in {f'the namespace {home}' if home else 'the whole cluster'}, by {named(binding)} to {role['kind']} {role['name']}"
            yield failed(f"ServiceAccount {namespace}/{account}", text, f"replace {named(binding)} by a Role with only the verbs and resourceNames in use")


def _rules(context: AuditContext, role: Object, namespace: str) -> list[Object]:
    def read() -> dict[str, Object]:
        return {name_of(one): one for one in (context.cluster.of("Role", namespace) if role["kind"] == "Role" else context.cluster.everywhere("ClusterRole"))}

    try:
        return list(context.once(f"{role['kind']} for {namespace}", read).get(role["name"], {}).get("rules") or [])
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


def _risks(rules: Sequence[Object]) -> list[str]:
    def grants(rule: Object, *wanted: Sequence[str]) -> bool:
        return all({"*", *any_of} & set(rule.get(field) or []) for field, any_of in zip(("apiGroups", "resources", "verbs"), wanted, strict=True))

    found = [risk for risk, *wanted in _RISKS if any(grants(rule, *wanted) for rule in rules if not rule.get("resourceNames"))]
    return found[:1] if _RISKS[0][0] in found else found


def secrets_outside(context: AuditContext) -> Iterator[Fact]:
    yield from each_workload(context, _in_workload)
    yield from each_namespace(context, _in_config_maps)


def _in_workload(_context: AuditContext, workload: Workload) -> Iterator[Fact]:
    faults = []
    for one in workload.containers:
        texts = [(f"the variable {each['name']}", each["name"], each.get("value") or "") for each in one.get("env") or []]
        command = " ".join([*(one.get("command") or []), *(one.get("args") or [])])
        texts.append(("the command", "", re.sub(r"(--[\w-]{1,100}) (?!-)", r"\1=", command)))
        faults += [f"{place} of container {one['name']} has {kind}" for place, name, text in texts if (kind := _credential(name, text))]
    yield from [failed(workload, text, _USE_A_SECRET) for text in faults] or [configured(workload, "no variable or argument looks like a credential")]


def _in_config_maps(context: AuditContext, namespace: str) -> Iterator[Fact]:
    for one in context.cluster.of("ConfigMap", namespace):
        for key, text in dig(one, "data").items():
            if kind := _credential(key, text):
                yield failed(named(one), f"the key {key} has {kind}", _USE_A_SECRET)


def _credential(name: str, text: str) -> str:
    """Return the kind of credential in a text, never a part of it."""
    settings = [(name, text.strip()), *((key, value) for key, value in _SETTING.findall(text) if value[0] in "\"'" or not name.endswith(_PROGRAMS))]
    literal = any(credentials.named(key, value) and not _HARMLESS.fullmatch(f"{key}={value}") for key, value in settings)
    return credentials.shape(text) or ("a value with the name of a credential" if literal else "")

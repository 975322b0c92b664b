# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The kinds and fields that a team's files may have, as JSON schemas. Everything else is refused.

An administrator's run applies these objects, so a field is listed only if it gives no right beyond those of a
score.yaml. Pods follow https://kubernetes.io/docs/concepts/security/pod-security-standards/#restricted
"""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any, NamedTuple

from ansible_collections.slipway.platform.plugins.module_utils._base.document.problems import KeyPath, path_text
from ansible_collections.slipway.platform.plugins.module_utils._base.document.schema import Schema, mapping, text, whole
from ansible_collections.slipway.platform.plugins.module_utils._base.document.validator import deviations

PATCH = "remove it; if the service needs it, an administrator can set it with slipway_patches"
_RESTRICTED = 'the namespace enforces the Pod Security Standard "restricted"'
_REMOVABLE: Schema = {"x-removable": 0}
_WITH_ITS_PARENT: Schema = {"x-removable": 1}
_TYPES = {"object": "a map", "array": "a list", "string": "a text in quotes", "boolean": "true or false"}


def listed(item: Schema, **more: Any) -> Schema:
    return {"type": "array", "items": item, **more}


class Fault(NamedTuple):
    """``removable``: the path of the field whose removal corrects it; empty if that is no way out."""

    field: str
    message: str
    hint: str
    removable: KeyPath = ()


def faults(value: Any, schema: Schema, advice: str = PATCH) -> Iterator[Fault]:
    """Yield a fault for each deviation. They quote no value, since that may be a credential."""
    for error in deviations(value, schema):
        path = tuple(error.absolute_path)
        # The rule's own field, or the one above that can't do without it.
        removable = path[: len(path) - error.schema["x-removable"]] if "x-removable" in error.schema else ()
        if error.validator == "additionalProperties":
            for key in sorted(set(error.instance) - set(error.schema["properties"]), key=str):
                if error.instance[key] not in ([], {}, "") or not error.schema.get("x-empty"):
                    hint = error.schema.get("x-unknown", {}).get(key, error.schema.get("x-other", advice))
                    own = (*path, str(key))
                    gone = own if hint.startswith("remove") else removable
                    yield Fault(path_text(own), "is not among the fields that Slipway accepts", hint, gone)
        elif error.validator == "required":
            missing = [key for key in error.schema["required"] if key not in error.instance]
            yield from (Fault(path_text((*path, key)), "is missing", "add it") for key in missing)
        else:
            expected = error.schema.get("x-expected") or _TYPES.get(str(error.schema.get("type")), "another value")
            yield Fault(path_text(path), "has a value that Slipway does not accept", f"write {expected}", removable)


def without_empty(value: Any, schema: Schema) -> Any:
    """Remove the fields that ``faults`` passes over: charts write ``tolerations: []`` where nothing is set."""
    if isinstance(value, list):
        return [without_empty(each, schema.get("items", {})) for each in value]
    if not (isinstance(value, dict) and "properties" in schema):
        return value
    known, is_closed = schema["properties"], schema.get("x-empty")
    kept = [key for key in value if key in known or not is_closed]
    return {key: without_empty(value[key], known.get(key, {})) for key in kept}


def _fields(properties: Schema, *required: str, other: str = PATCH, unknown: dict[str, str] | None = None) -> Schema:
    return mapping(properties, required, **{"x-empty": True, "x-other": other, "x-unknown": unknown or {}})


def _one_of(*values: Any, why: str = "") -> Schema:
    """``why``: the rule that forbids Kubernetes' other values. Without the field, an object obeys it."""
    words = " or ".join(str(value).lower() if isinstance(value, bool) else value for value in values if value != "")
    return {"enum": list(values), "x-expected": f"{words}: {why}" if why else words, **(_REMOVABLE if why else {})}


def _all(schema: Schema, *names: str) -> Schema:
    return dict.fromkeys(names, schema)


_TEXT: Schema = {"type": "string"}
_FLAG: Schema = {"type": "boolean"}
_NUMBER = whole(0, 2**31 - 1)
_PORT = whole(1, 65535)
_NUMBER_OR_TEXT: Schema = {"type": ["integer", "string"], "x-expected": "a whole number or a text"}
_TEXTS = listed(_TEXT)
_TEXT_MAP: Schema = {"type": "object", "additionalProperties": _TEXT}
_NAME = text("a name of a-z, 0-9, - and .", pattern=r"^[a-z0-9]([a-z0-9.-]{0,251}[a-z0-9])?$")
_LABEL = text("up to 63 of a-z, 0-9 and -", pattern=r"^[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?$")
_AMOUNT: Schema = {
    "type": ["number", "string"],
    "minimum": 0,
    "maximum": 2**60,
    "pattern": r"^\d{1,18}(\.\d{1,9})?(m|k|[MGT]|[KMGT]i)?$",
    "x-expected": "an amount such as 100m or 64Mi",
}
_PROTOCOL = _one_of("TCP", "UDP")
_OFF = _one_of(False, why=_RESTRICTED)
_EXPRESSION = _fields({"key": _TEXT, "operator": _TEXT, "values": _TEXTS}, "key", "operator")
_SELECTOR = _fields({"matchLabels": _TEXT_MAP, "matchExpressions": listed(_EXPRESSION)})
_OF_TEMPLATES: Schema = {"name": _TEXT, "namespace": _TEXT, "labels": _TEXT_MAP, "annotations": _TEXT_MAP}
_METADATA = _fields(_OF_TEMPLATES | {"name": _NAME}, "name", other="remove it")

_USER: Schema = whole(1, 2**31 - 1) | _REMOVABLE | {"x-expected": f"a user's number other than 0: {_RESTRICTED}"}
_PROFILE = _one_of("RuntimeDefault", why=_RESTRICTED) | _WITH_ITS_PARENT
_ADDED = listed(_one_of("NET_BIND_SERVICE", why=_RESTRICTED) | _WITH_ITS_PARENT)
_SECURITY: Schema = {
    "runAsNonRoot": _one_of(True, why=_RESTRICTED),
    "runAsUser": _USER,
    "runAsGroup": _NUMBER,
    "seccompProfile": _fields({"type": _PROFILE}, "type", other="remove it"),
}
_DROPPED = listed(_TEXT, contains={"const": "ALL"}) | _REMOVABLE | {"x-expected": f"[ALL]: {_RESTRICTED}"}
_CONTAINER_SECURITY = _fields(
    {
        **_SECURITY,
        **_all(_OFF, "privileged", "allowPrivilegeEscalation"),
        "readOnlyRootFilesystem": _FLAG,
        "procMount": _one_of("Default", why=_RESTRICTED),
        "capabilities": _fields({"drop": _DROPPED, "add": _ADDED}),
    },
    other="remove it",
)
_POD_SECURITY = _fields(
    {**_SECURITY, "fsGroup": _NUMBER, "fsGroupChangePolicy": _TEXT, "supplementalGroups": listed(_NUMBER)},
    other="remove it",
)

_HEADER = _fields({"name": _TEXT, "value": _TEXT}, "name")
_REQUEST: Schema = {"path": _TEXT, "port": _NUMBER_OR_TEXT, "scheme": _TEXT, "httpHeaders": listed(_HEADER)}
_ACTIONS: Schema = {
    "exec": _fields({"command": _TEXTS}, "command"),
    "httpGet": _fields(_REQUEST, "port", other="remove it; a header Host belongs under httpHeaders"),
}
_PROBE = _fields(
    {
        **_ACTIONS,
        "tcpSocket": _fields({"port": _NUMBER_OR_TEXT}, "port", other="remove it"),
        "grpc": _fields({"port": _PORT, "service": _TEXT}, "port"),
        **_all(_NUMBER, "initialDelaySeconds", "periodSeconds", "timeoutSeconds", "terminationGracePeriodSeconds"),
        **_all(_NUMBER, "successThreshold", "failureThreshold"),
    },
)
_HOOK = _fields({**_ACTIONS, "sleep": _fields({"seconds": _NUMBER}, "seconds")})
_OF_THE_POD: Schema = {
    "fieldRef": _fields({"apiVersion": _TEXT, "fieldPath": _TEXT}, "fieldPath"),
    "resourceFieldRef": _fields({"containerName": _TEXT, "resource": _TEXT, "divisor": _AMOUNT}, "resource"),
}
_WHOLE = _fields({"name": _TEXT, "optional": _FLAG}, "name")
_ENTRY = _fields({"name": _TEXT, "key": _TEXT, "optional": _FLAG}, "name", "key")
_VALUE_FROM = _fields({**_OF_THE_POD, **_all(_ENTRY, "configMapKeyRef", "secretKeyRef")})
_AMOUNTS = _fields(_all(_AMOUNT, "cpu", "memory", "ephemeral-storage"), other="remove it")
_MOUNT: Schema = {**_all(_TEXT, "name", "mountPath", "subPath", "subPathExpr"), "readOnly": _FLAG}
_CONTAINER_PORT: Schema = {"name": _TEXT, "containerPort": _PORT, "protocol": _PROTOCOL}
_CONTAINER = _fields(
    {
        "name": _LABEL,
        **_all(_TEXT, "image", "workingDir", "terminationMessagePath", "terminationMessagePolicy"),
        "imagePullPolicy": _one_of("IfNotPresent", "Always", "", why="the image comes from the registry"),
        **_all(_TEXTS, "command", "args"),
        "env": listed(_fields({"name": _TEXT, "value": _TEXT, "valueFrom": _VALUE_FROM}, "name")),
        "envFrom": listed(_fields({"prefix": _TEXT, **_all(_WHOLE, "configMapRef", "secretRef")})),
        "ports": listed(_fields(_CONTAINER_PORT, "containerPort", other=f"remove it: {_RESTRICTED}")),
        "resources": _fields(_all(_AMOUNTS, "requests", "limits"), other="remove it"),
        "volumeMounts": listed(_fields(_MOUNT, "name", "mountPath", other="remove it")),
        **_all(_PROBE, "startupProbe", "readinessProbe", "livenessProbe"),
        "lifecycle": _fields(_all(_HOOK, "postStart", "preStop")),
        "securityContext": _CONTAINER_SECURITY,
        "restartPolicy": _one_of("Always"),
        **_all(_FLAG, "stdin", "tty"),
    },
    "name",
    "image",
)

_FILES: Schema = {
    "items": listed(_fields({"key": _TEXT, "path": _TEXT, "mode": _NUMBER}, "key", "path")),
    "defaultMode": _NUMBER,
    "optional": _FLAG,
}
_POD_FILE = _fields({**_OF_THE_POD, "path": _TEXT, "mode": _NUMBER}, "path")
_POD_FILES = _fields({"items": listed(_POD_FILE), "defaultMode": _NUMBER})
_PROJECTION = _fields(
    {**_all(_fields({**_FILES, "name": _TEXT}, "name"), "configMap", "secret"), "downwardAPI": _POD_FILES},
    other="use one of configMap, secret, downwardAPI",
)
_VOLUME_SOURCES: Schema = {
    "emptyDir": _fields({"medium": _one_of("Memory", ""), "sizeLimit": _AMOUNT}),
    "configMap": _fields({**_FILES, "name": _TEXT}, "name"),
    "secret": _fields({**_FILES, "secretName": _TEXT}, "secretName"),
    "downwardAPI": _POD_FILES,
    "projected": _fields({"sources": listed(_PROJECTION), "defaultMode": _NUMBER}, "sources"),
    "persistentVolumeClaim": _fields({"claimName": _TEXT, "readOnly": _FLAG}, "claimName"),
}
_VOLUME = _fields({"name": _LABEL, **_VOLUME_SOURCES}, "name", other=f"use one of {', '.join(_VOLUME_SOURCES)}")
_VOLUME |= _REMOVABLE | {"maxProperties": 2, "x-expected": "a name and a single source"}

_TERM = _fields({"labelSelector": _SELECTOR, "topologyKey": _TEXT, "matchLabelKeys": _TEXTS}, "topologyKey")
_POD_AFFINITY = _fields(
    {
        "requiredDuringSchedulingIgnoredDuringExecution": listed(_TERM),
        "preferredDuringSchedulingIgnoredDuringExecution": listed(
            _fields({"weight": _NUMBER, "podAffinityTerm": _TERM}),
        ),
    },
)
_SPREAD: Schema = {
    **_TERM["properties"],
    **_all(_NUMBER, "maxSkew", "minDomains"),
    **_all(_TEXT, "whenUnsatisfiable", "nodeAffinityPolicy", "nodeTaintsPolicy"),
}
_POD = _fields(
    {
        "containers": listed(_CONTAINER, minItems=1) | {"x-expected": "a list with at least one container"},
        "initContainers": listed(_CONTAINER),
        "volumes": listed(_VOLUME),
        "securityContext": _POD_SECURITY,
        **_all(_TEXT, "serviceAccountName", "serviceAccount", "restartPolicy"),
        "automountServiceAccountToken": _one_of(False, why="a service has no access to the API of Kubernetes"),
        "imagePullSecrets": listed(_fields({"name": _TEXT}, "name")),
        **_all(_OFF, "hostNetwork", "hostPID", "hostIPC"),
        **_all(_FLAG, "enableServiceLinks", "shareProcessNamespace"),
        "terminationGracePeriodSeconds": whole(0, 3600),
        "dnsPolicy": _one_of("ClusterFirst") | _REMOVABLE,
        "schedulerName": _one_of("default-scheduler") | _REMOVABLE,
        "nodeSelector": _TEXT_MAP,
        "affinity": _fields(
            {"nodeAffinity": {"type": "object"}, **_all(_POD_AFFINITY, "podAffinity", "podAntiAffinity")},
        ),
        "topologySpreadConstraints": listed(_fields(_SPREAD, "topologyKey")),
    },
    "containers",
)
_TEMPLATE = _fields({"metadata": _fields(_OF_TEMPLATES, other="remove it"), "spec": _POD}, "spec")
_ROLLING = _fields(_all(_NUMBER_OR_TEXT, "maxSurge", "maxUnavailable"))
_DEPLOYMENT: Schema = {
    "replicas": whole(0, 1000),
    "selector": _SELECTOR,
    "template": _TEMPLATE,
    "strategy": _fields({"type": _one_of("RollingUpdate", "Recreate"), "rollingUpdate": _ROLLING}),
    **_all(_NUMBER, "minReadySeconds", "progressDeadlineSeconds", "revisionHistoryLimit"),
}
_JOB = _fields(
    {"template": _TEMPLATE, **_all(_NUMBER, "backoffLimit", "activeDeadlineSeconds", "ttlSecondsAfterFinished")},
    "template",
    other="remove it",
)
_CRON_JOB: Schema = {
    **_all(_TEXT, "schedule", "timeZone"),
    "concurrencyPolicy": _one_of("Allow", "Forbid", "Replace"),
    "suspend": _FLAG,
    **_all(_NUMBER, "startingDeadlineSeconds", "successfulJobsHistoryLimit", "failedJobsHistoryLimit"),
    "jobTemplate": _fields({"metadata": _fields(_OF_TEMPLATES), "spec": _JOB}, "spec"),
}

_BY_THE_GATEWAY = "requests from outside come through the gateway, by a resource of type `route` in score.yaml"
_SERVICE_PORT: Schema = {"name": _TEXT, "port": _PORT, "targetPort": _NUMBER_OR_TEXT, "protocol": _PROTOCOL}
_OR_OMIT = "remove it, or add this Service to `omit`: `service.ports` of score.yaml creates one"
_SERVICE: Schema = {
    "type": _one_of("ClusterIP", why=f"{_BY_THE_GATEWAY}. Or add this Service to `omit`"),
    "selector": _TEXT_MAP,
    "ports": listed(_fields(_SERVICE_PORT | {"appProtocol": _TEXT}, "port", other=_OR_OMIT)),
    "clusterIP": _one_of("None", "", why="the cluster chooses the address"),
    "publishNotReadyAddresses": _FLAG,
    "sessionAffinity": _one_of("None", "ClientIP"),
    "internalTrafficPolicy": _one_of("Cluster") | _REMOVABLE,
}
_USAGE = _fields(
    {"name": _TEXT, "container": _TEXT, "target": {"type": "object"}},
    "name",
    "target",
    other="write it under `target`, as in {type: Utilization, averageUtilization: 80}",
)
_METRIC = _fields(
    {"type": _one_of("Resource", "ContainerResource"), **_all(_USAGE, "resource", "containerResource")},
    "type",
    other="scale by CPU or memory",
)
_AUTOSCALER: Schema = {
    "scaleTargetRef": _fields({"apiVersion": _TEXT, "kind": _one_of("Deployment"), "name": _TEXT}, "kind", "name"),
    **_all(whole(1, 1000), "minReplicas", "maxReplicas"),
    "metrics": listed(_METRIC),
    "behavior": {"type": "object"},
}
_BUDGET: Schema = {
    "selector": _SELECTOR,
    **_all(_NUMBER_OR_TEXT, "minAvailable", "maxUnavailable"),
    "unhealthyPodEvictionPolicy": _TEXT,
}
_CLAIM: Schema = {
    "accessModes": listed(_one_of("ReadWriteOnce", "ReadWriteMany")),
    "storageClassName": _TEXT,
    "resources": _fields({"requests": _fields({"storage": _AMOUNT}, "storage")}, "requests"),
    "volumeMode": _one_of("Filesystem"),
}
STORAGE = "remove it: the inventory chooses the storage, with release_settings.storage_class"
_CLAIM_TEMPLATE: Schema = {
    **_all(_TEXT, "apiVersion", "kind"),
    "metadata": _fields(_OF_TEMPLATES | {"name": _LABEL}, "name", other="remove it"),
    "spec": _fields(_CLAIM, "resources", other=STORAGE),
    "status": {},
}
_EVERY_POD = "a release must replace every pod"
_PARTITION = whole(0, 0) | _REMOVABLE | {"x-expected": f"0: {_EVERY_POD}"}
_STEPS = _fields({"maxUnavailable": _NUMBER_OR_TEXT, "partition": _PARTITION})
_STATEFUL_SET: Schema = {
    **{key: each for key, each in _DEPLOYMENT.items() if key not in ("strategy", "progressDeadlineSeconds")},
    "serviceName": _TEXT,
    "podManagementPolicy": _one_of("OrderedReady", "Parallel", ""),
    "updateStrategy": _fields({"type": _one_of("RollingUpdate", why=_EVERY_POD), "rollingUpdate": _STEPS}),
    "volumeClaimTemplates": listed(_fields(_CLAIM_TEMPLATE, "metadata", "spec", other="remove it")),
    "persistentVolumeClaimRetentionPolicy": _fields(_all(_one_of("Retain", "Delete"), "whenDeleted", "whenScaled")),
}
_ROLE = "remove them; for an IAM role, write aws_role in the service's item of slipway_services"


def _object(version: str, *required: str, **fields: Schema) -> Schema:
    common: Schema = {"apiVersion": _one_of(version), "kind": _TEXT, "metadata": _METADATA, "status": {}}
    return _fields(common | fields, "apiVersion", *required, other="remove it")


KINDS: dict[str, Schema] = {
    "Deployment": _object("apps/v1", "spec", spec=_fields(_DEPLOYMENT, "template", other="remove it")),
    "StatefulSet": _object("apps/v1", "spec", spec=_fields(_STATEFUL_SET, "template", other="remove it")),
    "CronJob": _object("batch/v1", "spec", spec=_fields(_CRON_JOB, "schedule", "jobTemplate", other="remove it")),
    "Job": _object("batch/v1", "spec", spec=_JOB),
    "ConfigMap": _object("v1", data=_TEXT_MAP, binaryData=_TEXT_MAP, immutable=_FLAG),
    "Service": _object("v1", "spec", spec=_fields(_SERVICE, "selector", other=_OR_OMIT)),
    "ServiceAccount": _object(
        "v1",
        metadata=_fields({"name": _NAME, "namespace": _TEXT, "labels": _TEXT_MAP}, "name", other=_ROLE),
        automountServiceAccountToken=_FLAG,
    ),
    "HorizontalPodAutoscaler": _object(
        "autoscaling/v2",
        "spec",
        spec=_fields(_AUTOSCALER, "scaleTargetRef", "maxReplicas", other="remove it"),
    ),
    "PodDisruptionBudget": _object("policy/v1", "spec", spec=_fields(_BUDGET, "selector", other="remove it")),
    "PersistentVolumeClaim": _object("v1", "spec", spec=_fields(_CLAIM, "resources", other=STORAGE)),
}

# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Variables and files of a container. Values without secrets are stored in ConfigMaps; secrets are referenced.

ConfigMaps are immutable, and their names contain a hash of their content. So a change creates a new name and thereby a new pod template, and a pod
of the old version that restarts still finds its old values.
"""

from __future__ import annotations

import posixpath
import re
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import MIB
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.values import data_key
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score import aws_access, database_uri, flag_file
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.context import (
    Context,
    Manifest,
    PodField,
    SecretKey,
    Segment,
    digest,
    short_name,
)
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.placeholders import Template, literal
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.semantics import BINDING_ROOT, BINDING_VARIABLE
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.workload import LOGIN, Container

CONFIG_MODE = 0o444
BINDING_MODE = 0o440
LOGIN_SECRETS = ("client", "cookie")
"""Secrets of a guarded service: that of the login's client, and the key that encrypts sessions."""


@dataclass(frozen=True)
class Configuration:
    """The parts of a container and its pod that contain configuration, and the ConfigMaps that they use."""

    env_from: list[Manifest]
    env: list[Manifest]
    mounts: list[Manifest]
    volumes: list[Manifest]
    config_maps: list[Manifest]


def of(context: Context, container: Container) -> Configuration:
    """Create the configuration of a container. Variables of the inventory override those of score.yaml, but only for its own program."""
    overrides = context.service.variables if context.workload.runs_own(container) else {}
    variables = database_uri.completed(context, container, {**container.variables, **{name: literal(value) for name, value in overrides.items()}})
    values = {name: context.parts(template) for name, template in sorted(variables.items())}
    direct = {name: parts for name, parts in values.items() if _later(parts) or data_key(name)}
    plain = {name: "".join(map(str, parts)) for name, parts in values.items() if name not in direct}
    # Third-party containers such as proxies and collectors get only the bindings of the databases whose URI they have anyway.
    own = container.built or container is context.workload.main
    env_map = config_map(context, f"{context.name}-{container.name}", {"data": plain}) if plain else None
    file_map, file_mounts, file_volume = _files(context, container)
    return Configuration(
        env_from=[{"configMapRef": {"name": env_map["metadata"]["name"]}}] if env_map else [],
        env=[
            *_about(context, container, values),
            *_telemetry(context, container, values),
            *aws_access.variables(context, values),
            *(flag_file.variables(context, values) if own else []),
            *(_binding_root(context) if own else []),
            *_direct_variables(direct),
        ],
        mounts=[*_binding_mounts(_bindings(context) if own else database_uri.used(context, container)), *file_mounts],
        volumes=file_volume,
        config_maps=[item for item in (env_map, file_map) if item],
    )


def inline_variables(context: Context, variables: Mapping[str, Template]) -> list[Manifest]:
    """Create variables without a ConfigMap, for a pod that is no part of a release."""
    return _direct_variables({name: context.parts(template) for name, template in sorted(variables.items())})


def of_chosen(context: Context, container: Container) -> Configuration:
    """Create only the variables that a container names, without a ConfigMap, and the mounts that they need."""
    variables = inline_variables(context, database_uri.completed(context, container, container.variables))
    return Configuration([], variables, _binding_mounts(database_uri.used(context, container)), [], [])


def binding_volumes(context: Context) -> list[Manifest]:
    """Create a volume for each binding. That of a resource from the inventory joins a ConfigMap and the Secrets of its secret outputs."""
    volumes: list[Manifest] = [
        {"name": short_name(f"binding-{resource.name}"), "secret": {"secretName": binding.secret, "defaultMode": BINDING_MODE}}
        for resource, binding in context.bound
    ]
    for name, item in sorted(context.provided.items()):
        secrets = [
            {"secret": {"name": context.provided_secret(name, output).secret, "items": [{"key": "value", "path": output}]}} for output in sorted(item.secrets)
        ]
        plain = {"configMap": {"name": _provided_map(context, name)["metadata"]["name"]}}
        volumes.append({"name": short_name(f"binding-{name}"), "projected": {"defaultMode": BINDING_MODE, "sources": [plain, *secrets]}})
    return [*volumes, *flag_file.volumes(context)]


def provided_maps(context: Context) -> list[Manifest]:
    """Create the ConfigMaps with the outputs of resources from the inventory that are no secrets."""
    return [_provided_map(context, name) for name in sorted(context.provided)]


def _provided_map(context: Context, resource: str) -> Manifest:
    item = context.provided[resource]
    return config_map(context, f"{context.name}-{resource}-binding", {"data": {"type": item.type, **item.outputs}})


def secret_versions(context: Context) -> dict[str, str]:
    """Return the versions of the Secrets that a service reads, by name. A new version must restart the pods."""
    provided = [context.provided_secret(name, output) for name, item in context.provided.items() for output in item.secrets]
    guarding = [context.provided_secret(LOGIN, output) for output in LOGIN_SECRETS] if context.workload.login is not None and context.gateway else []
    return {binding.secret: binding.version for binding in (*(binding for _, binding in context.bound), *provided, *guarding)}


def _secrets(parts: Sequence[Segment]) -> list[SecretKey]:
    return [part for part in parts if isinstance(part, SecretKey)]


def _later(parts: Sequence[Segment]) -> list[SecretKey | PodField]:
    """Return the parts that the kubelet fills in."""
    return [part for part in parts if not isinstance(part, str)]


def config_map(context: Context, name: str, contents: Manifest) -> Manifest:
    size = sum(len(text.encode()) for text in contents.get("data", {}).values()) + sum(len(text) * 3 // 4 for text in contents.get("binaryData", {}).values())
    if size > MIB:
        problem = f"{context.workload.file}: the variables or files of {name} have {size} bytes, but a ConfigMap can contain only 1 MiB"
        raise InvalidInput(f"{problem}; put large texts into the image", service=context.name)
    metadata = context.metadata(f"{name}-{digest(contents)}")
    return {"apiVersion": "v1", "kind": "ConfigMap", "metadata": metadata, "immutable": True, **contents}


def _about(context: Context, container: Container, given: Mapping[str, Any]) -> list[Manifest]:
    """Create variables with which a service can identify itself in responses, logs and metrics. Its own variables take precedence."""
    if not context.workload.runs_own(container):
        return []
    fields = {"POD_NAME": "metadata.name", "ZONE": "metadata.labels['topology.kubernetes.io/zone']"}
    about: dict[str, Manifest] = {name: _reference(PodField(path)) for name, path in fields.items()}
    about["IMAGE_DIGEST"] = {"value": context.image_of(container).rsplit("@", 1)[-1]}
    return [{"name": name, **value} for name, value in sorted(about.items()) if name not in given]


def _telemetry(context: Context, container: Container, given: Mapping[str, Any]) -> list[Manifest]:
    """Create the variables with which OpenTelemetry's SDKs find their settings. They contain no tag, since a new tag for the same image must not replace pods.

    A container's own variables take precedence; with an exporter of its own, it keeps the defaults for that one.
    """
    if not context.workload.runs_own(container) or context.telemetry is None:
        return []
    about = {
        "service.version": context.image_of(container).rsplit(":", 1)[-1][:12],
        "deployment.environment.name": context.settings.environment,
        "k8s.namespace.name": context.settings.namespace,
        **({} if "POD_NAME" in given else {"k8s.pod.name": "$(POD_NAME)"}),
    }
    values = {"OTEL_SERVICE_NAME": context.name, "OTEL_RESOURCE_ATTRIBUTES": ",".join(f"{name}={value}" for name, value in about.items())}
    if not any(name.startswith("OTEL_EXPORTER_OTLP_") for name in given):
        values |= {"OTEL_EXPORTER_OTLP_ENDPOINT": context.telemetry.endpoint, "OTEL_EXPORTER_OTLP_PROTOCOL": "http/protobuf"}
    return [{"name": name, "value": value} for name, value in sorted(values.items()) if name not in given]


def _binding_root(context: Context) -> list[Manifest]:
    return [{"name": BINDING_VARIABLE, "value": BINDING_ROOT}] if _bindings(context) else []


def _binding_mounts(resources: Sequence[str]) -> list[Manifest]:
    return [{"name": short_name(f"binding-{name}"), "mountPath": f"{BINDING_ROOT}/{name}", "readOnly": True} for name in resources]


def _bindings(context: Context) -> list[str]:
    return [*(resource.name for resource, _ in context.bound), *sorted(context.provided), *(item.name for item in context.workload.of_type("flags"))]


def _direct_variables(values: dict[str, list[Segment]]) -> list[Manifest]:
    """Create the variables that can't be in a ConfigMap. A variable that is a secret refers to it; one that contains secrets is assembled by the kubelet."""
    helpers: dict[SecretKey | PodField, str] = {}
    variables: list[Manifest] = []
    for name, parts in values.items():
        if len(parts) == 1 and not isinstance(parts[0], str):
            variables.append({"name": name, **_reference(parts[0])})
            continue
        for part in _later(parts):
            words = f"{part.secret}_{part.key}" if isinstance(part, SecretKey) else f"pod_{part.path}"
            helpers.setdefault(part, f"SLIPWAY_{words}".upper().replace("-", "_").replace(".", "_"))
        text = "".join(_escaped(part, part is parts[-1]) if isinstance(part, str) else f"$({helpers[part]})" for part in parts)
        variables.append({"name": name, "value": text})
    return [*({"name": name, **_reference(part)} for part, name in sorted(helpers.items(), key=lambda item: item[1])), *variables]


def _escaped(text: str, last: bool) -> str:
    """Double each ``$`` that the kubelet would read together with the next character: it replaces ``$$`` by ``$``, and ``$(NAME)`` by that variable.

    A reference to a secret follows every text but the last.
    """
    return re.sub(r"\$(?=[$(])" if last else r"\$(?=[$(]|\Z)", "$$", text)


def _reference(part: SecretKey | PodField) -> Manifest:
    source = {"secretKeyRef": {"name": part.secret, "key": part.key}} if isinstance(part, SecretKey) else {"fieldRef": {"fieldPath": part.path}}
    return {"valueFrom": source}


def _files(context: Context, container: Container) -> tuple[Manifest | None, list[Manifest], list[Manifest]]:
    """Create a single ConfigMap for all files of a container. A file that is a secret is mounted from its Secret."""
    data: dict[str, str] = {}
    binary: dict[str, str] = {}
    items: list[Manifest] = []
    mounts: list[Manifest] = []
    volume = short_name(f"files-{container.name}")
    for file in sorted(container.files, key=lambda item: item.target):
        parts = context.parts(file.content) if file.content is not None else []
        if secret := _secrets(parts):
            volume_of_secret, path = _binding_file(context, secret[0])
            mounts.append({"name": volume_of_secret, "mountPath": file.target, "subPath": path, "readOnly": True})
            continue
        key = f"{digest(file.target)}-{re.sub('[^-._a-zA-Z0-9]', '_', posixpath.basename(file.target))}"[:250]
        if file.binary is not None:
            binary[key] = file.binary
        else:
            data[key] = "".join(map(str, parts))
        items.append({"key": key, "path": key, "mode": CONFIG_MODE if file.mode is None else file.mode})
        mounts.append({"name": volume, "mountPath": file.target, "subPath": key, "readOnly": True})
    if not items:
        return None, mounts, []
    contents = ({"data": data} if data else {}) | ({"binaryData": binary} if binary else {})
    created = config_map(context, f"{context.name}-{container.name}-files", contents)
    return created, mounts, [{"name": volume, "configMap": {"name": created["metadata"]["name"], "items": items}}]


def _binding_file(context: Context, part: SecretKey) -> tuple[str, str]:
    """Return the volume with a secret output of a resource, and the name of its file there."""
    for name, item in context.provided.items():
        for output in item.secrets:
            if context.provided_secret(name, output).secret == part.secret:
                return short_name(f"binding-{name}"), output
    resource = next(resource for resource, binding in context.bound if binding.secret == part.secret)
    return short_name(f"binding-{resource.name}"), part.key

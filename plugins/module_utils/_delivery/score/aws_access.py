# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The parts of a service that give it an IAM role and the secrets of a company.

EKS would add the token and its variables itself, but only some seconds after a new association
(aws/containers-roadmap, issue 2507). The names are those of EKS, so that it adds no second volume.
"""

from __future__ import annotations

from collections.abc import Collection, Iterator
from dataclasses import asdict

from ansible_collections.slipway.platform.plugins.module_utils._base.document.suggest import did_you_mean
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import printable
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score import dangers, outside, own_secrets
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.context import ANNOTATION, Context, Manifest
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.workload import Container, Resource

_AGENT = "169.254.170.23"
_TOKEN = "eks-pod-identity-token"
_FOLDER = "/var/run/secrets/pods.eks.amazonaws.com/serviceaccount"
_KEYS = "AWS_ACCESS_KEY_ID"


def variables(context: Context, given: Collection[str]) -> list[Manifest]:
    """``given``: the container's own variables, which stay."""
    if not context.service.aws.role:
        return []
    values = {
        "AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE": f"{_FOLDER}/{_TOKEN}",
        "AWS_CONTAINER_CREDENTIALS_FULL_URI": f"http://{_AGENT}/v1/credentials",
        **dict.fromkeys(("AWS_DEFAULT_REGION", "AWS_REGION"), context.settings.aws_region),
    }
    return [{"name": name, "value": value} for name, value in values.items() if value and name not in given]


def mounts(context: Context) -> list[Manifest]:
    return [{"name": _TOKEN, "mountPath": _FOLDER, "readOnly": True}] if context.service.aws.role else []


def volumes(context: Context) -> list[Manifest]:
    token = {"audience": "pods.eks.amazonaws.com", "expirationSeconds": 86400, "path": _TOKEN}
    volume = {"name": _TOKEN, "projected": {"sources": [{"serviceAccountToken": token}]}}
    return [volume] if context.service.aws.role else []


def pod_annotations(context: Context) -> dict[str, str]:
    """Pods keep their credentials for hours, so another role must replace them."""
    role = context.service.aws.role
    return {f"{ANNOTATION}/aws-role": role} if role else {}


def egress(context: Context) -> list[Manifest]:
    """Permit the agent of Pod Identity, and HTTPS to AWS's APIs. As for any host name, that is all public addresses."""
    if not context.service.aws.role:
        return []
    blocks = {80: outside.block(_AGENT), 443: outside.block("amazonaws.com")}
    return [{"ports": [{"port": port, "protocol": "TCP"}], "to": [{"ipBlock": to}]} for port, to in blocks.items()]


def source(context: Context, resource: Resource) -> dict[str, str]:
    """Return the company's secret that the inventory names for a resource; {} if Slipway keeps its value."""
    reference = context.service.aws.secrets.get(_name(context, resource)) if resource.type == "secret" else None
    return asdict(reference) if reference else {}


def warnings(context: Context) -> Iterator[str]:
    """An unused secret is no error: the inventory also serves earlier and later versions."""
    where, workload = f"slipway_services ({context.name})", context.workload
    names = [_name(context, resource) for resource in workload.of_type("secret")]
    for name in sorted(set(context.service.aws.secrets).difference(names)):
        hint = did_you_mean(name, names) or "list it under metadata.slipway.secrets"
        text = f"{where}: aws_secrets.{printable(name)} has no effect, since {workload.file} lacks that secret; {hint}"
        yield dangers.if_misspelt(text, f"{context.name}/aws_secrets", name, set(names) - set(context.service.aws.secrets))
    if context.service.aws.role and any(_has_keys(context, container) for container in workload.containers):
        yield f"{where}: AWS's SDKs prefer {_KEYS} to aws_role; remove that variable"


def _has_keys(context: Context, container: Container) -> bool:
    return _KEYS in container.variables or _KEYS in context.service.variables


def _name(context: Context, resource: Resource) -> str:
    return own_secrets.alias(context.workload.metadata, resource)

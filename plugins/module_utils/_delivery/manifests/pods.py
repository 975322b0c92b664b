# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read the pod of a workload whose shape was checked, and judge its images, labels and references."""

from __future__ import annotations

import json
import re
from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import labels, values
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import Object
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.reference import Reference
from ansible_collections.slipway.platform.plugins.module_utils._delivery.manifests import shapes
from ansible_collections.slipway.platform.plugins.module_utils._delivery.manifests.objects import Finding, Found, below, items
from ansible_collections.slipway.platform.plugins.module_utils._delivery.manifests.setting import Setting

LASTING = ("Deployment", "StatefulSet")
WORKLOADS = (*LASTING, "CronJob", "Job")
OF_SCORE = "score.yaml"
"""The name of a Secret that stands for the variables and files of score.yaml."""
RESERVED = "reserved.score.yaml"
"""The same, for those that only the containers get that refer to them."""
_FORMS = {
    "$": re.compile(r"\$(?:[A-Za-z_]\w*|\{[A-Za-z_]\w*\})", re.ASCII),
    "<": re.compile("<[A-Z][A-Z0-9_]*>"),
    "__": re.compile("__[A-Z][A-Z0-9_]*__"),
    "%": re.compile("%[A-Z][A-Z0-9_]*%"),
}
PLACEHOLDER = re.compile("|".join(form.pattern for form in _FORMS.values()), re.ASCII)
"""The text that envsubst or sed replaces in a team's pipeline."""
# Controllers set or obey these, for example to take a pod out of the mesh.
_OF_CONTROLLERS = re.compile(r"pod-template-hash|controller-(uid|revision-hash)|job-name|(.*\.)?istio\.io/.*")
_RESERVED = re.compile(r"(.*\.)?(slipway\.platform|k8s\.io|kubernetes\.io|fluxcd\.io|argoproj\.io)/.*")
_OF_PEOPLE = (
    "kubernetes.io/description",
    "kubernetes.io/change-cause",
    "cluster-autoscaler.kubernetes.io/safe-to-evict",
    "kubectl.kubernetes.io/default-container",
)


@dataclass(frozen=True)
class Supply:
    """The names to which a pod may refer. ``variables``: those that score.yaml sets."""

    config_maps: Collection[str]
    claims: Collection[str]
    accounts: Collection[str]
    variables: Collection[str]


def template_path(found: Found) -> tuple[str, ...]:
    is_nested = below(found.body, "spec", "jobTemplate", "spec")
    return ("spec", "jobTemplate", "spec", "template") if is_nested else ("spec", "template")


def template(found: Found) -> Mapping[str, Any]:
    return below(found.body, *template_path(found))


def spec(found: Found) -> Mapping[str, Any]:
    return below(template(found), "spec")


def of_any(found: Found) -> Mapping[str, Any]:
    """Return the pod of a workload, or of a Helm test, which may be a bare one."""
    return below(found.body, "spec") if found.kind == "Pod" else spec(found)


def containers(pod: Mapping[str, Any]) -> list[Mapping[str, Any]]:
    return [*items(pod, "containers"), *items(pod, "initContainers")]


def repository(image: str) -> str:
    """Return the full name of an image without tag and digest; "" if it is none. A chart may leave the tag empty.

    A name with a placeholder stays as it is written, but with braces.
    """
    name = re.sub(r":[^/]*\Z", "", image.partition("@")[0])
    if PLACEHOLDER.search(name):
        return re.sub(r"\$(\w+)", r"${\1}", name)
    try:
        found = Reference.familiar(name)
    except InvalidInput:
        return ""
    return f"{found.registry}/{found.repository}"


def unfilled(found: Found, setting: Setting) -> Iterator[Finding]:
    """A placeholder for the image shows that a pipeline fills the files. Slipway sets nothing but that image."""
    if not PLACEHOLDER.search(setting.image):
        return
    text = json.dumps(found.body)
    for container in (each for each in containers(spec(found)) if is_own(each, setting)):
        text = text.replace(f'"image": {json.dumps(container["image"])}', "")
    for sign, form in _FORMS.items():
        if form.search(setting.image) and (other := form.search(text)):
            hint = f"write the value of {other[0]}. If the program reads it, give the image a name, also in score.yaml"
            yield found.refusal("", f"has a placeholder with `{sign}` besides the image {setting.image}", hint)


def is_own(container: Mapping[str, Any], setting: Setting) -> bool:
    return repository(str(container.get("image", ""))) == repository(setting.image)


def program(found: Found, setting: Setting) -> Mapping[str, Any] | None:
    """Return the container that runs the service's image."""
    return next((each for each in items(spec(found), "containers") if is_own(each, setting)), None)


def leading(found: Found, setting: Setting) -> Mapping[str, Any]:
    """Return the container that a sound workload is there for."""
    return program(found, setting) or items(spec(found), "containers")[0]


def selects(selector: Mapping[str, Any], found: Found) -> bool:
    """Tell whether a label selector that is not empty takes the pods of a workload."""
    own = below(template(found), "metadata", "labels")
    wanted, expressions = below(selector, "matchLabels"), items(selector, "matchExpressions")
    is_met = wanted.items() <= own.items() and all(_holds(each, own) for each in expressions)
    return bool(wanted or expressions) and is_met


def _holds(expression: Mapping[str, Any], own: Mapping[str, Any]) -> bool:
    key, operator, listed = str(expression.get("key")), str(expression.get("operator")), expression.get("values")
    is_among = key in own and isinstance(listed, list) and own[key] in listed
    results = {"In": is_among, "NotIn": not is_among, "Exists": key in own, "DoesNotExist": key not in own}
    return results.get(operator, False)


def belongs(found: Found, workload: Found) -> bool:
    """Tell whether an object serves a workload."""
    if found.kind == "ConfigMap":
        return any(each.get("name") == found.name for each in config_map_references(spec(workload)))
    if found.kind == "PersistentVolumeClaim":
        return found.name in claim_names(spec(workload))
    if found.kind == "HorizontalPodAutoscaler":
        target = below(found.body, "spec", "scaleTargetRef")
        return (target.get("kind"), target.get("name")) == (workload.kind, workload.name)
    selector = below(found.body, "spec", "selector")
    if found.kind == "Service" and labels.POD_NAME in selector:
        return workload.kind == "StatefulSet" and str(selector[labels.POD_NAME]).rpartition("-")[0] == workload.name
    if found.kind == "Service":
        return selects({"matchLabels": selector}, workload)
    return found.kind == "PodDisruptionBudget" and selects(selector, workload)


def sources(volume: Mapping[str, Any]) -> list[Mapping[str, Any]]:
    return [volume, *items(volume, "projected", "sources")]


def config_map_references(pod: Mapping[str, Any]) -> list[Object]:
    """Return the mappings whose ``name`` is that of a ConfigMap."""
    entries = [below(each, "valueFrom", "configMapKeyRef") for one in containers(pod) for each in items(one, "env")]
    return [each for each in (*_whole_config_maps(pod), *entries) if isinstance(each, dict) and each]


def _whole_config_maps(pod: Mapping[str, Any]) -> list[Mapping[str, Any]]:
    found = [below(source, "configMap") for volume in items(pod, "volumes") for source in sources(volume)]
    found += [below(each, "configMapRef") for one in containers(pod) for each in items(one, "envFrom")]
    return [each for each in found if each]


def claim_names(pod: Mapping[str, Any]) -> list[str]:
    claims = (below(volume, "persistentVolumeClaim") for volume in items(pod, "volumes"))
    return [str(claim.get("claimName")) for claim in claims if claim]


def claim_templates(found: Found) -> dict[str, Mapping[str, Any]]:
    """Return those of a sound StatefulSet by their names."""
    return {each["metadata"]["name"]: each for each in items(found.body, "spec", "volumeClaimTemplates")}


def secret_names(pod: Mapping[str, Any]) -> Iterator[tuple[str, str]]:
    """Yield the field and the name of each Secret that a pod takes as a whole."""
    yield from (("imagePullSecrets", str(each.get("name"))) for each in items(pod, "imagePullSecrets"))
    for volume in items(pod, "volumes"):
        for secret in filter(None, (below(source, "secret") for source in sources(volume))):
            yield f"volume {volume.get('name')}", str(secret.get("secretName", secret.get("name")))
    for container in containers(pod):
        secrets = (below(each, "secretRef") for each in items(container, "envFrom"))
        yield from ((f"container {container.get('name')}", str(each.get("name"))) for each in secrets if each)


def entry_of(variable: Mapping[str, Any]) -> tuple[str, str] | None:
    """Return the Secret and the key that a variable comes from."""
    entry = below(variable, "valueFrom", "secretKeyRef")
    return (str(entry.get("name")), str(entry.get("key"))) if entry else None


def check(found: Found, setting: Setting, supply: Supply) -> Iterator[Finding]:
    """Judge a workload. It may have the wrong shape, so that all its faults come in one list."""
    yield from _metadata(found, "metadata", ["metadata"])
    yield from _metadata(found, "template.metadata", [*template_path(found), "metadata"])
    yield from _references(found, supply)
    yield from _secrets(found, setting)
    for container in containers(spec(found)):
        yield from _image(found, container, setting)
        yield from _amounts(found, container)
        yield from _plain_variables(found, container, setting, supply)


def _metadata(found: Found, field: str, path: Sequence[str]) -> Iterator[Finding]:
    def omission(*keys: str) -> str:
        return f'. Or add "{found.title} {".".join((*path, *keys))}" to `omit`'

    for key, value in below(found.body, *path, "labels").items():
        is_reserved = _RESERVED.fullmatch(key) and not key.startswith("app.kubernetes.io/")
        if is_reserved or _OF_CONTROLLERS.fullmatch(key):
            hint = shapes.PATCH + omission("labels", key)
            yield found.refusal(f"{field}.labels", f"`{key}` is a label that a controller obeys", hint)
        elif key != labels.VERSION and (fault := values.label_key(key) or values.label_value(str(value))):
            yield found.refusal(f"{field}.labels", *fault)
    for key in below(found.body, *path, "annotations"):
        if _RESERVED.fullmatch(key) and key not in _OF_PEOPLE:
            hint = "remove it" + omission("annotations", key)
            yield found.refusal(f"{field}.annotations", f"`{key}` steers Kubernetes or the release", hint)
        elif fault := values.label_key(key):
            yield found.refusal(f"{field}.annotations", *fault)


def _references(found: Found, supply: Supply) -> Iterator[Finding]:
    """The namespace has the objects of other services, too."""
    pod = spec(found)
    for name in (str(each.get("name")) for each in _whole_config_maps(pod)):
        if name not in supply.config_maps:
            hint = f"add it. Or write its `variables` or `files` in score.yaml, and add ConfigMap/{name} to `omit`"
            yield found.refusal("", f"uses the ConfigMap {name}, which the files lack", hint)
    for name in claim_names(pod):
        if name not in supply.claims:
            yield found.refusal("", f"uses the claim {name}, which the files lack", "add its PersistentVolumeClaim")
    for name in (str(pod[key]) for key in ("serviceAccountName", "serviceAccount") if pod.get(key)):
        if name not in supply.accounts:
            hint = f"add ServiceAccount/{name} to `omit`: the pods then get the service's own, which has no rights"
            yield found.refusal("", f"runs as the ServiceAccount {name}, which the files lack", hint)


def how_to_name_keys(secret: str) -> str:
    return f'write `secretKeys: {{"{secret}": [KEY, ...]}}` below `manifests` in score.yaml'


def _secrets(found: Found, setting: Setting) -> Iterator[Finding]:
    for field, name in secret_names(spec(found)):
        if name not in (OF_SCORE, RESERVED) and not setting.omits("Secret", name):
            instead = "set its values with `metadata.slipway.secrets`, `variables` or `files` in score.yaml"
            instead = "Slipway adds that of the environment's registry" if field == "imagePullSecrets" else instead
            hint = f"{instead}. Add Secret/{name} to `omit`, which removes this reference"
            if field.startswith("container "):
                hint += f". If the files lack its keys, {how_to_name_keys(name)}"
            yield found.refusal(field, f"uses the Secret {name}, which nobody delivers", hint)


def _plain_variables(found: Found, container: Mapping[str, Any], setting: Setting, supply: Supply) -> Iterator[Finding]:
    for variable in items(container, "env"):
        entry, name = below(variable, "valueFrom", "configMapKeyRef"), str(variable.get("name"))
        is_replaced = is_own(container, setting) and name in supply.variables
        if entry and not is_replaced and str(entry.get("name")) not in supply.config_maps:
            instead = f", or set {name} under `variables` in score.yaml" if is_own(container, setting) else ""
            message = f"takes {name} from the ConfigMap {entry.get('name')}, which the files lack"
            yield found.refusal(f"container {container.get('name')}", message, f"add it{instead}")


def _image(found: Found, container: Mapping[str, Any], setting: Setting) -> Iterator[Finding]:
    if "image" in container and not is_own(container, setting):
        try:
            Reference.familiar(str(container["image"]))
        except InvalidInput as error:
            yield found.refusal(f"container {container.get('name')}", error.message, "write a name such as nginx:1.27")


def _amounts(found: Found, container: Mapping[str, Any]) -> Iterator[Finding]:
    requests, field = below(container, "resources", "requests"), f"container {container.get('name')}"
    for name, limit in below(container, "resources", "limits").items():
        least, most = values.number(str(requests.get(name, 0))), values.number(str(limit))
        if least and most is not None and least > most:
            yield found.refusal(field, f"requests more {name} than its limit", "raise the limit")
        elif name == "memory" and (fault := values.missing_unit(name, str(limit))):
            yield found.refusal(field, *fault)

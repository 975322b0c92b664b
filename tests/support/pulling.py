# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A GitOps repository as a controller reads it, and as Slipway wrote it before the services had an account."""

from __future__ import annotations

import posixpath
import re
import shutil
from functools import cache

import yaml
from ansible_collections.slipway.platform.plugins.module_utils._addons.gitops import arrange, folder
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.labels import NAME
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.parts import service_of

FIRST = (
    "AuthorizationPolicy|ConfigMap|ExternalSecret|Job|LimitRange|Namespace|NetworkPolicy|PeerAuthentication|"
    "ResourceQuota|Role|RoleBinding|SecretStore|Service|ServiceAccount"
)
THEN = "Canary|CronJob|Deployment|HTTPRoute|HorizontalPodAutoscaler|MetricTemplate|PersistentVolumeClaim"
THEN += "|PodDisruptionBudget|Route"
LEFT_OUT = "$patch: delete\napiVersion: v1\nkind: any\nmetadata:\n  name: any\n"


def commit(root):
    """Return the files of a repository by their paths."""
    return {each.relative_to(root).as_posix(): each.read_text() for each in root.rglob("*.yaml")}


@cache
def objects(text):
    return list(yaml.load_all(text, yaml.CSafeLoader))


def build(files, path, patches=()):
    """Return what kustomize makes of a folder, with Flux's patches. Raise KeyError for a missing file."""
    found = []
    for name in objects(files[posixpath.normpath(f"{path}/kustomization.yaml")])[0]["resources"]:
        place = posixpath.normpath(f"{path}/{name}")
        found += objects(files[place]) if name.endswith(".yaml") else build(files, place)
    return [each for each in found if not any(_matches(patch["target"], each) for patch in patches)]


def _matches(target, manifest):
    own = manifest["metadata"].get("labels", {})
    key, operator, value = re.fullmatch("([^!=]*)(!?=?)(.*)", target.get("labelSelector", "")).groups()
    is_selected = {"": not key or key in own, "=": own.get(key) == value, "!=": own.get(key) != value}[operator]
    return is_selected and re.fullmatch(target.get("kind", ".*"), manifest["kind"])


def kustomizations(files, environment):
    """Return all Kustomizations to which flux.yaml leads."""
    found = list(objects(files[f"{environment}/flux.yaml"]))
    for part in found:
        found += [each for each in applied(files, part) if each["kind"] == "Kustomization"]
    return found


def applied(files, part):
    return build(files, part["spec"]["path"], part["spec"].get("patches", ()))


def rewind(root, environment):
    """Replace an environment's files with those of the earlier layout, for the same objects. It has no charts."""
    files, account = commit(root), f"slipway-{environment}-services"
    manifests = [each for each in build(files, environment) if each["metadata"]["name"] != account]
    earlier = arrange.arrange(manifests)
    if f"{environment}/flux.yaml" in files:
        earlier |= _of_flux(environment, sorted({service_of(each) for each in manifests} - {""}))
    shutil.rmtree(root / environment)
    for name, text in earlier.items():
        (root / environment / name).parent.mkdir(parents=True, exist_ok=True)
        (root / environment / name).write_text(folder.signed(f"{environment}/{name}", text))


def _of_flux(environment, services):
    root, others = f"slipway-{environment}", f"{FIRST}|{THEN}".replace("Namespace|", "")

    def part(suffix, path, *targets, after="", **more):
        metadata = {"name": root + suffix, "namespace": "flux-system", "labels": {"slipway.platform/tree": root}}
        spec = {"interval": "10m", "retryInterval": "1m", "timeout": "3m", "path": f"./{environment}{path}"}
        spec |= {"prune": True, "sourceRef": {"kind": "GitRepository", "name": "flux-system"}} | more
        spec |= {"patches": [{"target": each, "patch": LEFT_OUT} for each in targets]} if targets else {}
        spec |= {"dependsOn": [{"name": root + after}]} if after else {}
        kind = {"apiVersion": "kustomize.toolkit.fluxcd.io/v1", "kind": "Kustomization"}
        return kind | {"metadata": metadata, "spec": spec}

    once = [part("-first", "", {"kind": others}, {"labelSelector": NAME}, prune=False), part("", "/_flux", prune=False)]
    listing = part("-parts", "/_parts")
    listing["metadata"]["annotations"] = {"kustomize.toolkit.fluxcd.io/prune": "disabled"}
    parts = [part("-namespace", "", {"kind": "Namespace"}, {"labelSelector": NAME}, wait=True)]
    for name in services:
        parts.append(part(f".{name}.first", f"/{name}", {"kind": THEN}, after="-namespace", wait=True))
        parts.append(part(f".{name}", f"/{name}", {"kind": FIRST}, after=f".{name}.first", wait=True))
    folders = arrange.folder("_flux", {"parts.yaml": [listing]}) | arrange.folder("_parts", {"parts.yaml": parts})
    return {"flux.yaml": arrange.documents(once)} | folders

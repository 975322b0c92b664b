# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The rules for a score.yaml that names the team's own manifests: it must not describe the pods a second time."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.document.document import Document
from ansible_collections.slipway.platform.plugins.module_utils._base.document.problems import KeyPath, Problem
from ansible_collections.slipway.platform.plugins.module_utils._delivery.manifests import pods, setting
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.resource_types import AUTOSCALER

_OURS: KeyPath = ("metadata", "slipway")
_TWICE = "the manifests describe the pods of this service"
_LACKS = "a service with its own manifests can't have this"
OF_CONTAINER = ("image", "variables", "files", "resources")
_ALLOWED = (
    *(setting.KEY, "build", "migrate", "objectives", "rollout", "smoke", "removed", "slower"),
    *("verify", "egress", "secrets"),
    *("envFile", "writable", "readOnlyRootFilesystem", "questions", "settleSeconds", "user", "waivers"),
)
_INSTEAD = {
    "processes": "write a further Deployment in the manifests",
    "cron": "write a CronJob in the manifests",
    "autoscaling": "write a HorizontalPodAutoscaler in the manifests",
    "startupProbe": "write it in the manifests",
    "drainSeconds": "write terminationGracePeriodSeconds in the manifests",
    "sync": "remove it: `watch` then releases each change",
    "login": "let the program check the login, or describe the service in score.yaml alone",
}
_OF_RESOURCES = {"volume": "write a PersistentVolumeClaim or an emptyDir there", AUTOSCALER: _INSTEAD["autoscaling"]}


def check(document: Document) -> Iterator[Problem]:
    ours = document.data["metadata"].get("slipway", {})
    if setting.KEY in ours:
        yield from _setting(document, ours[setting.KEY])
        yield from surplus(document)


def surplus(document: Document) -> Iterator[Problem]:
    """Find the keys that such a service can't have. They don't keep its manifests from being examined."""
    ours = document.data["metadata"].get("slipway", {})
    if setting.KEY not in ours:
        return
    for key in set(ours).difference(_ALLOWED):
        yield document.at_key((*_OURS, key), _LACKS, _INSTEAD.get(key, "remove it"))
    if ours.get("rollout", {}).get("strategy", "rolling") != "rolling":
        yield document.at_value((*_OURS, "rollout", "strategy"), _LACKS, "write rolling")
    first, *others = document.data["containers"]
    yield from (document.at_key(("containers", name), _TWICE, "write further containers there") for name in others)
    for key in set(document.data["containers"][first]).difference(OF_CONTAINER):
        yield document.at_key(("containers", first, key), _TWICE, "write it there")
    for name, resource in document.data.get("resources", {}).items():
        if resource["type"] in _OF_RESOURCES:
            yield document.at_key(("resources", name), _TWICE, _OF_RESOURCES[resource["type"]])


def _setting(document: Document, written: Mapping[str, Any]) -> Iterator[Problem]:
    if not pods.repository(written["image"]):
        yield document.at_value(
            (*setting.PATH, "image"),
            "is not the name of an image",
            "write one such as ghcr.io/acme/shop",
        )
    tool = setting.tool_of(written)
    of_helm = () if tool is setting.Tool.HELM else ("values", "release", "kubernetes", "namespace")
    foreign = {*of_helm, *(each.value for each in setting.Tool if each is not tool)}
    variants = {(*setting.PATH, "variants", name): each for name, each in written.get("variants", {}).items()}
    for path, keys in ((setting.PATH, written), *variants.items()):
        for key in foreign.intersection(keys):
            yield document.at_key((*path, key), f"does not go with `{tool.value}`", "remove it")

# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Let running pods see a changed ConfigMap at once.

The kubelet updates the files of a pod when it next looks at the pod: about once a minute, or as soon as the pod itself changes. A new annotation is such a
change, and restarts nothing. https://kubernetes.io/docs/tasks/configure-pod-container/configure-pod-configmap/#mounted-configmaps-are-updated-automatically
"""

from __future__ import annotations

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import NotFound, SlipwayError
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import Progress
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import apply as engine
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import plan
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.client import Client
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import CONFIG_MAP, POD, Object

ANNOTATION = "slipway.platform/files"
PAUSE_SECONDS = 1.0
"""The kubelet hears of ConfigMaps and of pods over separate connections, and has to know the new content first."""


def apply(client: Client, request: plan.Request, progress: Progress, planned: plan.Plan | None = None) -> engine.Result:
    """Apply a set like ``_clients.k8s.apply``, and annotate the pods that mount a ConfigMap which this updated.

    Without it, they see the change a minute later.
    """
    done = engine.apply(client, request, progress, planned)
    changed = [(each["namespace"], each["name"]) for each in done.objects if each["kind"] == "ConfigMap" and each["action"] == "updated"]
    if request.check or not changed:
        return done
    client.sleep(PAUSE_SECONDS)
    try:
        for namespace in sorted({place[0] for place in changed}):
            _annotate(client, namespace, {name for place, name in changed if place == namespace})
    except SlipwayError as error:
        progress(f"running pods see the changed configuration only within two minutes: {error.message}")
    return done


def _annotate(client: Client, namespace: str, names: set[str]) -> None:
    found = client.map(lambda name: client.get(CONFIG_MAP, namespace, name), sorted(names))
    versions = {each["metadata"]["name"]: each["metadata"]["resourceVersion"] for each in found if each}

    def annotate(pod: Object) -> None:
        mounted = sorted(_mounted(pod) & set(versions))
        if not mounted or (pod.get("status") or {}).get("phase") in ("Succeeded", "Failed"):
            return
        text = ",".join(f"{name}={versions[name]}" for name in mounted)
        try:
            client.merge(POD, namespace, pod["metadata"]["name"], {"metadata": {"annotations": {ANNOTATION: text}}})
        except NotFound:
            return  # it ended meanwhile

    client.map(annotate, client.find(POD, namespace))


def _mounted(pod: Object) -> set[str]:
    return {volume["configMap"]["name"] for volume in pod["spec"].get("volumes") or () if "configMap" in volume}

# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Look at folders of a service's image, in a pod that runs only BusyBox. The service's own pod may have ended."""

from __future__ import annotations

import posixpath
import secrets
from collections.abc import Sequence

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import NotReady
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import MIB
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import labels, tools
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import POD, Object
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.service import Cluster
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.temporary import TemporaryPod, owned
from ansible_collections.slipway.platform.plugins.module_utils._delivery.diagnosis.sight import Folder

_SECONDS = 30
_SAME = ("imagePullSecrets", "nodeName", "securityContext", "serviceAccountName", "tolerations")
_AMOUNTS = {"requests": {"cpu": "10m", "memory": "16Mi"}, "limits": {"cpu": "500m", "memory": "64Mi"}}
_DESCRIBE = f"""PATH={tools.TOOLS}/bin
pwd
for path; do
  nearest=$path
  while [ ! -e "$nearest" ]; do nearest=$(dirname "$nearest"); done
  files=0
  [ "$nearest" = "$path" ] && files=$(find "$path/" -type f ! -name '.*keep' ! -name .gitignore 2>/dev/null | head -1 | wc -l)
  echo $(stat -L -c '%u %a' "$nearest") $files
done
"""


def folders(cluster: Cluster, pod: Object, spec: Object, paths: Sequence[str], busybox: str) -> dict[str, Folder]:
    """Describe these paths in the image of a container's ``spec``. ``busybox``: an image that has it."""
    client, namespace = cluster.client, pod["metadata"]["namespace"]
    created = client.create(POD, manifest(pod, spec, paths, busybox))
    name = created["metadata"]["name"]

    def has_ended() -> bool:
        return (cluster.need(POD, namespace, name).get("status") or {}).get("phase") in ("Succeeded", "Failed")

    try:
        if cluster.wait(has_ended, _SECONDS, 0.2) is None:
            raise NotReady(f"the pod that reads the image did not end within {_SECONDS} s")
        return parse(client.output(namespace, name, "look", MIB).decode(errors="replace"), paths)
    finally:
        client.delete(POD, namespace, name)


def manifest(pod: Object, spec: Object, paths: Sequence[str], busybox: str) -> Object:
    """The pod has none of the service's variables and volumes. If the run is killed, it goes with the failed pod."""
    container = {
        "name": "look",
        "image": spec["image"],
        "command": [f"{tools.TOOLS}/bin/sh", "-c", _DESCRIBE, "look", *paths],
        "resources": _AMOUNTS,
        "securityContext": spec.get("securityContext", {}),
    }
    shared = {key: pod["spec"][key] for key in _SAME if key in pod["spec"]}
    own_labels = {labels.MANAGED: "slipway", labels.COMPONENT: "trial"}
    temporary = TemporaryPod(f"slipway-trial-{secrets.token_hex(4)}", pod["metadata"]["namespace"], own_labels)
    return owned(temporary.pod(2 * _SECONDS, tools.copied_into(shared | {"containers": [container]}, busybox)), pod)


def parse(output: str, paths: Sequence[str]) -> dict[str, Folder]:
    try:
        workdir, *lines = output.splitlines()
        described = {}
        for path, line in zip(paths, lines, strict=True):
            owner, mode, files = line.split()
            absolute = posixpath.normpath(posixpath.join(workdir, path))
            described[path] = Folder(absolute, int(owner), int(mode, 8), files != "0")
    except ValueError:
        raise NotReady("the pod that reads the image gave no description") from None
    return described

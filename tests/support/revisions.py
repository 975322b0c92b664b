# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Change the history of releases as a developer can, or leave it without seals."""

import base64

from ansible_collections.slipway.platform.plugins.module_utils._infra.state import history, seals
from ansible_collections.slipway.platform.plugins.module_utils._infra.state.packing import pack


def path_of(namespace, number, name=""):
    return f"/api/v1/namespaces/{namespace}/secrets/release-{name or namespace}-v{number}"


def store(api, namespace, number, manifests, status="superseded", name="", **annotations):
    """Write the Secret of a revision, and nothing else."""
    labels = {"release": name or namespace, "revision": str(number), "status": status}
    marks = {"labels": labels, "annotations": {"digest": history.digest_of(manifests), **annotations}}
    metadata = {part: {f"slipway.platform/{key}": value for key, value in own.items()} for part, own in marks.items()}
    data = {"release": base64.b64encode(pack(manifests, "a test")[0]).decode()}
    api.objects.pop(path := path_of(namespace, number, name), None)
    api.put(path, {"apiVersion": "v1", "kind": "Secret", "metadata": metadata, "type": history.TYPE, "data": data})


def seals_of(api, namespace):
    annotations = api.objects[f"/api/v1/namespaces/{namespace}"]["metadata"].get("annotations", {})
    return [key for key in annotations if key.startswith(seals.PREFIX)]


def unseal(api, namespace):
    for key in seals_of(api, namespace):
        del api.objects[f"/api/v1/namespaces/{namespace}"]["metadata"]["annotations"][key]

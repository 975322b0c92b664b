# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Send generated services to the API server as a dry run: dry_run.py <kubeconfig> <first seed> <last seed>. It must accept all that the first check accepts."""

from __future__ import annotations

import sys
import tempfile
from collections.abc import Iterator
from pathlib import Path
from typing import Any

CHECKOUT = Path(__file__).resolve().parents[3]
sys.path[:1] = [str(CHECKOUT / "collections"), str(CHECKOUT / "tests")]

from ansible.plugins.loader import init_plugin_loader  # noqa: E402

init_plugin_loader()  # for the templates of roles

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import SlipwayError  # noqa: E402
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.client import Client  # noqa: E402
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.connect import connect  # noqa: E402
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import NAMESPACE, pod_of  # noqa: E402
from ansible_collections.slipway.platform.plugins.module_utils._data.secrets.store import store  # noqa: E402
from support import generated, inventories  # noqa: E402


def with_pods(manifests: list[dict[str, Any]]) -> Iterator[dict[str, Any]]:
    """Add a pod for each template: Pod Security and some rules apply only to pods."""
    for manifest in manifests:
        yield manifest
        if manifest["kind"] != "StatefulSet" and (pod := pod_of(manifest)):  # its template lacks the volumes of its claims
            metadata = {**pod["metadata"], "name": manifest["metadata"]["name"], "namespace": generated.NAMESPACE}
            yield {"apiVersion": "v1", "kind": "Pod", "metadata": metadata, "spec": pod["spec"] | {"serviceAccountName": "default"}}


def refusal(client: Client, seed: int, manifest: dict[str, Any]) -> str:
    kind = client.kind(manifest["apiVersion"], manifest["kind"])
    assert kind, f"the cluster does not serve {manifest['kind']}"
    try:
        client.apply(kind, manifest, force=True, dry_run=True)
    except SlipwayError as error:
        return f"seed {seed}: {error.message}"
    return ""


def manifests(seed: int, folder: Path) -> list[dict[str, Any]]:
    """Return the objects of generated services, and of generated settings. The environment's own gateway has the usual ports of the nodes."""
    of_settings = inventories.manifests(seed, folder, generated.NAMESPACE)
    return [*generated.manifests(seed, folder), *(each for each in of_settings if each.get("spec", {}).get("type") != "NodePort")]


def main(kubeconfig: str, first: str, last: str) -> int:
    client = Client(connect(Path(kubeconfig)))
    store.ensure_namespace(client, generated.NAMESPACE, store.RESTRICTED)
    try:
        with tempfile.TemporaryDirectory() as folder:
            accepted = {seed: found for seed in range(int(first), int(last) + 1) if (found := manifests(seed, Path(folder)))}
        # Many objects are the same for all seeds.
        different = {repr(each): (seed, each) for seed, found in accepted.items() for each in with_pods(found)}
        refused = list(filter(None, client.map(lambda item: refusal(client, *item), different.values())))
    finally:
        client.delete(NAMESPACE, None, generated.NAMESPACE)
    print(*refused, f"{len(accepted)} inventories with {len(different)} different objects, {len(refused)} refusals", sep="\n")
    return 1 if refused or not accepted else 0


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))

# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The request that the options of kind_cluster make."""

import pytest
import yaml
from ansible_collections.slipway.platform.plugins.module_utils._infra.kind import config, options
from ansible_collections.slipway.platform.plugins.modules import kind_cluster


@pytest.mark.parametrize("spelling", ["link/kind", "link/../state/kind", "home/deep/../kind"])
def test_the_nodes_mount_the_real_path_of_their_folder(tmp_path, spelling):
    (tmp_path / "state/tls").mkdir(parents=True)
    (tmp_path / "home").mkdir()
    (tmp_path / "link").symlink_to("state")
    (tmp_path / "home/deep").symlink_to("../state/tls")
    documented = yaml.safe_load(kind_cluster.DOCUMENTATION)["options"]
    defaults = {name: option.get("default") for name, option in documented.items()}
    programs = dict.fromkeys(("kind", "kubectl", "kubeconfig", "audit_policy"), "unused")
    nodes = [{"role": "control-plane", "zone": "", "labels": {}}]
    given = {"name": "shop", "image": "node:1", "nodes": nodes, "directory": str(tmp_path / spelling)}

    request = options.cluster_request(defaults | programs | given)

    mounts = config.document(request.cluster)["nodes"][0]["extraMounts"]
    assert {mount["hostPath"] for mount in mounts} >= {str(tmp_path / "state/kind" / name) for name in ("volumes", "certs.d", "audit")}

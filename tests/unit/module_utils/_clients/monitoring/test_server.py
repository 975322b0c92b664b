# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The way of the command line to a server inside the cluster."""

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Unreachable
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kubectl import Kubectl
from ansible_collections.slipway.platform.plugins.module_utils._clients.monitoring.server import Address, Server
from support import kube_api


def test_with_kubectl_a_service_is_looked_up_in_its_cluster(tmp_path):
    with kube_api.running() as api:
        kubectl = Kubectl("kubectl", api.kubeconfig(tmp_path), "ns")
        with pytest.raises(Unreachable, match="Service logs/loki does not exist"):
            Server(Address("http://loki.logs.svc:3100"), kubectl).send("/ready")

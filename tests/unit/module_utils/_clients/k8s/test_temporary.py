# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A temporary pod, as a real API server stores it."""

import base64
import itertools

from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.client import Client
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import NAMESPACE, SECRET, kind_of
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.pod_spec import RESTRICTED_CONTAINER, RESTRICTED_POD
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.temporary import TemporaryPod, owned
from support import kube_api
from support.pod_security import violations

RULES = (None, [], [{"ports": [{"port": 53, "protocol": "UDP"}]}])
CONTAINER = {"name": "c", "image": "c", "securityContext": RESTRICTED_CONTAINER}


def test_the_pod_finds_its_login_and_each_policy_limits_only_its_directions(tmp_path):
    with kube_api.running() as api:
        client = Client.open(api.kubeconfig(tmp_path))
        client.create(NAMESPACE, NAMESPACE.manifest("ns"))

        def create(manifest):
            return client.create(kind_of(manifest), manifest)

        temporary = TemporaryPod("once", "ns", {"a": "b"}, b'{"auths": {}}')
        pod = create(temporary.pod(60, {"containers": [CONTAINER], "securityContext": RESTRICTED_POD}))
        for secret in temporary.pull_secrets():
            create(owned(secret, pod))
        found = client.get(SECRET, "ns", pod["spec"]["imagePullSecrets"][0]["name"])
        assert base64.b64decode(found["data"][".dockerconfigjson"]) == temporary.login
        assert found["metadata"]["ownerReferences"][0]["uid"] == pod["metadata"]["uid"]
        assert (violations(pod["spec"]), pod["spec"]["activeDeadlineSeconds"]) == ([], 60)
        for number, (ingress, egress) in enumerate(list(itertools.product(RULES, RULES))[1:]):
            spec = create(temporary.policy({}, f"-{number}", ingress=ingress, egress=egress))["spec"]
            for side, rules in (("Ingress", ingress), ("Egress", egress)):
                assert (spec.get(side.lower(), []) if side in spec["policyTypes"] else None) == rules

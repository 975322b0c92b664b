# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A cluster on a pulled node image, where no registry can be reached.

The stand-in for upstream's image is the one from packages, with upstream's storage class, without our provisioner, and with a pod network that the role
does not know as its own. It can't show how kindnetd and local-path themselves behave.
"""

from __future__ import annotations

import json
import re
import subprocess
import sys
from pathlib import Path

import pytest
import yaml
from ansible_collections.slipway.platform.plugins.module_utils._base import build_cache
from ansible_collections.slipway.platform.plugins.module_utils._infra.kind import config, node_image
from support.playbooks import HERE, ansible_playbook
from support.tree import CHECKOUT

pytestmark = pytest.mark.in_order

NAME = "slipway-pulled-image"
STATE = CHECKOUT / ".slipway/pulled-image"
AS_UPSTREAM = f"""
cd /kind/manifests
sed -i 's|app.kubernetes.io/name: pod-network|app.kubernetes.io/name: foreign|' default-cni.yaml
sed -e 's|^provisioner: .*|provisioner: rancher.io/local-path|' -e '/^volumeBindingMode/q' default-storage.yaml | cat - coredns.yaml > new
mv new default-storage.yaml
# The role names the version of Debian's etcd only for images from packages.
cat > /usr/local/bin/kubeadm <<'END'
#!/bin/sh
[ "$1" != init ] || sed -i 's|^kind: ClusterConfiguration|&\\netcd: {{local: {{imageTag: {config.PACKAGED_ETCD}}}}}|' /kind/kubeadm.conf
exec /usr/bin/kubeadm "$@"
END
chmod +x /usr/local/bin/kubeadm
"""


def output(*argv, stdin=None):
    done = subprocess.run(list(map(str, argv)), input=stdin, text=True, capture_output=True, check=False)
    assert done.returncode == 0, done.stderr
    return done.stdout.strip()


def podman(*argv):
    return output(sys.executable, CHECKOUT / "scripts/podman.py", *argv)


def kubectl(*argv, stdin=None):
    return output(STATE / "kubectl", f"--kubeconfig={STATE / 'kubeconfig'}", *argv, stdin=stdin)


def role(**given):
    done = ansible_playbook(*HERE, Path(__file__).with_name("cluster.yml"), extra=given, seconds=900)
    assert done.returncode == 0, done.stdout
    return done.stdout


@pytest.fixture(scope="module")
def image():
    request = node_image.Request(CHECKOUT / "roles/kind/files", "", "bookworm", "packages", build_cache.cache_dir())
    podman("run", "--replace", f"--name={NAME}", "--network=none", "--entrypoint=sh", node_image.ensure(request, print).image, "-euc", AS_UPSTREAM)
    podman("commit", '--change=ENTRYPOINT ["/usr/local/bin/entrypoint","/sbin/init"]', "--change=CMD []", NAME, f"localhost/{NAME}")
    podman("rm", NAME)
    yield f"localhost/{NAME}@{podman('image', 'inspect', '--format={{.Digest}}', f'localhost/{NAME}')}"
    role(kind_state="absent")
    podman("image", "rm", f"localhost/{NAME}")


def test_policies_are_enforced_after_a_probe(image):
    first = role(kind_node_image=image)
    assert "checking that network policies refuse a connection" in first
    assert "policies of the pulled image are enforced." in first
    again = role(kind_node_image="quickest")
    assert "policies of the pulled image are enforced." in again
    assert re.search(r"changed=0 ", again)
    assert "probe" not in kubectl("get", "pods,networkpolicies", "--all-namespaces", "--output=name")


@pytest.mark.usefixtures("image")
@pytest.mark.parametrize("mode", ["ReadWriteMany", "ReadWriteOnce"])
def test_a_volume_binds_and_follows_its_pod_to_another_node(mode):
    name, version = mode.lower(), json.loads(kubectl("version", "--output=json"))["serverVersion"]["gitVersion"]
    claim = {"accessModes": [mode], "resources": {"requests": {"storage": "16Mi"}}}
    kubectl("create", "--filename=-", stdin=yaml.dump({"apiVersion": "v1", "kind": "PersistentVolumeClaim", "metadata": {"name": name}, "spec": claim}))
    # kubectl fails to delete an entry that the file lacks.
    for zone, verb in (("local-a", "set-cluster"), ("local-b", "delete-cluster")):
        container = {
            "name": "kubectl",
            "image": f"registry.k8s.io/kube-scheduler:{version}",
            "command": ["kubectl", "config", verb, "kept", "--kubeconfig=/data/kept"],
            "volumeMounts": [{"name": "data", "mountPath": "/data"}],
        }
        volumes = [{"name": "data", "persistentVolumeClaim": {"claimName": name}}]
        spec = {"restartPolicy": "Never", "nodeSelector": {"topology.kubernetes.io/zone": zone}, "containers": [container], "volumes": volumes}
        kubectl("create", "--filename=-", stdin=yaml.dump({"apiVersion": "v1", "kind": "Pod", "metadata": {"name": f"{name}-{zone}"}, "spec": spec}))
        kubectl("wait", f"pod/{name}-{zone}", "--for=jsonpath={.status.phase}=Succeeded", "--timeout=120s")


def test_a_pod_network_that_lets_everything_pass_is_found_out_at_the_next_start(image):
    kubectl("set", "env", "--namespace=pod-network", "daemonset/pod-network", "NETWORK_POLICY=observed")
    kubectl("rollout", "status", "--namespace=pod-network", "daemonset/pod-network", "--timeout=120s")
    podman("stop", "--time=0", f"{NAME}-worker2")
    assert "policies of the pulled image are not enforced." in role(kind_node_image=image)

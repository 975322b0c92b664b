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
from contextlib import contextmanager
from pathlib import Path

import pytest
import yaml
from ansible_collections.slipway.platform.plugins.module_utils._base import build_cache, documented
from ansible_collections.slipway.platform.plugins.module_utils._infra.kind import config, node_image
from support.playbooks import HERE, ansible_playbook
from support.tree import CHECKOUT

pytestmark = pytest.mark.in_order

NAME = "slipway-pulled-image"
IMAGE = f"localhost/{NAME}"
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
BROKEN = """
printf '#!/bin/sh\\necho this kernel is not supported; exit 1\\n' > /usr/local/bin/kubeadm
chmod +x /usr/local/bin/kubeadm
"""
# The machine on which the role takes upstream's image: a registry answers, limits can rise, and nothing is compiled.
WITH_INTERNET = """
from dataclasses import replace
from functools import partial
from types import SimpleNamespace
from ansible_collections.slipway.platform.plugins.module_utils._clients import podman
from ansible_collections.slipway.platform.plugins.module_utils._infra.kind import choice, node_image

def choose(*wishes, real=choice.choose):
    return real(*wishes[:-1], replace(wishes[-1], compiled=bool))

class FilterModule:
    def filters(self):
        machine = SimpleNamespace(raise_limits=True)
        node_image.podman = SimpleNamespace(detect=lambda: machine, environment=podman.environment)
        node_image.ensure = partial(node_image.ensure, answers=bool)
        choice.choose = choose
        return {}
"""


def output(*argv, stdin=None):
    done = subprocess.run(list(map(str, argv)), input=stdin, text=True, capture_output=True, check=False)
    assert done.returncode == 0, done.stderr
    return done.stdout.strip()


def podman(*argv):
    return output(sys.executable, CHECKOUT / "scripts/podman.py", *argv)


def kubectl(*argv, stdin=None):
    return output(STATE / "kubectl", f"--kubeconfig={STATE / 'kubeconfig'}", *argv, stdin=stdin)


def role(environ=None, **given):
    done = ansible_playbook(*HERE, Path(__file__).with_name("cluster.yml"), extra=given, environ=environ, seconds=900)
    assert done.returncode == 0, done.stdout
    return done.stdout


@contextmanager
def changed_image(script):
    """Yield the digest of the image from packages, after a script has changed it. Remove its cluster afterwards."""
    request = node_image.Request(CHECKOUT / "roles/kind/files", "", "bookworm", "packages", build_cache.cache_dir())
    base = node_image.ensure(request, print).image
    podman("run", "--replace", f"--name={NAME}", "--network=none", "--entrypoint=sh", base, "-euc", script)
    podman("commit", '--change=ENTRYPOINT ["/usr/local/bin/entrypoint","/sbin/init"]', "--change=CMD []", NAME, IMAGE)
    podman("rm", NAME)
    try:
        yield podman("image", "inspect", "--format={{.Digest}}", IMAGE)
    finally:
        role(kind_state="absent")
        podman("image", "rm", IMAGE)


@pytest.fixture(scope="module")
def image():
    with changed_image(AS_UPSTREAM) as digest:
        yield f"{IMAGE}@{digest}"


def test_a_new_cluster_falls_back_from_an_image_that_nobody_named(tmp_path):
    (tmp_path / "with_internet.py").write_text(WITH_INTERNET)
    environ = {"ANSIBLE_FILTER_PLUGINS": str(tmp_path)}
    version = documented.role_default("kind", "kind_kubernetes_version")
    with changed_image(BROKEN) as digest:
        given = {"kind_node_image": "quickest", "__kind_upstream_image": f"{IMAGE}:{version}@{digest}"}
        assert "policies of the packages image are enforced." in role(environ, **given)
        assert "this kernel is not supported" in (STATE / "kind/create.log").read_text()
        assert "changed=0 " in role(environ, **given)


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

# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Packets for the cluster's addresses stay on the machine. The kernel is only asked for routes; nothing is sent."""

from __future__ import annotations

import subprocess

import pytest
from support.tree import CHECKOUT

SCRIPT = CHECKOUT / "roles/kind/files/node/services.sh"
CONFIGURATION = """networking:
  podSubnet: 10.244.0.0/16
  serviceSubnet: 10.96.0.0/16
"""
NODE = """
ip link add eth0 type veth peer name pod
ip address add 10.89.0.2/24 dev eth0
ip link set eth0 up
ip link set pod up
ip route add default via 10.89.0.1
sh "$0" "$1"
ip route add 10.244.0.5 dev pod
ip route add 10.244.1.0/24 via 10.89.0.3
sh "$0" "$1"  # each start of the kubelet runs it again
shift
exec "$@"
"""


@pytest.fixture
def on_node(tmp_path):
    """Return a function that runs a command in a new network namespace, with one pod and one other node."""
    configuration = tmp_path / "kubeadm.conf"
    configuration.write_text(CONFIGURATION)

    def run(*command):
        isolated = ["unshare", "--map-root-user", "--net", "sh", "-ec", NODE, SCRIPT, configuration, *command]
        return subprocess.run(isolated, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False).stdout

    return run


@pytest.mark.parametrize(
    ("address", "answer"),
    [
        pytest.param("10.244.0.5", "dev pod", id="a live pod"),
        pytest.param("10.244.1.7", "via 10.89.0.3", id="a pod of another node"),
        pytest.param("192.0.2.1", "via 10.89.0.1", id="outside of the cluster"),
        pytest.param("10.244.0.6", "No route to host", id="a deleted pod"),
        pytest.param("10.244.2.7", "No route to host", id="a pod of an unknown node"),
    ],
)
def test_the_default_route_takes_no_packet_for_a_pod(on_node, address, answer):
    assert answer in on_node("ip", "route", "get", address)


def test_a_service_without_a_translation_is_refused(on_node):
    rules = on_node("nft", "list", "ruleset")
    assert rules.count("ip daddr 10.96.0.0/16 reject") == 2

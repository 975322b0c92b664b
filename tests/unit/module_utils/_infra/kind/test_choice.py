# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The choice of the node image: nobody compiles Kubernetes who need not, and no cluster is locked out."""

from __future__ import annotations

import itertools
import time

import pytest
import yaml
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Conflict, InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.reference import Digest, Reference
from ansible_collections.slipway.platform.plugins.module_utils._infra.kind import choice
from support.acme import free_ports
from support.tree import CHECKOUT

DIGEST = f"sha256:{'ab' * 32}"
UPSTREAM = f"docker.io/kindest/node:v1.35.8@{DIGEST}"
PULLED = f"docker.io/kindest/node@{DIGEST}"
OWN = f"registry.example/node@sha256:{'cd' * 32}"
COMPILED, PACKAGED = "localhost/slipway-node:v1.35.4-0123456789abcdef", "localhost/slipway-node-packages:v1.34.3-0123456789abcdef"
MACHINES = list(itertools.product([False, True], repeat=3))


def offer(compiled: bool, pull: bool, packages: bool) -> choice.Offer:
    return choice.Offer(lambda: compiled, lambda _image: "" if pull else "no pull", lambda: "" if packages else "no packages")


def chosen(wanted: str, machine: tuple[bool, ...], present: str = "", version: str = "v1.35.4") -> choice.Choice:
    return choice.choose(wanted, UPSTREAM, version, present, offer(*machine))


def test_quickest_takes_the_first_image_that_can_be_had() -> None:
    for machine in MACHINES:
        first = next(origin for origin, offered in zip(("build", "pulled", "packages", "build"), (*machine, True), strict=True) if offered)
        assert chosen("quickest", machine).origin == first, machine
    assert chosen("quickest", (False, True, True)).image == PULLED
    assert chosen("quickest", (False, False, False)).reason == "no pull, and no packages"


def test_the_empty_setting_never_takes_packages() -> None:
    for machine in MACHINES:
        assert chosen("", machine) == (choice.Choice("pulled", PULLED) if machine[1] else choice.Choice("build", reason="no pull"))


def test_a_person_decides() -> None:
    for machine in MACHINES:
        assert chosen(OWN, machine) == choice.Choice("pulled", OWN)
        assert chosen("build", machine) == choice.Choice("build")
    assert chosen("packages", (True, True, True)) == choice.Choice("packages")
    with pytest.raises(InvalidInput, match="no packages: write quickest or build"):
        chosen("packages", (True, True, False))


@pytest.mark.parametrize("wanted", ["package", "Quickest", "kindest/node:v1.36.4", "kindest/node@sha256:abc123", f"https://{OWN}"])
def test_a_mistyped_setting_lists_the_right_ones(wanted: str) -> None:
    with pytest.raises(InvalidInput, match="write quickest, packages, build, or an image"):
        chosen(wanted, MACHINES[0])


def test_a_cluster_keeps_the_kind_of_image_that_it_has_and_asks_nobody() -> None:
    def asked(*_: object) -> str:
        raise AssertionError("the network was asked")

    kept = {COMPILED: choice.Choice("build"), PACKAGED: choice.Choice("packages"), OWN: choice.Choice("pulled", OWN)}
    for wanted, present in itertools.product(["", "quickest"], kept):
        assert choice.choose(wanted, UPSTREAM, "v1.35.4", present, choice.Offer(asked, asked, asked)) == kept[present]


@pytest.mark.parametrize(("wanted", "present"), [("build", PACKAGED), (OWN, PACKAGED), ("packages", COMPILED), ("packages", PULLED)])
def test_a_change_from_or_to_packages_is_refused_before_the_build(wanted: str, present: str) -> None:
    with pytest.raises(Conflict, match="deletes its volumes"):
        chosen(wanted, (True, True, True), present)


def test_upstreams_image_of_another_minor_version_is_not_taken() -> None:
    assert chosen("", (False, True, True), version="v1.34.2") == choice.Choice("build")


def test_a_registry_that_refuses_connections_does_not_answer() -> None:
    (port,) = free_ports(1)
    started = time.monotonic()
    assert not choice.registry_answers(Reference(f"127.0.0.1:{port}", "kindest/node", "v1.35.8", Digest.parse(DIGEST)))
    assert time.monotonic() - started < 10


def test_the_pinned_image_belongs_to_the_version_that_is_built() -> None:
    pinned = yaml.safe_load((CHECKOUT / "roles/kind/vars/main.yml").read_text())["__kind_upstream_image"]
    version = yaml.safe_load((CHECKOUT / "roles/kind/defaults/main.yml").read_text())["kind_kubernetes_version"]
    assert choice.choose("", pinned, version, "", offer(False, True, False)).image

# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The gateway gets upstream's Traefik, and only the embedded cluster may get an outdated one."""

from dataclasses import replace

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._clients.downloads import pins
from ansible_collections.slipway.platform.plugins.module_utils._clients.downloads.task import Result as Package
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.access import Access
from ansible_collections.slipway.platform.plugins.module_utils._infra.gateway import traefik
from support import images
from support.environments import Environment
from support.registry import serve

TAG = pins.TRAEFIK_IMAGE.rpartition(":")[2]
DIGEST = "sha256:" + "0" * 64


@pytest.fixture
def mirror():
    with serve() as running:
        yield running


@pytest.fixture
def ours():
    with serve() as running:
        yield running


@pytest.fixture
def downloads(monkeypatch):
    """Replace the download of the pinned package, and list the real ones."""
    done = []

    def pinned_program(params, check_mode, progress):
        done.extend([] if check_mode else [params["name"]])
        return Package(True, "/cache/traefik", "3.7.1")

    monkeypatch.setattr(traefik, "pinned_program", pinned_program)
    return done


@pytest.fixture
def request_(mirror, ours):
    conf = f'[[registry]]\nprefix = "docker.io"\nlocation = "{mirror.host}"\ninsecure = true'
    access = Access(plain_http=frozenset({ours.host}), request_timeout=5, deadline=20)
    return traefik.Request("", "", ours.host, "arm64", False, access, conf, False, lambda line: None)


def publish(mirror, name="first"):
    """Add upstream's index, and return the digests of its images by architecture."""
    repository = "library/traefik"
    digests = {each: images.manifest(mirror, repository, f"{name}-{each}") for each in ("amd64", "arm64", "s390x")}
    entries = [
        images.described(mirror, repository, digest) | {"platform": {"os": "linux", "architecture": architecture}} for architecture, digest in digests.items()
    ]
    images.index(mirror, repository, [], TAG, manifests=entries)
    return digests


def program(folder, version):
    path = folder / "traefik"
    path.write_text(f"#!/bin/sh\necho 'Version:      {version}'\n")
    path.chmod(0o755)
    return str(path)


def test_only_the_image_for_the_nodes_is_copied_and_then_stays_pinned(request_, mirror, ours):
    digests = publish(mirror)
    first = traefik.choose(request_)
    assert first == traefik.Result(reference=f"{ours.host}/slipway/gateway@{digests['arm64']}", changed=True)
    assert {digest for _, digest in ours.manifests} & set(digests.values()) == {digests["arm64"]}
    publish(mirror, "rebuilt")
    mirror.requests.clear()
    assert traefik.choose(request_) == replace(first, changed=False)
    assert not mirror.requests


def test_check_mode_foresees_the_digest_and_copies_nothing(request_, mirror, ours):
    publish(mirror)
    foreseen = traefik.choose(replace(request_, check_mode=True))
    assert not ours.manifests
    assert foreseen == traefik.choose(request_)


def test_without_upstream_only_the_embedded_cluster_gets_the_package(request_, downloads):
    with pytest.raises(InvalidInput, match=r"can't be read .* only Traefik 3\.7\.1, which lacks security fixes: .*mirror"):
        traefik.choose(request_)
    assert not downloads
    assert traefik.choose(replace(request_, embedded=True)) == traefik.Result(program="/cache/traefik", outdated=True, changed=True)
    assert downloads == ["traefik"]


def test_the_embedded_cluster_leaves_the_package_once_upstream_answers(request_, mirror, downloads):
    embedded = replace(request_, embedded=True)
    assert traefik.choose(embedded).outdated
    publish(mirror)
    assert traefik.choose(embedded).reference


@pytest.mark.parametrize(("version", "is_safe"), [("2.11.67", False), ("3.7.9", False), ("3.7.13", True), ("3.10.0", True)])
def test_an_own_traefik_must_be_current(request_, tmp_path, version, is_safe):
    for own in ({"image": f"traefik:v{version}@{DIGEST}"}, {"program": program(tmp_path, version)}):
        if is_safe:
            chosen = traefik.choose(replace(request_, **own))
            assert (chosen.reference or chosen.program, chosen.outdated) == (*own.values(), False)
        else:
            with pytest.raises(InvalidInput, match=f"Traefik {version}, which lacks security fixes"):
                traefik.choose(replace(request_, **own))


@pytest.mark.parametrize(("own", "said"), [({"image": "traefik:v3.7.23"}, "by its digest"), ({"program": "/absent"}, "does not exist")])
def test_a_mistake_names_its_variable(request_, own, said):
    with pytest.raises(InvalidInput, match=f"ingress_{next(iter(own))}.*{said}"):
        traefik.choose(replace(request_, **own))


def test_a_renewal_keeps_the_running_image_only_while_it_gets_no_current_one(request_, mirror, downloads):
    running = traefik.Result(reference=f"registry.example/slipway/gateway@{DIGEST}", outdated=True)
    assert traefik.choose_or_keep(request_, running) == running
    publish(mirror)
    assert traefik.choose_or_keep(request_, running).changed


def test_a_tag_of_two_numbers_is_refused_if_none_of_its_releases_is_current(request_):
    with pytest.raises(InvalidInput, match=r"Traefik 2\.11, which lacks security fixes"):
        traefik.choose(replace(request_, image=f"traefik:v2.11@{DIGEST}"))
    assert traefik.choose(replace(request_, image=f"traefik:v3.7@{DIGEST}")).reference


@pytest.mark.parametrize(("stage", "may_keep"), [("certificates", True), ("provision", False)])
def test_only_a_renewal_may_keep_the_running_image(stage, may_keep):
    last = {"image": f"registry.example/slipway/gateway@{DIGEST}"}
    inputs = Environment("local", slipway_stage=stage, ingress_result=last).inputs("ingress")
    assert inputs["ingress_running"] == (last if may_keep else {})

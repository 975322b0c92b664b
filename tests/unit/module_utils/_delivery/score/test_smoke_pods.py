# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The pods in which a team's own tests run, and their images."""

from __future__ import annotations

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._delivery.deployed import checkout
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion.rejections import images_of
from ansible_collections.slipway.platform.plugins.module_utils._delivery.release.admission import images_in
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score import smoke_pods
from support import score
from support.own_manifests import check, deployment, pod, refusal, render, service
from support.pod_security import violations
from support.rollout import SCORE

OWN = f"localhost:5001/shop@{score.DIGEST}"
OF_STAGE = "sha256:" + "e" * 64


def shop(folder, smoke):
    text = SCORE.replace("rollout: {strategy: canary, seconds: 60, requests: 100}", f"smoke: {smoke}")
    text = text.replace("    image: .\n", '    image: .\n    variables: {DATABASE_URL: "${resources.db.uri}"}\n')
    return score.write(folder, text + "  db: {type: postgres}\n  account: {type: secret}\n")


def only_pod(rendered):
    (pod,) = rendered.strategies[0]["smoke"]["pods"]
    assert violations(pod["template"]["spec"]) == []
    return pod["template"]["spec"]


def test_a_plain_command_stays_in_the_pod_of_the_service(tmp_path):
    smoke = render(shop(tmp_path, '{command: [sh, -c, "check ${HOME}"]}')).strategies[0]["smoke"]
    assert smoke == {"requests": [], "command": ["sh", "-c", "check ${HOME}"], "timeout": 60}


def test_a_plain_command_finds_its_own_pod_at_smoke_url(tmp_path):
    address = {"name": "SMOKE_URL", "value": "http://127.0.0.1:8080"}
    adopted = service(tmp_path / "own", [deployment()], ours={"smoke": {"command": ["check"]}})
    for item in (shop(tmp_path / "plain", "{command: [pytest]}"), adopted):
        assert address in pod(render(item))["containers"][0]["env"]
    assert address not in pod(render(shop(tmp_path / "apart", "{command: [a], image: .}")))["containers"][0]["env"]


@pytest.mark.parametrize("smoke", ["{command: [check], image: .}", '{command: [check, "$(SMOKE_URL)"]}'])
def test_the_own_image_has_the_databases_of_the_service(tmp_path, smoke):
    rendered = render(shop(tmp_path, smoke))
    (container,) = only_pod(rendered)["containers"]
    assert (container["image"], container["command"][0], rendered.strategies[0]["smoke"]["command"]) == (
        OWN,
        "check",
        [],
    )
    assert "DATABASE_URL" in [each["name"] for each in container["env"]]
    assert rendered.strategies[0]["smoke"]["way"]["url"] == "https://shop.localhost:8443"


def test_another_image_is_imported_and_admitted_and_gets_only_its_own_variables(tmp_path):
    variables = '{PASSWORD: "${resources.account.value}", BASE: "${resources.dns.url}"}'
    item = shop(tmp_path, f"{{command: [test], image: acme/browser:1, variables: {variables}}}")
    assert [each["image"] for each in check(item).images] == ["docker.io/acme/browser:1"]
    rendered = render(item)
    spec = only_pod(rendered)
    (container,) = spec["containers"]
    assert container["image"].endswith(f"/browser@{score.DIGEST}")
    assert container["image"] in set(images_in(rendered.definitions)) & images_of(rendered.definitions)
    assert {each["name"]: each.get("value") for each in container["env"]} == {
        "HOME": "/tmp",
        "BASE": "https://shop.localhost:8443",
        "PASSWORD": None,
    }
    assert [list(each)[1] for each in spec["volumes"]] == ["emptyDir"]
    assert container["resources"]["limits"]["memory"] == "1Gi"


def test_the_image_of_a_stage_follows_the_description_to_the_next_environment(tmp_path):
    item = shop(tmp_path, "{command: [pytest], stage: e2e}")
    assert check(item).builds[0]["smoke_stage"] == "e2e"

    def rendered(**image):
        return score.render([item], images={"shop": image}, stand_ins=True)

    built = rendered(reference=OWN, smoke=OF_STAGE)
    assert only_pod(built)["containers"][0]["image"] == f"localhost:5001/shop@{OF_STAGE}"
    (listed,) = checkout.listed([item], tmp_path)
    without_note = listed.description()
    (tmp_path / smoke_pods.NOTE).write_bytes(smoke_pods.note(built.definitions, "shop")[smoke_pods.NOTE])
    assert (smoke_pods.NOTE in listed.description().files, listed.differences(without_note)) == (True, [])
    assert only_pod(rendered(reference=f"prod.example/shop@{score.DIGEST}"))["containers"][0]["image"] == f"prod.example/shop@{OF_STAGE}"
    assert only_pod(rendered(reference=f"prod.example/shop@sha256:{'b' * 64}"))["containers"][0]["image"] == ""


def test_a_service_with_its_own_manifests_and_no_route_is_called_by_its_name(tmp_path):
    rendered = render(service(tmp_path, [deployment()], ours={"smoke": {"command": ["check"], "image": "."}}))
    assert only_pod(rendered)["containers"][0]["command"] == ["check"]
    assert rendered.strategies[0]["smoke"]["way"]["url"] == "http://shop:80"


@pytest.mark.parametrize(
    ("smoke", "said"),
    [
        ("{image: acme/browser:1}", "smoke.image: is for a `command`"),
        ("{command: [a], image: ., stage: e2e}", "smoke.stage: does not go with `image`"),
        ("{command: [a], image: 'A B'}", "smoke.image: is not the name of an image"),
        ("{helmTests: true}", "smoke.helmTests: needs a chart"),
        ('{command: [a], variables: {A: "${resources.bd.uri}"}}', "smoke.variables.A"),
        ('{command: [a, "${resources.dns.url}"], image: .}', "placeholders are not expanded here"),
    ],
)
def test_mistakes(tmp_path, smoke, said):
    assert said in refusal(shop(tmp_path, smoke))

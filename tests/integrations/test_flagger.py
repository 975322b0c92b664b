# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The real Flagger, from its charts, judges the commits that a real Flux applies. The tests follow each other, from switching it on to switching it off."""

from __future__ import annotations

import re
import shutil
import subprocess
from contextlib import contextmanager
from pathlib import Path

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._clients.http.load import Load
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import BUILT_IN
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.primaries import CANARY
from integrations.flux import running_flux
from support.packages import packaged
from support.tree import CHECKOUT, load_yaml
from support.waiting import until

pytestmark = pytest.mark.in_order
HELLO, HERALD = load_yaml(CHECKOUT / "inventories/local/group_vars/all.yml")["slipway_services"]
WRITE, BUILD = ("site.yml", "--tags", "release"), ("site.yml", "--tags", "image,release")
NAMESPACES = {"flagger": "flagger-system", "flagger-loadtester": "charts"}
# It is ready and passes its smoke test, but can't reach hello.
PLANTED = """
ENTRYPOINT ["/usr/bin/python3.11", "-c", "import os, runpy; os.environ['HELLO_URL'] = 'http://127.0.0.1:1'; runpy.run_module('herald', run_name='__main__')"]
"""


class Team:
    """herald has a canary. hello, which herald calls, has a database, a migration and blue/green."""

    def __init__(self, world, flux, charts, folder: Path) -> None:
        self.world, self.flux, self.charts, self.folder = world, flux, charts, folder

    def settings(self, greeting: str = "Hello", planted: bool = False, on: bool = True, **variables):
        hello = {"rollout": {"strategy": "blueGreen", "keepSeconds": 40, "load": 4}, "smoke": {"requests": [{"path": "/", "contains": "Hello"}]}}
        query = {"query": 'count(up{job="herald",pod=~"$pods"} == 1)', "min": 1, "max": 2}
        herald = {"rollout": {"strategy": "canary", "weights": [30, 60], "seconds": 20, "load": 4, "queries": [query]}}
        herald["smoke"] = {"requests": [{"path": "/livez"}]}
        services = [
            HELLO | {"source": self._source(HELLO, hello), "variables": {"HELLO_GREETING": greeting}},
            HERALD | {"source": self._source(HERALD, herald, PLANTED * planted), "variables": variables},
        ]
        waived = {} if on else {name: ["hello", "herald"] for name in ("gitops_without_rollout", "gitops_without_smoke")}
        tree = self.flux.settings(*self.charts * on, **({"rollouts": "flagger"} if on else {}))
        return tree | {"slipway_services": services, "slipway_waivers": waived}

    def _source(self, service, more, last_lines: str = "") -> str:
        folder = shutil.copytree(CHECKOUT / service["source"], self.folder / service["name"], dirs_exist_ok=True)
        # A busy machine must not decide about a good version.
        text = re.sub("availability: [0-9.]+", "availability: 60", (folder / "score.yaml").read_text())
        text = re.sub("milliseconds: [0-9]+", "milliseconds: 9000", text)
        (folder / "score.yaml").write_text(text.replace("  slipway:\n", "  slipway:\n" + "".join(f"    {key}: {value}\n" for key, value in more.items())))
        (folder / "Containerfile").write_text((folder / "Containerfile").read_text() + last_lines)
        return str(folder)

    def commit(self, *arguments, **settings) -> str:
        shown = self.world.succeed(*arguments, **settings)
        self.flux.push()
        return shown

    def get(self, api: str, kind: str, name: str):
        return self.world.client.get(self.world.client.kind(api, kind), "hello", name)

    def phases(self) -> dict[str, str]:
        return {each["metadata"]["name"]: each.get("status", {}).get("phase") for each in self.world.client.find(CANARY, "hello")}

    def ends(self, **phases: str) -> set[int]:
        """Wait for the rollouts to begin and to end, and return the weights that herald had."""
        begun, weights = set(), set()

        def ended() -> bool:
            now = self.phases()
            begun.update(name for name, phase in now.items() if phase == "Progressing")
            weights.add(self.world.client.get(CANARY, "hello", "herald")["status"]["canaryWeight"])
            return all(name in begun and now[name] in ("Succeeded", "Failed") for name in phases)

        until(ended, 600, "the rollouts")
        events = [each["message"] for each in self.world.client.find(BUILT_IN["", "v1", "Event"], "hello", fields="involvedObject.kind=Canary")]
        assert self.phases() == phases, events
        return weights

    def primary(self, name: str):
        return self.get("apps/v1", "Deployment", f"{name}-primary")

    @contextmanager
    def losing_nothing(self, name: str):
        url, ca_file = self.world.result("release")["services"][name]["url"], Path(self.world.result("ingress")["ca_file"])
        with Load(url, ca_file, threads=1, pause=0.25) as users:
            yield
        print(name, users.counts())
        assert users.counts().requests
        assert not users.counts().errors, users.counts()


def _charts(world, folder: Path):
    """Return the items of slipway_charts that name the makers' charts in their Go module, and an image built here."""
    registry, programs = world.result("registry"), {name: str(world.program(name)) for name in ("flagger", "loadtester")}
    world.succeed("tests/integrations/flagger-image.yml", registry=registry, written=str(folder / "image"), **programs)
    repository, _, digest = (folder / "image").read_text().rpartition(":")
    for namespace in NAMESPACES.values():
        world.apply({"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": namespace}})
        login = {"type": "kubernetes.io/dockerconfigjson", "stringData": {".dockerconfigjson": Path(registry["pull_secret_file"]).read_text()}}
        world.apply({"apiVersion": "v1", "kind": "Secret", "metadata": {"name": "pull", "namespace": namespace}, **login})
    image, charts = {"image": {"repository": repository, "tag": digest, "pullSecret": "pull"}}, world.module_folder("github.com/fluxcd/flagger") / "charts"
    # With its default, as a team's own Flagger has it.
    return [
        {"name": "flagger", "chart": str(charts / "flagger"), "values": image | {"configTracking": {"enabled": True}}},
        {"name": "flagger-loadtester", "chart": str(charts / "loadtester"), "values": image},
    ]


@pytest.fixture(scope="module")
def team(world, tmp_path_factory):
    folder = tmp_path_factory.mktemp("flagger")
    charts = _charts(world, folder)
    try:
        with running_flux(world, tmp_path_factory.mktemp("flux")) as flux:
            yield Team(world, flux, charts, folder)
    finally:
        _remove_flagger(world)
        world.succeed("site.yml", "--tags", "charts,image,release")


def _remove_flagger(world) -> None:
    """Also after a failed test, which leaves objects that Flagger has changed."""
    kubectl = [world.state / "bin/kubectl", f"--kubeconfig={world.kubeconfig}", "delete", "--ignore-not-found"]
    if world.client.find(CANARY, "hello", optional=True):
        subprocess.run([*kubectl, "--namespace=hello", "canaries,httproutes,services,deployments,hpa", "--all"], check=True)
    subprocess.run([packaged("helm"), f"--kubeconfig={world.kubeconfig}", "uninstall", "flagger", "-n", "flagger-system", "--ignore-not-found"], check=True)
    subprocess.run(
        [*kubectl, "namespace/flagger-system", *(f"crd/{each}.flagger.app" for each in ("canaries", "metrictemplates", "alertproviders"))], check=True
    )


def test_running_services_change_over_without_losing_a_request_or_a_pod(world, team):
    team.commit("site.yml", "--tags", "charts,release", **team.settings(on=False))
    team.flux.arrived()
    with team.losing_nothing("hello"), team.losing_nothing("herald"):
        shown = team.commit("site.yml", "--tags", "charts,release", **team.settings())
        assert "ignores" not in shown
        until(lambda: team.phases() == {"hello": "Initialized", "herald": "Initialized"}, 600, "Flagger to take over")
        assert [team.primary(name)["status"]["readyReplicas"] for name in ("hello", "herald")] == [2, 2]
        until(lambda: not world.find("v1", "Pod", "hello", "app.kubernetes.io/name in (hello,herald),app.kubernetes.io/component=service"), 600, "the old pods")
        team.flux.arrived()
    copies = [each for kind in ("Secret", "ConfigMap") for each in world.find("v1", kind, "hello") if each["metadata"]["name"].endswith("-primary")]
    assert not copies
    assert " changed=0 " in world.succeed("site.yml", "--tags", "charts,release", **team.settings())


def test_bad_versions_are_rolled_back(world, team):
    before = [team.primary(name)["spec"]["template"] for name in ("hello", "herald")]
    bad = team.settings(greeting="Wrong", planted=True)
    with team.losing_nothing("hello"):
        team.commit(*BUILD, **bad)
        assert team.ends(hello="Failed", herald="Failed") == {0, 30}
    events = " ".join(each["message"] for each in world.find("v1", "Event", "hello") if each["involvedObject"]["kind"] == "Canary")
    assert "Halt herald.hello advancement availability" in events
    assert "Halt hello.hello advancement pre-rollout check smoke-1 failed" in events
    assert [team.primary(name)["spec"]["template"] for name in ("hello", "herald")] == before
    with team.losing_nothing("herald"):
        for playbook in ("playbooks/verify.yml", "playbooks/status.yml"):
            done = world.run(playbook, strict=True, **bad)
            assert (done.returncode, "Flagger has rolled the committed version back" in " ".join(done.stdout.split())) == (2, True), done.stdout[-3000:]
    refused = world.run(*WRITE, **team.settings(greeting="Wrong", planted=True, on=False))
    assert "can leave Flagger only while" in " ".join(refused.stdout.split()), refused.stdout[-3000:]
    assert not team.flux.git("status", "--porcelain")


def test_good_versions_arrive_step_by_step(world, team):
    good = team.settings(greeting="Hello again", NOTE="new")
    with team.losing_nothing("hello"), team.losing_nothing("herald"):
        team.commit(*BUILD, **good)
        assert team.ends(hello="Succeeded", herald="Succeeded") == {0, 30, 60}
    for name in ("hello", "herald"):
        serving, committed = (each["spec"]["template"]["spec"]["containers"] for each in (team.primary(name), team.get("apps/v1", "Deployment", name)))
        assert serving == committed
    print(world.succeed("playbooks/status.yml", strict=True, **good))
    print(world.succeed("playbooks/verify.yml", service="hello", **good))


def test_the_services_leave_flagger_without_losing_a_request(world, team):
    with team.losing_nothing("hello"), team.losing_nothing("herald"):
        team.commit(*WRITE, **team.settings(greeting="Hello again", on=False, NOTE="new"))
        team.flux.arrived()
        until(lambda: not world.find("v1", "Pod", "hello", "app.kubernetes.io/name in (hello-primary,herald-primary)"), 600, "the primaries to end")
    assert [each["metadata"]["name"] for each in world.find("gateway.networking.k8s.io/v1", "HTTPRoute", "hello")] == ["hello-route", "herald-route"]
    assert [each["metadata"]["name"] for each in world.find("v1", "Service", "hello")] == ["hello", "herald"]
    assert "kustomize.toolkit.fluxcd.io/reconcile" not in team.get("v1", "Service", "hello")["metadata"].get("annotations", {})

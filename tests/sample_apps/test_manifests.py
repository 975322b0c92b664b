# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Take a team's own chart to prod, and an overlay, plain manifests and a shared chart to local, on a real cluster.

    make manifests-test                      all steps
    make manifests-test ARGS="-k overlay"    a single step, on the cluster that a failure has left
    make manifests-test ARGS="-k removal"    remove that cluster

The project is in slipway-strangers-manifests in the folder for temporary files, with each command's output.
"""

from __future__ import annotations

import json
import re
import shutil

import pytest
import yaml
from sample_apps.project import Project, configure
from support.own_manifests import BOARD, MARKET, thing
from support.waiting import until

pytestmark = pytest.mark.in_order

project = Project("board", "slipway-strangers-manifests")
types = project.types

FIRST, SECOND = "v1.0.0", "v1.1.0"
ITEM = {"name": "board", "source": "services/board"}
VALUES = project.service / "chart/values.yaml"
HOST = "${resources.dns.host}"
ROUTES = {
    "api": {"type": "route", "params": {"host": HOST, "port": "http", "path": "/api", "rewrite": "/"}},
    "www": {"type": "route", "params": {"host": f"www.{HOST}", "redirect": {"host": HOST, "status": 301}}},
}
NOTE = "/data/note"
DEPOT = {"name": "depot", "source": "services/depot"}
STORED_NOTE = "http://depot-store-0.depot-store:9000/note"


def commit(message):
    types(f"git add --all && git commit --quiet --message={message}")


def page(environment, path="/", name="board"):
    status, body = project.site(environment, name).get(path)
    assert status == 200, body
    return json.loads(body)


def wait_for_greeting(environment, greeting, name="board"):
    until(lambda: page(environment, name=name)["GREETING"] == greeting, 30, despite=(AssertionError,))


def objects(environment, kinds):
    """Return the objects in the services' namespace by their names."""
    listed = json.loads(types(f"./slipway {environment} kubectl get {kinds} --output json 2>/dev/null"))
    return {each["metadata"]["name"]: each for each in listed["items"]}


def add_service(name, score_file):
    """Copy the fixture as another service, and return its folder."""
    folder = project.folder / "services" / name
    shutil.copytree(BOARD, folder, dirs_exist_ok=True)
    score = yaml.safe_load((folder / score_file).read_text())
    score["metadata"]["name"] = name
    (folder / "score.yaml").write_text(yaml.safe_dump(score, sort_keys=False))
    return folder


def python_in_pod(name, program):
    return types(f'./slipway local kubectl exec deployment/{name} -- python3 -c "{program}" 2>/dev/null')


def test_a_chart_serves_in_local():
    project.create(BOARD)
    configure(project.inventory, observability_profile="off")  # no step needs metrics
    score = project.service / "score.yaml"
    configure(score, resources=yaml.safe_load(score.read_text())["resources"] | ROUTES)
    commit("first")
    assert "local is available at" in types("./slipway local deploy")

    shown = page("local")
    assert (shown["GREETING"], shown["OWNER"]) == ("Hello", "score.yaml")
    workloads = objects("local", "deployments,cronjobs")
    assert {"board", "board-worker", "board-tidy"} <= set(workloads)
    (container,) = workloads["board-worker"]["spec"]["template"]["spec"]["containers"]
    assert container["image"].endswith(f"@{shown['IMAGE_DIGEST']}")
    assert "Done; nothing was changed." in types("./slipway local deploy")


def test_the_gateway_rewrites_and_redirects():
    assert page("local", "/api/readyz")["GREETING"] == "Hello"
    response = project.site("local", "www.board").fetch("/readyz?full=1", {})
    assert response.status == 301
    assert response.headers["location"].startswith("https://board.localhost")
    assert response.headers["location"].endswith("/readyz?full=1")


def test_the_verbs_find_the_charts_workloads():
    assert "They are healthy." in types("./slipway local status --strict")
    assert "starting work" in types("./slipway local logs board --process worker")
    assert "starting prepare" in types("./slipway local logs board --process migrate")
    assert "Hello" in types("./slipway local run board -- python3 -c \"import os; print(os.environ['GREETING'])\"")


def test_a_broken_chart_is_rolled_back():
    configure(VALUES, greeting="Broken", readinessPath="/missing")
    said = types("./slipway local deploy", ends=2)
    types("git checkout -- services")
    assert "was restored and is ready" in " ".join(said.split()), said
    wait_for_greeting("local", "Hello")


def test_the_chart_reaches_prod_with_its_values():
    project.add_prod()
    configure(project.prod / "host_vars/localhost.yml", slipway_services=[ITEM | {"variant": "prod"}])
    types("git add --all && git commit --quiet --amend --no-edit")
    project.approved(FIRST)
    types(f"./slipway local-prod ship {FIRST}")

    in_stage, in_prod = page("local-stage"), page("local-prod")
    assert (in_stage["GREETING"], in_prod["GREETING"]) == ("Hello", "Good evening")
    assert in_prod["IMAGE_DIGEST"] == in_stage["IMAGE_DIGEST"] == page("local")["IMAGE_DIGEST"]
    assert objects("local-prod", "deployments")["board"]["status"]["readyReplicas"] == 3


def test_changed_values_wait_for_the_approvals():
    configure(project.service / "values-prod.yaml", greeting="Good night")
    types("./slipway local-prod deploy")
    assert page("local-prod")["GREETING"] == "Good evening", "prod takes its files from the promoted description"
    commit("night")
    assert "board: changed GREETING" in project.approved(SECOND)
    assert page("local-prod")["GREETING"] == "Good evening"
    types(f"./slipway local-prod ship {SECOND}")
    wait_for_greeting("local-prod", "Good night")


def test_a_rollback_returns_to_the_earlier_values():
    types(f"./slipway local-prod rollback {FIRST}", ends=2)
    for name in ("alice", "bob"):
        types(f"./slipway local-prod approve {FIRST} --signer {name}")
    types(f"./slipway local-prod rollback {FIRST}")
    wait_for_greeting("local-prod", "Good evening")


def test_an_overlay_and_plain_files_serve_in_local():
    add_service("overlay", "score-kustomize.yaml")
    manifests = add_service("plain", "score-plain.yaml") / "plain/board.yaml"
    deployment, service = yaml.safe_load_all(manifests.read_text())
    pod = deployment["spec"]["template"]["spec"]
    pod["volumes"] = [{"name": "data", "persistentVolumeClaim": {"claimName": "notes"}}]
    pod["containers"][0]["volumeMounts"] = [{"name": "data", "mountPath": "/data"}]
    size = {"accessModes": ["ReadWriteOnce"], "resources": {"requests": {"storage": "100Mi"}}}
    manifests.write_text(yaml.safe_dump_all([deployment, service, thing("PersistentVolumeClaim", "notes", spec=size)]))
    further = [{"name": name, "source": f"services/{name}"} for name in ("overlay", "plain")]
    configure(project.inventory, slipway_services=[ITEM, further[0] | {"variant": "prod"}, further[1]])
    assert "local is available at" in types("./slipway local deploy")

    assert [page("local", name=name)["GREETING"] for name in ("overlay", "plain")] == ["Hello", "Hello"]
    assert objects("local", "deployments")["overlay"]["status"]["readyReplicas"] == 3
    assert "Done; nothing was changed." in types("./slipway local deploy")


def test_a_claim_of_the_files_is_restored():
    python_in_pod("plain", f"open('{NOTE}', 'w').write('kept')")
    types("./slipway local backup plain --point with-note")
    python_in_pod("plain", f"open('{NOTE}', 'w').write('lost')")
    types("./slipway local restore plain --to with-note --confirm local")
    assert python_in_pod("plain", f"print(open('{NOTE}').read())").split() == ["kept"]


def in_store(program):
    return types(f'./slipway local kubectl exec depot-store-0 -- python3 -c "{program}" 2>/dev/null')


def reading(address):
    return f"import urllib.request as r; print(r.urlopen('{address}', timeout=5).read().decode())"


def store_pod():
    return objects("local", "pods")["depot-store-0"]["metadata"]["uid"]


def test_a_stateful_set_of_another_image_serves_only_its_service():
    """Under the registry's name, the image of board is another one than that of the chart."""
    (program,) = objects("local", "deployments")["board"]["spec"]["template"]["spec"]["containers"]
    folder = add_service("depot", "score.yaml")
    score = yaml.safe_load((folder / "score.yaml").read_text())
    score["metadata"]["slipway"]["manifests"]["main"] = "depot-web"
    score["containers"]["web"]["variables"]["TOKEN"] = "${resources.token.value}"
    score["resources"]["token"] = {"type": "secret"}
    score["metadata"]["slipway"]["manifests"]["sharedSecrets"] = ["TOKEN"]
    configure(folder / "score.yaml", **score)
    configure(folder / "chart/values.yaml", storeImage=program["image"])
    listed = [each for each in yaml.safe_load(project.inventory.read_text())["slipway_services"] if each != DEPOT]
    configure(project.inventory, slipway_services=[*listed, DEPOT])
    assert "local is available at" in types("./slipway local deploy"), "its migration calls the store"

    in_store(f"import os; open('{NOTE}', 'w').write(os.environ['TOKEN'])")
    token = python_in_pod("depot", "import os; print(os.environ['TOKEN'])").strip()
    assert python_in_pod("depot", reading(STORED_NOTE)).strip() == token
    assert "Hello" in in_store(reading("http://depot-web/"))
    stranger = project.tries(f'./slipway local kubectl exec deployment/board -- python3 -c "{reading(STORED_NOTE)}"')
    assert "URLError" in stranger.stdout
    assert "They are healthy." in types("./slipway local status --strict")
    assert "starting store" in types("./slipway local logs depot --process store")
    assert "Done; nothing was changed." in types("./slipway local deploy")


def test_a_stateful_set_stays_through_a_release_and_is_rolled_back():
    values, before = project.folder / "services/depot/chart/values.yaml", store_pod()
    configure(values, greeting="Good day")
    types("./slipway local deploy")
    wait_for_greeting("local", "Good day", "depot")
    assert store_pod() == before

    configure(values, storePath="/missing")
    said = types("./slipway local deploy", ends=2)
    configure(values, storePath="/")
    assert "was restored and is ready" in " ".join(said.split()), said
    assert python_in_pod("depot", reading(STORED_NOTE)).strip()


def test_the_claim_of_a_stateful_set_is_restored():
    in_store(f"open('{NOTE}', 'w').write('kept')")
    types("./slipway local backup depot --point with-note")
    in_store(f"open('{NOTE}', 'w').write('lost')")
    types("./slipway local restore depot --to with-note --confirm local")
    until(lambda: python_in_pod("depot", reading(STORED_NOTE)).split() == ["kept"], 60, despite=(AssertionError,))


def test_gitops_gets_the_objects_that_run():
    tree = project.place / "tree"
    tree.mkdir()
    types(f"ansible-playbook slipway.platform.render -i local -e path={tree} -e controller=flux")
    written = [each for path in (tree / "local/board").rglob("*.yaml") for each in yaml.safe_load_all(path.read_text())]
    (worker,) = [each for each in written if each["kind"] == "Deployment" and each["metadata"]["name"] == "board-worker"]
    (running,) = objects("local", "deployments")["board-worker"]["spec"]["template"]["spec"]["containers"]
    (container,) = worker["spec"]["template"]["spec"]["containers"]
    assert (container["image"], container["envFrom"]) == (running["image"], running["envFrom"])


def test_two_images_share_a_chart():
    market = project.folder / "services/market"
    shutil.copytree(MARKET, market)
    commands = re.findall(r"\./slipway init .*", project.tries("./slipway init services/market").stdout)
    _, about_web = [types(command) for command in commands]
    assert "market-api: {type: service}" in about_web
    score = market / "web/score.yaml"
    configure(score, resources=yaml.safe_load(score.read_text())["resources"] | {"market-api": {"type": "service"}})
    assert "local is available at" in types("./slipway local deploy")

    shown = page("local", name="market-web")
    assert shown["api"]["CURRENCY"] == "EUR"
    assert shown["api"]["IMAGE_DIGEST"] != shown["IMAGE_DIGEST"]
    hosts = {host for route in objects("local", "httproutes").values() for host in route["spec"].get("hostnames", ())}
    assert {host for host in hosts if "market" in host} == {"market-web.localhost"}
    assert "Done; nothing was changed." in types("./slipway local deploy")

    configure(market / "chart/values.yaml", currency="CHF")
    types("./slipway local deploy")
    until(lambda: page("local", name="market-web")["api"]["CURRENCY"] == "CHF", 30, despite=(AssertionError,))


def test_removal():
    project.remove()
    assert not project.exists()

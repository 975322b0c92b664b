# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""./slipway ship with the real playbooks, against stand-ins for the clusters and the registry. dev has built already."""

import base64
import json
import os
import random
import re
import shutil
import signal
import subprocess
import sys
import threading
from contextlib import ExitStack

import pytest
import yaml
from support import kube_api
from support import prod as stand_in
from support.tree import CHECKOUT
from support.waiting import until

pytestmark = pytest.mark.slow

DEV, STAGE, PROD = (f"{name}{os.getpid()}" for name in ("dev", "stage", "prod"))
ROLES_WITH_PODS = "registry,image,ingress,postgres,secrets,observability"
WORKER = {"web": {"image": ".", "readinessProbe": {"exec": {"command": ["true"]}}}}
SCORE = {"apiVersion": "score.dev/v1b1", "metadata": {"name": "shop"}, "containers": WORKER}


class Project:
    def __init__(self, shared, clusters):
        self.shared, self.clusters, self.folder = shared, clusters, shared.folder / "project"
        self.write("shop/score.yaml", yaml.safe_dump(SCORE))
        self.write("shop/Containerfile", "FROM scratch\n")
        self.write(".gitignore", ".slipway\n")
        for name in ("slipway", "ansible.cfg"):
            shutil.copy(CHECKOUT / name, self.folder)
        (self.folder / "collections").symlink_to(CHECKOUT / "collections")
        (self.folder / ".venv").symlink_to(sys.prefix)
        self.inventory(DEV)
        self.inventory(STAGE, DEV, {})
        self.inventory(PROD, STAGE, {"approvals": {"quorum": 1, "from": ["ada"]}})
        self.commit()

    def write(self, name, text):
        (self.folder / name).parent.mkdir(parents=True, exist_ok=True)
        (self.folder / name).write_text(text)

    def inventory(self, name, before="", gates=None):
        shared, auth_file = self.shared, str(self.shared.folder / "auth.json")
        (shared.folder / name).mkdir()
        places = {DEV: shared.host, STAGE: f"{shared.host}/stage", PROD: f"{shared.host}/prod", "": shared.host}
        variables = {
            **{"slipway_environment": name, "slipway_namespace": "shop", "slipway_domain": "localhost"},
            "slipway_secrets": [],
            **{"slipway_services": [{"name": "shop", "source": "shop"}], "slipway_project_dir": str(self.folder)},
            **{"slipway_state_dir": str(self.folder / ".slipway" / name), "cluster_provider": "existing"},
            "cluster_kubeconfig": str(self.clusters[name].kubeconfig(shared.folder / name)),
            **{"registry_provider": "existing", "registry_host": shared.host, "registry_ca_file": shared.ca_file},
            **{"registry_auth_file": auth_file, "registry_pull_secret_file": auth_file},
            **dict.fromkeys(("postgres_provider", "secrets_provider", "ingress_provider"), "local"),
            **{"promotion_from": places[before], "promotion_to": places[name], "promotion_signer": shared.signer("ci")},
        }
        host = {"ansible_connection": "local", "ansible_python_interpreter": sys.executable}
        self.write(f"inventories/{name}/hosts.yml", json.dumps({"all": {"hosts": {"localhost": host}}}))
        self.write(f"inventories/{name}/group_vars/all.yml", json.dumps(variables))
        if before:
            keys = {person: str(shared.folder / f"{person}.pub") for person in ("ci", "ada")}
            policy = {"environment": name, "from": before, "keys": keys, "versions": {"accept": ["rc", "release"]}}
            self.write(f"inventories/{name}/policy.yml", yaml.safe_dump(policy | {"records": {"by": ["ci"]}, "gates": gates}))
        registry = {"host": shared.host, "ca_file": shared.ca_file, "auth_file": auth_file, "pull_secret_file": ""}
        results = {"registry": registry, "postgres": {"bindings": []}, "ingress": stand_in.GATEWAY}
        for role, result in (results | {"secrets": {"provider": "local", "delivered": []}}).items():
            self.write(f".slipway/{name}/results/{role}_result.json", json.dumps({f"{role}_result": result}))

    def commit(self):
        """Commit, and leave the image as dev's pipeline would."""
        git = ["git", "-C", self.folder, "-c", "user.name=a", "-c", "user.email=a@example.org"]
        for words in (["init"], ["add", "--all"], ["commit", "-m", "a change"], ["rev-parse", "HEAD"]):
            self.hash = subprocess.run([*git, *words], check=True, capture_output=True, text=True).stdout.strip()
        self.digest = self.shared.build(f"commit-{self.hash[:12]}")
        images, fields = [f"{self.shared.host}/shop@{self.digest}"], {"environment": DEV, "release": "1"}
        deployed = [{"type": "deployed", "images": images, "fields": fields}]
        self.shared.module("promotion_statement", statements=deployed, signer=self.shared.signer("ci"), ca_file=self.shared.ca_file)

    def start(self, *words, environment=PROD):
        environ = {name: value for name, value in os.environ.items() if not name.startswith(("ANSIBLE_", "SLIPWAY_"))}
        environ |= {"ANSIBLE_SKIP_TAGS": ROLES_WITH_PODS, "USER": "root"}
        streams = {"stdin": subprocess.DEVNULL, "stdout": subprocess.PIPE, "stderr": subprocess.STDOUT, "text": True}
        return subprocess.Popen(["./slipway", environment, *words], cwd=self.folder, env=environ, start_new_session=True, **streams)

    def run(self, *words, ends, environment=PROD):
        child = self.start(*words, environment=environment)
        shown = child.communicate(timeout=300)[0]
        assert child.returncode == ends, shown
        return shown

    def reported(self):
        return "".join(path.read_text() for path in sorted(self.folder.glob(f".slipway/{PROD}/reports/*-ship.log")))

    def interrupt(self, environment, lines):
        """Press Ctrl-C once the promotion into an environment has printed so many lines, or has written its pods.

        The cluster holds back its answer to that write, or a promotion with few lines could end before the signal.
        """
        has_written, was_pressed = threading.Event(), threading.Event()

        def hold(api, path, live):
            stand_in.ready(api, path, live)
            if live["kind"] == "Deployment":
                has_written.set()
                was_pressed.wait(100)

        self.clusters[environment].on_write = hold
        known, child = len(self.reported()), self.start("ship", "v1.0.0")

        def is_due():
            step = self.reported()[known:].partition(f"==> {environment}: promote.yml")[2]
            return step.count("\n") > lines or has_written.is_set() or child.poll() is not None

        until(is_due, 200)
        os.killpg(child.pid, signal.SIGINT)
        was_pressed.set()
        shown = child.communicate(timeout=100)[0]
        assert (child.returncode, f"To go on: ./slipway {PROD} ship v1.0.0" in shown) == (130, True), shown

    def records(self, environment):
        ledger = self.folder / ".slipway" / environment / "ledger.jsonl"
        return ledger.read_text().splitlines() if ledger.exists() else []


@pytest.fixture
def project(tmp_path):
    with ExitStack() as stack:
        shared = stack.enter_context(stand_in.running_prod(tmp_path))
        clusters = {name: stack.enter_context(kube_api.running()) for name in (DEV, STAGE, PROD)}
        for cluster in clusters.values():
            cluster.on_write = stand_in.ready
        yield Project(shared, clusters)


def steps(shown):
    return re.findall(r"(?m)^==> (\S+): promote \S+ to \S+: (.*) \(", shown)


def test_interrupted_and_repeated_at_each_step_it_stops_for_the_person_and_promotes_once(project):
    chance = random.Random(os.environ.get("TEST_ORDER", "1"))
    approve = ("approve", "v1.0.0", "--signer", "ada", "--key", str(project.shared.folder / "ada.key"))
    project.interrupt(STAGE, chance.randrange(12))
    project.interrupt(PROD, chance.randrange(3))
    for _ in range(2):
        shown = project.run("ship", "v1.0.0", ends=2)
        assert steps(shown) == [(PROD, "waits for approvals")], shown
        assert (shown.count("Promotion from"), len(shown.splitlines()) <= 30) == (1, True), shown
        assert max(map(len, shown.splitlines())) <= 100, shown

    shown = project.run(*approve, ends=0)
    assert f"commit {project.hash[:12]}" in shown, "the approver sees the shipped commit"
    assert shown.endswith(f"Next: ./slipway {PROD} ship v1.0.0\n"), shown

    project.interrupt(PROD, chance.randrange(12))
    shown = project.run("ship", "v1.0.0", ends=0)
    assert (steps(shown), "Promotion from" in shown) == ([(PROD, "done")], False), shown
    assert [len(project.records(name)) for name in (STAGE, PROD)] == [1, 1]
    assert project.digest in json.dumps(project.clusters[PROD].stored())


def test_a_neighbour_that_lacks_a_secret_does_not_stop_a_single_service(project):
    mail = SCORE | {"metadata": {"name": "mail"}, "resources": {"login": {"type": "secret", "class": "own"}}}
    project.write("mail/score.yaml", yaml.safe_dump(mail))
    project.write("mail/Containerfile", "FROM scratch\n")
    services = [{"name": name, "source": name} for name in ("shop", "mail")]
    for name in (DEV, STAGE, PROD):
        project.write(f"inventories/{name}/host_vars/localhost.yml", json.dumps({"slipway_services": services}))
    project.commit()
    project.write("mail/score.yaml", "apiVersion: [unfinished")
    shown = project.run("ship", "v1.0.0", "--service", "shop", ends=0, environment=STAGE)
    assert steps(shown) == [(STAGE, "done")], shown
    assert "mail" not in "".join(project.clusters[STAGE].stored())


def test_one_list_names_what_the_environments_lack_and_a_plain_promotion_names_what_is_uncommitted(project):
    secret = {"resources": {"keys": {"type": "secret", "class": "own"}}}
    sidecar = {"containers": WORKER | {"proxy": {"image": "docker.io/library/nginx:1.27"}}}
    project.write("shop/score.yaml", yaml.safe_dump(SCORE | secret | sidecar))
    (project.shared.folder / "ada.pub").rename(project.shared.folder / "away")
    subprocess.run(["git", "-C", project.folder, "update-index", "--assume-unchanged", "shop/score.yaml"], check=True)
    shown = project.run("ship", "v1.0.0", ends=2)
    (project.shared.folder / "away").rename(project.shared.folder / "ada.pub")
    causes = ["images.lock.yml has no digest for docker.io/library/nginx:1.27", "differ from it: shop/score.yaml"]
    causes += [f"./slipway {name} secret set" for name in (STAGE, PROD)]
    causes += [f"policy of {name} names public keys that do not exist: ada" for name in (STAGE, PROD)]
    assert [cause for cause in causes if cause not in shown] == [], shown
    assert "==>" not in shown

    project.write("shop/score.yaml", yaml.safe_dump(SCORE))
    project.write(f"inventories/{PROD}/policy.yml", "gates: [unfinished")
    assert f"unknown whether {PROD} follows {STAGE}" in project.run("ship", "v1.0.0", ends=2, environment=STAGE)
    project.write(f"inventories/{STAGE}/group_vars/more.yml", "release_timeout: 100\n")
    candidate = ["v1.0.0-rc.1", "--candidate", f"commit-{project.hash[:12]}"]
    shown = project.run("promote", *candidate, ends=0, environment=STAGE)
    assert f"No commit has these files as they are: inventories/{STAGE}/group_vars/more.yml" in shown
    [record] = project.records(STAGE)
    assert b"group_vars/more.yml" in base64.b64decode(re.search(r'"payload": ?"([^"]+)"', record)[1])

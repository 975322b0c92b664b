# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The real Velero, as a team has installed it, saves a chart's namespace into the bucket of Slipway's own store, and restores it."""

from __future__ import annotations

import gzip
import json
import socket
import subprocess
from contextlib import ExitStack
from datetime import UTC, datetime, timedelta

import boto3
import pytest
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.store.access import LABEL
from ansible_collections.slipway.platform.plugins.module_utils._data.secrets.local import InCluster
from integrations.world import HERE
from support import backup_store, pki
from support.acme import free_ports
from support.go import program
from support.tree import CHECKOUT
from support.waiting import until

pytestmark = pytest.mark.in_order

THEIRS, SAVED, BUCKET = "team-velero", "velero-notes", "shop"
LOCATION, SCHEDULE = "slipway-neighbours", f"slipway-neighbours-{SAVED}"
ACCESS_KEY, SECRET_KEY = "saver", "planted/key+of#the;store"
PROVISION = ("playbooks/provision.yml", "--tags", "backup,charts")


def listens(port):
    with socket.socket() as probe:
        return probe.connect_ex(("127.0.0.1", port)) == 0


class Scene:
    def __init__(self, world, folder):
        self.world, self.folder, (self.port,) = world, folder, free_ports(1)
        self.endpoint = f"https://127.0.0.1:{self.port}"
        backup_store.Site(folder, None).person("ada")

    def serve_s3(self, stack):
        valid = {"begins": datetime.now(UTC) - timedelta(days=1), "ends": datetime.now(UTC) + timedelta(days=1)}
        root = pki.authority(**valid)
        server = pki.issue("s3", root, names=["127.0.0.1"], **valid)
        for name, content in (("ca.crt", root.pem), ("s3.crt", server.pem), ("s3.key", server.key_pem)):
            (self.folder / name).write_bytes(content)
        (self.folder / "data" / BUCKET).mkdir(parents=True)
        gateway = program(CHECKOUT / "roles/s3/files/versitygw", "versitygw", "github.com/versity/versitygw/cmd/versitygw")
        tls = ["--cert", self.folder / "s3.crt", "--key", self.folder / "s3.key"]
        argv = [gateway, "--port", f"127.0.0.1:{self.port}", *tls, "--quiet", "posix", self.folder / "data"]
        stack.enter_context(self.world.process(argv, ROOT_ACCESS_KEY=ACCESS_KEY, ROOT_SECRET_KEY=SECRET_KEY))
        until(lambda: listens(self.port), 300, "the S3 server listens")

    def install_velero(self, stack):
        """Apply the objects of Velero's own installer. Its server runs as a process, because no registry has its image."""
        unused = ["--no-default-backup-location", "--no-secret", "--use-volume-snapshots=false", "--plugins=aws", "--image=velero"]
        for each in json.loads(self.velero("install", "--dry-run", "--output=json", *unused))["items"]:
            if each["kind"] != "ClusterRoleBinding":
                each.pop("status", None)
                self.world.apply(each | ({"spec": each["spec"] | {"replicas": 0}} if each["kind"] == "Deployment" else {}))
        self.world.client.forget_kinds()
        (self.folder / "plugins").mkdir()
        (self.folder / "plugins/velero-plugin-for-aws").symlink_to(self.world.program("velero-plugin-for-aws"))
        options = [f"--plugin-dir={self.folder / 'plugins'}", "--metrics-address=127.0.0.1:0", "--profiler-address="]
        stack.enter_context(self.world.process([self.world.program("velero"), "server", *options], VELERO_NAMESPACE=THEIRS, TMPDIR=str(self.folder)))

    def velero(self, *arguments):
        argv = [self.world.program("velero"), f"--kubeconfig={self.world.kubeconfig}", f"--namespace={THEIRS}", *arguments]
        return subprocess.run(argv, env={"HOME": str(self.folder)}, stdout=subprocess.PIPE, text=True, check=True, timeout=900).stdout

    def settings(self, **velero):
        store = {"endpoint": self.endpoint, "bucket": BUCKET, "credentials": "velero-store", "ca_file": str(self.folder / "ca.crt")}
        pause = next(name for node in self.world.find("v1", "Node") for image in node["status"]["images"] for name in image["names"] if "/pause:" in name)
        claims = [{"namespace": SAVED, "claim": "notes", "dispensable": "only Velero is tested"}]
        return {
            "slipway_backups": {"store": store, "recipients": [str(self.folder / "ada.pub")], "keep": "7d", "velero": velero, "claims": claims},
            "charts_timeout": 900,
            "slipway_charts": [{"name": "notes", "chart": str(HERE / "velero"), "namespace": SAVED, "values": {"image": pause}}],
        }

    def get(self, api, kind, namespace, name):
        return self.world.client.get(self.world.client.kind(api, kind), namespace, name)

    def delete(self, api, kind, namespace, name):
        self.world.client.delete(self.world.client.kind(api, kind), namespace, name)
        until(lambda: not self.get(api, kind, namespace, name), 300, f"{kind} {name} is gone")

    def phase(self, kind, name):
        return self.get("velero.io/v1", kind, THEIRS, name).get("status", {}).get("phase")

    def stored(self):
        login = {"aws_access_key_id": ACCESS_KEY, "aws_secret_access_key": SECRET_KEY, "region_name": "us-east-1"}
        s3 = boto3.client("s3", endpoint_url=self.endpoint, verify=str(self.folder / "ca.crt"), **login)
        return {each["Key"]: s3.get_object(Bucket=BUCKET, Key=each["Key"])["Body"].read() for each in s3.list_objects_v2(Bucket=BUCKET)["Contents"]}

    def archive(self, backup):
        return gzip.decompress(self.stored()[f"velero/neighbours/backups/{backup}/{backup}.tar.gz"])

    def state(self):
        """Return the objects in which a run notes its store, its password and its results."""
        places = [(kind, namespace) for kind in ("Secret", "ConfigMap") for namespace in ("kube-system", "slipway-secrets")]
        return {(*place, each["metadata"]["name"]) for place in places for each in self.world.find("v1", *place)}

    def forget(self, state, results):
        for each in self.state() - state:
            self.delete("v1", *each)
        for file in set(self.world.state.glob("results/*")) - results:
            file.unlink()
        for name in (SAVED, THEIRS):
            self.delete("v1", "Namespace", None, name)
        definitions = ("apiextensions.k8s.io/v1", "CustomResourceDefinition")
        for each in self.world.find(*definitions, labels="component=velero"):
            self.delete(*definitions, None, each["metadata"]["name"])

    def remove_restores(self):
        """Only a running Velero lifts their finalizers."""
        for each in self.world.find("velero.io/v1", "Restore", THEIRS):
            self.delete("velero.io/v1", "Restore", THEIRS, each["metadata"]["name"])


@pytest.fixture(scope="module")
def scene(world, tmp_path_factory):
    made = Scene(world, tmp_path_factory.mktemp("v"))
    with ExitStack() as stack:
        stack.callback(made.forget, made.state(), set(world.state.glob("results/*")))
        InCluster(world.client, "slipway-secrets").put("velero-store", f"{ACCESS_KEY}:{SECRET_KEY}", False)
        made.serve_s3(stack)
        made.install_velero(stack)
        stack.callback(made.remove_restores)
        yield made


def test_a_teams_velero_gets_a_location_and_a_schedule_and_is_left_alone(scene):
    before = scene.get("apps/v1", "Deployment", THEIRS, "velero")["spec"]
    output = scene.world.succeed(*PROVISION, "--diff", **scene.settings(rpo="1m"))
    assert SECRET_KEY not in output
    assert scene.world.result("backup")["velero"]["schedules"] == {SAVED: SCHEDULE}
    assert scene.phase("BackupStorageLocation", LOCATION) == "Available"
    assert scene.get("apps/v1", "Deployment", THEIRS, "velero")["spec"] == before
    assert not scene.get("v1", "Namespace", None, "velero")


def test_the_schedule_saves_no_secret(scene):
    scene.world.apply({"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": "foreign", "namespace": SAVED}, "data": {"text": "by hand"}})
    earlier = {each["metadata"]["name"] for each in scene.world.find("velero.io/v1", "Backup", THEIRS)}

    def made():
        backups = [each for each in scene.world.find("velero.io/v1", "Backup", THEIRS) if each["metadata"]["name"] not in earlier]
        return [each for each in backups if each.get("status", {}).get("completionTimestamp")]

    until(made, 300, "the schedule has made a backup")
    backup = made()[0]
    assert (backup["status"]["phase"], backup["spec"]["ttl"]) == ("Completed", "168h0m0s")
    assert b"by hand" in scene.archive(backup["metadata"]["name"])
    assert b"resources/secrets/" not in scene.archive(backup["metadata"]["name"])


def test_a_lost_namespace_comes_back_and_helm_takes_it_over(scene):
    scene.velero("schedule", "pause", SCHEDULE)
    volume = scene.get("v1", "PersistentVolumeClaim", SAVED, "notes")["spec"]["volumeName"]
    scene.delete("v1", "Namespace", None, SAVED)
    scene.velero("restore", "create", "back", "--from-schedule", SCHEDULE, "--include-namespaces", SAVED, "--wait")
    assert scene.phase("Restore", "back") == "Completed"
    assert scene.get("v1", "ConfigMap", SAVED, "foreign")["data"] == {"text": "by hand"}
    until(lambda: scene.get("v1", "PersistentVolumeClaim", SAVED, "notes")["status"]["phase"] == "Bound", 300, "the claim has a volume")
    assert scene.get("v1", "PersistentVolumeClaim", SAVED, "notes")["spec"]["volumeName"] != volume
    assert not scene.get("v1", "Secret", SAVED, "notes")
    scene.world.succeed(*PROVISION, **scene.settings(secrets=True))
    assert scene.get("v1", "Secret", SAVED, "notes")


def test_secrets_are_saved_on_request_but_never_those_of_the_store(scene):
    scene.world.apply({"apiVersion": "v1", "kind": "Secret", "metadata": {"name": "backups-of-a-claim", "namespace": SAVED, "labels": {LABEL: "0"}}})
    scene.velero("backup", "create", "all", "--from-schedule", SCHEDULE, "--wait")
    assert f"resources/secrets/namespaces/{SAVED}/notes.json".encode() in scene.archive("all")
    assert b"backups-of-a-claim" not in scene.archive("all")


def test_velero_and_the_store_leave_each_other_alone(scene):
    before = scene.stored()
    assert {key.split("/")[0] for key in before} == {"histories", "password.age", "store.json", "velero"}
    scene.velero("backup", "delete", "all", "--confirm")
    until(lambda: not scene.get("velero.io/v1", "Backup", THEIRS, "all"), 300, "the backup is deleted")
    assert "changed=0" in scene.world.succeed(*PROVISION, **scene.settings(secrets=True))
    assert before.keys() - scene.stored().keys() == {key for key in before if key.startswith("velero/neighbours/backups/all/")}


def test_the_restored_pod_runs(scene):
    assert scene.get("apps/v1", "Deployment", SAVED, "notes")["metadata"]["labels"]["velero.io/restore-name"] == "back"
    until(lambda: scene.get("apps/v1", "Deployment", SAVED, "notes")["status"].get("readyReplicas"), 300, "the chart's pod runs")


def test_without_the_option_the_schedules_go_and_the_backups_stay(scene):
    before = scene.stored()
    scene.world.succeed(*PROVISION)
    assert scene.world.find("velero.io/v1", "Schedule") == scene.world.find("velero.io/v1", "BackupStorageLocation") == []
    assert not scene.get("v1", "Secret", THEIRS, LOCATION)
    assert scene.get("apps/v1", "Deployment", THEIRS, "velero")
    assert scene.stored() == before

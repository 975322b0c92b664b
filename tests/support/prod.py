# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""An environment for whole playbooks: an API server, a stand-in for its registry, and a new checkout for each run."""

import json
import os
import shutil
from contextlib import contextmanager

import yaml
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci import names
from ansible_collections.slipway.platform.plugins.module_utils._images.signing.public import pem
from cryptography.hazmat.primitives.asymmetric import ec
from cryptography.hazmat.primitives.serialization import Encoding, NoEncryption, PrivateFormat
from support import actions, kube_api, tls
from support.playbooks import ansible_playbook
from support.registry import serve
from support.tree import CHECKOUT

GATEWAY = {"provider": "local", "gateway": {"name": "gateway", "namespace": "ingress"}, "namespace": "ingress", "pod_labels": {"a": "b"}, "ca_file": ""}


def ready(_api, _path, live):
    if live["kind"] == "Deployment":
        counts = dict.fromkeys(("replicas", "updatedReplicas", "readyReplicas", "availableReplicas"), live["spec"]["replicas"])
        live["status"] = {"observedGeneration": live["metadata"]["generation"], **counts}


class Prod:
    """A cluster and a registry. Each playbook runs in a new checkout."""

    def __init__(self, folder, kube, registry, host, ca_file):
        self.folder, self.kube, self.registry, self.host, self.ca_file = folder, kube, registry, host, str(ca_file)
        self.name, self.checkouts, self.resources = f"prod{os.getpid()}", 0, {}
        self.further_containers, self.settings = {}, {"slipway_backups": False}
        self.store = {"kubeconfig": str(kube.kubeconfig(folder)), "environment": self.name}
        kube.on_write = ready
        for person in ("ci", "ada", "bob"):
            key = ec.generate_private_key(ec.SECP256R1())
            (folder / f"{person}.key").write_bytes(key.private_bytes(Encoding.PEM, PrivateFormat.PKCS8, NoEncryption()))
            (folder / f"{person}.pub").write_text(pem(key.public_key()))
        (folder / "auth.json").write_text('{"auths": {}}')
        (folder / "auth.json").chmod(0o600)
        self.gates({})

    def gates(self, gates):
        keys = {person: f"{person}.pub" for person in ("ci", "ada", "bob")}
        policy = {"environment": self.name, "keys": keys, "versions": {"accept": ["rc"]}, "records": {"by": ["ci"]}, "gates": gates}
        (self.folder / "policy.yml").write_text(yaml.safe_dump(policy))

    def build(self, tag):
        return self.registry.add_manifest("shop", {"schemaVersion": 2, "mediaType": names.INDEX, "manifests": [], "annotations": {"of": tag}}, tag)

    def signer(self, person):
        return {"name": person, "key_file": str(self.folder / f"{person}.key")}

    def module(self, name, /, **options):
        done = actions.run(name, **options)
        assert not done.get("failed"), done["msg"]
        return done

    def waiting(self, **options):
        return self.module("promotion_waiting", store=self.store, namespace="shop", directory=str(self.folder / "cache"), **options)

    def ask(self, version, candidate, requester="mia", **options):
        """Plan and keep, as promote.yml does."""
        service = {"name": "shop", "source": f"{self.host}/shop:{candidate}", "destination": f"{self.host}/shop", "tags": [version]}
        here = {"name": self.name, "ledger": str(self.folder / "ledger.jsonl"), "kubeconfig": self.store["kubeconfig"], "namespace": "shop"}
        given = {"environment": self.name, "policy": str(self.folder / "policy.yml"), "services": [service], "environments": [here], "store": self.store}
        planned = self.module("promotion_plan", **given, requester=requester, save=str(self.folder / "plan.json"), ca_file=self.ca_file, **options)
        if not planned["stands"]:
            self.waiting(keep=str(self.folder / "plan.json"))
        return planned

    def checkout(self, **settings):
        self.checkouts += 1
        root = self.folder / f"checkout-{self.checkouts}"
        (root / "shop").mkdir(parents=True)
        containers = {"web": {"image": ".", "readinessProbe": {"exec": {"command": ["true"]}}}}
        containers |= self.further_containers
        score = {"apiVersion": "score.dev/v1b1", "metadata": {"name": "shop"}, "containers": containers, "resources": self.resources}
        (root / "shop/score.yaml").write_text(yaml.safe_dump(score))
        (root / "shop/Containerfile").write_text("FROM scratch\n")
        auth_file = shutil.copy(self.folder / "auth.json", root)
        variables = {
            **{"slipway_environment": self.name, "slipway_namespace": "shop", "slipway_domain": "localhost", "slipway_secrets": []},
            **{"slipway_services": [{"name": "shop", "source": "shop"}], "slipway_project_dir": str(root), "slipway_state_dir": str(root / "state")},
            **{"cluster_provider": "existing", "cluster_kubeconfig": self.store["kubeconfig"], "registry_provider": "existing", "registry_host": self.host},
            **{"registry_ca_file": self.ca_file, "registry_auth_file": auth_file, "registry_pull_secret_file": auth_file},
            **dict.fromkeys(("postgres_provider", "secrets_provider", "ingress_provider"), "local"),
            **self.settings,
            **{"promotion_policy": str(self.folder / "policy.yml"), "promotion_signer": self.signer("ci"), **settings},
        }
        (root / "hosts.yml").write_text(json.dumps({"all": {"hosts": {"localhost": {"ansible_connection": "local"}}, "vars": variables}}))
        return root

    def created(self):
        """Store the results that a first run of site.yml would have left."""
        registry = {"host": self.host, "ca_file": self.ca_file, "auth_file": "", "pull_secret_file": ""}
        results = {"registry": registry, "postgres": {"bindings": []}, "secrets": {"provider": "local", "delivered": []}, "ingress": GATEWAY}
        root = self.checkout()
        task = {"ansible.builtin.import_tasks": str(CHECKOUT / "playbooks/tasks/finalize/save_results.yml")}
        facts = {f"{role}_result": result for role, result in results.items()}
        play = {"hosts": "all", "gather_facts": False, "vars_files": [str(CHECKOUT / "playbooks/vars.yml")], "vars": {**facts, "slipway_results": list(facts)}}
        (root / "play.yml").write_text(json.dumps([{**play, "tasks": [task]}]))
        done = ansible_playbook("-i", root / "hosts.yml", root / "play.yml")
        assert done.returncode == 0, done.stdout

    def run(self, playbook, *arguments, ends, settings=None, **extra):
        root = self.checkout(**settings or {})
        # The machine has no such user, so Ansible would create the folder ~user1 beside the playbook.
        person = {"USER": f"user{self.checkouts}", "ANSIBLE_REMOTE_TMP": str(root / ".ansible")}
        done = ansible_playbook("-i", root / "hosts.yml", f"playbooks/{playbook}.yml", *arguments, extra=extra, environ=person)
        assert done.returncode == ends, done.stdout
        return done.stdout

    @contextmanager
    def untouched(self):
        """Nothing may be written meanwhile but the Lease and plans."""
        before, asked = self._objects(), len(self.registry.requests)
        yield
        after = self._objects()
        written = [path for path in {*before, *after} if before.get(path) != after.get(path)]
        assert not written, written
        assert {method for method, _ in self.registry.requests[asked:]} <= {"GET", "HEAD"}

    def _objects(self):
        return {path: live for path, live in self.kube.stored().items() if "/leases/" not in path and f"/slipway-{self.name}-plans-" not in path}


@contextmanager
def running_prod(tmp_path):
    with kube_api.running() as kube, serve() as registry, tls.front(registry.port, tmp_path) as (host, ca_file):
        yield Prod(tmp_path, kube, registry, host, ca_file)

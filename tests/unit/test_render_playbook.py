# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""playbooks/render.yml, as somebody runs it whose cluster pulls its state. There is no cluster here."""

from __future__ import annotations

import json
import re
import subprocess
import sys
from datetime import UTC, datetime
from pathlib import Path
from typing import Any

import pytest
from ansible.errors import AnsibleError
from ansible.template import trust_as_template
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.reference import Digest
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion import attestations, ledger
from ansible_collections.slipway.platform.plugins.module_utils._images.signing import dsse
from ansible_collections.slipway.platform.plugins.module_utils._images.signing.statement import PAYLOAD_TYPE, Statement, Subject, encode
from cryptography.hazmat.primitives import serialization
from support.environments import Environment as Inventory
from support.playbooks import ansible_playbook
from support.score import DELIVERED, GATEWAY, POSTGRES, REDIS
from support.signing import key
from support.tree import CHECKOUT, load_yaml

HOST = "127.0.0.1:1"  # render.yml asks the registry for rejections, and goes on without an answer
CI = key("ci")
TRUST = dsse.Trust({"ci": CI.public_key})


class Environment:
    """Stage, as provision.yml left it on this machine, and a clone of the repository that its cluster reads."""

    def __init__(self, folder: Path) -> None:
        self.folder, self.state, self.clone = folder, folder / "state", folder / "cluster-config"
        for made in (folder / "keys", self.state / "results", self.clone):
            made.mkdir(parents=True)
        for name in ("kubeconfig", "auth.json", "pull.json"):
            (folder / name).write_text('{"auths": {"registry.example.com": {"auth": "aHVzaC1odXNo"}}}')
        public = CI.public_key.public_bytes(serialization.Encoding.PEM, serialization.PublicFormat.SubjectPublicKeyInfo)
        (folder / "keys/ci.pub").write_bytes(public)
        (folder / "policy.yml").write_text("environment: stage\nkeys: {ci: keys/ci.pub}\nrecords: {by: [ci]}\ngates: {}\n")
        results = {"registry": {"host": HOST, "ca_file": "", "auth_file": "", "pull_secret_file": str(folder / "pull.json")}, "postgres": POSTGRES}
        results |= {"redis": REDIS, "secrets": {"provider": "local", "delivered": DELIVERED + POSTGRES["bindings"] + REDIS["bindings"]}, "ingress": GATEWAY}
        for role, result in results.items():
            (self.state / f"results/{role}_result.json").write_text(json.dumps({f"{role}_result": result}))
        (self.state / ".gitignore").write_text("*\n")
        self.git("init", "--quiet")

    def git(self, *arguments: str) -> str:
        who = ("-c", "user.name=test", "-c", "user.email=test@localhost")
        return subprocess.run(["git", "-C", self.clone, *who, *arguments], capture_output=True, text=True, check=True).stdout

    def commit(self) -> str:
        """Commit everything, and return the changed lines."""
        self.git("add", "--all")
        self.git("commit", "--quiet", "--message", "state")
        return self.git("show", "--unified=0", "--format=")

    def promote(self, **versions: str) -> None:
        for service, version in versions.items():
            digest = Digest.of(f"{service} {version}".encode())
            after = {"service": service, "version": version, "digest": str(digest), "reference": f"{HOST}/{service}@{digest}"}
            lines = ledger.verify(self.state / "ledger.jsonl", TRUST, "stage").records
            before = next((line.release for line in reversed(lines) if line.service == service), {})
            fields = {"environment": "stage", "plan": f"{service} {version}", "gates": [], "approvals": [], "before": before, "after": after}
            said = attestations.predicate("promoted", fields | {"from": None}, "ci", datetime.now(UTC))
            about = (Subject(service, digest),)
            envelope = dsse.envelope(PAYLOAD_TYPE, encode(Statement(attestations.predicate_type("promoted"), about, said)), CI)
            ledger.append(self.state / "ledger.jsonl", [envelope], TRUST, "stage")

    def render(self, *arguments: str, **given: Any) -> subprocess.CompletedProcess[str]:
        settings = {
            "slipway_environment": "stage",
            "slipway_namespace": "hello",
            "slipway_domain": "stage.example.com",
            "slipway_services": [{"name": name, "source": f"examples/{name}"} for name in ("hello", "herald")],
            "slipway_secrets": [],
            "slipway_project_dir": str(CHECKOUT),
            "slipway_state_dir": str(self.state),
            "slipway_backups": False,
            "cluster_provider": "existing",
            "cluster_kubeconfig": str(self.folder / "kubeconfig"),
            "registry_provider": "existing",
            "registry_host": HOST,
            "registry_auth_file": str(self.folder / "auth.json"),
            "registry_pull_secret_file": str(self.folder / "pull.json"),
            **dict.fromkeys(("postgres_provider", "redis_provider", "secrets_provider", "ingress_provider"), "local"),
            "promotion_policy": str(self.folder / "policy.yml"),
            "path": str(self.clone),
            "slipway_waivers": {"unverified_spec": ["hello", "herald"]},  # only the ledger is here
            "slipway_tree": {"controller": "argocd", "repository": "https://git.example.com/cluster-config", "project": "shop"},
        }
        wanted = {name: value for name, value in (settings | given).items() if value is not None}
        return ansible_playbook(CHECKOUT / "playbooks/render.yml", "-i", "localhost,", "-c", "local", *arguments, extra=wanted)


def changed(done: subprocess.CompletedProcess[str]) -> bool:
    assert done.returncode == 0, done.stdout
    return "changed=0 " not in done.stdout


def test_a_release_is_a_commit_with_what_it_changes(tmp_path: Path) -> None:
    stage = Environment(tmp_path)
    stage.promote(hello="v1.3.0", herald="v1.3.0")
    planned = stage.render("--check", "--diff")
    assert changed(planned)
    assert "+  name: hello-migrate-" in planned.stdout
    assert [path.name for path in stage.clone.iterdir()] == [".git"]
    assert changed(stage.render())
    stage.commit()
    assert not changed(stage.render())
    assert stage.git("status", "--porcelain") == ""
    assert "project: shop\n" in (stage.clone / "stage/argocd.yaml").read_text()
    assert "aHVzaC1odXNo" not in stage.git("grep", "--fixed-strings", "")

    stage.promote(hello="v1.4.0")
    shown = stage.render().stdout
    assert "commit --message 'stage: hello v1.4.0'" in shown
    before, after = (str(Digest.of(f"hello {version}".encode())) for version in ("v1.3.0", "v1.4.0"))
    lines = [line for line in stage.commit().splitlines() if re.match(r"[-+] ", line)]
    removed, added = ([line[1:].strip() for line in lines if line[0] == sign] for sign in "-+")
    assert len(removed) == len(added) == 7, "image and digest of Deployment and Job, version, hash, and the Job's name"
    removed, added = ([line for line in side if "manifests-hash" not in line] for side in (removed, added))
    assert [line.replace(before, after).replace("v1.3.0", "v1.4.0") for line in removed if "migrate" not in line] == [
        line for line in added if "migrate" not in line
    ]


def test_a_value_that_the_inventory_encrypts_is_not_written(tmp_path: Path) -> None:
    stage = Environment(tmp_path)
    stage.promote(hello="v1.3.0", herald="v1.3.0")
    (tmp_path / "password").write_text("pass")
    encrypt = [Path(sys.prefix, "bin/ansible-vault"), "encrypt_string", "--vault-password-file", tmp_path / "password", "--name", "token", "hush"]
    (tmp_path / "vault.yml").write_text(subprocess.run(encrypt, capture_output=True, text=True, check=True).stdout)
    services = [{"name": "hello", "source": "examples/hello", "variables": {"TOKEN": "{{ token }}"}}, {"name": "herald", "source": "examples/herald"}]
    (tmp_path / "services.yml").write_text(json.dumps({"slipway_services": services}))
    files = [argument for name in ("vault.yml", "services.yml") for argument in ("-e", f"@{tmp_path / name}")]
    done = stage.render(*files, "--vault-password-file", str(tmp_path / "password"), slipway_services=None)
    assert (done.returncode, "that the inventory encrypts in data.TOKEN" in done.stdout) == (2, True), done.stdout
    chart = {"name": "mail", "chart": "oci://example.org/mail", "version": "1.0.0", "values": {"relay": "{{ token }}"}}
    (tmp_path / "services.yml").write_text(json.dumps({"slipway_charts": [chart]}))
    tree = {"path": str(stage.clone), "controller": "flux", "charts": True}
    done = stage.render(*files, "--vault-password-file", str(tmp_path / "password"), slipway_tree=tree)
    assert (done.returncode, "the inventory encrypts in values.relay" in done.stdout) == (2, True), done.stdout
    assert [path.name for path in stage.clone.iterdir()] == [".git"]


def test_manifests_of_secrets_are_never_left_out() -> None:
    """Without its ExternalSecret, a controller would delete the Secret."""
    task = load_yaml(CHECKOUT / "playbooks/tasks/release.yml")[0]["block"][0]
    wanted = {name: trust_as_template(task["vars"][name]) for name in ("release_tree", "release_tree_objects")}
    delivered = {"provider": "aws", "delivered": []}
    assert Inventory("prod", secrets_result=delivered, **wanted).of("release_tree_objects") == []
    pulls = {**wanted, "slipway_tree": {"path": "config"}}
    assert Inventory("prod", secrets_result=delivered | {"objects": [{}]}, **pulls).of("release_tree_objects") == [{}]
    with pytest.raises(AnsibleError, match="deliver the secrets again first"):
        Inventory("prod", secrets_result=delivered, **pulls).of("release_tree_objects")


def test_without_a_record_of_a_service_nothing_is_written(tmp_path: Path) -> None:
    stage = Environment(tmp_path)
    stage.promote(hello="v1.3.0")
    done = stage.render()
    assert done.returncode == 2
    assert "herald was never released in stage" in done.stdout
    assert [path.name for path in stage.clone.iterdir()] == [".git"]


def test_a_promoted_image_gets_no_spec_of_the_checkout(tmp_path: Path) -> None:
    stage = Environment(tmp_path)
    stage.promote(hello="v1.3.0", herald="v1.3.0")
    done = stage.render(slipway_waivers={"unverified_spec": ["hello"]})
    assert (done.returncode, "has not kept the promoted score.yaml of herald" in done.stdout) == (2, True), done.stdout
    assert [path.name for path in stage.clone.iterdir()] == [".git"]


DERIVED = {
    "WHOLE": "{{ vault_licence }}",
    "THROUGH": "{{ licence }}",
    "ENCODED": "{{ vault_licence | b64encode }}",
    "JOINED": "{{ 'a' ~ vault_pin }}",
    "FIELD": "{{ (vault_json | from_json).inner }}",
    "BY_NAME": "{{ lookup('vars', 'vault_licence') | upper }}",
    "OF_HOST": "{{ hostvars.localhost.vault_licence | reverse }}",
    "BY_JOINED_NAME": "{{ lookup('vars', 'vault_' ~ kind) | title }}",
    "OF_HOST_JOINED": "{{ hostvars[inventory_hostname]['vault_' + kind] | b64encode }}",
    "OPTION": "{{ lookup('ini', 'first', section='keys', file=folder ~ '/keys.ini') }}",
    "OPTION_IN_TERM": "{{ lookup('ini', 'second section=keys file=' ~ folder ~ '/keys.ini') }}",
    "FILE": "{{ lookup('file', folder ~ '/licence.txt') }}",
    "TEMPLATE": "{{ lookup('template', folder ~ '/licence.j2') }}",
}


def test_nothing_that_is_made_of_an_encrypted_file_is_written(tmp_path: Path) -> None:
    stage = Environment(tmp_path)
    stage.promote(hello="v1.3.0", herald="v1.3.0")
    vault = {"vault_licence": "licence-4711", "vault_pin": 815, "vault_json": '{"inner": "deep"}', "vault_user": "hello"}
    plain = {"COLOUR": "{{ mixed.colour }}", "SIZE": "{{ 'large' }}"}
    hello = {"name": "hello", "source": "examples/hello", "variables": DERIVED | plain}
    variables = {
        "folder": str(tmp_path),
        "kind": "licence",
        "licence": "{{ vault_licence }}!",
        "mixed": {"colour": "blue", "pin": "{{ vault_pin }}"},
        "slipway_services": [hello, {"name": "herald", "source": "examples/herald"}],
    }
    texts = {"vault.yml": json.dumps(vault), "plain.yml": json.dumps(variables), "password": "pass"}
    texts |= {"licence.txt": "from-a-file\n", "licence.j2": "is {{ vault_licence }}"}
    texts["keys.ini"] = "[keys]\nfirst = key-one\nsecond = key-two\n"
    for name, text in texts.items():
        (tmp_path / name).write_text(text)
    password = ("--vault-password-file", str(tmp_path / "password"))
    encrypt = [Path(sys.prefix, "bin/ansible-vault"), "encrypt", *password, "vault.yml", "licence.txt", "keys.ini"]
    subprocess.run(encrypt, cwd=tmp_path, capture_output=True, check=True, stdin=subprocess.DEVNULL)
    files = [f"--extra-vars=@{tmp_path / name}" for name in ("vault.yml", "plain.yml")]
    done = stage.render(*files, *password, slipway_services=None)
    assert set(re.findall(r"inventory encrypts in (\S+?):", done.stdout)) == {f"data.{name}" for name in DERIVED}, done.stdout
    assert ("licence-4711" in done.stdout, [path.name for path in stage.clone.iterdir()]) == (False, [".git"])

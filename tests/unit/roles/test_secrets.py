# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The role secrets: its requests to AWS and its cluster objects, rendered by Ansible's own templating."""

from __future__ import annotations

import itertools
import json
from pathlib import Path
from typing import Any

import pytest
from support import kube_api, prod
from support.playbooks import HERE, ansible_playbook
from support.pod_security import violations
from support.roles import variable

ROLE = "arn:aws:iam::123456789012:role/slipway-prod-external-secrets"
POD = "/api/v1/namespaces/external-secrets/pods/first"
INPUTS: dict[str, Any] = {
    "secrets_provider": "aws",
    "secrets_prefix": "slipway/prod",
    "secrets_cluster": "slipway-prod",
    "secrets_wanted": [
        {"name": "tasks-session", "deliver": {"service": "tasks", "resource": "session", "namespace": "hello"}},
        {"name": "signing", "generate": {"key": {"length": 64}}, "deliver": {"service": "tasks", "namespace": "hello", "secret": "tasks-signing"}},
        {"name": "kept", "values": {"a": "b"}},
    ],
    "__secrets_account": {"account_id": "123456789012", "partition": "aws", "region": "eu-central-1"},
    "__secrets_iam": {"roles": {"slipway-prod-external-secrets": {"arn": ROLE}}},
    "__secrets_manager": {
        "referenced": {},
        "read_referenced": [],
        "shared": {},
        "secrets": [
            {"name": "slipway/prod/tasks-session", "version_id": "1d0e"},
            {"name": "slipway/prod/signing", "version_id": "(known after apply)"},
            {"name": "slipway/prod/kept", "version_id": ""},
        ],
    },
    "__secrets_bindings": {
        "kept": [],
        "deliveries": [{"service": "hello", "resource": "db", "namespace": "hello", "secret": "hello-db", "version": "572c", "action": "unchanged"}],
    },
}


def render(name: str, **inputs: Any) -> Any:
    return variable("secrets", name, **(INPUTS | inputs))


def objects(**inputs: Any) -> dict[tuple[str, str], dict[str, Any]]:
    found = itertools.chain(render("__secrets_operator_objects", **inputs), render("__secrets_delivery_objects", **inputs))
    return {(item["kind"], item["metadata"]["name"]): item for item in found}


def test_the_operator_meets_the_restricted_standard_and_its_namespace_enforces_it() -> None:
    made = objects()
    assert violations(made["Deployment", "external-secrets"]["spec"]["template"]["spec"]) == []
    assert made["Namespace", "external-secrets"]["metadata"]["labels"]["pod-security.kubernetes.io/enforce"] == "restricted"


def test_the_operator_writes_to_the_namespace_of_the_services_and_to_no_other() -> None:
    made = objects()
    assert "--namespace=hello" in made["Deployment", "external-secrets"]["spec"]["template"]["spec"]["containers"][0]["args"]
    assert made["Role", "external-secrets"]["metadata"]["namespace"] == made["RoleBinding", "external-secrets"]["metadata"]["namespace"] == "hello"
    assert not [kind for kind, _name in made if kind.startswith("Cluster")]
    assert "*" not in str(made["Role", "external-secrets"]["rules"])


def test_it_reads_what_is_the_environments_and_nothing_else() -> None:
    [role] = render("__secrets_roles")
    [read] = role["inline_policies"]["read"]["Statement"]
    assert (read["Action"], read["Resource"]) == ("secretsmanager:GetSecretValue", "arn:aws:secretsmanager:eu-central-1:123456789012:secret:slipway/prod/*")
    key = "arn:aws:kms:eu-central-1:123456789012:key/1"
    [role] = render("__secrets_roles", secrets_kms_key=key)
    _read, decrypt = role["inline_policies"]["read"]["Statement"]
    assert (decrypt["Action"], decrypt["Resource"]) == ("kms:Decrypt", key)
    assert decrypt["Condition"] == {"StringEquals": {"kms:ViaService": "secretsmanager.eu-central-1.amazonaws.com"}}


def test_an_image_that_nobody_can_change() -> None:
    def image(**inputs: Any) -> str:
        return str(objects(**inputs)["Deployment", "external-secrets"]["spec"]["template"]["spec"]["containers"][0]["image"])

    assert image(secrets_operator_version="v1.3.2") == "ghcr.io/external-secrets/external-secrets:v1.3.2"
    digest = "sha256:" + "0" * 64
    assert image(secrets_operator_version="v1.3.2", secrets_operator_digest=digest).endswith(f":v1.3.2@{digest}")
    assert image(__secrets_running={"digest": digest}).endswith(f"@{digest}")
    assert image(__secrets_running={"digest": "sha256:1"}, secrets_operator_digest=digest).endswith(f"@{digest}")
    assert render("secrets_operator_crd_dir").endswith(f"@{render('secrets_operator_version')}/config/crds/bases"), "one version of both"


def test_the_secrets_have_the_names_that_the_local_provider_gives_them() -> None:
    made = objects()
    assert sorted(name for kind, name in made if kind == "ExternalSecret") == ["tasks-session", "tasks-signing"]
    signing = made["ExternalSecret", "tasks-signing"]["spec"]
    assert signing["target"]["name"] == "tasks-signing"
    assert signing["dataFrom"] == [{"extract": {"key": "slipway/prod/signing"}}]
    assert signing["target"]["template"]["type"] == "Opaque"
    assert made["SecretStore", "secrets-manager"]["spec"] == {"provider": {"aws": {"service": "SecretsManager", "region": "eu-central-1"}}}


def test_a_new_version_is_another_specification() -> None:
    def template(version: str) -> Any:
        known = {"secrets": [{"name": f"slipway/prod/{name}", "version_id": version} for name in ("tasks-session", "signing", "kept")]}
        return objects(__secrets_manager={**known, "shared": {}, "referenced": {}})["ExternalSecret", "tasks-session"]["spec"]

    assert template("1d0e") != template("2f3a")
    assert template("2f3a")["target"]["template"]["metadata"]["annotations"] == {"slipway.platform/secret-version": "2f3a"}


def test_what_nobody_describes_is_generated_as_locally() -> None:
    session, signing, kept = render("__secrets_in_aws")
    assert (session["name"], session["generate"], session["values"]) == ("slipway/prod/tasks-session", {"value": {}}, {})
    assert signing["generate"] == {"key": {"length": 64}}
    assert (kept["generate"], kept["values"]) == ({}, {"a": "b"})


def test_the_result_is_that_of_the_local_provider() -> None:
    found = render("__secrets_result")
    assert found["names"] == ["tasks-session", "signing", "kept"]
    assert {each["kind"] for each in found["objects"]} == {"Role", "RoleBinding", "SecretStore", "ExternalSecret"}
    assert found["delivered"] == [
        {"service": "tasks", "resource": "session", "namespace": "hello", "secret": "tasks-session", "version": "1d0e"},
        {"service": "tasks", "resource": "", "namespace": "hello", "secret": "tasks-signing", "version": "known-after-apply"},
        {"service": "hello", "resource": "db", "namespace": "hello", "secret": "hello-db", "version": "572c"},
    ]


@pytest.mark.parametrize("name", ["no", "null", "123", "1e3", "0x1f"])
def test_a_name_stays_a_text(name: str) -> None:
    wanted = [{"name": "kept", "deliver": {"service": name, "resource": name, "namespace": name, "secret": name}}]
    *_, made = render("__secrets_delivery_objects", secrets_wanted=wanted)
    labels = made["spec"]["target"]["template"]["metadata"]["labels"]
    assert [*made["metadata"].values(), labels["slipway.platform/service"], labels["slipway.platform/resource"]] == [name] * 4


def test_items_with_the_same_id_read_one_secret() -> None:
    deliveries = [{"service": name, "resource": "key", "namespace": "hello", "secret": f"{name}-key"} for name in ("shop", "stock")]
    wanted = [{"name": "shop-key", "id": "signing", "deliver": each} for each in deliveries]
    asked = render("__secrets_names_in_aws", secrets_wanted=wanted)
    assert asked == [{"name": f"slipway/prod/{name}-key", "id": "slipway/prod/signing"} for name in ("shop", "stock")]
    answer = {"secrets": [{"name": "slipway/prod/shop-key", "version_id": "1"}], "shared": {"slipway/prod/stock-key": "slipway/prod/shop-key"}}
    made = objects(secrets_wanted=wanted, __secrets_manager={**answer, "referenced": {}})
    assert made["ExternalSecret", "stock-key"]["spec"]["dataFrom"] == [{"extract": {"key": "slipway/prod/shop-key"}}]


def test_a_secret_of_others_is_delivered_and_never_created() -> None:
    delivery = {"service": "shop", "resource": "pay", "namespace": "hello", "secret": "shop-pay"}
    wanted = [{"name": "shop-pay", "existing": True, "source": {"secret": "pay/keys", "key": "no"}, "deliver": delivery}]
    answer = {"secrets": [], "shared": {}, "referenced": {"shop-pay": "7"}}
    spec = objects(secrets_wanted=wanted, __secrets_manager=answer)["ExternalSecret", "shop-pay"]["spec"]
    assert spec["data"] == [{"secretKey": "value", "remoteRef": {"key": "pay/keys", "property": "no"}}]
    assert spec["target"]["template"]["metadata"]["annotations"] == {"slipway.platform/secret-version": "7"}
    assert render("__secrets_in_aws", secrets_wanted=wanted) == []


def test_the_first_run_pins_the_operator_and_the_second_changes_nothing(tmp_path: Path) -> None:
    pulled = "ghcr.io/external-secrets/external-secrets@sha256:" + "1" * 64

    def start_a_pod(api: kube_api.KubeApi, path: str, live: dict[str, Any]) -> None:
        prod.ready(api, path, live)
        if live["kind"] == "Deployment" and POD not in api.objects:
            template = live["spec"]["template"]
            metadata = template["metadata"] | {"name": "first", "namespace": "external-secrets"}
            status = {"containerStatuses": [{"name": "external-secrets", "imageID": pulled}]}
            api.objects[POD] = {"apiVersion": "v1", "kind": "Pod", "metadata": metadata, "spec": template["spec"]}
            api.objects[POD]["status"] = status

    definition = kube_api.definition("external-secrets.io", "SecretStore", "secretstores", namespaced=True)
    (tmp_path / "external-secrets.io_secretstores.yaml").write_text(json.dumps(definition))
    task = {"ansible.builtin.include_role": {"name": "slipway.platform.secrets", "tasks_from": "aws/operator.yml"}}
    (tmp_path / "play.yml").write_text(json.dumps([{"hosts": "all", "gather_facts": False, "tasks": [task]}]))
    with kube_api.running() as api:
        api.put("/api/v1/namespaces/hello", {"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": "hello"}})
        api.on_write = start_a_pod
        given = {"secrets_kubeconfig": str(api.kubeconfig(tmp_path)), "secrets_operator_crd_dir": str(tmp_path)}
        first, second = (ansible_playbook(*HERE, tmp_path / "play.yml", extra=INPUTS | given) for _ in range(2))
        assert (first.returncode, "changed=0" in second.stdout) == (0, True), first.stdout + second.stdout
        deployment = api.objects["/apis/apps/v1/namespaces/external-secrets/deployments/external-secrets"]
    [container] = deployment["spec"]["template"]["spec"]["containers"]
    assert container["image"].partition("@")[2] == pulled.partition("@")[2]

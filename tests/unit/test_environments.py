# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The inventories, and environments that share a cluster and an account: no two things of dev and stage have one name, unless both say the same of it."""

from __future__ import annotations

import json
import re
import shutil
from functools import cache
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._data.servers.manifests import manifests
from ansible_collections.slipway.platform.plugins.module_utils._data.servers.model import Instance
from ansible_collections.slipway.platform.plugins.module_utils._data.servers.task import describe
from ansible_collections.slipway.platform.plugins.module_utils._data.servers.types import SERVERS
from support.actions import run
from support.environments import Environment
from support.playbooks import ansible_playbook
from support.roles import trusted, variable
from support.runs import PlaybookRun
from support.tree import CHECKOUT, load_yaml

INVENTORIES = CHECKOUT / "inventories"
SHARING = ("dev", "stage")
Things = dict[tuple[str, ...], Any]
"""The description of each object, by kind, namespace and name."""


@cache
def environment(name: str) -> Environment:
    """As in a run in which every role has done its work, with a secret beside what the services have."""
    first = Environment(name)
    services, namespace, domain = (first.of(f"slipway_{key}") for key in ("services", "namespace", "domain"))
    score = run("score_info", services=services, project_dir=str(CHECKOUT), namespace=namespace, domain=domain)
    bindings = {kind: [_binding(each, kind) for each in score["resources"][kind]] for kind in ("postgres", *SERVERS)}
    network = {
        "vpc": {"id": "vpc-1", "cidr": first.of("eks_cidr")},
        "subnets": {
            "private": {"a": "subnet-1", "b": "subnet-2"},
            "isolated": {each: {"ids": {"a": f"subnet-{each}"}, "cidrs": [f"range of {each}"]} for each in first.of("eks_isolated_subnets | default([])")},
        },
        "security_group": "sg-1",
    }
    return Environment(
        name,
        slipway_secrets=[{"name": "mail", "deliver": {"service": "hello", "namespace": namespace}}],
        __slipway_score=score,
        eks_result=network | {"kubeconfig": "kubeconfig"},
        registry_result={"host": "registry.example", "ca_file": "", "auth_file": "", "pull_secret_file": ""},
        postgres_result={"bindings": bindings["postgres"]},
        **{f"{kind}_result": {"bindings": bindings[kind]} for kind in SERVERS},
    )


def _binding(item: dict[str, str], kind: str) -> dict[str, str]:
    return {**item, "secret": f"{item['service']}-{item['resource']}", "type": kind, "version": "1"}


def _servers(environment: Environment, kind: str) -> tuple[list[dict[str, Any]], list[dict[str, str]]]:
    """The objects of a role that runs a server for each resource, and the secrets that it delivers to them. Each environment has one of each type."""
    image = {"images": {name: {"reference": name} for name in SERVERS[kind]}}
    said = environment.task(kind, "resource_server", **{f"__{kind}_image": image})
    described, instance = describe(said), Instance("hello", "server", environment.of("slipway_namespace"))
    copy = described.delivery(instance)
    return manifests(described, {instance: "1"}, {instance: instance}), [{"namespace": copy.namespace, "secret": copy.secret}]


@cache
def in_cluster(environment: Environment) -> Things:
    """The objects of roles that an environment on AWS has, each with the set that it is of."""
    ingress = {"__ingress_acm": {"arn": "arn:certificate"}}
    image = {"images": {"postgres-client": {"reference": "postgres-client"}}}
    servers = [_servers(environment, kind) for kind in SERVERS]
    secrets = {
        "__secrets_account": {"account_id": "111122223333", "partition": "aws", "region": "eu-central-1"},
        "__secrets_manager": {
            "shared": {},
            "referenced": {},
            "read_referenced": [],
            "secrets": [{"name": each["name"], "version_id": "1"} for each in environment.role("secrets", "__secrets_in_aws")],
        },
        "__secrets_iam": {"roles": {environment.role("secrets", "__secrets_role"): {"arn": "arn:role"}}},
    }
    postgres = {"__postgres_image": image, "__postgres_instance": {"endpoint": "database.example"}}
    made = [
        *environment.role("ingress", "__ingress_aws_class_objects"),
        *environment.role("ingress", "__ingress_aws_objects", **ingress),
        *environment.role("postgres", "__postgres_client_objects", **postgres),
        *(each for objects, _ in servers for each in objects),
        *environment.role("secrets", "__secrets_operator_objects", **secrets),
        *environment.role("secrets", "__secrets_delivery_objects", **secrets),
    ]
    found: Things = {(each["kind"], each["metadata"].get("namespace", ""), each["metadata"]["name"]): each for each in made}
    for role in ("postgres", *SERVERS):
        for item in environment.role("secrets", "secrets_deliveries"):
            found["secret of the store", environment.inputs(role)[f"{role}_store_namespace"], item["secret"]] = environment.name
    for item in (*(each for _, copies in servers for each in copies), *environment.role("secrets", "__secrets_binding_deliveries")):
        found["Secret", item["namespace"], item["secret"]] = environment.name
    return found | {("release", environment.of("slipway_namespace"), environment.of("slipway_namespace")): environment.name}


@cache
def in_account(environment: Environment) -> Things:
    """Return the AWS resources that roles create. A name that belongs to one environment is described by it alone."""
    name = environment.name
    tags = environment.of("slipway.registry_tags")
    found: Things = {("repository", each["name"]): (each, tags) for each in environment.role("registry", "__registry_repositories")}
    eks = {key: value for key, value in environment.inputs("eks").items() if key not in ("eks_kubeconfig", "eks_result")}
    found["roles of pods", eks.pop("eks_pod_roles")["namespace"]] = name
    found["cluster", eks["eks_name"]] = eks
    postgres = environment.of("slipway.rds_name")
    found |= {(kind, f"{postgres}{rest}"): name for kind, rest in (("instance", ""), ("security group", "-database"), ("key", "-database"))}
    found |= {("log group", each["name"]): name for each in environment.role("postgres", "__postgres_log_groups", postgres_name=postgres)}
    found |= {("secret", each["name"]): name for each in environment.role("secrets", "__secrets_in_aws")}
    found["role", environment.role("secrets", "__secrets_role")] = name
    found["pod identity", environment.inputs("secrets")["secrets_operator_namespace"]] = name
    return found | {("record", host): name for host in environment.inputs("ingress")["ingress_hostnames"]}


@pytest.mark.slow
@pytest.mark.parametrize("look", [in_cluster, in_account], ids=["in the cluster", "in the account"])
def test_two_environments_have_no_thing_in_common_of_which_they_say_different_things(look: Any) -> None:
    dev, stage = (look(environment(name)) for name in SHARING)
    assert len(dev) > 12
    different = {name: (dev[name], stage[name]) for name in dev.keys() & stage.keys() if dev[name] != stage[name]}
    assert not different, f"dev and stage take these from each other: {sorted(different)}"


def test_what_they_share_is_the_cluster_the_images_and_definitions() -> None:
    dev, stage = ({**in_cluster(environment(name)), **in_account(environment(name))} for name in SHARING)
    assert {name[0] for name in dev.keys() & stage.keys()} == {"cluster", "repository", "GatewayClass"}


@pytest.mark.slow
def test_everything_of_one_environment_says_so_in_its_tags_and_what_is_shared_says_of_whom() -> None:
    for name in SHARING:
        tags = {role: environment(name).inputs(role)[f"{role}_tags"] for role in ("postgres", "secrets", "ingress")}
        assert {role: each["slipway:environment"] for role, each in tags.items()} == dict.fromkeys(tags, name)
        assert environment(name).inputs("registry")["registry_tags"]["slipway:environment"] == "nonprod"
        assert environment(name).role("eks", "__eks_tags")["slipway:environment"] == "nonprod"


def test_one_variable_gives_each_a_cluster_of_its_own() -> None:
    for name in SHARING:
        alone = Environment(name, aws_cluster_environment=name)
        assert alone.of("eks_name") == f"slipway-{name}"
        assert alone.of("slipway.namespaces") == Environment("prod").of("slipway.namespaces")
        assert alone.of("slipway.namespaces.ingress") == "ingress"
        assert alone.of("slipway.registry_tags")["slipway:environment"] == "nonprod", "the account has one registry all the same"


@pytest.mark.parametrize("name", ["local", "prod"])
def test_an_environment_with_a_cluster_of_its_own_has_the_roles_own_names(name: str) -> None:
    names = {**Environment(name).of("slipway.namespaces")}
    assert names == {
        "backup": variable("backup", "backup_namespace"),
        "charts": variable("charts", "charts_namespace"),
        "observability": variable("observability", "observability_namespace"),
        "ingress": variable("ingress", "ingress_namespace"),
        "postgres": variable("postgres", "postgres_namespace"),
        **{kind: variable(kind, f"{kind}_namespace") for kind in SERVERS},
        "operator": variable("secrets", "secrets_operator_namespace"),
        "store": variable("secrets", "secrets_store_namespace"),
    }


def test_nobody_of_one_environment_is_let_to_the_pods_of_another() -> None:
    """Whatever a policy lets in or out by namespace is of the environment itself, or the cluster's own."""
    for name in SHARING:
        own = {environment(name).of("slipway_namespace"), *environment(name).of("slipway.namespaces").values(), "kube-system", "observability"}
        policies = [each for (kind, *_), each in in_cluster(environment(name)).items() if kind == "NetworkPolicy"]
        named = set(re.findall('kubernetes[.]io/metadata[.]name": "([a-z-]+)', json.dumps(policies)))
        assert policies
        assert named <= own
        closed = {each["metadata"]["namespace"] for each in policies if each["spec"]["podSelector"] == {}}
        spaces = environment(name).of("slipway.namespaces")
        assert closed == {spaces[each] for each in ("postgres", *SERVERS, "operator")}


@pytest.mark.slow
def test_nobody_of_one_environment_is_let_to_the_database_of_another() -> None:
    for name in SHARING:
        network = environment(name).inputs("postgres")["postgres_network"]
        assert (network["subnets"], network["cidrs"]) == ([f"subnet-{name}"], [f"range of {name}"])
        client = in_cluster(environment(name))["NetworkPolicy", f"postgres-{name}", "postgres-client"]
        assert client["spec"]["egress"][-1]["to"] == [{"ipBlock": {"cidr": f"range of {name}"}}]
    assert environment("prod").inputs("postgres")["postgres_network"]["cidrs"] == [environment("prod").of("eks_cidr")]


# --- where a value stands


@pytest.mark.parametrize("file", ["observability", "provision/observability_cluster", "provision/observability_stack"])
def test_no_default_of_the_role_hides_a_derived_setting(file: str) -> None:
    [task] = [each for each in load_yaml(CHECKOUT / f"playbooks/tasks/{file}.yml") if any(key.endswith("_role") for key in each)]
    assert {"observability_provider", "observability_profile", "observability_namespace"} <= set(task["vars"])


def test_a_name_stands_in_one_place() -> None:
    for name in SHARING:
        own = load_yaml(INVENTORIES / name / "group_vars/all.yml")
        link = INVENTORIES / name / "group_vars/nonprod.yml"
        assert link.resolve() == INVENTORIES / "nonprod.yml"
        assert not own.keys() & load_yaml(link).keys(), "the group's would win"


def test_dev_and_stage_say_the_same_things_and_no_more_than_roles_take() -> None:
    dev, stage, prod = (load_yaml(INVENTORIES / name / "group_vars/all.yml") for name in (*SHARING, "prod"))
    assert dev.keys() == stage.keys()
    assert dev.keys() <= prod.keys()
    known = {option for path in CHECKOUT.glob("roles/*/meta/argument_specs.yml") for option in load_yaml(path)["argument_specs"]["main"]["options"]}
    said = {*dev, *load_yaml(INVENTORIES / "nonprod.yml")}
    prefixes = tuple(f"{path.name}_" for path in CHECKOUT.glob("roles/*"))
    assert not {name for name in said if name.startswith(prefixes) and not name.endswith("_provider")} - known


@pytest.mark.parametrize("name", ["dev", "stage", "prod"])
def test_nothing_is_wrong_with_what_is_there(name: str) -> None:
    here = environment(name)
    assert here.of("lookup('slipway.platform.first_check', roles=slipway.roles).problems") == []
    assert here.of("slipway.missing") == {}
    policy = INVENTORIES / name / "policy.yml"
    assert not policy.exists() or load_yaml(policy)["environment"] == name


@pytest.mark.parametrize(
    ("given", "sentence"),
    [
        ({"aws_account_id": 12345}, "aws_account_id is 12345: an account ID has 12 digits; write it in quotes"),
        ({"aws_region": "eu-central"}, "aws_region is eu-central, which is not a region"),
        ({"eks_zones": ["eu-central-1a", "us-east-1b"]}, "eks_zones[1] is not in aws_region: write the region and a letter"),
        ({"eks_zones": ["eu-central-1a"]}, "eks_zones: EKS needs two zones"),
        ({"slipway_domain": "dev.example.org"}, "slipway_domain is dev.example.org, which is not in the zone dev.example.com"),
        ({"slipway_domain": "xdev.example.com"}, "slipway_domain is xdev.example.com, which is not in the zone dev.example.com"),
        ({"ingress_aws": {"scheme": "internal"}}, "ingress_aws.zone: set it to the hosted zone of dev.example.com in Route 53"),
        ({"slipway_namespace": "hello"}, "slipway_namespace is hello, and other environments are on this cluster"),
        ({"ingress_provider": "local"}, "ingress_provider is local, and other environments are on this cluster"),
        ({"aws_tags": ["team"]}, "aws_tags is ['team']: write a mapping of names to values"),
    ],
)
def test_what_can_not_be_is_told(given: dict[str, Any], sentence: str) -> None:
    [mistake] = PlaybookRun("site", "dev", **given).option("preflight", "problems")
    assert mistake["message"].startswith(sentence)


@pytest.mark.parametrize(
    ("steps", "known"),
    [(None, True), ("begin", True), ("switch,end", True), ("end,switch", False), ("begin,begin", False), ("", False), ("start", False)],
)
def test_steps_of_a_rotation_are_taken_in_their_order(steps: str | None, known: bool) -> None:
    [play] = load_yaml(CHECKOUT / "playbooks/rotate_authority.yml")
    [check] = [task["ansible.builtin.assert"] for task in play["pre_tasks"] if task["name"] == "Check the steps"]
    given = trusted(play["vars"]) | ({} if steps is None else {"steps": steps})
    assert Environment("local", **given).of(check["that"]) is known


def test_domains_below_the_zone_and_without_one_are_fine() -> None:
    for given in ({"slipway_domain": "shop.dev.example.com"}, {"ingress_aws": {"zone_id": "Z1"}}, {"ingress_aws": {"zone": "dev.example.com."}}):
        assert PlaybookRun("site", "dev", **given).option("preflight", "problems") == [], given


# --- as a person types it


def typed(*argv: str, **environ: str) -> str:
    """Run a command that must fail without a change, and return its output as one line."""
    done = ansible_playbook(*argv, environ=environ)
    assert done.returncode != 0
    assert "changed=1" not in done.stdout
    return " ".join(done.stdout.split())


def _has_hosts(content: Any) -> bool:
    """Not variables, no playbook that only imports others, which says what they say, and none that only needs this machine."""
    return isinstance(content, list) and any(play.get("hosts", "localhost") != "localhost" for play in content)


PLAYBOOKS = sorted(f"playbooks/{path.name}" for path in (CHECKOUT / "playbooks").glob("*.yml") if _has_hosts(load_yaml(path)))


@pytest.mark.parametrize("playbook", PLAYBOOKS)
def test_who_names_no_environment_is_told_to(playbook: str) -> None:
    assert "no environment selected: pass one from inventories/, such as -i local" in typed(playbook)


def test_a_misspelt_environment_is_no_other() -> None:
    assert "Completely failed to parse inventory source" in typed("site.yml", "-i", "prd")


def test_a_missing_setting_and_a_misspelt_provider_are_told_together() -> None:
    said = typed("site.yml", "-i", "dev", "-e", "slipway_domain=", "-e", "cluster_provider=ekss")
    assert "slipway_domain is not set: set it in inventories/dev/group_vars/all.yml" in said
    assert "cluster_provider is ekss: write kind or eks or existing" in said


def test_an_empty_setting_is_reported_at_the_line_that_overrides_the_others(tmp_path: Path) -> None:
    inventory = shutil.copytree(CHECKOUT / "inventories/local", tmp_path / "local")
    (inventory / "host_vars").mkdir(exist_ok=True)
    (inventory / "host_vars/localhost.yml").write_text('---\nslipway_domain: ""\n')
    arguments = ("-i", str(inventory), "-e", f"slipway_state_dir={tmp_path}/state")
    assert "host_vars/localhost.yml:2:1: slipway_domain is not set: write its value in that line" in typed("site.yml", *arguments, "--check")
    assert "the inventory has no value for slipway_domain; to see where, run:" in typed("playbooks/status.yml", *arguments)


def test_what_a_provider_needs_is_asked_for_before_aws_is() -> None:
    said = typed("site.yml", "-i", "stage", "-e", "aws_account_id=", "-e", "ingress_aws=")
    assert "aws_account_id is not set" in said
    assert "ingress_aws is not set" in said
    assert "GetCallerIdentity" not in said


def test_who_signs_with_half_a_key_signs_nothing(tmp_path: Path) -> None:
    said = typed("playbooks/approve.yml", "-i", "dev", "-e", f"slipway_state_dir={tmp_path}", "-e", "plan=plan.json", "-e", "signer=ada")
    assert "say where the key of ada is: -e key=<file>" in said


@pytest.mark.parametrize(
    ("variables", "advice"),
    [([], "[ERROR]: say who signs: add --signer <name>"), (["-e", "signer=ada", "-e", "key=ada.key"], "has no registry yet")],
    ids=["no signer", "no registry"],
)
def test_a_rejection_that_cannot_be_signed_says_what_is_missing(tmp_path: Path, variables: list[str], advice: str) -> None:
    rejection = ("-e", f"slipway_state_dir={tmp_path}", "-e", "image=v1.4.0", "-e", "reason=slow", "--check")
    assert advice in typed("playbooks/reject.yml", "-i", "local", *rejection, *variables, SLIPWAY_OUTPUT="short")


def test_an_encrypted_variable_asks_for_the_password(tmp_path: Path) -> None:
    (tmp_path / "encrypted.yml").write_text("slipway_state_dir: !vault |\n  $ANSIBLE_VAULT;1.1;AES256\n  3031\n")
    said = typed("playbooks/status.yml", "-i", "local", "-e", f"@{tmp_path}/encrypted.yml", SLIPWAY_OUTPUT="short")
    assert "next: set ANSIBLE_VAULT_PASSWORD_FILE" in said


def test_the_status_without_credentials_is_unknown_and_advises_no_release(tmp_path: Path) -> None:
    told = typed("playbooks/status.yml", "-i", "dev", "-e", f"slipway_state_dir={tmp_path}")
    assert "the results of dev can't be read from its cluster" in told.replace("''", "'")
    assert ("site.yml" in told, "dev deploy" in told) == (False, False)


@pytest.mark.parametrize(("promoted", "signed"), [("registry.example/prod", "registry.example"), ("other.example/prod", "other.example/prod")])
def test_a_rollout_signs_built_images_as_well_as_promoted_ones(promoted: str, signed: str) -> None:
    [play] = load_yaml(CHECKOUT / "playbooks/rollout.yml")
    [steps] = [inner for task in play["tasks"] for inner in task.get("block", [task]) if "ansible.builtin.include_role" in inner]
    known = play["vars"] | steps["vars"]
    local = Environment("local", **trusted(known), promotion_to=promoted, registry_result={"host": "registry.example"})
    assert local.of("release_registry.host") == signed

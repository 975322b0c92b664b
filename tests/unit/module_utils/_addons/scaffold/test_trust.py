# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Every job of a new project's pipelines against every trust policy, key and role of Vault."""

from __future__ import annotations

import json
import random
import re
from dataclasses import dataclass, replace
from fnmatch import fnmatchcase

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._addons.scaffold import jobs, trust
from ansible_collections.slipway.platform.plugins.module_utils._addons.scaffold.task import project
from ansible_collections.slipway.platform.plugins.module_utils._base import documented
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._base.hints import Started
from support.tree import CHECKOUT, load_yaml

from simulator.rehearsal import role
from simulator.world.eso.policy import Ask, verdict

HOSTS = {"github": "token.actions.githubusercontent.com", "gitlab": "gitlab.com"}
ENVIRONMENTS = ("dev", "stage", "prod")
NOTHING = dict.fromkeys(documented.options("project"), "")
# The owner has the name of the sample service, which a new project replaces everywhere else.
GIVEN = {"owner": "hello", "repository": "my-shop", "owner_id": "12", "repository_id": "34"}
IAM, ROLES = CHECKOUT / "inventories/iam", "arn:aws:iam::111122223333:role/"
BOUNDARY = json.loads((IAM / "boundary/boundary.json").read_text())
PIPELINES = CHECKOUT / "examples/project"


def written(folder, **given):
    """Return the files of a new project by their paths."""
    result = project({**NOTHING, "path": "shop", **given}, True, lambda _: None, Started(folder, CHECKOUT, ()))
    return {each["after_header"]: each["after"] for each in result.diff}


@pytest.fixture(scope="module")
def named(tmp_path_factory):
    return written(tmp_path_factory.mktemp("named"), **GIVEN)


@dataclass(frozen=True)
class Token:
    """``environment``: the one that the job's command names. ``audiences``: for AWS and for Vault."""

    forge: str
    job: str
    environment: str
    claims: dict
    audiences: tuple

    def but(self, **claims):
        return replace(self, claims=self.claims | claims)


def listed(value):
    return [value] if isinstance(value, str) else value


def of_github():
    for file in sorted((PIPELINES / ".github/workflows").iterdir()):
        workflow = load_yaml(file)
        for name, job in workflow["jobs"].items():
            if job.get("permissions", workflow["permissions"]).get("id-token") != "write":
                continue
            [word] = re.findall(r"scripts/deliver (\S+)", " ".join(step.get("run", "") for step in job["steps"]))
            matrix = job.get("strategy", {}).get("matrix", {}).get("environment")
            place = job["environment"]["name"] if isinstance(job["environment"], dict) else job["environment"]
            for each in [word] if word in ENVIRONMENTS else matrix if isinstance(matrix, list) else ENVIRONMENTS:
                claims = {"ref": "refs/heads/main"}
                claims["job_workflow_ref"] = f"hello/my-shop/.github/workflows/{file.name}@refs/heads/main"
                for repository in ("hello/my-shop", "hello@12/my-shop@34"):
                    subject = f"repo:{repository}:environment:" + re.sub(r"\$\{\{.*?}}", each, place)
                    audiences = ("sts.amazonaws.com", f"slipway-vault-{each}")
                    yield Token("github", name, each, {**claims, "sub": subject}, audiences)


def extended(pipeline, name):
    parents = pipeline[name].get("extends", [])
    found = {}
    for each in listed(parents):
        found |= extended(pipeline, each)
    return found | pipeline[name]


def of_gitlab():
    pipeline = load_yaml(PIPELINES / ".gitlab-ci.yml")
    for name in (each for each in pipeline if each[0] != "." and each not in ("stages", "variables")):
        job = extended(pipeline, name)
        if "id_tokens" not in job:
            continue
        [rule] = job["rules"]
        [source] = re.findall(r'SOURCE == "(\w+)" && \$CI_COMMIT_BRANCH == \$CI_DEFAULT_BRANCH', rule["if"])
        claims = {"sub": "project_path:hello/my-shop:ref_type:branch:ref:main", "ref_protected": "true"}
        value = (job["parallel"]["matrix"][0] if "parallel" in job else job["variables"])["ENVIRONMENT"]
        for each in listed(value):
            word = job["script"].split()[1].replace('"$ENVIRONMENT"', each)
            tokens = (job["id_tokens"][key] for key in ("ID_TOKEN", "VAULT_ID_TOKEN"))
            audiences = (token["aud"].replace("$ENVIRONMENT", each) for token in tokens)
            yield Token("gitlab", name, word, {**claims, "pipeline_source": source}, tuple(audiences))


TOKENS = [*of_github(), *of_gitlab()]


def admitted(files, token):
    """Return the environments whose role a token gets on AWS, and in Vault."""
    claims = {**token.claims, "aud": token.audiences[0]}
    context = {f"{HOSTS[token.forge]}:{key}": value for key, value in claims.items()}
    on_aws, in_vault = set(), set()
    for name in ENVIRONMENTS:
        statements = json.loads(files[f"inventories/iam/{name}/trust-{token.forge}.json"])["Statement"]
        policy = {"Statement": [{**each, "Principal": "*"} for each in statements]}
        on_aws |= {name} if verdict([policy], Ask("sts:AssumeRoleWithWebIdentity", "", context=context)) else set()
        vault = json.loads(files[f"inventories/vault/{name}-{token.forge}.json"])
        bound = {key: listed(value) for key, value in vault["bound_claims"].items()}
        if token.audiences[1] in vault["bound_audiences"] and all(token.claims.get(key) in bound[key] for key in bound):
            in_vault |= {each.removeprefix("slipway-") for each in vault["token_policies"]}
    return on_aws, in_vault


def may(environment, action, resource="*", **context):
    """Tell whether an environment's role may do something, by its policies and its boundary."""
    files = [*CHECKOUT.glob(role.FILES), IAM / environment / "keys.json"]
    # A key has one alias here, so any of its aliases is that one.
    own = [file.read_text().replace("ForAnyValue:", "") for file in files]
    ask = asked(f"slipway-deliver-{environment}", action, resource, **context)
    return verdict(own, ask) == verdict([BOUNDARY], ask) == "Allow"


def asked(caller, action, resource="*", **context):
    keys = {key.replace("_", ":"): value for key, value in context.items()}
    return Ask(action, resource, context={"aws:principalarn": ROLES + caller, **keys})


@pytest.mark.parametrize("forge", HOSTS)
def test_only_the_listed_jobs_have_a_token_and_the_build_has_none(forge):
    assert {each.job for each in TOKENS if each.forge == forge} == set(jobs.JOBS)
    assert "build" not in jobs.JOBS


def test_each_job_gets_the_role_and_the_keys_of_its_environment_and_no_other(named):
    keys = {"dev": {"ci", "dev"}, "stage": {"stage"}, "prod": {"prod"}}
    aliases = ("ci", *ENVIRONMENTS, "alice", "dev2")
    for name, own in keys.items():
        assert {key for key in aliases if may(name, "kms:Sign", kms_resourcealiases=f"alias/slipway-{key}")} == own
    for token in TOKENS:
        assert admitted(named, token) == ({token.environment}, {token.environment}), token


def test_the_same_jobs_get_nothing_from_another_ref_workflow_or_repository(named):
    others = {
        "refs/heads/main": ("refs/heads/main2", "refs/heads/feature", "refs/pull/7/merge", "refs/tags/v1.4.0"),
        "branch:ref:main": ("branch:ref:main2", "tag:ref:main", "tag:ref:v1.4.0", "tag:ref:v1.4.0-rc.1"),
        "deliver.yml": ("tag.yml", "deliver.yml.yml"),
        "hello/my-shop:": ("hello/my-shop2:", "xhello/my-shop:", "hello/my-shop/fork:"),
        "hello@12/my-shop@34": ("hello@13/my-shop@34", "hello@12/my-shop@35"),
        "true": ("false",),
    }
    for token in TOKENS:
        changed = [
            token.but(**{key: value.replace(old, new)})
            for key, value in token.claims.items()
            for old in others
            for new in (others[old] if old in value else ())
        ]
        for each in (*changed, replace(token, audiences=("other", "other"))):
            assert admitted(named, each) == (set(), set()), each


def test_placeholders_match_nobody(tmp_path):
    files = written(tmp_path)
    assert all(admitted(files, token) == (set(), set()) for token in TOKENS)
    assert not [path for path, text in files.items() if fnmatchcase(path, "*/trust-*") and "*" in text]


def test_each_policy_names_the_account_of_its_inventory_and_fits_into_iam(tmp_path):
    longest = written(tmp_path, owner="o" * 100, repository="r" * 100, owner_id="9" * 19, repository_id="9" * 19)
    for name in ENVIRONMENTS:
        inventory = longest[f"inventories/{'prod/group_vars/all' if name == 'prod' else 'nonprod'}.yml"]
        [account] = re.findall(r'(?m)^aws_account_id: "(\d+)"', inventory)
        assert re.search(rf'(?m)^  - .*:role/slipway-deliver-{name}", role: admin', inventory)
        for forge, host in HOSTS.items():
            policy = json.loads(longest[f"inventories/iam/{name}/trust-{forge}.json"])
            assert policy["Statement"][0]["Principal"] == {"Federated": f"arn:aws:iam::{account}:oidc-provider/{host}"}
            assert len(json.dumps(policy, separators=(",", ":"))) <= 2048


# --- The boundary

BOUND = {"iam_permissionsboundary": "arn:aws:iam::111122223333:policy/slipway-boundary"}


def test_the_boundary_takes_nothing_that_the_pipeline_needs():
    assert len(json.dumps(BOUNDARY, separators=(",", ":"))) <= 6144
    for each in role.permissions(CHECKOUT).statements:
        actions, resources = listed(each["Action"]), listed(each["Resource"])
        asks = [asked("slipway-deliver-dev", action, resource, **BOUND) for action in actions for resource in resources]
        assert [ask.action for ask in asks if verdict([BOUNDARY], ask) != "Allow"] == []


@pytest.mark.slow
def test_the_boundary_takes_nothing_that_the_policies_of_aws_give_to_the_clusters_roles():
    from moto.iam.aws_managed_policies import aws_managed_policies_data

    known, refused = json.loads(aws_managed_policies_data), set()
    for name in re.findall(r'aws:policy/(?:service-role/)?(\w+)"', (IAM / "permissions/roles.json").read_text()):
        for each in known[name]["Document"]["Statement"]:
            for action in listed(each["Action"]):
                resource = "arn:aws:iam::1:instance-profile/eks-1" if "Profile" in action else f"{ROLES}slipway-a-nodes"
                if verdict([BOUNDARY], asked("slipway-a-cluster", action, resource)) != "Allow":
                    refused.add(action)
    assert refused == set()


@pytest.mark.parametrize("caller", ["slipway-deliver-dev", "slipway-nonprod-nodes"])
def test_no_role_within_the_boundary_can_leave_it_whatever_its_policies_say(caller):
    nodes = f"{ROLES}slipway-nonprod-nodes"
    other = {"iam_permissionsboundary": "arn:aws:iam::aws:policy/AdministratorAccess"}
    writes = ("CreateRole", "PutRolePolicy", "AttachRolePolicy", "UpdateAssumeRolePolicy", "PutRolePermissionsBoundary")
    others = [ROLES + name for name in ("slipway-admins", *(f"slipway-deliver-{each}" for each in ENVIRONMENTS))]
    anywhere = "iam:DeleteRolePermissionsBoundary iam:CreatePolicyVersion iam:CreateUser iam:CreateAccessKey "
    anywhere += "sts:AssumeRole kms:PutKeyPolicy kms:UpdateAlias kms:DeleteAlias lambda:UpdateFunctionCode"
    asks = [
        *(asked(caller, f"iam:{action}", nodes, **context) for action in writes for context in ({}, other)),
        *(asked(caller, f"iam:{action}", each, **BOUND) for action in (*writes, "PassRole") for each in others),
        *(asked(caller, action, nodes, **BOUND) for action in anywhere.split()),
        *(asked(caller, action, kms_keyusage="SIGN_VERIFY") for action in ("kms:CreateGrant", "kms:CreateAlias")),
        *(asked(name, "kms:Sign") for name in ("slipway-nonprod-nodes", "slipway-deliver-dev-nodes")),
    ]
    assert [ask for ask in asks if verdict([BOUNDARY], ask) == "Allow"] == []


# --- Names


def test_no_wildcard_variable_or_separator_gets_into_a_policy():
    chance = random.Random(11)
    for _ in range(300):
        name = chance.choice(list(GIVEN))
        at = chance.randrange(len(GIVEN[name]) + 1)
        value = GIVEN[name][:at] + chance.choice('*?${}:@"\\<> \n\x1b\u0661é') + GIVEN[name][at:]
        with pytest.raises(InvalidInput, match=rf"\A{name} is [^\n\x1b]*: write "):
            trust.read({**GIVEN, name: value})


@pytest.mark.parametrize(
    ("given", "message"),
    [
        ({"repository": "acme/shop"}, "without its owner"),
        ({"owner": "acme", "repository": "shop.git"}, "without .git"),
        ({"owner": "acme"}, "add -e repository="),
        ({**GIVEN, "repository_id": ""}, "add -e repository_id="),
    ],
)
def test_an_incomplete_repository_is_refused_before_anything_is_written(tmp_path, given, message):
    with pytest.raises(InvalidInput, match=message):
        project({**NOTHING, "path": "shop", **given}, False, print, Started(tmp_path, CHECKOUT, ()))
    assert list(tmp_path.iterdir()) == []

# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The trust policies of a new project: the tokens that they accept, and the names that can't get into them."""

from __future__ import annotations

import json
import random
import re

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._base import documented
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._base.hints import Started
from ansible_collections.slipway.platform.plugins.module_utils._environment.scaffold import trust
from ansible_collections.slipway.platform.plugins.module_utils._environment.scaffold.task import project
from support.tree import CHECKOUT, load_yaml

from simulator.world.eso.policy import Ask, verdict

HOSTS = {"github": "token.actions.githubusercontent.com", "gitlab": "gitlab.com"}
NOTHING = dict.fromkeys(documented.options("project"), "")
# The owner has the name of the sample service, which a new project replaces everywhere else.
GIVEN = {"owner": "hello", "repository": "my-shop", "owner_id": "12", "repository_id": "34"}
BOTH, NONPROD, PROD, NONE = {"nonprod", "prod"}, {"nonprod"}, {"prod"}, set[str]()


def policies(folder, **given):
    written = project({**NOTHING, "path": "shop", **given}, True, lambda _: None, Started(folder, CHECKOUT, ()))
    found = ((re.fullmatch(r"inventories/iam/(\w+)/trust-(\w+)\.json", each["after_header"]), each["after"]) for each in written.diff)
    return {name.groups(): json.loads(text) for name, text in found if name}


@pytest.fixture(scope="module")
def named(tmp_path_factory):
    return policies(tmp_path_factory.mktemp("named"), **GIVEN)


def accounts(found, subject, **claims):
    """Return the accounts whose role a token gets."""
    forge = "github" if subject.startswith("repo:") else "gitlab"
    claims = {"aud": "sts.amazonaws.com", "sub": subject, "ref_protected": "true", **claims}
    ask = Ask("sts:AssumeRoleWithWebIdentity", "", context={f"{HOSTS[forge]}:{name}": value for name, value in claims.items()})
    return {account for account in BOTH if verdict([{"Statement": [{**each, "Principal": "*"} for each in found[account, forge]["Statement"]]}], ask)}


@pytest.mark.parametrize("repository", ["hello/my-shop", "hello@12/my-shop@34"])
def test_jobs_of_github_get_the_role_of_their_account_with_both_forms_of_subject(named, repository):
    jobs = {"environment:dev": NONPROD, "environment:stage": NONPROD, "environment:prod": PROD, "ref:refs/heads/main": BOTH}
    jobs |= dict.fromkeys(("pull_request", "ref:refs/heads/main2", "ref:refs/tags/v1.4.0", "environment:production"), NONE)
    assert {job: accounts(named, f"repo:{repository}:{job}") for job in jobs} == jobs


def test_jobs_of_gitlab_get_the_role_of_their_account(named):
    jobs = {"branch:ref:main": BOTH, "tag:ref:v1.4.0-rc.1": NONPROD, "tag:ref:v1.4.0": PROD}
    jobs |= dict.fromkeys(("branch:ref:v1.4.0", "branch:ref:main2", "tag:ref:main", "tag:ref:v1.4.0-beta", "tag:ref:very"), NONE)
    assert {job: accounts(named, f"project_path:hello/my-shop:ref_type:{job}") for job in jobs} == jobs
    assert accounts(named, "project_path:hello/my-shop:ref_type:tag:ref:v1.4.0", ref_protected="false") == NONE


def test_other_repositories_and_audiences_get_no_role(named, tmp_path):
    forms = ("repo:{}:ref:refs/heads/main", "project_path:{}:ref_type:branch:ref:main")
    for other in ("hello/my-shop2", "xhello/my-shop", "hello@13/my-shop@34", "hello@12/my-shop@35", "hello/my-shop/fork"):
        assert [accounts(named, form.format(other)) for form in forms] == [NONE, NONE]
    assert [accounts(named, form.format("hello/my-shop"), aud="other") for form in forms] == [NONE, NONE]
    for policy in policies(tmp_path).values():
        subjects = re.findall(r'"(?:repo|project_path):([^:]+):', json.dumps(policy))
        assert subjects
        assert all("<owner>" in each and "*" not in each for each in subjects), "no name has <, so placeholders match nobody"


def test_each_policy_names_the_account_of_its_inventory_and_fits_into_iam(tmp_path):
    inventories = {"nonprod": "nonprod.yml", "prod": "prod/group_vars/all.yml"}
    longest = policies(tmp_path, owner="o" * 100, repository="r" * 100, owner_id="9" * 19, repository_id="9" * 19)
    assert len(longest) == 4
    project({**NOTHING, "path": "shop"}, False, print, Started(tmp_path, CHECKOUT, ()))
    for (account, forge), policy in longest.items():
        settings = load_yaml(tmp_path / "shop/inventories" / inventories[account])
        assert policy["Statement"][0]["Principal"] == {"Federated": f"arn:aws:iam::{settings['aws_account_id']}:oidc-provider/{HOSTS[forge]}"}
        assert {"principal_arn": "arn:aws:iam::{{ aws_account_id }}:role/slipway-deliver", "role": "admin"} in settings["eks_access"]
        assert len(json.dumps(policy, separators=(",", ":"))) <= 2048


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

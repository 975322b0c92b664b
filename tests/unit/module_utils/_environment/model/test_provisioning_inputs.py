# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
import pytest
from support.environments import Environment


def digest(**given):
    return Environment("local", **given).of("lookup('slipway.platform.infrastructure', 'digest')")


def with_cache(**params):
    cache = {"service": "shop", "resource": "cache", "namespace": "shop", **params}
    return {"__slipway_score": {"resources": {"redis": [cache]}}}


@pytest.fixture(scope="module")
def plain():
    return digest()


@pytest.mark.parametrize("given", [{"tag": "commit-1a2b3c"}, {"deploy_service": "hello"}, {"migrate_again": "hello"}])
def test_the_options_of_a_release_are_no_inputs(plain, given):
    assert digest(**given) == plain != ""


@pytest.mark.parametrize("given", [{"postgres_memory_mib": 999}, {"slipway_domain": "example.org"}, with_cache()])
def test_a_setting_or_resource_is_an_input(plain, given):
    assert digest(**given) not in (plain, "")


def test_inputs_that_no_plan_shows_count_too(tmp_path):
    assert digest(**with_cache(memory="64Mi")) != digest(**with_cache(memory="1Gi"))
    file, found = tmp_path / "key", set()
    for content in ("old", "new"):
        file.write_text(content)
        found.add(digest(slipway_secrets=[{"name": "key", "file": str(file)}]))
    assert len(found) == 2


@pytest.mark.parametrize("given", [{"refresh": "nginx"}, {"start": "empty"}, {"ingress_result": {"kept": ["a host"]}}])
def test_some_runs_always_provision(given):
    assert digest(**given) == ""

# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Settings as they are typed, and the results that a run would miss."""

from __future__ import annotations

from typing import Any

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._base.problems import error_texts
from ansible_collections.slipway.platform.plugins.module_utils._environment.model import checks
from ansible_collections.slipway.platform.plugins.module_utils._environment.model.environment import Environment
from ansible_collections.slipway.platform.plugins.module_utils._environment.model.needs import TAKES, Run
from ansible_collections.slipway.platform.plugins.module_utils._environment.model.settings import Settings
from ansible_collections.slipway.platform.plugins.module_utils._infra.oidc import declaration as login
from ansible_collections.slipway.platform.plugins.module_utils._infra.state.results import Results


def read(**given: Any) -> Settings:
    return Settings.read(given.get)


def test_values_have_the_type_of_their_setting_however_they_were_typed() -> None:
    settings = read(slipway_environment="dev", registry_port="5001", aws_account_id=123456789012, eks_zones=["a"], aws_tags=None, postgres_backup_days=0)
    assert (settings.registry_port, settings.aws_account_id, settings.eks_zones) == (5001, "123456789012", ["a"])
    assert (settings.aws_tags, settings.postgres_backup_days) == ({}, 0)
    assert "aws_tags" in settings.unset
    assert settings.mistyped == ()


@pytest.mark.parametrize(
    ("name", "value", "sentence"),
    [
        ("registry_port", "http", "registry_port is http: write a whole number"),
        ("slipway_services", {"name": "hello"}, "slipway_services is {'name': 'hello'}: write a list"),
        ("ingress_aws", "example.com", "ingress_aws is example.com: write a mapping of names to values"),
        ("observability_loki", "https://shop:cGxhbnRlZA==@logs.localhost", "observability_loki has the wrong form: write a mapping of names to values"),
        ("observability_loki", "https://logs.localhost/?token=planted", "observability_loki has the wrong form: write a mapping of names to values"),
    ],
)
def test_a_value_of_another_type_is_a_mistake_and_does_no_harm(name: str, value: Any, sentence: str) -> None:
    settings = read(**{name: value})
    assert error_texts(checks.mistakes(settings)) == [sentence]
    assert getattr(settings, name) == getattr(Settings(), name)


def test_a_provider_that_does_not_exist_is_a_mistake_even_if_inventories_need_not_name_one() -> None:
    assert "only clusters of OpenShift have its router" in error_texts(checks.mistakes(read(cluster_provider="kind", ingress_provider="openshift")))[0]
    assert error_texts(checks.mistakes(read(postgres_provider="aurora", mysql_provider="rds", redis_provider="local"))) == [
        "postgres_provider is aurora: write local or rds",
        "mysql_provider is rds: write local",
    ]


@pytest.mark.parametrize(
    ("profile", "provider", "sentences"),
    [
        (False, "eks", []),
        ("off", "eks", []),
        ("full", "kind", []),
        ("ful", "kind", ["observability_profile is ful: write off, minimal or full"]),
        (True, "kind", ["observability_profile is True: write off, minimal or full"]),
        ("full", "eks", []),
        ("full", "existing", []),
    ],
)
def test_each_cluster_takes_each_profile(profile: object, provider: str, sentences: list[str]) -> None:
    settings = read(observability_profile=profile, cluster_provider=provider, eks_zones=["a", "b"])
    assert [mistake for mistake in error_texts(checks.mistakes(settings)) if mistake.startswith("observability")] == sentences


@pytest.mark.parametrize(
    ("cluster", "provider", "observed", "mistake"),
    [
        ("eks", None, False, ""),
        ("eks", "local", True, ""),
        ("existing", None, True, ""),
        ("existing", "aws", False, "needs cluster_provider: eks"),
        ("kind", "cloudwatch", False, "observability_provider is cloudwatch: write local or"),
    ],
)
def test_own_programs_observe_a_cluster_unless_cloudwatch_does(cluster: str, provider: str | None, observed: bool, mistake: str) -> None:
    settings = read(observability_profile="minimal", cluster_provider=cluster, observability_provider=provider)
    assert Environment(settings, Results({})).observed is observed
    assert [mistake in each for each in error_texts(checks.mistakes(settings)) if each.startswith("observability")] == [True] * bool(mistake)


@pytest.mark.parametrize(
    ("given", "profile"),
    [
        ({"cluster_provider": "kind"}, "minimal"),
        ({"cluster_provider": "kind", "observability_profile": False}, "off"),
        ({"cluster_provider": "kind", "ingress_issuer": "acme"}, "off"),
        ({"cluster_provider": "eks"}, "off"),
        ({"cluster_provider": "existing"}, "off"),
    ],
)
def test_the_embedded_cluster_is_observed_unless_the_inventory_says_otherwise(given: dict[str, object], profile: str) -> None:
    assert read(**given).profile == profile


def test_a_shared_cluster_is_described_alike_by_all_its_environments() -> None:
    given = {
        "cluster_provider": "eks",
        "eks_name": "shop",
        "aws_cluster_environment": "nonprod",
        "observability_profile": "full",
        "slipway_domain": "example.com",
    }
    found = [Environment(read(**given, slipway_environment=name, slipway_namespace=f"hello-{name}"), Results({})) for name in ("dev", "stage")]
    assert [each.observability_cluster["tags"] for each in found] == [{"slipway:environment": "nonprod", "slipway:cluster": "shop"}] * 2
    assert {"hello-dev", "redis-dev"} <= set(found[0].observability_cluster["namespaces"])
    assert found[0].hosts == [], "CloudWatch has the pages"


def test_the_gateway_serves_the_pages_if_there_are_any() -> None:
    given = {"slipway_environment": "local", "slipway_namespace": "hello", "slipway_domain": "localhost"}
    found = [Environment(read(**given, observability_profile=profile), Results({}), {"hosts": ["hello.localhost"]}) for profile in ("off", "full")]
    assert [each.hosts for each in found] == [["hello.localhost"], ["hello.localhost", "observe.localhost"]]
    assert [each.route_namespaces for each in found] == [["hello"], ["hello", "observability"]]
    assert [each.otlp_url for each in found] == ["", "http://otlp.observability.svc:4318"]


@pytest.mark.parametrize("made", ["", "shop-21340"])
@pytest.mark.parametrize("project", ["", "shop-21340", "other"])
def test_an_embedded_cluster_keeps_its_name(made: str, project: str) -> None:
    settings = read(slipway_environment="local", cluster_provider="kind", slipway_project=project)
    told = error_texts(checks.renamed(settings, f"slipway-{made}-local" if made else "slipway-local"))
    assert [f'write slipway_project: "{made}"' in each for each in told] == [True] * (made != project)
    assert checks.renamed(settings, "") == []


def test_everything_that_is_missing_is_named_at_once() -> None:
    settings = read(slipway_environment="dev", slipway_secrets=[], cluster_provider="existing", postgres_provider="rds", aws_region="eu-central-1")
    missing = checks.missing(settings)
    assert {"slipway_services", "ingress_provider", "cluster_kubeconfig", "aws_account_id", "aws_network"} <= set(missing)
    assert not {"slipway_environment", "slipway_secrets", "aws_region"} & set(missing)


@pytest.mark.parametrize(
    ("run", "left", "absent"),
    [
        (Run(list(TAKES)), (), []),
        (Run(["postgres"]), ("registry",), ["eks_result"]),
        (Run(["postgres", "eks"]), ("registry",), []),
        (Run([role for role in TAKES if role not in ("registry", "eks")]), (), ["eks_result", "registry_result"]),
        (Run([role for role in TAKES if role not in ("registry", "image", "release")]), (), ["registry_result"]),
        (Run(needs=["cluster_result", "release_result"]), ("eks",), ["release_result"]),
        (Run(needs=[]), (), []),
    ],
)
def test_a_run_misses_the_results_that_it_takes_and_does_not_make(run: Run, left: tuple[str, ...], absent: list[str]) -> None:
    assert run.absent(read(cluster_provider="eks"), Results({role: {} for role in left})) == absent


def test_a_cluster_that_existed_needs_no_result() -> None:
    assert Run(needs=["cluster_result"]).absent(read(cluster_provider="existing"), Results({})) == []


def test_only_results_of_roles_are_read_among_variables() -> None:
    results = Results.among({"kind_result": {"metrics": {"port": 1}}, "redis_result": "skipped", "kind_results": {}, "other": {}, "postgres_result": {}})
    assert set(results.by_role) == {"kind", "postgres"}
    assert dict(results.owned("metrics")) == {"kind": {"port": 1}}


def test_each_part_that_a_role_declares_has_its_line() -> None:
    results = {
        "postgres": {"metrics": [{"namespace": "postgres", "port": 9187}]},
        "registry": {"certificates": {"endpoints": [{"host": "localhost", "addresses": ["127.0.0.1"]}, "r.example"]}, "provider": "local"},
        "redis": {"certificates": {}},
    }
    assert Results(results).parts() == [
        ("registry", "certificates", "endpoints host localhost, addresses 127.0.0.1"),
        ("registry", "certificates", "endpoints r.example"),
        ("postgres", "metrics", "namespace postgres, port 9187"),
    ]


def test_a_type_of_resource_costs_nothing_until_a_service_asks_for_it() -> None:
    shared = [{"service": service, "resource": "db", "id": "orders"} for service in ("shop", "stock")]
    asked = {"resources": {"mysql": shared, "redis": []}}
    bound = {"bindings": [{"service": "shop", "resource": "cache"}]}
    first = Environment(read(), Results({}), asked)
    assert (first.servers, first.server_pods["mysql"], first.server_pods["redis"]) == (["mysql"], 1, 0)
    later = Environment(read(), Results({"redis": bound, "postgres": {"bindings": []}}), asked)
    assert later.servers == ["mysql", "redis"], "the cache of an earlier run has to go"
    assert (later.providing, later.bindings) == ([bound], bound["bindings"])
    assert Environment(read(), Results({"redis": {"bindings": []}}), {}).servers == []


@pytest.mark.parametrize(
    ("resource", "given", "shares"),
    [
        ({"type": "volume", "class": "shared"}, {}, True),
        ({"type": "volume", "class": None}, {}, False),
        ({"type": "postgres", "class": "shared"}, {}, False),
        ({"type": "volume", "class": "shared"}, {"release_settings": {"shared_storage_class": "own"}}, False),
    ],
)
def test_a_new_cluster_has_shared_volumes_if_a_service_asks_for_some(resource: dict[str, Any], given: dict[str, Any], shares: bool) -> None:
    score = {"services": {"shop": {"resources": {"data": resource}}}}
    assert Environment(read(**given), Results({}), score).shares_volumes == shares


def test_ecr_gets_a_repository_for_each_imported_image() -> None:
    """It accepts no image without one."""
    score = {"builds": [{"name": "shop"}], "images": [{"image": "docker.io/library/nginx:1.27", "repository": "docker.io/library/nginx", "services": ["shop"]}]}
    assert {"shop", "docker.io/library/nginx"} <= set(Environment(read(), Results({}), score).repositories)


def test_a_secret_of_an_existing_resource_has_to_be_listed() -> None:
    given = {"slipway_resources": [{"type": "mongodb", "secrets": {"password": "shop-mongo"}}]}
    assert error_texts(checks.mistakes(read(**given))) == [
        "slipway_resources: the secret shop-mongo is not in slipway_secrets: add {name: shop-mongo, file: <private file with its value>}"
    ]
    assert checks.mistakes(read(**given, slipway_secrets=[{"name": "shop-mongo"}])) == []


LOGIN = {"issuer_url": "https://login.example.com", "client_id": "kubernetes", "access": [{"group": "shop", "role": "developer"}]}


def test_a_developer_works_in_the_namespace_of_the_environment() -> None:
    settings = read(slipway_namespace="shop", slipway_login=LOGIN)
    assert checks.mistakes(settings) == []
    assert login.login(settings)["access"] == [{"group": "shop", "role": "developer", "namespaces": ["shop"]}]
    assert login.login(read()) == {}


def test_a_login_may_only_guard_services() -> None:
    """Then no group has permissions in the cluster."""
    assert checks.mistakes(read(slipway_login={name: value for name, value in LOGIN.items() if name != "access"})) == []


@pytest.mark.parametrize(
    ("given", "says"),
    [
        ({"isuer_url": "https://login.example.com"}, "slipway_login.isuer_url: unknown key; did you mean `issuer_url`?"),
        ({"issuer_url": "login.example.com"}, "slipway_login.issuer_url: 'login.example.com' is not a valid issuer"),
        ({"access": {"shop": "developer"}}, "slipway_login.access: write a list of groups"),
        ({"access": [{"group": "shop", "role": "owner"}]}, "slipway_login.access[0]: the role of shop is owner"),
    ],
)
def test_a_login_that_no_cluster_would_accept(given: dict[str, Any], says: str) -> None:
    [mistake] = error_texts(checks.mistakes(read(slipway_namespace="shop", slipway_login=LOGIN | given)))
    assert mistake.startswith(says)


def test_environments_on_one_cluster_name_the_namespaces_of_developers() -> None:
    shared = {"slipway_environment": "dev", "aws_cluster_environment": "nonprod", "slipway_namespace": "shop-dev", "ingress_provider": "aws"}
    [mistake] = error_texts(checks.mistakes(read(**shared, slipway_login=LOGIN)))
    assert "a developer has no namespaces, and other environments are on this cluster" in mistake


def test_in_a_cluster_with_others_only_the_namespaces_in_use_are_observed() -> None:
    given = {"slipway_namespace": "shop", "slipway_charts": [{"name": "mail", "namespace": "tools"}], "observability_more_namespaces": ["kube-system"]}
    assert Environment(read(cluster_provider="kind", **given), Results({})).watched == []
    assert Environment(read(cluster_provider="existing", **given), Results({})).watched == ["shop", "ingress", "postgres", "tools", "kube-system"]


@pytest.mark.parametrize(("name", "refused"), [("telemetry", False), ("shop", True), ("postgres", True), ("kube-system", True), ("A", True), ("a" * 57, True)])
def test_metrics_and_logs_need_a_namespace_of_their_own(name: str, refused: bool) -> None:
    environment = Environment(read(cluster_provider="existing", slipway_namespace="shop", observability_namespace=name), Results({}))
    assert (environment.namespaces["observability"], bool(checks.taken(environment))) == (name, refused)

# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A team's own monitoring stack (``observability_provider: existing``), as the playbooks need it."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from functools import partial
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.feature import EnvironmentLike, Feature, Option, SettingsLike
from ansible_collections.slipway.platform.plugins.module_utils._base.problems import Problem, refusal
from ansible_collections.slipway.platform.plugins.module_utils._data.secrets import stores
from ansible_collections.slipway.platform.plugins.module_utils._data.servers.types import SERVERS
from ansible_collections.slipway.platform.plugins.module_utils._infra.helm import declaration as charts
from ansible_collections.slipway.platform.plugins.module_utils._operations.observability import receivers, tuning
from ansible_collections.slipway.platform.plugins.module_utils._operations.observability.dangers import PLAIN_CREDENTIALS

_ALERTS = "observability_alerts"
_RECEIVERS = "observability_receivers"
_SCRAPED = ("ingress", "postgres", *SERVERS, "release")
"""The roles with the input ``<role>_scrape_namespaces``, whose default is the namespace observability."""


def _servers(settings: SettingsLike) -> dict[str, Mapping[str, Any]]:
    names = ("observability_prometheus", "observability_loki", "observability_otlp", "observability_jaeger")
    return {name: getattr(settings, name) for name in names} if settings.has_stack else {}


def _namespace(settings: SettingsLike) -> str:
    return str(settings.observability_prometheus.get("namespace") or "monitoring")


def view(environment: EnvironmentLike) -> dict[str, Any]:
    """``checked_first``: the stack is there before the run. ``secret_files``: where the values of its secrets are until the store has them."""
    settings = environment.settings
    own = {chart["namespace"] for chart in charts.wanted(environment)} if settings.has_stack else set()
    from_charts = _namespace(settings) in own or any(f".{name}.svc" in str(each.get("url")) for name in own for each in _servers(settings).values())
    used = [each.get("secret") for each in _servers(settings).values()]
    items = [item for item in settings.slipway_secrets if isinstance(item, Mapping) and item.get("name") in used]
    return {
        "checked_first": settings.has_stack and not from_charts,
        "secret_files": {item["name"]: str(item.get("file") or f"{settings.waiting_dir}/{item['name']}") for item in items if "name" in item},
    }


def scrapers(environment: EnvironmentLike) -> dict[str, list[str]]:
    """Return the inputs that admit the reader of the metrics, unless their defaults do."""
    settings = environment.settings
    name = _namespace(settings) if settings.has_stack else environment.namespaces["observability"] if environment.observed else "observability"
    return {} if name == "observability" else {f"{role}_scrape_namespaces": [name] for role in _SCRAPED}


def conflicts(environment: EnvironmentLike) -> Iterator[Problem]:
    settings = environment.settings
    if settings.has_stack and not settings.observability_prometheus:
        yield Problem.about(
            "observability_provider",
            "is existing, which needs observability_prometheus",
            "write it like {url: http://prometheus-operated.monitoring.svc:9090}",
        )
    if settings.has_stack and _namespace(settings) == environment.namespaces["observability"]:
        yield Problem.about(
            "observability_prometheus",
            f"runs in the namespace {_namespace(settings)}, which Slipway needs for itself",
            "set observability_namespace",
        )
    yield from _of_addresses(environment)
    given = [item.get("name") for item in settings.slipway_secrets if isinstance(item, Mapping) and (item.get("own") or item.get("file"))]
    for setting, name in ((setting, each.get("secret")) for setting, each in _servers(settings).items()):
        if name and (store := stores.provider(settings.secrets_provider)).operator:
            yield Problem.about(
                f"{setting}.secret",
                f"can't be read from {store.title}",
                "write secret_file, a private file with its value",
            )
        elif name and name not in given:  # not quoted, since it may be the password itself
            yield Problem.about(
                f"{setting}.secret",
                "names no secret with a value of yours",
                "add {name: <that name>, own: true} to slipway_secrets",
            )


def _of_addresses(environment: EnvironmentLike) -> Iterator[Problem]:
    """Only the role observability uses the receivers, so they stop no rollback and no restore."""
    settings = environment.settings
    if "observability" not in environment.roles or settings.has_stack:
        return
    listed = [item if isinstance(item, Mapping) else {} for item in settings.own[_RECEIVERS]]
    yield from receivers.unsafe(listed, on_aws=settings.observer == "aws")


def mistakes(settings: SettingsLike) -> list[Problem]:
    read = partial(tuning.read, where=_ALERTS, on_aws=settings.observer == "aws")
    given = settings.own[_ALERTS]
    single_alerts = [{name: value} for name, value in given.items()] if isinstance(given, Mapping) else [given]
    return [mistake for alert in single_alerts for mistake in refusal(_ALERTS, read, alert)]


_INPUTS: Mapping[str, Option] = {
    **{f"observability_{name}": {"like": f"observability_stack_info.{name}"} for name in ("prometheus", "loki", "otlp", "jaeger", "grafana")},
    _RECEIVERS: {"like": "observability_config.receivers"},
    "observability_tolerations": {"like": "observability_cluster_info.tolerations"},
}
FEATURE = Feature(
    inputs=_INPUTS,
    reads={_ALERTS: {}, _RECEIVERS: ()},
    dangers=(PLAIN_CREDENTIALS,),
    mistakes=mistakes,
    conflicts=conflicts,
    view={"stack": view, "scrapers": scrapers},
)

# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read the options of a running external-dns from its Deployment, and judge whether it publishes an environment's routes. Pure.

Many instances serve only Ingresses, or another domain. They work beside the environment's own, since each has another owner.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from itertools import pairwise

from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import Object
from ansible_collections.slipway.platform.plugins.module_utils._infra.external_dns.registry import Registry

LABEL = "slipway.platform/environment"
"""On the instance of an environment, with its name."""
SOURCE = "gateway-httproute"

_VARIABLE = "EXTERNAL_DNS_"
_UNKNOWN = "$(unknown)"
_SWITCHES = ("dry-run", "txt-encrypt-enabled")
_FILTERS = ("label-filter", "annotation-filter", "gateway-label-filter", "regex-domain-filter", "regex-domain-exclusion")


@dataclass(frozen=True)
class Routes:
    """The routes to publish. ``hosted_by``: the provider that must get the records; "" for any."""

    hosts: Sequence[str]
    namespaces: Sequence[str]
    gateway_name: str
    gateway_namespace: str
    hosted_by: str = ""


@dataclass(frozen=True)
class Instance:
    """``name``: namespace/name of the Deployment. ``environment``: the one that installed it; "" for a team's."""

    name: str
    environment: str
    options: Mapping[str, Sequence[str]]

    def option(self, name: str, default: str = "") -> str:
        return (self.options.get(name) or [default])[-1]

    @property
    def registry(self) -> Registry:
        return Registry(self.option("txt-owner-id", "default"), self.option("txt-prefix"), self.option("txt-suffix"))

    @property
    def deletes(self) -> bool:
        return self.option("policy", "sync") == "sync"

    def obstacle(self, routes: Routes) -> str:
        """Return the reason why the instance can't be relied on for these routes; "" if it can."""
        return next(self._obstacles(routes), "")

    def _obstacles(self, routes: Routes) -> Iterator[str]:
        if SOURCE not in self.options.get("source", ()):
            yield f"it lacks --source={SOURCE}"
        yield from (f"it has --{name}" for name in _FILTERS if self.option(name))
        yield from (f"it has --{name}" for name in _SWITCHES if self.option(name, "false").lower() not in ("false", "0"))
        needed = {"namespace": routes.namespaces, "gateway-name": [routes.gateway_name], "gateway-namespace": [routes.gateway_namespace]}
        needed |= {"registry": ["txt"], "aws-zone-type": ["public"], "provider": [routes.hosted_by] if routes.hosted_by else []}
        yield from (f"it has --{name}={given}" for name, values in needed.items() if (given := self.option(name)) and set(values) - {given})
        yield from (f"its --{name} is not written out" for name in ("txt-owner-id", "txt-prefix", "txt-suffix") if "$(" in self.option(name))
        domains, excluded = (list(filter(None, self.options.get(name, ()))) for name in ("domain-filter", "exclude-domains"))
        yield from (f"its domains lack {host}" for host in routes.hosts if (domains and not _below(host, domains)) or _below(host, excluded))


def running(deployments: Sequence[Object]) -> Iterator[Instance]:
    """Yield the instances. Charts, add-ons and tutorials label them differently, but the image always has the program's name."""
    for each in deployments:
        metadata, spec = each["metadata"], each["spec"]
        if spec.get("replicas") == 0 or metadata.get("deletionTimestamp"):
            continue
        for container in spec["template"]["spec"]["containers"]:
            if container.get("image", "").partition("@")[0].rpartition("/")[2].partition(":")[0] == "external-dns":
                yield Instance(f"{metadata['namespace']}/{metadata['name']}", (metadata.get("labels") or {}).get(LABEL, ""), _options(container))


def _options(container: Object) -> dict[str, list[str]]:
    """Return the values of each option. An argument goes before a variable."""
    variables = {each["name"]: each.get("value", _UNKNOWN) for each in container.get("env") or () if each["name"].startswith(_VARIABLE)}
    given: dict[str, list[str]] = {}
    words = [*(container.get("command") or ()), *(container.get("args") or ()), "--"]
    for word, following in pairwise(words):
        if word.startswith("--"):
            name, equals, value = word[2:].partition("=")
            given.setdefault(name, []).append(value if equals else "true" if following.startswith("--") else following)
    return {name.removeprefix(_VARIABLE).lower().replace("_", "-"): value.splitlines() for name, value in variables.items()} | given


def _below(host: str, domains: Sequence[str]) -> bool:
    """A domain that begins with a dot leaves out its own name."""
    names = [domain.lower().removesuffix(".") for domain in domains]
    return any(host.endswith(name) if name.startswith(".") else f".{host}".endswith(f".{name}") for name in names)

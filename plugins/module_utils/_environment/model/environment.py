# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Names, addresses and access that the playbooks pass to the roles, derived from the settings and the results so far."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.files import in_full
from ansible_collections.slipway.platform.plugins.module_utils._data.secrets import stores
from ansible_collections.slipway.platform.plugins.module_utils._data.servers.types import SERVERS
from ansible_collections.slipway.platform.plugins.module_utils._environment.model.features import FEATURES
from ansible_collections.slipway.platform.plugins.module_utils._environment.model.settings import Settings
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.existing.network import DATABASES
from ansible_collections.slipway.platform.plugins.module_utils._infra.state.results import Results

_REPOSITORIES = (
    "slipway/acme-responder",
    "slipway/alertmanager",
    "slipway/base-python",
    "slipway/base-python-build",
    "slipway/gateway",
    "slipway/login",
    "slipway/metrics-server",
    "slipway/observability",
    "slipway/postgres",
    "slipway/postgres-client",
    "slipway/postgres-exporter",
    "slipway/probes",
)
_OF_BACKUPS = "slipway/backup"
OWN_REPOSITORIES = tuple(sorted([*_REPOSITORIES, _OF_BACKUPS, *(f"slipway/{container}" for containers in SERVERS.values() for container in containers)]))
"""Images of the roles, in addition to those of the services."""

_NAMESPACES = {
    "backup": "backup",
    "charts": "charts",
    "observability": "observability",
    "ingress": "ingress",
    "postgres": "postgres",
    **{kind: kind for kind in SERVERS},
    "operator": "external-secrets",
    "store": "slipway-secrets",
}
PAGES_LOGIN = "observability-login"
"""The name under which the role observability stores the password of its pages."""


@dataclass(frozen=True)
class Environment:
    """``score``: the result of ``score_info``, with the descriptions of the services. ``serving``: that of ``deployed_info``."""

    settings: Settings
    results: Results
    score: Mapping[str, Any] = field(default_factory=dict)
    serving: Mapping[str, Any] = field(default_factory=dict)
    roles: Sequence[str] = ()
    """Only for the first check: the roles that are to run. A mistake in the settings of another stops nothing."""
    own_kubeconfig: str = ""
    """A person's kubeconfig, which replaces the environment's."""
    seen_architectures: tuple[str, ...] = ()

    @property
    def name(self) -> str:
        return self.settings.slipway_environment

    # --- cluster

    @property
    def cluster(self) -> Mapping[str, Any]:
        """The result of the role that created the cluster, or the kubeconfig of an existing one."""
        provider, named = self.settings.cluster_provider, self.settings.cluster_kubeconfig
        found = {"kubeconfig": named} if provider == "existing" else self.results.of(provider)
        return {**found, "kubeconfig": self.own_kubeconfig} if found and self.own_kubeconfig else found

    @property
    def kubeconfig(self) -> str:
        return str(self.cluster.get("kubeconfig") or "")

    @property
    def store(self) -> dict[str, str]:
        """The place of the documents that all machines share: the option ``store`` of modules."""
        return {
            "kubeconfig": self.kubeconfig,
            "namespace": self.settings.slipway_state_namespace,
            "environment": self.name,
            "services_namespace": self.settings.slipway_namespace,
        }

    @property
    def namespaces(self) -> dict[str, str]:
        """Namespaces of the roles. On a shared cluster each ends with the environment's name, so that no environment takes another's."""
        suffix = f"-{self.name}" if self.settings.shares_cluster else ""
        chosen = self.settings.observability_namespace if self.settings.cluster_provider == "existing" else ""
        return {part: name + suffix for part, name in _NAMESPACES.items()} | ({"observability": chosen} if chosen else {})

    @property
    def own_namespaces(self) -> dict[str, str]:
        """``namespaces`` without that of the gateway if it is a team's own, which may have the same name."""
        return {part: name for part, name in self.namespaces.items() if part != "ingress" or not self.settings.has_gateway}

    @property
    def network(self) -> Mapping[str, Any]:
        """The network for a database of RDS: VPC, subnets, and the address ranges at which pods reach it."""
        if self.settings.cluster_provider != "eks":
            return self.settings.aws_network
        cluster = self.results.of("eks")
        if not cluster.get("vpc"):
            return {}
        # If an environment has its own subnets, its pods may reach only these, and not the database of another environment.
        isolated = cluster["subnets"].get("isolated") or {}
        own = isolated.get(self.name) or isolated.get(DATABASES)
        return {
            "vpc_id": cluster["vpc"]["id"],
            "subnets": list((own["ids"] if own else cluster["subnets"]["private"]).values()),
            "security_groups": [cluster["security_group"]],
            "cidrs": own["cidrs"] if own else [cluster["vpc"]["cidr"]],
        }

    @property
    def vpc_cidrs(self) -> list[str]:
        """The address ranges of the EKS cluster's VPC; empty for other clusters."""
        vpc = self.cluster.get("vpc") or {}
        return [vpc["cidr"], *vpc.get("further_cidrs", ())] if vpc.get("cidr") else []

    @property
    def asked_charts(self) -> dict[str, Mapping[str, Any]]:
        """The values of the charts that features need, by the name of the release."""
        return {name: values for feature in FEATURES for name, values in feature.charts(self).items()}

    def is_pulled(self, chart: Mapping[str, Any]) -> bool:
        return any(feature.installs_chart(self.settings, chart) for feature in FEATURES)

    # --- registry

    @property
    def registry_access(self) -> dict[str, str]:
        registry = self.results.of("registry")
        return {**{key: registry.get(key, "") for key in ("host", "ca_file", "auth_file")}, "aws_profile": self.settings.aws_profile}

    @property
    def early_registry_access(self) -> dict[str, str]:
        """Access for checks before the role registry. An existing registry answers although no run has a result yet."""
        settings = self.settings
        if settings.registry_provider != "existing":
            return self.registry_access
        files = {"ca_file": settings.registry_ca_file, "auth_file": settings.registry_auth_file}
        return {**self.registry_access, "host": settings.registry_host, **files}

    @property
    def registry(self) -> dict[str, str]:
        """Access for roles that also run images, whose nodes need the pull secret."""
        return {**self.registry_access, "pull_secret_file": self.results.of("registry").get("pull_secret_file", "")}

    @property
    def node_registries(self) -> list[dict[str, Any]]:
        """The way of embedded nodes to the registry, if it differs from that of builds."""
        registry = self.results.of("registry")
        return [{"host": registry["host"], **registry["node_host"]}] if "node_host" in registry else []

    # --- resources of services

    @property
    def servers(self) -> list[str]:
        """The types of resources whose role has work: a service asks for one, or an earlier run created a server that may have to go."""
        return [kind for kind in SERVERS if self._asked(kind) or any(map(self.results.of(kind).get, ("bindings", "kept")))]

    @property
    def server_pods(self) -> dict[str, int]:
        """The number of each container of the servers, for the estimate of the cost."""
        return {container: self._asked(kind) for kind, containers in SERVERS.items() for container in containers}

    def _asked(self, kind: str) -> int:
        """Return the number of servers of a type that the services need. Resources with the same id share one."""
        resources = (self.score.get("resources") or {}).get(kind) or ()
        return len({item.get("id") or (item["service"], item["resource"]) for item in resources})

    @property
    def providing(self) -> list[Mapping[str, Any]]:
        """The results of the roles that create databases and other servers, with the bindings of the services.

        Those that are kept for a revision come first, so that its score.yaml can be released again without provisioning.
        """
        secrets = self.results.of("secrets")
        wanted = {(each.get("service"), each.get("resource")) for each in secrets.get("delivered") or ()}
        kept = [each for each in secrets.get("kept") or () if (each["service"], each["resource"]) not in wanted]
        roles = [self.results.of("postgres" if each.get("type") == "postgresql" else each.get("type", "")) for each in kept]
        return [*({**role, "bindings": [each]} for role, each in zip(roles, kept, strict=True)), *self._providers]

    @property
    def _providers(self) -> list[Mapping[str, Any]]:
        return [result for kind in ("postgres", *SERVERS) if (result := self.results.of(kind)).get("bindings")]

    @property
    def shares_volumes(self) -> bool:
        """Whether a service asks for a volume that its pods share, and the inventory names no StorageClass for it."""
        if self.settings.release_settings.get("shared_storage_class"):
            return False
        services = (self.score.get("services") or {}).values()
        return any((item["type"], item["class"]) == ("volume", "shared") for service in services for item in service["resources"].values())

    @property
    def bindings(self) -> list[Mapping[str, Any]]:
        return [binding for result in self._providers for binding in result["bindings"]]

    # --- AWS

    @property
    def tags(self) -> dict[str, str]:
        return {"slipway:environment": self.name, **self.settings.aws_tags}

    @property
    def registry_tags(self) -> dict[str, str]:
        return {**self.tags, "slipway:environment": self.settings.registry_environment}

    # --- certificates of the environment's own services; the role of the gateway handles its certificates, since their names are those of the services

    @property
    def certificates(self) -> list[dict[str, Any]]:
        host = f"postgres.{self.namespaces['postgres']}.svc"
        registry = {"name": "registry", "dns": ["localhost", f"slipway-{self.settings.local_name}-registry"], "ip": ["127.0.0.1"]}
        return [*([] if self.settings.slipway_guest_of else [registry]), {"name": "postgres", "dns": [host, f"{host}.cluster.local", "postgres"]}]

    @property
    def tls(self) -> dict[str, dict[str, str]]:
        folder = f"{self.settings.slipway_state_dir}/tls"
        return {
            name: {"ca_file": f"{folder}/ca.crt", "cert_file": f"{folder}/{name}.crt", "key_file": f"{folder}/{name}.key"} for name in ("registry", "postgres")
        }

    # --- services

    @property
    def tools(self) -> str:
        """The image whose BusyBox the checks bring into pods; empty before the role postgres has run."""
        return str(self.results.of("postgres").get("image") or "")

    @property
    def services(self) -> list[Mapping[str, Any]]:
        """The items of ``slipway_services`` for this run. The source of a kept service is its kept description; "" leaves the service out."""
        listed = list(self.settings.slipway_services)
        sources = self.serving.get("sources") or ()
        if not sources and not self.serving.get("unlisted"):
            return listed
        chosen = [{**item, "source": source} for item, source in zip(listed, sources, strict=True) if source]
        return [*chosen, *self.serving["unlisted"]]

    @property
    def kept(self) -> dict[str, Any]:
        """The images that this run keeps: of services, and those that they name by tag. ``all``: it releases nothing of the checkout."""
        given = {name: self.serving.get(name, {}) for name in ("images", "imported", "requested", "way_back")}
        return {**given, "all": self.serving.get("keeps_all", False)}

    @property
    def origins(self) -> dict[str, str]:
        """The source in the checkout of each kept description."""
        pairs = zip(self.serving.get("sources") or (), self.settings.slipway_services, strict=False)
        return {kept: item["source"] for kept, item in pairs if kept and item.get("source") not in (None, kept)}

    @property
    def builds(self) -> list[Mapping[str, Any]]:
        """The services that a run of site.yml builds."""
        kept = self.kept
        if kept["all"]:
            return []
        described = self.score.get("builds") or ()
        return [build for build in described if build["name"] not in kept["images"]]

    @property
    def checkout(self) -> dict[str, Any]:
        """The ``images`` and the ``imported`` ones that site.yml releases."""
        kept, built = self.kept, self.results.of("image")
        own_images = {} if kept["all"] else built.get("images", {})
        return {"images": {**own_images, **kept["images"]}, "imported": {**built.get("imported", {}), **kept["imported"]}}

    @property
    def tagged(self) -> list[Mapping[str, Any]]:
        """The images that services name by tag, without the kept ones: the lock file of this checkout may lack those, or have other digests."""
        pinned = {image: {"digest": digest} for image, digest in self.serving.get("pinned", {}).items()}
        return [{**image, **pinned.get(image["image"], {})} for image in self.score.get("images") or () if image["image"] not in self.kept["imported"]]

    @property
    def ready_images(self) -> list[Mapping[str, Any]]:
        """The images that services name by tag, and those by digest that don't run yet."""
        running = {service.get("image") for service in (self.results.of("release").get("services") or {}).values()}
        by_digest = [image for image in self.score.get("images_by_digest") or () if image["image"] not in running]
        return [*self.tagged, *by_digest]

    @property
    def gitops(self) -> dict[str, Any]:
        """The place for the manifests of a cluster that pulls them. Empty if runs apply them."""
        gitops = self.settings.slipway_tree
        if not gitops.get("path"):
            return {}
        return {**gitops, "path": in_full(gitops["path"]), "state_dir": self.settings.slipway_state_dir}

    @property
    def repositories(self) -> list[str]:
        """The repositories of all images of the environment."""
        servers = {f"slipway/{container}" for kind in self.servers for container in SERVERS[kind]}
        return [*self._service_repositories, *sorted({*_REPOSITORIES, *servers, *([_OF_BACKUPS] if self.settings.slipway_backups else [])})]

    @property
    def possible_repositories(self) -> list[str]:
        """The repositories that the environment may have, including those of servers that no service asks for any more."""
        return [*self._service_repositories, *OWN_REPOSITORIES]

    @property
    def _service_repositories(self) -> list[str]:
        imported = {str(image["repository"]) for image in self.score.get("images") or ()}
        return [str(build["name"]) for build in self.score.get("builds") or ()] + sorted(imported)

    @property
    def images_lock(self) -> str:
        """The file with the digests of images that services name by tag."""
        return self.settings.slipway_images_lock or f"{self.settings.slipway_project_dir}/images.lock.yml"

    @property
    def observed(self) -> bool:
        """Whether programs in the cluster store metrics and logs, and serve pages for them."""
        return self.settings.profile != "off" and self.settings.observer == "local"

    @property
    def watched(self) -> list[str]:
        """The namespaces whose metrics and logs are collected; empty for all. In a cluster with others, a namespace that no role uses may be theirs."""
        settings = self.settings
        if settings.cluster_provider != "existing" and not settings.shares_cluster:
            return []
        used = {"backup": settings.slipway_backups, "operator": stores.provider(settings.secrets_provider).operator}
        parts = [*([] if settings.has_gateway else ["ingress"]), "postgres", *self.servers, *(part for part, reason in used.items() if reason)]
        charts = [item.get("namespace") or self.namespaces["charts"] for item in settings.chart_items]
        names = [settings.slipway_namespace, *map(self.namespaces.__getitem__, parts), *charts, *settings.observability_more_namespaces]
        return list(dict.fromkeys(map(str, names)))

    @property
    def scanned(self) -> list[str]:
        """The namespaces whose images are scanned; empty for all. The rest of an existing cluster, or of a host's, belongs to others."""
        settings = self.settings
        if settings.cluster_provider != "existing" and not (settings.slipway_guest_of or settings.borrows_eks):
            return []
        own = self.namespaces["observability"]
        return list(dict.fromkeys([*self.watched, *([own, f"{own}-agents"] if self.observed else [])]))

    @property
    def observability_cluster(self) -> dict[str, Any]:
        """The EKS cluster for the role observability; empty for others. Environments that share it describe its tags in the same way."""
        settings = self.settings
        if settings.cluster_provider != "eks":
            return {}
        tags = {"slipway:environment": settings.cluster_environment, "slipway:cluster": settings.eks_name, **settings.aws_tags}
        used = [name for part, name in self.own_namespaces.items() if part != "backup" or settings.slipway_backups]
        own = [settings.slipway_namespace, *used] if settings.shares_cluster else []
        grows = settings.eks_nodes == "auto"
        nodes = {"storage_class": self.cluster.get("storage_class", ""), "grows": grows, "cidrs": self.vpc_cidrs}
        return {"name": settings.eks_name, "namespaces": own, "tags": tags, **nodes}

    @property
    def observability_host(self) -> str:
        """Host name of the pages with metrics and logs."""
        return f"observe.{self.settings.slipway_domain}"

    @property
    def otlp_url(self) -> str:
        """The receiver of spans. The gateway needs its address before the role observability has run."""
        runs = self.observed or (self.settings.has_stack and self.settings.observability_otlp)
        return f"http://otlp.{self.namespaces['observability']}.svc:4318" if runs else ""

    @property
    def hosts(self) -> list[str]:
        """All host names that the gateway serves."""
        return [*(self.score.get("hosts") or ()), *([self.observability_host] if self.observed else [])]

    @property
    def reserved(self) -> dict[str, dict[str, str]]:
        """The host names and stored names that no service may take, with their owners."""
        listed = [item for item in self.settings.slipway_secrets if isinstance(item, Mapping)]
        own = [str(item.get("name")) for item in listed if not item.get("existing") and not item.get("id")]
        secrets = dict.fromkeys(own, "an item of slipway_secrets")
        if not self.observed:
            return {"hosts": {}, "secrets": secrets}
        pages = "the monitoring UI"
        return {"hosts": {self.observability_host: pages}, "secrets": secrets | {PAGES_LOGIN: pages}}

    @property
    def route_namespaces(self) -> list[str]:
        """Namespaces whose routes the gateway serves."""
        return [self.settings.slipway_namespace, *([self.namespaces["observability"]] if self.observed else [])]

    @property
    def gateway_by_acme(self) -> bool:
        return self.results.of("ingress").get("issuer") == "acme"

# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The settings of an inventory that concern the whole environment. Inputs of a single role go straight to that role."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass, field, fields
from pathlib import Path, PurePath
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base import files
from ansible_collections.slipway.platform.plugins.module_utils._base.files import in_full
from ansible_collections.slipway.platform.plugins.module_utils._base.problems import Problem
from ansible_collections.slipway.platform.plugins.module_utils._base.switches import is_off
from ansible_collections.slipway.platform.plugins.module_utils._base.waivers import Waivers
from ansible_collections.slipway.platform.plugins.module_utils._data.secrets import stores
from ansible_collections.slipway.platform.plugins.module_utils._data.servers.types import SERVERS
from ansible_collections.slipway.platform.plugins.module_utils._environment.model.features import FEATURES

Value = Callable[[str], Any]
"""The value of a variable of the inventory by its name; None if it has none."""

PROVIDERS: Mapping[str, tuple[str, ...]] = {
    "cluster_provider": ("kind", "eks", "existing"),
    "registry_provider": ("local", "ecr", "existing"),
    "postgres_provider": ("local", "rds"),
    "secrets_provider": tuple(stores.PROVIDERS),
    "ingress_provider": ("local", "aws", "openshift", "existing"),
}

PROFILES = ("off", "minimal", "full")
"""Values of ``observability_profile``."""
OBSERVERS = ("local", "aws", "existing")
"""Values of ``observability_provider``."""

VERSIONS = ("eks_version", "kind_kubernetes_version", "postgres_version", "promotion_moving_tags", "registry_mutable_tags", "secrets_operator_version")
"""Variables with versions or tags. Without quotes, YAML reads 1.10 as 1.1."""

FILES = ("cluster_kubeconfig", "registry_ca_file", "registry_auth_file", "registry_pull_secret_file")
"""Variables that name a person's own file."""
_PATHS = (*FILES, "slipway_project_dir", "slipway_state_dir", "slipway_images_lock")
"""Like any path in Ansible, these may begin with ``~``."""

_OF_FEATURES = {name: default for feature in FEATURES for name, default in feature.reads.items()}
_EFFECTIVE = {name: rule for feature in FEATURES for name, rule in feature.effective.items()}


def _written_empty(names: Iterable[str], value: Value) -> frozenset[str]:
    return frozenset(name for name in names if value(name) == "")


def _effective(name: str, value: Value) -> Any:
    return _EFFECTIVE[name](value) if name in _EFFECTIVE else value(name)


def _text_of(name: str, given: object) -> str:
    return in_full(given) if name in _PATHS else str(given)


@dataclass(frozen=True)
class Settings:
    """Each field has the name of its variable. A variable that is unset, empty or of the wrong type has the default here."""

    slipway_environment: str = ""
    slipway_project: str = ""
    slipway_guest_of: str = ""
    slipway_namespace: str = ""
    slipway_domain: str = ""
    slipway_architecture: str = ""
    slipway_services: Sequence[Mapping[str, Any]] = ()
    slipway_secrets: Sequence[Mapping[str, Any]] = ()
    slipway_resources: Sequence[Mapping[str, Any]] = ()
    slipway_charts: Sequence[Mapping[str, Any]] = ()
    slipway_tree: Mapping[str, Any] = field(default_factory=dict)
    slipway_backups: Mapping[str, Any] = field(default_factory=dict)
    slipway_waivers: Mapping[str, Any] = field(default_factory=dict)
    slipway_project_dir: str = ""
    slipway_images_lock: str = ""
    slipway_state_dir: str = ""
    slipway_state_namespace: str = "kube-system"

    cluster_provider: str = ""
    registry_provider: str = ""
    postgres_provider: str = ""
    secrets_provider: str = ""
    ingress_provider: str = ""

    registry_port: int = 0
    registry_pull_port: int = 0
    kind_api_port: int = 0
    ingress_http_port: int = 0
    ingress_https_port: int = 0

    cluster_kubeconfig: str = ""
    registry_host: str = ""
    registry_auth_file: str = ""
    registry_pull_secret_file: str = ""
    registry_ca_file: str = ""
    registry_pull_accounts: Sequence[Any] = ()

    aws_account_id: str = ""
    aws_region: str = ""
    aws_profile: str = ""
    aws_tags: Mapping[str, str] = field(default_factory=dict)
    aws_network: Mapping[str, Any] = field(default_factory=dict)
    aws_cluster_environment: str = ""
    aws_registry_environment: str = ""
    eks_name: str = ""
    eks_zones: Sequence[str] = ()
    eks_nodes: str = "auto"
    eks_nodegroups: Sequence[Any] = ()
    eks_cluster: str = "slipway"
    ingress_aws: Mapping[str, Any] = field(default_factory=dict)
    ingress_gateway: Mapping[str, Any] = field(default_factory=dict)
    ingress_issuer: str = "local_ca"
    ingress_acme: Mapping[str, Any] = field(default_factory=dict)
    postgres_name: str = ""
    postgres_backup_days: int = 7
    release_settings: Mapping[str, Any] = field(default_factory=dict)

    observability_profile: str = ""
    observability_provider: str = ""
    observability_namespace: str = ""
    observability_more_namespaces: Sequence[str] = ()
    observability_prometheus: Mapping[str, Any] = field(default_factory=dict)
    observability_loki: Mapping[str, Any] = field(default_factory=dict)
    observability_otlp: Mapping[str, Any] = field(default_factory=dict)
    observability_jaeger: Mapping[str, Any] = field(default_factory=dict)

    own: Mapping[str, Any] = field(default_factory=_OF_FEATURES.copy)
    """The settings that only one feature reads, by variable."""
    server_providers: Mapping[str, str] = field(default_factory=dict)
    """The providers of types in ``SERVERS``, by variable. An inventory need not name them."""
    backups_off: bool = False
    """Whether ``slipway_backups`` is false."""
    unset: frozenset[str] = frozenset()
    """Variables without a value. An empty list or mapping is a value."""
    empty: frozenset[str] = frozenset()
    """Those of ``unset`` that are written as an empty text."""
    mistyped: tuple[Problem, ...] = ()
    """A problem for each value of the wrong type."""

    @classmethod
    def read(cls, value: Value) -> Settings:
        known: dict[str, Any] = {"backups_off": is_off(value("slipway_backups"))}
        unset, mistyped = set(), []
        for name, default in DEFAULTS.items():
            given = _effective(name, value)
            if given is None or given == "":
                unset.add(name)
            elif name == "slipway_services" and isinstance(given, list) and not all(isinstance(item, Mapping) for item in given):
                mistyped.append(Problem(name, "", "write each item with its keys, such as {source: services/shop}"))
            elif isinstance(default, str):
                known[name] = _text_of(name, given)
            elif isinstance(default, int) and str(given).isdecimal():
                known[name] = int(given)
            elif isinstance(given, list if default == () else dict) and not isinstance(default, int):
                known[name] = given
            else:
                # An address may have a login or a token.
                said = "has the wrong form" if any(sign in str(given) for sign in "@?=") else f"is {given}"
                mistyped.append(Problem.about(name, said, f"write {_FORMS[type(default)]}"))
        servers = {name: str(given) for name in (f"{kind}_provider" for kind in SERVERS) if (given := value(name))}
        own = {name: known.pop(name, default) for name, default in _OF_FEATURES.items()}
        empty = _written_empty(unset, value)
        return cls(**known, own=own, server_providers=servers, unset=frozenset(unset), empty=empty, mistyped=tuple(mistyped))

    def unlisted_secrets(self, where: str, names: Iterable[str]) -> list[Problem]:
        """Return a mistake for each of these secrets that ``slipway_secrets`` lacks."""
        listed = {str(item.get("name")) for item in self.slipway_secrets if isinstance(item, Mapping)}
        return [
            Problem.at(
                where,
                f"the secret {name} is not in slipway_secrets",
                f"add {{name: {name}, file: <private file with its value>}}",
            )
            for name in sorted(set(names) - listed)
        ]

    @property
    def waivers(self) -> Waivers:
        return Waivers.read(self.slipway_waivers)

    @property
    def asks_router(self) -> bool:
        """Whether the domain is that of OpenShift's router."""
        return self.ingress_provider == "openshift" and not self.slipway_domain

    @property
    def waiting_dir(self) -> str:
        """The folder with the values of secrets until the store has them."""
        return f"{self.slipway_state_dir}/secrets"

    @property
    def chart_items(self) -> list[Mapping[str, Any]]:
        return [item for item in self.slipway_charts if isinstance(item, Mapping)]

    @property
    def providers(self) -> tuple[str, ...]:
        return tuple(getattr(self, name) for name in PROVIDERS)

    @property
    def profile(self) -> str:
        """The value of ``observability_profile``. YAML reads ``off`` without quotes as false.

        Without a value, only an embedded cluster with the local CA gets the pages: an ACME server would first have to reach their host name.
        Naming a team's own stack switches it on, too.
        """
        embedded = self.cluster_provider == "kind" and self.ingress_issuer == "local_ca"
        given = self.observability_profile or ("minimal" if embedded or self.observer == "existing" else "off")
        return "off" if given == "False" else given

    @property
    def observer(self) -> str:
        """The value of ``observability_provider``. Without one, CloudWatch observes EKS, and Slipway's own programs observe other clusters."""
        return self.observability_provider or ("aws" if self.cluster_provider == "eks" else "local")

    @property
    def has_stack(self) -> bool:
        """Whether a team's own Prometheus reads the metrics."""
        return self.profile != "off" and self.observer == "existing"

    @property
    def state_is_forbidden(self) -> bool:
        """Whether this user may not read the environment's state, as after a run of root."""
        return files.is_forbidden(Path(self.slipway_state_dir))

    @property
    def has_gateway(self) -> bool:
        """Whether a team's own Gateway serves the routes."""
        return self.ingress_provider == "existing"

    @property
    def gateway_ca_file(self) -> str:
        return in_full(self.ingress_gateway.get("ca_file") or "") if self.has_gateway else ""

    @property
    def on_aws(self) -> bool:
        return bool({"eks", "ecr", "rds", "aws"} & set(self.providers))

    @property
    def cluster_environment(self) -> str:
        """The common name of the environments on a shared cluster; otherwise the environment's own name."""
        return self.slipway_guest_of or self.aws_cluster_environment or self.slipway_environment

    @property
    def local_name(self) -> str:
        """The environment's name among all on this machine: a part of the names of its containers, its network and its lock."""
        return "-".join(filter(None, (self.slipway_project, self.slipway_environment)))

    @property
    def runs_cluster(self) -> bool:
        """Whether the environment creates an embedded cluster. A guest uses that of its host."""
        return self.cluster_provider == "kind" and not self.slipway_guest_of

    @property
    def embedded_name(self) -> str:
        return "-".join(filter(None, ("slipway", self.slipway_project, self.slipway_guest_of or self.slipway_environment)))

    @property
    def cluster_dir(self) -> str:
        """The state folder with the kubeconfig of a cluster that Slipway creates. That of a host lies beside its guest's."""
        return str(PurePath(self.slipway_state_dir).parent / self.slipway_guest_of) if self.slipway_guest_of else self.slipway_state_dir

    @property
    def rds_names(self) -> list[str]:
        """The RDS instance in use. If the inventory names it, the instance with the default name follows, which it was probably restored from."""
        return list(dict.fromkeys(filter(None, (self.postgres_name, f"slipway-{self.slipway_environment}"))))

    @property
    def standby_region(self) -> str:
        """The region that gets copies of RDS's backups. After a failover, the environment runs in its standby region, and has none."""
        standby = self.slipway_backups.get("standby")
        region = str(standby.get("region") or "") if isinstance(standby, Mapping) else ""
        return "" if region == self.aws_region else region

    @property
    def registry_environment(self) -> str:
        return self.aws_registry_environment or self.slipway_environment

    @property
    def shares_cluster(self) -> bool:
        """Whether others may use the cluster, too: further environments, or a company's own programs."""
        return self.cluster_environment != self.slipway_environment or self.borrows_eks

    @property
    def creates_eks(self) -> bool:
        return self.cluster_provider == "eks" and not self.borrows_eks

    @property
    def borrows_eks(self) -> bool:
        """Whether the environment runs on an EKS cluster that Slipway neither changes nor deletes."""
        return self.cluster_provider == "eks" and self.eks_cluster == "existing"

    @property
    def zone(self) -> str:
        """The hosted zone of Route 53, without the dot that may end its name."""
        return str(self.ingress_aws.get("zone") or "").removesuffix(".")


_NO_VARIABLES = ("own", "server_providers", "backups_off", "unset", "empty", "mistyped")
_WITHOUT_ADDON = {"slipway_backups", "slipway_tree"} - {name for feature in FEATURES for name in feature.variables}
"""The core asks whether these are set. Without its add-on, each stays empty, and an inventory must not set it."""
_VARIABLES = [each.name for each in fields(Settings) if each.name not in (*_NO_VARIABLES, *_WITHOUT_ADDON)]
DEFAULTS = {name: getattr(Settings(), name) for name in _VARIABLES} | _OF_FEATURES
"""The default of every setting, by variable."""
_FORMS = {int: "a whole number", tuple: "a list", dict: "a mapping of names to values"}

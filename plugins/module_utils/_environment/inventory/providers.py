# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which settings have an effect with which provider."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping

from ansible_collections.slipway.platform.plugins.module_utils._data.secrets import declaration as secrets
from ansible_collections.slipway.platform.plugins.module_utils._data.secrets import stores
from ansible_collections.slipway.platform.plugins.module_utils._environment.model.settings import OBSERVERS, PROFILES, PROVIDERS, Settings
from ansible_collections.slipway.platform.plugins.module_utils._infra.mesh.declaration import MESHES

Choices = Mapping[str, tuple[str, ...]]
"""Values by variable. A setting has an effect if one of these variables has one of its values."""

CHOICES: Choices = {
    **PROVIDERS,
    "observability_profile": PROFILES,
    "observability_provider": OBSERVERS,
    "ingress_issuer": ("local_ca", "acme", "files"),
    "eks_nodes": ("auto", "managed"),
    "eks_cluster": ("slipway", "existing"),
    "slipway_mesh": MESHES,
}
"""The variables on which the effect of others depends."""

_ON_AWS: Choices = {
    **{"cluster_provider": ("eks",), "registry_provider": ("ecr",), "postgres_provider": ("rds",)},
    **{"secrets_provider": secrets.needing("aws_account_id"), "ingress_provider": ("aws",)},
}
_OPERATOR: Choices = {"secrets_provider": tuple(name for name, row in stores.PROVIDERS.items() if row.operator)}
_TRAEFIK: Choices = {"ingress_provider": ("local",)}

# Each row that matches must hold.
_NEEDS: Mapping[str, Choices] = {
    r"kind_\w+": {"cluster_provider": ("kind",)},
    r"eks_(?!name\Z)\w+": {"cluster_provider": ("eks",)},
    r"eks_name": {"cluster_provider": ("eks",), "secrets_provider": secrets.needing("eks_name")},
    r"eks_(version|service_cidr|endpoint_\w+|api_reachable|logs?(_\w+)?|nodegroups|access|oidc|addon\w+|tag_nodes"
    r"|default_storage_class|deletion_protection|zonal_shift)": {"eks_cluster": ("slipway",)},
    r"eks_nodegroups": {"eks_nodes": ("managed",)},
    r"cluster_kubeconfig|observability_namespace": {"cluster_provider": ("existing",)},
    r"aws_(account_id|tags|permissions_boundary)": _ON_AWS,
    r"aws_network|ingress_(cidrs|tags_allowed)": {"cluster_provider": ("kind", "existing")},
    r"aws_registry_environment|registry_(purge|mutable_tags|kms_key|pull_accounts|approvers|pull_through)": {
        "registry_provider": ("ecr",),
    },
    r"registry_(builds_kept|cleanup)": {"registry_provider": ("ecr", "local")},
    r"registry_(port|pull_port|data_dir|generation)": {"registry_provider": ("local",)},
    r"registry_(host|ca_file|auth_file|pull_secret_file)": {"registry_provider": ("existing",)},
    r"postgres_(storage|storage_class|memory_mib|max_connections|scrape_namespaces|upgrade_timeout|backup_hours)": {"postgres_provider": ("local",)},
    r"aws_network|postgres_(instance_class|\w+_gib|multi_az|kms_key|backup_(?!hours\Z)\w+|maintenance_window|deletion_protection|log_\w+"
    r"|apply_immediately|ca_bundle_url|rds_timeout|keep_data|name|snapshot|clients)": {"postgres_provider": ("rds",)},
    **{variable: {"secrets_provider": (name,)} for name, variable in secrets.VARIABLES.items()},
    r"secrets_(recovery_days|kms_key|refresh_interval|timeout|operator_\w+)": _OPERATOR,
    r"ingress_(aws|balancers|cidrs|tags_allowed)": {"ingress_provider": ("aws",)},
    r"ingress_gateway": {"ingress_provider": ("existing",)},
    r"ingress_http_port": {**_TRAEFIK, "cluster_provider": ("kind",)},
    r"ingress_(\w+_node_port|replicas|topology_key|gateway_api|scrape_namespaces|trace_ratio|issuer|acme|certificate_\w+|rate_\w+|body_limit|read_timeout"
    r"|routes|program|image|embedded|https_port)": _TRAEFIK,
    r"ingress_(idle_timeout|backend_timeout|drain_seconds|hsts_seconds|keep_hostnames|timeout)": {"ingress_provider": ("local", "aws")},
    r"slipway_mesh_mode": {"slipway_mesh": ("istio",)},
    r"ingress_certificate_files": {"ingress_issuer": ("files",)},
    r"ingress_acme": {"ingress_issuer": ("acme",)},
    r"observability_(?!profile\Z)\w+": {"observability_profile": PROFILES[1:]},
    r"observability_(storage_class|\w+_gib|metrics_retention|verify_kubelets|spans_per_second)": {"observability_provider": ("local",)},
    r"observability_addon": {"observability_provider": ("aws",)},
    r"observability_image_generation": {"observability_provider": ("local", "existing")},
    r"observability_(receivers|logs_retention)": {"observability_provider": ("local", "aws")},
    r"observability_(prometheus|loki|otlp|jaeger|grafana)": {"observability_provider": ("existing",)},
}


def needs(name: str) -> Iterator[Choices]:
    """Yield the conditions under which a variable has an effect."""
    return (choices for pattern, choices in _NEEDS.items() if re.fullmatch(pattern, name))


def unmet(name: str, settings: Settings) -> Choices:
    """Return the first condition of a variable that the environment does not meet; {} if it has an effect."""
    return next((choices for choices in needs(name) if all(chosen(settings, each) not in values for each, values in choices.items())), {})


def chosen(settings: Settings, name: str) -> str:
    attribute = {"observability_profile": "profile", "observability_provider": "observer"}.get(name, name)
    return str(settings.own[name] if name in settings.own else getattr(settings, attribute))


def text(choices: Choices) -> str:
    return "a provider on AWS" if choices == _ON_AWS else " or ".join(f"`{name}: {value}`" for name, values in choices.items() for value in values)

# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The certificates of an environment: where to find them, and the variables ``certificates_*``."""

from __future__ import annotations

from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.feature import TEXT, EnvironmentLike, Feature, Option, Variables


def sources(environment: EnvironmentLike) -> dict[str, Any]:
    """Return the options of ``certificate_expiry_info``: certificates that the roles declare, the environment's folder, and additions of the inventory."""
    settings = environment.settings
    declared = [value for _, value in environment.results.owned("certificates")]

    def of_roles(kind: str) -> list[Any]:
        return [each for value in declared for each in value.get(kind) or ()]

    access = {"region": settings.aws_region, "profile": settings.aws_profile}
    clusters = [{"kubeconfig": environment.kubeconfig}] if environment.kubeconfig else []
    authorities = [environment.results.of(role).get("ca_file") for role in _with_own_ca(environment)]
    return {
        "endpoints": [*of_roles("endpoints"), *settings.own["certificates_endpoints"]],
        "files": [*_of_gateway(environment), *settings.own["certificates_files"]],
        "kubernetes": [*clusters, *settings.own["certificates_kubernetes"]],
        "cluster": [*of_roles("cluster"), *settings.own["certificates_cluster"]],
        # The roles declare the AWS services; the inventory has the region and the profile.
        "aws": [*({**each, **access} for each in of_roles("aws")), *settings.own["certificates_aws"]],
        "own": [{"path": settings.slipway_state_dir}],
        "ca_file": settings.own["certificates_ca_file"] or _extra_ca_file(environment),
        # An existing registry or gateway may have an authority of its own.
        "more_ca_files": [path for path in authorities if path],
    }


def _with_own_ca(environment: EnvironmentLike) -> list[str]:
    settings = environment.settings
    roles = [role for role in ("registry", "ingress") if getattr(settings, f"{role}_provider") == "existing"]
    return [*roles, *(["ingress"] if _of_gateway(environment) else [])]


def _of_gateway(environment: EnvironmentLike) -> list[str]:
    """Return the file of a team's own certificate, which is watched but never renewed."""
    gateway = environment.results.of("ingress")
    return [gateway["certificate"]["certificate_file"]] if gateway.get("issuer") == "files" else []


def _extra_ca_file(environment: EnvironmentLike) -> str:
    """Return the authority to trust besides the system's: the local one, or that of an existing registry. A gateway with ACME needs none."""
    gateway, registry = (environment.results.of(role).get("ca_file") or "" for role in ("ingress", "registry"))
    is_of_others = environment.gateway_by_acme or "ingress" in _with_own_ca(environment)
    return str(registry if is_of_others else gateway or registry)


_ENDPOINTS: Option = {"elements": "raw", "keys": "_infra.certificates.expiry.endpoints.endpoint_spec.KEYS"}
_NO_TOKEN = {"without": ["api_key"]}  # runs print and store settings, so a token belongs in a kubeconfig
_ACM = dict.fromkeys(("arn", "name", "certificate", "certificate_file", "key_file", "region", "profile", "endpoint_url"), TEXT) | {"tags": {"type": "dict"}}
_VARIABLES: Variables = {
    "certificates_endpoints": ("Further servers whose certificates C(certificates.yml) checks.", _ENDPOINTS),
    "certificates_files": ("Further files of the controller.", {"elements": "raw", "keys": "_infra.certificates.expiry.options.FilePart"}),
    "certificates_host_files": (
        "Files to check on each host that has this variable, through its connection. Set it for a group of servers.",
        {"type": "list", "elements": "raw", "keys": "_infra.certificates.expiry.options.FilePart"},
    ),
    "certificates_host_endpoints": (
        "Servers that each host with this variable probes itself, such as its own inner ports.",
        {"type": "list", **_ENDPOINTS},
    ),
    "certificates_kubernetes": ("Further clusters whose Secrets and ConfigMaps to check.", {"like": "certificate_expiry_info.kubernetes", **_NO_TOKEN}),
    "certificates_cluster": ("Further clusters whose own certificates to check.", {"like": "certificate_expiry_info.cluster", **_NO_TOKEN}),
    "certificates_aws": ("Further regions of AWS to check.", {"like": "certificate_expiry_info.aws"}),
    "certificates_acm": ("Certificates to import into ACM after each renewal.", {"elements": "dict", "options": _ACM}),
    "certificates_ca_file": ("CAs to trust besides those of the machine. Defaults to the environment's own.", {}),
    "certificates_exclude": (
        "Shell patterns for certificates to leave out: names of rows, hosts, objects, files or folders.",
        {"type": "list", "elements": "str"},
    ),
    "certificates_thresholds": ("Time left at which a certificate gets a warning, or is critical.", {"like": "certificate_expiry_info.thresholds"}),
}
_LISTS = [f"certificates_{name}" for name in ("endpoints", "files", "kubernetes", "cluster", "aws", "acm")]
FEATURE = Feature(
    _VARIABLES,
    inputs={"ingress_acme": {"more": {"challenge": {"like": "acme_certificate.challenge"}}}},
    reads={**dict.fromkeys(_LISTS, ()), "certificates_ca_file": ""},
    view={"certificate_sources": sources},
)

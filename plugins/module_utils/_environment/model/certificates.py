# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The certificates of an environment: where to find them, who renews them, and which renewed ones are not in use yet."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.clock import stamp, utc_now
from ansible_collections.slipway.platform.plugins.module_utils._environment.model.environment import Environment

Row = Mapping[str, Any]
"""A row of ``certificate_expiry_info``."""

_ISSUED_BY_ACM = {
    "": "ACM, which does not show whether it can renew it",
    "ELIGIBLE": "ACM, automatically",
    "INELIGIBLE": "nobody, because nothing uses it",
}


def sources(environment: Environment) -> dict[str, Any]:
    """Return the options of ``certificate_expiry_info``: certificates that the roles declare, the environment's folder, and additions of the inventory."""
    settings = environment.settings
    declared = [value for _, value in environment.results.owned("certificates")]

    def of_roles(kind: str) -> list[Any]:
        return [each for value in declared for each in value.get(kind) or ()]

    access = {"region": settings.aws_region, "profile": settings.aws_profile}
    clusters = [{"kubeconfig": environment.kubeconfig}] if environment.kubeconfig else []
    return {
        "endpoints": [*of_roles("endpoints"), *settings.certificates_endpoints],
        "files": [*settings.certificates_files],
        "kubernetes": [*clusters, *settings.certificates_kubernetes],
        "cluster": [*of_roles("cluster"), *settings.certificates_cluster],
        # The roles declare the AWS services; the inventory has the region and the profile.
        "aws": [*({**each, **access} for each in of_roles("aws")), *settings.certificates_aws],
        "own": [{"path": settings.slipway_state_dir}],
        "ca_file": settings.certificates_ca_file or _authority(environment),
        # An existing registry or gateway may have an authority of its own.
        "more_ca_files": [
            path
            for role in ("registry", "ingress")
            if getattr(settings, f"{role}_provider") == "existing" and (path := environment.results.of(role).get("ca_file"))
        ],
    }


def _authority(environment: Environment) -> str:
    """Return the authority to trust besides the system's: the local one, or that of an existing registry. A gateway with ACME needs none."""
    gateway, registry = (environment.results.of(role).get("ca_file") or "" for role in ("ingress", "registry"))
    return str(registry if environment.gateway_by_acme or environment.settings.has_gateway else gateway or registry)


@dataclass(frozen=True)
class Renewal:
    """The result of a check of all certificates, evaluated for the renewal of the environment's own."""

    environment: Environment
    rows: Sequence[Row]

    @property
    def ours(self) -> list[Row]:
        """Certificates in use that the environment renews: signed by its own authority, or served by its gateway for a CA that speaks ACME."""
        own = {name for row in self._held(("ca", "ca-next", "ca-previous")) for name in _values(row, "subject")}
        used = [row for row in self.rows if row["source"] != "own" and row["certificates"]]
        signed = [row for row in used if row["certificates"][0]["issuer"] in own and not row["certificates"][0]["is_ca"]]
        at_gateway = [row for row in used if self._is_at_gateway(row["labels"])] if self.environment.gateway_by_acme else []
        return [*signed, *(row for row in at_gateway if row not in signed)]

    @property
    def stale(self) -> list[Row]:
        """Certificates in use that differ from those in the environment's folder, because their successors are not in use everywhere yet."""
        # Ignore the kubeconfig in the folder: kind_certificates renews the certificates of the cluster's own authority.
        held = {serial for row in self._held() if row["labels"]["kind"] not in ("cluster", "user") for serial in _values(row, "serial")}
        return [row for row in self.ours if row["certificates"][0]["serial"] not in held]

    @property
    def due(self) -> list[Row]:
        """Certificates of the environment whose time for renewal has come."""
        return [row for row in (*self.ours, *self._held()) if row.get("renew_at") and row["renew_at"] <= str(stamp(utc_now()))]

    @property
    def renewers(self) -> list[str]:
        """A line for each component, which names the issuer of its next certificate."""
        settings = self.environment.settings
        authority = f"the local authority in {settings.slipway_state_dir}/tls/"
        acme = f"an order with {settings.ingress_acme.get('directory') or 'no directory'} (ACME)"
        lines = {
            "inside the cluster: kubeadm and the kubelets": settings.runs_cluster,
            f"registry: {authority}": settings.registry_provider == "local" and not settings.slipway_guest_of,
            f"gateway: {acme if settings.ingress_issuer == 'acme' else authority}": settings.ingress_provider == "local",
            "gateway: its owner; Slipway only checks the certificate": settings.has_gateway,
            f"PostgreSQL: {authority}": settings.postgres_provider == "local",
            "certificates imported into ACM: their owner, whose files are imported": bool(settings.certificates_acm),
        }
        issued = [row for row in self.rows if row["facts"].get("type") == "AMAZON_ISSUED"]
        return [
            *(line for line, applies in lines.items() if applies),
            *(f"{row['name']}: {_ISSUED_BY_ACM[row['facts'].get('renewal_eligibility') or '']}" for row in issued),
        ]

    def _held(self, kinds: Iterable[str] | None = None) -> list[Row]:
        rows = [row for row in self.rows if row["source"] == "own" and "kind" in row["labels"]]
        return [row for row in rows if kinds is None or row["labels"]["kind"] in kinds]

    def _is_at_gateway(self, labels: Mapping[str, str]) -> bool:
        """Recognize the gateway's certificates by their location, because an ACME CA signs for others, too."""
        gateway = self.environment.results.of("ingress")
        served = labels.get("server_name") in gateway["hostnames"] and labels.get("port") == str(gateway["https_port"])
        secret = (labels.get("namespace"), labels.get("object"), labels.get("key")) == (gateway["namespace"], "gateway-tls", "tls.crt")
        return served or secret


def _values(row: Row, key: str) -> list[str]:
    return [str(certificate[key]) for certificate in row["certificates"]]

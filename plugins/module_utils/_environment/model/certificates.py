# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The certificates of all parts of an environment: who renews them, and which renewed ones are not in use yet."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.clock import stamp, utc_now
from ansible_collections.slipway.platform.plugins.module_utils._environment.model.environment import Environment
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.place import HOST_LABEL

Row = Mapping[str, Any]
"""A row of ``certificate_expiry_info``."""

_ISSUED_BY_ACM = {
    "": "ACM, which does not show whether it can renew it",
    "ELIGIBLE": "ACM, automatically",
    "INELIGIBLE": "nobody, because nothing uses it",
}


@dataclass(frozen=True)
class Renewal:
    """The result of a check of all certificates, evaluated for the renewal of the environment's own."""

    environment: Environment
    rows: Sequence[Row]

    @property
    def ours(self) -> list[Row]:
        """Certificates in use that the environment renews: signed by its own authority, or served by its gateway for a CA that speaks ACME."""
        own = {name for row in self._held(("ca", "ca-next", "ca-previous")) for name in _values(row, "subject")}
        in_reach = [row for row in self.rows if HOST_LABEL not in row["labels"]]  # no role installs files on servers
        used = [row for row in in_reach if row["source"] != "own" and row["certificates"]]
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
        return [row for row in (*self.ours, *self._held()) if row.get("renew_at") and row["renew_at"] <= stamp(utc_now())]

    @property
    def renewers(self) -> list[str]:
        """A line for each component, which names the issuer of its next certificate."""
        settings = self.environment.settings
        authority = f"the local CA in {settings.slipway_state_dir}/tls/"
        acme = f"an order with {settings.ingress_acme.get('directory') or 'no directory'} (ACME)"
        owner = "its owner; Slipway only checks the certificate"
        issuer = {"acme": acme, "files": f"{owner}, and installs the files"}.get(settings.ingress_issuer, authority)
        has_own_arns = settings.ingress_provider == "aws" and bool(settings.ingress_aws.get("certificates"))
        lines = {
            "inside the cluster: kubeadm and the kubelets": settings.runs_cluster,
            f"registry: {authority}": settings.registry_provider == "local" and not settings.slipway_guest_of,
            f"gateway: {issuer}": settings.ingress_provider == "local",
            f"gateway: {owner}": settings.has_gateway or has_own_arns,
            f"PostgreSQL: {authority}": settings.postgres_provider == "local",
            "certificates imported into ACM: their owner, whose files are imported": bool(settings.own["certificates_acm"]),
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

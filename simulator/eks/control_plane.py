# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Endpoint, certificate authority and OIDC issuer of a cluster; generated ones unless there is a real cluster."""

from __future__ import annotations

import base64
import uuid
from dataclasses import dataclass
from datetime import datetime

from simulator import certificates


@dataclass(frozen=True)
class ControlPlane:
    """``ca``: the PEM of the certificate authority, as base64; ``endpoint`` and ``issuer``: URLs without a slash at the end."""

    endpoint: str
    ca: str
    issuer: str


def generated(name: str, region: str, now: datetime) -> ControlPlane:
    """Generate AWS-like host names that do not resolve, and a real certificate authority whose key is discarded."""
    mark = uuid.uuid4().hex.upper()
    return ControlPlane(
        endpoint=f"https://{mark}.gr7.{region}.eks.amazonaws.com",
        ca=base64.b64encode(certificates.create_ca("kubernetes", now, days=3650).pem).decode(),
        issuer=f"https://oidc.eks.{region}.amazonaws.com/id/{mark}",
    )

# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Service Quotas: quotas of EC2, which moto does not have, with the values of a new account. They are reported, not enforced."""

from __future__ import annotations

import json

from moto.servicequotas.exceptions import NoSuchResource
from moto.servicequotas.responses import ServiceQuotasResponse

from simulator.backend import Backend

_NAMES = {
    "L-1216C47A": "Running On-Demand Standard (A, C, D, H, I, M, R, T, Z) instances",
    "L-0263D0A3": "EC2-VPC Elastic IPs",
}


class Granted:
    """Quotas of EC2 by code. Codes and defaults: EKS best practices guide, "Known Limits and Service Quotas"."""

    def __init__(self) -> None:
        self.values = dict.fromkeys(_NAMES, 5.0)


class Quotas(Backend, ServiceQuotasResponse):
    def get_service_quota(self) -> str:
        service, code = self._get_param("ServiceCode"), self._get_param("QuotaCode")
        if service != "ec2":
            return super().get_service_quota()
        value = self.state(Granted).values.get(code)
        if value is None:
            raise NoSuchResource
        quota = {"ServiceCode": service, "QuotaCode": code, "QuotaName": _NAMES[code], "Value": value, "Unit": "None", "Adjustable": True}
        return json.dumps({"Quota": quota})

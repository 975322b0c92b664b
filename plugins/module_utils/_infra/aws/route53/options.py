# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Convert the options of ``route53_record`` and ``external_dns_records`` to requests."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput, wrong_at
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.options import repeated
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.route53.ownership import OwnershipSpec
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.route53.records import Record, host, wanted
from ansible_collections.slipway.platform.plugins.module_utils._infra.external_dns.registry import Registry


@dataclass(frozen=True)
class ZoneSelector:
    """Zone by ``id`` or by ``name``. ``private``: choose between a public and a private zone of the same name."""

    id: str = ""
    name: str = ""
    private: bool = False


@dataclass(frozen=True)
class Request:
    place: ZoneSelector
    records: tuple[Record, ...]
    present: bool = True
    overwrite: bool = False
    wait: bool = True
    timeout: float = 300


@dataclass(frozen=True)
class Handover:
    place: ZoneSelector
    state: str
    wanted: OwnershipSpec
    domain: str = ""
    timeout: float = 300


def place(params: Mapping[str, Any]) -> ZoneSelector:
    if bool(params["zone"]) == bool(params["zone_id"]):
        raise InvalidInput("zone, zone_id: set one of them, the zone's name or its id")
    return ZoneSelector(params["zone_id"].removeprefix("/hostedzone/"), params["zone"].lower().removesuffix("."), params["private"])


def request(params: Mapping[str, Any]) -> Request:
    """Return the request. Raises ``InvalidInput`` with the record, the option and what to write instead."""
    records = []
    for item in params["records"]:
        with wrong_at(f"record {item['name']} {item['type']}"):
            record = wanted(item)
            if params["state"] == "present" and not record.has_content:
                raise InvalidInput("it has no content; set values or alias")
            records.append(record)
    twice = repeated([record.key for record in records])
    if twice:
        raise InvalidInput(f"records: {', '.join(twice)} is listed twice; list each once, with all its values")
    return Request(place(params), tuple(records), params["state"] == "present", params["overwrite"], params["wait"], params["timeout"])


def handover(params: Mapping[str, Any]) -> Handover:
    names = list(dict.fromkeys(map(host, params["names"])))
    others = {key: params[key] for key in ("alias", "targets", "exclusive", "dual_stack", "overwrite")}
    return Handover(place(params), params["state"], OwnershipSpec(Registry(**params["registry"]), names, **others), host(params["domain"]), params["timeout"])

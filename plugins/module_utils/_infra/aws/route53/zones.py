# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find the zone for a record. Zones are never created: the owner of the domain must have delegated it to one."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import dataclass

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Conflict, InvalidInput, NotFound
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.connection import Aws
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.result import LATER
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.route53.options import ZoneSelector


@dataclass(frozen=True)
class Zone:
    """``name`` has no trailing dot."""

    id: str
    name: str
    private: bool = False

    def holds(self, name: str) -> bool:
        return self.name == LATER or name == self.name or name.endswith(f".{self.name}")

    def check(self, names: Iterable[str]) -> None:
        """Raise ``InvalidInput`` for names outside of the zone."""
        if outside := [name for name in names if not self.holds(name)]:
            raise InvalidInput(f"records: {', '.join(outside)}: not in zone {self.name}; correct the name, or choose another zone")


def find(aws: Aws, place: ZoneSelector) -> Zone:
    """Return the zone. Raises ``NotFound`` if there is none, and ``Conflict`` if several match."""
    if place.id == LATER:
        return Zone(LATER, LATER)
    if place.id:
        answer = aws.find("route53", "get_hosted_zone", Id=place.id)
        if answer is None:
            raise NotFound(f"zone_id: this account has no zone {place.id}; correct it, or choose the account with profile")
        item = answer["HostedZone"]
        return Zone(place.id, item["Name"].removesuffix("."), bool((item.get("Config") or {}).get("PrivateZone")))
    listed = aws.call("route53", "list_hosted_zones_by_name", DNSName=place.name, MaxItems="100")["HostedZones"]
    named = [each for each in listed if each["Name"].removesuffix(".") == place.name]
    ids = [each["Id"].rpartition("/")[2] for each in named if bool((each.get("Config") or {}).get("PrivateZone")) == place.private]
    kind = "private" if place.private else "public"
    if not ids:
        other = f"; there is a {'public' if place.private else 'private'} one (set private: {str(not place.private).lower()})" if named else ""
        raise NotFound(f"zone: this account has no {kind} zone {place.name}{other}; correct the name, choose the account with profile, or create the zone")
    if len(ids) > 1:
        raise Conflict(f"zone: this account has {len(ids)} {kind} zones {place.name} ({', '.join(sorted(ids))}); set zone_id instead")
    return Zone(ids[0], place.name, place.private)

# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

DOCUMENTATION = r"""
name: is_primary_host
author: Slipway maintainers (@slipway)
version_added: 0.1.0
short_description: Tell whether this is the primary host, which acts for its environment
description:
  - Only for Slipway's playbooks. It may change in any release.
  - Of all hosts of the play that have the same C(slipway_environment), one acts. That is the first with a local
    connection, or else the first.
  - None acts after a check has found that this user may not read the environment's state.
  - With C(lists_certificates=true), it warns of lists of certificates that only another host has.
"""

EXAMPLES = r"""
- name: Leave each environment to one host
  ansible.builtin.meta: end_host
  when: not lookup('slipway.platform.is_primary_host')
"""

RETURN = r"""
_raw:
  description: Whether the host acts.
  type: bool
"""

from collections.abc import Collection, Mapping, Sequence
from typing import Any

from ansible.plugins.lookup import LookupBase
from ansible.utils.display import Display
from ansible_collections.slipway.platform.plugins.module_utils._environment.run import hosts

# Ansible asks for each host in turn. To read all hosts each time would take minutes for a large inventory.
_ACTING: dict[tuple[str, ...], frozenset[str]] = {}


class LookupModule(LookupBase):
    def run(self, terms: Sequence[str], variables: Mapping[str, Any] | None = None, **options: Any) -> list[bool]:
        assert variables
        if "__slipway_without_state" in variables:  # a check that can't read the state has ended
            return [False]
        # It includes the hosts that have failed, so no other host goes on in their place.
        names = tuple(variables["ansible_play_hosts_all"])
        lists_certificates = options.get("lists_certificates")
        if len(names) == 1 and not lists_certificates:
            return [True]
        if names not in _ACTING:
            _ACTING[names] = hosts.acting([hosts.from_variables(name, variables["hostvars"][name]) for name in names])
            if lists_certificates:
                _warn_of_unread_sources({name: variables["hostvars"][name] for name in names}, _ACTING[names])
        return [variables["inventory_hostname"] in _ACTING[names]]


def _warn_of_unread_sources(hostvars: Mapping[str, Mapping[str, Any]], acting: Collection[str]) -> None:
    """A group of servers may list certificates in a variable that only the acting host reads."""
    for name in sorted(acting):
        if hostvars[name].get("certificates_files") and not hosts.from_variables(name, hostvars[name]).is_controller:
            advice = "set it for localhost in the inventory, or use certificates_host_files for the files of a server"
            Display().warning(f"certificates_files of {name} names files of the controller: {advice}")
    for source in hosts.CERTIFICATE_SOURCES:
        read: list[Any] = [None, [], *(hostvars[name].get(source) for name in acting)]
        if unread := [name for name, own in hostvars.items() if own.get(source) not in read]:
            advice = f"set it for {min(acting)}, or use certificates_host_files for the files of a server"
            Display().warning(f"{source} of {unread[0]} has no effect: {advice}")

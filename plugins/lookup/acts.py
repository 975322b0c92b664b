# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

DOCUMENTATION = r"""
name: acts
author: Slipway maintainers (@slipway)
version_added: 0.1.0
short_description: Tell whether this host acts for its environment
description:
  - Only for Slipway's playbooks. It may change in any release.
  - Of all hosts of the play that have the same C(slipway_environment), one acts. That is the first with a local
    connection, or else the first.
"""

EXAMPLES = r"""
- name: Leave each environment to one host
  ansible.builtin.meta: end_host
  when: not lookup('slipway.platform.acts')
"""

RETURN = r"""
_raw:
  description: Whether the host acts.
  type: bool
"""

from collections.abc import Mapping, Sequence
from typing import Any

from ansible import constants
from ansible.plugins.lookup import LookupBase
from ansible_collections.slipway.platform.plugins.module_utils._environment.run import hosts

# Ansible asks for each host in turn. To read all hosts each time would take minutes for a large inventory.
_ACTING: dict[tuple[str, ...], frozenset[str]] = {}


class LookupModule(LookupBase):
    def run(self, terms: Sequence[str], variables: Mapping[str, Any] | None = None, **options: Any) -> list[bool]:
        assert variables
        # It includes the hosts that have failed, so no other host goes on in their place.
        names = tuple(variables["ansible_play_hosts_all"])
        if len(names) == 1:
            return [True]
        if names not in _ACTING:
            _ACTING[names] = hosts.acting([_host(name, variables["hostvars"][name]) for name in names])
        return [variables["inventory_hostname"] in _ACTING[names]]


def _host(name: str, own: Mapping[str, Any]) -> hosts.Host:
    connection = str(own.get("ansible_connection") or "").rpartition(".")[2]
    is_controller = connection == "local" if connection else name in constants.LOCALHOST
    return hosts.Host(name, str(own.get("slipway_environment") or ""), is_controller)

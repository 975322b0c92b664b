# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keep the settings of this machine that a running cluster needs, and that a reboot removes."""

from __future__ import annotations

from ansible_collections.slipway.platform.plugins.module_utils._base.problems import Problem
from ansible_collections.slipway.platform.plugins.module_utils._infra.kind import firewall, firewall_rule, shutdown
from ansible_collections.slipway.platform.plugins.module_utils._infra.kind.config import Cluster
from ansible_collections.slipway.platform.plugins.module_utils._infra.kind.engine import Engine
from ansible_collections.slipway.platform.plugins.module_utils._infra.kind.packet_filter import Packet

FIREWALL_IS_CLOSED = "the firewall has no effective rule for the packets between the nodes"
NO_CLEAN_SHUTDOWN = "the machine's shutdown would kill the nodes"


def look(engine: Engine, cluster: Cluster) -> tuple[str, ...]:
    """Return what ``open_firewall`` and ``prepare_shutdown`` would mend."""
    is_open = firewall_rule.is_open(cluster.name, _packet(engine, cluster))
    unprepared = shutdown.unprepared(engine.processes(cluster.name))
    return (*(() if is_open else (FIREWALL_IS_CLOSED,)), *((NO_CLEAN_SHUTDOWN,) if unprepared else ()))


def open_firewall(engine: Engine, cluster: Cluster) -> tuple[str, ...]:
    was_closed = firewall_rule.open_for(cluster.name, _packet(engine, cluster))
    return (FIREWALL_IS_CLOSED,) if was_closed else ()


def prepare_shutdown(engine: Engine, cluster: Cluster) -> tuple[str, ...]:
    unprepared = shutdown.unprepared(engine.processes(cluster.name))
    for node, process in unprepared.items():
        shutdown.prepare(node, process, engine.container_id(node))
    return (NO_CLEAN_SHUTDOWN,) if unprepared else ()


def obstacles(engine: Engine, cluster: Cluster) -> list[Problem]:
    """Return the firewalls that may drop the packets between pods, although the rule is set."""
    return list(firewall.against_nodes(firewall.ask, _packet(engine, cluster), firewall.filters_bridges()))


def _packet(engine: Engine, cluster: Cluster) -> Packet:
    return firewall.between_pods(engine.bridge(cluster.name), cluster.pod_subnet)

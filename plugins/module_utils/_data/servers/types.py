# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The types of resources whose servers run in the cluster, each created by the role of the same name. To add one, add an entry here."""

from __future__ import annotations

from collections.abc import Mapping

_MIB = 2**20

SERVERS: Mapping[str, Mapping[str, tuple[int, int]]] = {
    "amqp": {"amqp": (50, 192 * _MIB)},
    "mysql": {"mysql": (50, 192 * _MIB), "mysql-exporter": (10, 16 * _MIB)},
    "redis": {"redis": (25, 32 * _MIB), "redis-exporter": (10, 16 * _MIB)},
    "s3": {"s3": (25, 64 * _MIB)},
}
"""By type, the containers of a server, with the CPU (in thousandths of a core) and the memory (in bytes) that each requests with the role's default settings.

Each container has an image of its own, ``slipway/<container>``.
"""

# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Take the environment's region from a rehearsal: destroy what ran there, and refuse and count each later connection to it."""

from __future__ import annotations

import re
import socketserver
import threading
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from functools import partial
from typing import Any

from botocore.exceptions import ClientError

from simulator.rehearsal.facts import RehearsalError

_SECONDS = 300.0


def destroy(client: Callable[[str], Any]) -> None:
    """Delete clusters, databases and images. The one real cluster and registry then serve the standby region, which must find nothing in them."""
    eks, rds, ecr = client("eks"), client("rds"), client("ecr")
    for each in ecr.describe_repositories()["repositories"]:
        ecr.delete_repository(repositoryName=each["repositoryName"], force=True)
    ends = time.monotonic() + _SECONDS
    while steps := [*_for_instances(rds), *_for_clusters(eks)]:
        refused = ""
        for step in steps:
            try:
                step()
            except ClientError as error:  # an earlier step has not ended
                refused = str(error)
        if time.monotonic() > ends:
            raise RehearsalError(f"the simulated AWS did not delete the region's clusters and databases. {refused}")
        time.sleep(1)


def _for_instances(rds: Any) -> Iterator[Callable[[], object]]:
    for each in rds.describe_db_instances()["DBInstances"]:
        name = {"DBInstanceIdentifier": each["DBInstanceIdentifier"]}
        if each["DeletionProtection"] and each["DBInstanceStatus"] == "available":
            yield partial(rds.modify_db_instance, **name, DeletionProtection=False, ApplyImmediately=True)
        yield partial(rds.delete_db_instance, **name, SkipFinalSnapshot=True)


def _for_clusters(eks: Any) -> Iterator[Callable[[], object]]:
    for name in eks.list_clusters()["clusters"]:
        with suppress(eks.exceptions.ResourceNotFoundException):
            if eks.describe_cluster(name=name)["cluster"]["deletionProtection"]:
                yield partial(eks.update_cluster_config, name=name, deletionProtection=False)
            for group in eks.list_nodegroups(clusterName=name)["nodegroups"]:
                yield partial(eks.delete_nodegroup, clusterName=name, nodegroupName=group)
            yield partial(eks.delete_cluster, name=name)


@contextmanager
def refusing(region: str, address: str, put: Callable[[dict[str, Any]], object]) -> Iterator[list[str]]:
    """Lead all host names of a region to a server that hangs up, and yield the names that clients ask it for.

    ``put`` adds places to the world. Pods reach its gate at ``address``, which refuses the name of a place, and reports it.
    """
    asked: list[str] = []
    if not region:
        yield asked
        return

    class Handler(socketserver.BaseRequestHandler):
        def handle(self) -> None:
            first = b""
            with suppress(OSError):
                self.request.settimeout(5)
                first = self.request.recv(4096)  # in TLS, it has the server's name as plain text
            found = re.search(rb"[a-z0-9.-]*%b[a-z0-9.-]*" % region.encode(), first)
            asked.append(found[0].decode() if found else region)

    with socketserver.TCPServer(("127.0.0.1", 0), Handler) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        put({f"*{region}.*": {"address": address, "ports": dict.fromkeys(("80", "443"), f"127.0.0.1:{server.server_address[1]}")}})
        try:
            yield asked
        finally:
            server.shutdown()

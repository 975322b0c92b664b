# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Renew the environment's Lease in a background process, and give it back when the run ends.

The fence (``_base/fence.py``) stops the requests of a run that no longer holds the Lease. It learns that from a file,
to which the keeper writes ``News`` after each attempt: the time of the last renewal, who has the Lease if it is
``lost``, and the ``trouble`` if the attempt failed.
"""

from __future__ import annotations

import os
import select
import signal
from collections.abc import Callable
from contextlib import suppress
from dataclasses import replace

from ansible_collections.slipway.platform.plugins.module_utils._base import fence as _fence
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Busy, SlipwayError, Unreachable
from ansible_collections.slipway.platform.plugins.module_utils._base.fence import Fence, News
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import NAMESPACE, Object
from ansible_collections.slipway.platform.plugins.module_utils._infra.state.lease import DURATION, Lease, Run, describe, holder

RENEWAL_SECONDS = 2.0
_PAUSE = 0.1
_REQUEST_SECONDS = 4.0
_RETRY_SECONDS = 1.0
_DESCRIPTORS = 1024  # a run has a few dozen


class Keeper:
    """Keeps the Lease of one run.

    ``reach`` connects anew after a failed attempt: the run may have renewed the credentials, or replaced the cluster.
    """

    def __init__(self, lease: Lease, reach: Callable[[], Lease], run: Run, fence: Fence) -> None:
        self._lease, self._reach, self._run, self._fence = lease, reach, run, fence
        self._clock = lease.clock
        self._cluster = self._identify()
        self._news = News(0.0, 0.0)

    def renew(self) -> bool:
        """Renew the Lease once. Return False if it is lost."""
        renewed = News(self._clock.monotonic(), self._clock.now().timestamp())
        try:
            self._lease = self._reach() if self._news.trouble else self._lease
            seen = self._read()
            # The Lease is missing if somebody deleted it, or if the cluster is new. The cluster's identity tells which.
            cluster = self._cluster if seen else self._identify()
            if holder(seen) != self._run.identity and cluster == self._cluster:
                # The same cluster, and the Lease is no longer ours: it was taken, freed or deleted.
                self._news = replace(self._news, lost=describe(seen))
            elif self._lease.write(seen, self._run):
                # We have renewed our Lease, or created it in the new cluster.
                self._news, self._cluster = renewed, cluster
        except SlipwayError as error:
            self._news = replace(self._news, trouble=error.message)
        self._fence.tell(self._news)
        return not self._news.lost

    def keep(self, wanted: Callable[[], bool]) -> None:
        """Renew the Lease while it is ``wanted``, then give it back."""
        due = self._clock.monotonic() + RENEWAL_SECONDS
        with suppress(FileNotFoundError):  # the run removes its folder when it ends
            while wanted():
                if self._clock.monotonic() >= due:
                    due = self._clock.monotonic() + RENEWAL_SECONDS
                    if not self.renew():
                        return
                self._clock.sleep(_PAUSE)
        self.give_back()

    def give_back(self) -> None:
        """Free the Lease. Try until it expires anyway, since a run often ends because the API server is silent."""
        for _ in self._clock.poll(DURATION, _RETRY_SECONDS):
            try:
                if holder(seen := self._read()) != self._run.identity or self._lease.write(seen, None):
                    return
            except SlipwayError as error:
                if error.facts.get("refused") or not isinstance(error, Unreachable | Busy):
                    return  # the cluster or the credentials are gone

    def _read(self) -> Object | None:
        self._lease.client.until = self._lease.client.clock() + _REQUEST_SECONDS
        return self._lease.read()

    def _identify(self) -> str:
        """Return the cluster's identity: the UID of the Lease's namespace, or "" if that does not exist."""
        found = self._lease.client.get(NAMESPACE, None, self._lease.namespace)
        return str(found["metadata"]["uid"]) if found else ""


def start(keeper: Keeper, pid: int, fence: Fence) -> None:
    """Keep the Lease in a process of its own, until the process ``pid`` ends or the Lease is given up."""
    if first := os.fork():
        os.waitpid(first, 0)
        return
    try:
        os.setsid()
        if os.fork() == 0:
            _fence.RUN = Fence()  # its own requests are the renewals that the fence waits for
            _detach()
            lives = _watch(pid)
            keeper.keep(lambda: lives() and not fence.given_up)
    finally:
        os._exit(0)


def _detach() -> None:
    """Close the run's terminal, pipes and sockets: whoever reads a pipe waits for the last process that has it."""
    for number in (signal.SIGINT, signal.SIGTERM):
        signal.signal(number, signal.SIG_DFL)
    nothing = os.open(os.devnull, os.O_RDWR)
    for descriptor in range(_DESCRIPTORS):
        with suppress(OSError):
            os.fstat(descriptor)
            os.dup2(nothing, descriptor)  # not closed, because Python objects still have these numbers


def _watch(pid: int) -> Callable[[], bool]:
    """Return a function that tells whether a process lives. Linux also knows of one that has ended, but whose parent has not asked for its status."""

    def signalled() -> bool:
        try:
            os.kill(pid, 0)
        except OSError:
            return False
        return True

    try:
        ended = os.pidfd_open(pid)
    except (AttributeError, OSError):
        return signalled
    return lambda: not select.select([ended], [], [], 0)[0]

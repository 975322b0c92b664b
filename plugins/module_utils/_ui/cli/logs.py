# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Show the logs of a service in the order of their times: those of its pods from the cluster, and those of pods that are gone from the log store."""

from __future__ import annotations

import _thread
import heapq
import io
import math
import re
import subprocess
import sys
import threading
from collections import deque
from collections.abc import Callable, Collection, Iterable, Iterator
from contextlib import suppress
from dataclasses import dataclass, field
from datetime import UTC, datetime
from itertools import chain, islice

from ansible_collections.slipway.platform.plugins.module_utils._base.clock import Clock, stamp
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import CommandFailed
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import Progress, printable, uncoloured
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import labels
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import Object
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kubectl import Kubectl, answer
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.ready import container_statuses
from ansible_collections.slipway.platform.plugins.module_utils._infra.state.session import show

LINES = 100
_PAUSE = 2.0
_TIME = re.compile(r"([0-9]{4}-[0-9-]{5}T[0-9:]{8})(?:\.([0-9]{1,9}))?(Z|[+-][0-9:]{5})")
_REMOVED = "unable to retrieve container logs for "  # the kubelet answers so with status 200, and without a time


@dataclass(frozen=True)
class LogFilter:
    """Empty texts mean all. ``lines``: only the last ones."""

    service: str = ""
    process: str = ""
    pod: str = ""
    since: datetime | None = None
    lines: int | None = LINES

    def has(self, found: Object) -> bool:
        return self.process in ("", labels.process(labels.of(found))) and self.pod in ("", found["metadata"]["name"])


@dataclass(frozen=True, order=True)
class Line:
    """``time`` is in UTC with nine decimals, so that it sorts as text."""

    time: str
    source: str = field(compare=False)
    text: str = field(compare=False)

    def __str__(self) -> str:
        text = printable(uncoloured(self.text), lines=True)
        return printable(f"{self.time[:19]}Z {self.source} ") + text.replace("\n", "\n    ")


@dataclass(frozen=True)
class Source:
    """A run of a container. ``previous``: the run before its last restart."""

    identity: str
    pod: str
    container: str
    main: bool
    running: bool
    previous: bool

    @property
    def name(self) -> str:
        return self.pod if self.main else f"{self.pod}/{self.container}"


Gone = Callable[[Collection[Source]], list[Line]]
"""Returns the stored lines, except those of these containers."""


def sortable(time: str) -> str:
    """Convert a time of RFC 3339 for ``Line``; "" if it is none."""
    if found := _TIME.fullmatch(time):
        with suppress(ValueError, OverflowError):
            return f"{datetime.fromisoformat(found[1] + found[3]).astimezone(UTC):%Y-%m-%dT%H:%M:%S}.{found[2] or '':0<9}"
    return ""


def sources(pods: Iterable[Object]) -> Iterator[Source]:
    """Yield the runs that the pods' statuses name. A node may have removed one since."""
    for found in pods:
        name = found["metadata"]["name"]
        for each in container_statuses(found):
            main, state, last = each["name"] == found["spec"]["containers"][0]["name"], each["state"], each.get("lastState", {}).get("terminated", {})
            current = None if "waiting" in state else each.get("containerID")
            if last.get("containerID") and last["containerID"] != current:
                yield Source(last["containerID"], name, each["name"], main, False, True)
            if current:
                yield Source(current, name, each["name"], main, "running" in state, False)


@dataclass
class Reader:
    """``show`` gets the lines, and ``progress`` the reasons why some are missing.

    ``whole`` is false after a read has failed. A log that its node has removed is no failure.
    ``_last``: for each run, the last time that was shown, and its number of lines: those of a write can share it.
    """

    kubectl: Kubectl
    wanted: LogFilter
    show: Callable[[Line], None]
    progress: Progress
    clock: Clock = field(default_factory=Clock)
    whole: bool = True
    _last: dict[str, tuple[str, float]] = field(default_factory=dict)
    _removed: set[Source] = field(default_factory=set)
    _processes: list[subprocess.Popen[bytes]] = field(default_factory=list)

    def pods(self) -> list[Object]:
        return list(filter(self.wanted.has, self.kubectl.items("pods", labels.selector(self.wanted.service))))

    def past(self, found: Collection[Source], gone: Gone | None) -> int:
        """Show the lines up to now, and return their number."""
        tail = self.wanted.lines
        query = {"tailLines": str(tail)} if tail is not None else {}
        streams: list[Iterable[Line]] = [self._read(each, self._start(each, query), tail) for each in found]
        # Only the first line of its answer shows whether a node still has the run that the pod's status names.
        streams = [chain(list(islice(each, 1)), each) for each in streams]
        if gone:
            streams.append(gone([each for each in found if each not in self._removed]))
        elif self._removed:
            self._report_removed(self._removed)
        merged: Iterable[Line] = heapq.merge(*streams)
        count = 0
        for line in merged if self.wanted.lines is None else deque(merged, self.wanted.lines):
            self.show(line)
            count += 1
        return count

    def follow(self, known: Collection[Source], began: datetime) -> None:
        """Show new lines until the user stops it, also those of pods that start later. A stream that breaks is resumed."""
        threads: dict[str, threading.Thread] = {}
        ended = {each.identity for each in known if not each.running}
        for each in known if self.wanted.lines == 0 else ():
            self._last[each.identity] = sortable(str(stamp(began))), math.inf
        while True:
            for each in known:
                if each.identity not in ended and not (each.identity in threads and threads[each.identity].is_alive()):
                    ended |= set() if each.running else {each.identity}
                    threads[each.identity] = threading.Thread(target=self._pass_on, args=(each, self._start(each, {"follow": "true"})), daemon=True)
                    threads[each.identity].start()
            self.clock.sleep(_PAUSE)
            self._processes = [each for each in self._processes if each.returncode is None]
            try:
                known = list(sources(self.pods()))
            except CommandFailed as error:
                known = []
                self.progress(f"{error.message}; trying again")

    def close(self) -> None:
        for process in self._processes:
            process.kill()

    def _start(self, source: Source, query: dict[str, str]) -> subprocess.Popen[bytes]:
        last, _ = self._last.get(source.identity, ("", 0))
        since = f"{last[:19]}Z" if last else stamp(self.wanted.since)
        query = (
            query | {"container": source.container, "timestamps": "true", "previous": str(source.previous).lower()} | ({"sinceTime": since} if since else {})
        )
        self._processes.append(self.kubectl.start(self.kubectl.path("pods", f"{source.pod}/log", "", **query)))
        return self._processes[-1]

    def _read(self, source: Source, process: subprocess.Popen[bytes], tail: int | None = None) -> Iterator[Line]:
        """Yield the lines that no earlier read has shown. ``tail``: the answer has only so many of the last lines."""
        shown = self._last.get(source.identity, ("", 0))
        time, count = shown[0], 0
        try:
            for raw in answer(process):
                if raw.startswith(_REMOVED):
                    self._removed.add(source)
                    continue
                first, _, text = raw.partition(" ")
                own, text = (found, text) if (found := sortable(first)) else (time, raw)
                time, count = own, count + 1 if own == time else 1
                if (time, count) > shown:
                    # A tail of one time may lack its first lines, so their number is unknown.
                    self._last[source.identity] = time, math.inf if count == tail else count
                    yield Line(time, source.name, text)
        except CommandFailed as error:
            self.whole = False
            self.progress(f"lines of {source.name} are missing: {error.message}")

    def _pass_on(self, source: Source, process: subprocess.Popen[bytes]) -> None:
        reported = source in self._removed
        for line in self._read(source, process):
            self.show(line)
        if source in self._removed and not reported:
            self._report_removed([source])

    def _report_removed(self, removed: Iterable[Source]) -> None:
        names = ", ".join(sorted({each.name for each in removed}))
        self.progress(f"the node has removed a log of {names}; --since 1d reads it from the log database")


def printer() -> Callable[[Line], None]:
    """Return a function that prints lines of logs from any thread, as UTF-8 in any locale."""
    if isinstance(sys.stdout, io.TextIOWrapper):
        sys.stdout.reconfigure(encoding="utf-8")
    printing = threading.Lock()

    def one(line: Line) -> None:
        with printing:
            if not show(str(line)):  # such as after `| head`; end as after Ctrl-C
                _thread.interrupt_main()

    return one

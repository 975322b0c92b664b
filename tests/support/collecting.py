# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The way of a log line without a cluster: the file of a container, the program log-agent, and VictoriaLogs."""

from __future__ import annotations

import json
import re
import subprocess
import urllib.error
import urllib.parse
import urllib.request
from collections.abc import Iterator
from contextlib import AbstractContextManager, contextmanager
from pathlib import Path

from support.acme import free_ports
from support.go import program
from support.serving import Handler, serving
from support.tree import CHECKOUT

VICTORIA = CHECKOUT / "roles/observability/files/victoria"
POD = {
    "metadata": {"name": "web", "namespace": "shop", "resourceVersion": "1"},
    "spec": {"nodeName": "n1", "containers": [{"name": "web"}]},
    "status": {"containerStatuses": [{"name": "web", "containerID": "containerd://1"}]},
}
LISTS = {"pods": [POD], "nodes": [{"metadata": {"name": "n1"}}], "namespaces": [{"metadata": {"name": "shop"}}]}
KUBECONFIG = {
    "current-context": "a",
    "contexts": [{"name": "a", "context": {"cluster": "a", "user": "a"}}],
    "users": [{"name": "a", "user": {"token": "a"}}],
}


class Api(Handler):
    """The lists that the agent asks the API server for. A watch ends at once."""

    def body(self) -> bytes:
        kind, _, name = urllib.parse.urlsplit(self.path).path.removeprefix("/api/v1/").partition("/")
        items = LISTS[kind]
        return b"" if "watch=" in self.path else json.dumps(items[0] if name else {"metadata": {"resourceVersion": "1"}, "items": items}).encode()


@contextmanager
def running(*argv: object, **env: str) -> Iterator[subprocess.Popen[bytes]]:
    with subprocess.Popen([str(word) for word in argv], env=env, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL) as process:
        try:
            yield process
        finally:
            process.terminate()


def get(url: str) -> str:
    """Return the body, or "" while nobody answers."""
    try:
        with urllib.request.urlopen(url, timeout=30) as answer:
            return str(answer.read().decode())
    except (urllib.error.URLError, ConnectionError):
        return ""


class Way:
    """``file``: that of the container. ``state`` and ``data``: folders of the agent and the store."""

    def __init__(self, folder: Path, api: str) -> None:
        self._store, self._health, self._queue = free_ports(3)
        logs, self.state, self.data = folder / "logs", folder / "state", folder / "data"
        logs.mkdir()
        self.state.mkdir()
        self.file = logs / "web_shop_web-1.log"
        self._folder, self._logs = folder, logs
        (folder / "config").write_text(json.dumps({**KUBECONFIG, "clusters": [{"name": "a", "cluster": {"server": api}}]}))

    @classmethod
    @contextmanager
    def made(cls, folder: Path) -> Iterator[Way]:
        with serving(Api) as api:
            yield cls(folder, api)

    def agent(self, **more: object) -> AbstractContextManager[subprocess.Popen[bytes]]:
        options = {"state": self.state, "store": f"http://127.0.0.1:{self._store}/insert/native", "listen": f"127.0.0.1:{self._health}"}
        options |= {"queue": f"127.0.0.1:{self._queue}", "kubernetesCollector.logsPath": self._logs, **more}
        return running(program(VICTORIA, "log-agent", "./log-agent"), *_flags(options), KUBECONFIG=str(self._folder / "config"))

    def store(self) -> AbstractContextManager[subprocess.Popen[bytes]]:
        options = {"storageDataPath": self.data, "httpListenAddr": f"127.0.0.1:{self._store}"}
        return running(program(VICTORIA, "victoria-logs", "github.com/VictoriaMetrics/VictoriaLogs/app/victoria-logs"), *_flags(options))

    def found(self, query: str) -> str:
        return get(f"http://127.0.0.1:{self._store}/select/logsql/query?{urllib.parse.urlencode({'query': query})}")

    def pending(self) -> bool:
        return bool(re.search(r"^log_agent_pending_bytes [1-9]", get(f"http://127.0.0.1:{self._health}/metrics"), re.MULTILINE))


def _flags(options: dict[str, object]) -> list[str]:
    return [f"-{name}={value}" for name, value in options.items()]

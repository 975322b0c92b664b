# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read the static pods of a control plane from the kubelet's manifests, without assumptions about their content.

A manifest contains the program's options, and so its certificate files and the addresses where it serves them, and the URL of the kubelet's health
check, which is used here, too. containerd knows when the program was started.
"""

from __future__ import annotations

import base64
from collections.abc import Mapping
from dataclasses import dataclass
from datetime import datetime
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base import yaml as _yaml
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import MANIFESTS
from ansible_collections.slipway.platform.plugins.module_utils._infra.kind.engine import Engine

_FIRST = ("etcd", "kube-apiserver")  # other programs depend on these; the rest follows by name
_LOOK = r"""
node=$(hostname)
running=$(ctr --namespace k8s.io tasks ls | awk '$3 == "RUNNING" {print $1}')
for file in etc/kubernetes/manifests/*.yaml; do
  [ -e "$file" ] || continue
  name=$(basename "$file" .yaml)
  printf 'manifest\t%s\t%s\n' "$name" "$(base64 -w0 < "$file")"
  for id in $(ctr --namespace k8s.io containers ls -q "labels.\"io.kubernetes.pod.name\"==$name-$node,labels.\"io.cri-containerd.kind\"==container"); do
    case "
$running
" in *"
$id
"*) printf 'container\t%s\t%s\t%s\n' "$name" "$id" "$(ctr --namespace k8s.io containers info "$id" | sed -n 's/^    "CreatedAt": "\(.*\)",*$/\1/p')" ;; esac
  done
done
"""
_ASK = 'curl --silent --show-error --insecure --output /dev/null --max-time 3 --write-out "%{http_code}" "$1" || true'
# Stop gracefully, then kill: kube-apiserver would wait a minute for its watches to end, without answering. No data is lost, because etcd has it on disk.
_END = """
state() { ctr --namespace k8s.io tasks ls | awk -v id="$1" '$1 == id {print $3}'; }
ctr --namespace k8s.io tasks kill --signal SIGTERM "$1"
for i in 1 2 3 4 5 6 7 8 9 10; do
  if [ "$(state "$1")" != RUNNING ]; then exit 0; fi
  sleep 0.2
done
ctr --namespace k8s.io tasks kill --signal SIGKILL "$1"
"""
_FOLLOWERS = "kubectl rollout restart deployment/coredns daemonset/kube-proxy --namespace kube-system"
_LAST = 'file=$(ls -t var/log/containers/"$1"-"$(hostname)"_kube-system_*.log | head -n 1); tail -n 12 "$file" | cut -c 1-400'


@dataclass(frozen=True)
class Serving:
    """A certificate file that a program serves, and the address."""

    path: str
    address: str
    port: int


@dataclass(frozen=True)
class StaticPod:
    """``uses``: the files in its options. ``container`` and ``started`` (seconds since the epoch) are empty and None if it does not run."""

    name: str
    uses: tuple[str, ...]
    serves: tuple[Serving, ...]
    health: str
    container: str = ""
    started: float | None = None

    @property
    def keeps(self) -> tuple[str, ...]:
        """Files whose use can't be observed from outside. Served certificates can."""
        served = {serving.path for serving in self.serves}
        return tuple(path for path in self.uses if path not in served)

    def older_than(self, written: float) -> bool:
        return self.started is None or self.started < written


def look(engine: Engine, node: str) -> tuple[StaticPod, ...]:
    """Return the static pods of a node in the order of their restart."""
    manifests: dict[str, Mapping[str, Any]] = {}
    containers: dict[str, tuple[str, float]] = {}
    for kind, name, *values in (line.split("\t") for line in engine.shell(node, "reading its static pods", _LOOK, deadline=60).splitlines()):
        if kind == "manifest":
            manifests[name] = _manifest(node, name, values[0])
        else:
            containers[name] = values[0], datetime.fromisoformat(values[1]).timestamp()
    order = sorted(manifests, key=lambda name: (_FIRST.index(name) if name in _FIRST else len(_FIRST), name))
    return tuple(describe(name, manifests[name], *containers.get(name, ("", None))) for name in order)


def _manifest(node: str, name: str, encoded: str) -> Mapping[str, Any]:
    try:
        return dict(_yaml.read_one(base64.b64decode(encoded), name, MANIFESTS))
    except (TypeError, ValueError):
        raise InvalidInput(f"node {node}: /etc/kubernetes/manifests/{name}.yaml is not a manifest of a pod; the kubelet can't read it either") from None


def describe(name: str, manifest: Mapping[str, Any], container: str = "", started: float | None = None) -> StaticPod:
    """Return a static pod from its manifest."""
    first = manifest["spec"]["containers"][0]
    words = [*first.get("command", ()), *first.get("args", ())]
    flags = {key: value for key, _, value in (word.partition("=") for word in words) if key.startswith("--")}
    uses = sorted({value.lstrip("/") for value in flags.values() if value.startswith("/") and value.endswith((".crt", ".conf"))})
    return StaticPod(name, tuple(uses), tuple(_serves(flags)), _health(first), container, started)


def _serves(flags: Mapping[str, str]) -> list[Serving]:
    found = []
    if "--tls-cert-file" in flags and "--advertise-address" in flags:
        found.append(Serving(flags["--tls-cert-file"].lstrip("/"), flags["--advertise-address"], int(flags.get("--secure-port", "6443"))))
    for certificate, listen in (("--cert-file", "--advertise-client-urls"), ("--peer-cert-file", "--initial-advertise-peer-urls")):
        if certificate in flags and flags.get(listen, "").startswith("https://"):
            address, _, port = flags[listen].split(",")[0].removeprefix("https://").rpartition(":")
            found.append(Serving(flags[certificate].lstrip("/"), address.strip("[]"), int(port)))
    return found


def _health(container: Mapping[str, Any]) -> str:
    """Return the URL of the kubelet's health check, as seen from the node; empty if there is none."""
    probe = next((container[kind] for kind in ("readinessProbe", "startupProbe", "livenessProbe") if "httpGet" in container.get(kind, {})), None)
    if probe is None:
        return ""
    get = probe["httpGet"]
    named = {port["name"]: port["containerPort"] for port in container.get("ports", ()) if "name" in port}
    return f"{get.get('scheme', 'HTTP').lower()}://{get.get('host', '127.0.0.1')}:{named.get(get['port'], get['port'])}{get.get('path', '/')}"


def trouble(engine: Engine, node: str, url: str) -> str:
    """Return the reason why a program is not healthy; empty if it is."""
    status = engine.shell(node, f"asking {url}", _ASK, url, deadline=20).strip() if url else "200"
    return "" if status == "200" else f"{url} answers {status}" if status not in ("", "000") else f"{url} does not answer"


def end(engine: Engine, node: str, pod: StaticPod) -> None:
    """Stop the program. The kubelet restarts it immediately."""
    engine.shell(node, f"stopping {pod.name}", _END, pod.container, deadline=60)


def restart_followers(engine: Engine, controller: str) -> None:
    """Restart DNS and the Service proxies after the API server. By themselves, they ask it again after up to a minute, and know no new Service until then."""
    engine.kubectl(controller, "restarting DNS and the Service proxies", _FOLLOWERS)


def last_lines(engine: Engine, node: str, pod: str) -> list[str]:
    """Return the last log lines of a static pod."""
    return engine.shell(node, f"reading the log of {pod}", _LAST, pod, deadline=30).splitlines()

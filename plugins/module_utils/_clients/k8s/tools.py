# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Bring BusyBox to a pod, whose image may have no shell and no other program.

A new pod gets a copy from an init container. For a running one, an
ephemeral container shares the pod's network, so its connections meet the pod's own policies. Kubernetes keeps its
entry in the pod after it has ended.
"""

from __future__ import annotations

import posixpath
import secrets
import socket
import threading
from collections import defaultdict
from contextlib import suppress
from dataclasses import dataclass

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Denied, NotFound, NotReady, SlipwayError
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import forward, labels, pods
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.execute import Target
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import POD, Object
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.pod_spec import RESTRICTED_CONTAINER
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.service import Cluster

TOOLS = "/.slipway"
START_SECONDS = 120.0
"""A node may have to pull the image first."""
_VOLUME = "slipway-tools"
_LIFE_SECONDS = 900
_COMMAND_SECONDS = 20.0
_CONNECT_SECONDS = 3
_STRATEGIC_MERGE = "application/strategic-merge-patch+json"
# BusyBox must use its own libraries, and the service's programs must not, so LD_LIBRARY_PATH is no help. A line with #! takes one argument, and the kernel adds
# the script's path: the script `lib:first` thus runs `ld.so --library-path lib:first`.
_COPY = f"""set -e
cd {TOOLS}
busybox mkdir -p bin lib
busybox cp $(busybox awk '$6 ~ "^/" {{print $6}}' /proc/self/maps | busybox sort -u) lib
set -- lib/ld-*
[ -e "$1" ] || exec lib/busybox --install -s bin
echo "#!{TOOLS}/$1 --library-path" >lib:first
for name in $(busybox --list); do echo "#!{TOOLS}/lib:first {TOOLS}/lib/busybox" >"bin/$name"; done
busybox chmod +x lib:first bin/*
"""
# It starts no child: in the service's process namespace, the service's first process would inherit an orphan.
_WAIT = f"trap 'exit 0' TERM; read -r -t {_LIFE_SECONDS} _"
# The container's first process is the only one that has its name as an argument of its own.
_DESCRIBE = """for folder in /proc/[0-9]*; do
  if busybox tr '\\0' '\\n' <"$folder/cmdline" 2>/dev/null | busybox grep -qx "slipway-$0"; then
    echo "${folder#/proc/}"
    exec busybox awk '$6 ~ "^/" && !seen[$6]++ {print $6}' "$folder/maps"
  fi
done
exit 1
"""


@dataclass(frozen=True)
class Helper:
    """A running ephemeral container. ``pid``: its first process. ``files``: BusyBox and its libraries."""

    target: Target
    pid: int
    files: tuple[str, ...]

    @property
    def busybox(self) -> list[str]:
        """The words that start its BusyBox in the container whose processes it sees."""
        paths = [f"/proc/{self.pid}/root{name}" for name in self.files]
        program = next(path for path in paths if posixpath.basename(path) == "busybox")
        loaders = [path for path in paths if posixpath.basename(path).startswith("ld-")]
        if not loaders:
            return [program]
        libraries = dict.fromkeys(posixpath.dirname(path) for path in paths if path != program)
        return [loaders[0], "--library-path", ":".join(libraries), program]


class Tools:
    """Gives each pod one ephemeral container, on demand. Safe for threads.

    ``image``: one with BusyBox; if empty, that of a PostgreSQL in the cluster.
    ``sees_processes``: the containers join the process namespace of the service's container.
    """

    def __init__(self, cluster: Cluster, image: str = "", sees_processes: bool = False) -> None:
        self._cluster, self._image, self._sees_processes = cluster, image, sees_processes
        self._helpers: dict[str, Helper | SlipwayError] = {}
        self._locks: dict[str, threading.Lock] = defaultdict(threading.Lock)

    @property
    def image(self) -> str:
        if not self._image:
            self._image = _image_of_postgres(self._cluster)
        return self._image

    def beside(self, pod: Object) -> Helper:
        """Return the pod's ephemeral container. A pod that can't get one raises the same error each time."""
        known_as = pods.identity(pod)
        with self._locks[known_as]:
            if known_as not in self._helpers:
                try:
                    self._helpers[known_as] = self._start(pod)
                except SlipwayError as error:
                    self._helpers[known_as] = error
        helper = self._helpers[known_as]
        if isinstance(helper, SlipwayError):
            raise helper
        return helper

    def close(self) -> None:
        """End the containers. After a killed run, they end by themselves."""
        running = [helper for helper in self._helpers.values() if isinstance(helper, Helper)]
        self._helpers.clear()
        self._cluster.client.map(self._end, running)

    def _end(self, helper: Helper) -> None:
        with suppress(SlipwayError):  # the command ends with its container
            self._cluster.execute(helper.target, ["busybox", "kill", str(helper.pid)], _COMMAND_SECONDS)

    def _start(self, pod: Object) -> Helper:
        suffix = f"tools-{secrets.token_hex(4)}"
        target = Target(pod["metadata"]["namespace"], pod["metadata"]["name"], f"slipway-{suffix}")
        self._add(target, pod["spec"]["containers"][0])
        if self._cluster.wait(lambda: self._runs(target), START_SECONDS, 0.2) is None:
            raise NotReady(f"the container with the tools did not start in {target.pod} within {START_SECONDS:.0f} s")
        described = self._cluster.execute(target, ["busybox", "sh", "-c", _DESCRIBE, suffix], _COMMAND_SECONDS)
        pid, *files = described.split()
        return Helper(target, int(pid), tuple(files))

    def _add(self, target: Target, program: Object) -> None:
        container = {
            "name": target.container,
            "image": self.image,
            "command": ["busybox", "sh", "-c", _WAIT, target.container],
            "stdin": True,
            "workingDir": "/",
            # The same user may read the other container's files.
            "securityContext": {**program.get("securityContext", {}), **RESTRICTED_CONTAINER},
        }
        if self._sees_processes:
            container["targetContainerName"] = program["name"]
        path = f"{POD.path(target.namespace, target.pod)}/ephemeralcontainers"
        patch = {"spec": {"ephemeralContainers": [container]}}
        what = f"an ephemeral container for the pod {target.namespace}/{target.pod}"
        try:
            self._cluster.client.request("PATCH", path, body=patch, content_type=_STRATEGIC_MERGE, what=what)
        except Denied as error:
            need = f"the check needs pods/ephemeralcontainers, with the image {self.image}"
            raise Denied(f"{error.message}; {need}", **error.facts) from None

    def _runs(self, target: Target) -> bool:
        """Raise ``NotReady`` if the container will not start."""
        pod = self._cluster.need(POD, target.namespace, target.pod)
        if not any(added["name"] == target.container for added in pod["spec"].get("ephemeralContainers") or ()):
            raise NotReady(f"the cluster has not added the container with the tools to {target.pod}")
        for status in (pod.get("status") or {}).get("ephemeralContainerStatuses") or ():
            if status["name"] != target.container:
                continue
            if cause := pods.container_stuck(status):
                raise NotReady(f"the container with the tools can't start in {target.pod}: {cause}")
            return "running" in status["state"]
        return False


def copied_into(spec: Object, tools: str) -> Object:
    """Return a pod's specification in which the first container has BusyBox. A synced pod has it already."""
    if any(each["name"] == _VOLUME for each in spec.get("volumes", ())):
        return spec
    (program, *others), mount = spec["containers"], {"name": _VOLUME, "mountPath": TOOLS}
    shared = {key: program[key] for key in ("resources", "securityContext") if key in program}
    copy = {"name": _VOLUME, "image": tools, "command": ["busybox", "sh", "-c", _COPY], "terminationMessagePolicy": "FallbackToLogsOnError"}
    mounts = [*program.get("volumeMounts", ()), mount | {"readOnly": True}]
    return spec | {
        "containers": [program | {"volumeMounts": mounts}, *others],
        "initContainers": [copy | shared | {"volumeMounts": [mount]}, *spec.get("initContainers", ())],
        "volumes": [*spec.get("volumes", ()), {"name": _VOLUME, "emptyDir": {"sizeLimit": "16Mi"}}],
    }


def connect(cluster: Cluster, source: Target, host: str, port: int) -> socket.socket:
    """Return a socket whose connection begins in a container with BusyBox. It closes if the host refuses."""
    return forward.to_program(cluster.client, source, ["busybox", "nc", "-w", str(_CONNECT_SECONDS), host, str(port)])


def _image_of_postgres(cluster: Cluster) -> str:
    """Slipway's images of PostgreSQL have BusyBox, and those of others may not."""
    servers = cluster.client.find(POD, None, labels.WITH_BUSYBOX)
    images = [server["spec"]["containers"][0]["image"] for server in servers]
    own = [image for image in images if "/slipway/postgres" in image]
    if not own:
        raise NotFound("the cluster has no PostgreSQL of Slipway, whose image has BusyBox: name another such image")
    return str(own[0])

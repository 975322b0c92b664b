# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Run a registry on this machine: two processes of CNCF distribution with the same data, one read-write and one read-only.

Nodes can only reach the read-only one, by its container's name. The other one is published on 127.0.0.1 for those who build images.
"""

from __future__ import annotations

import time
from collections.abc import Callable, Mapping
from dataclasses import dataclass
from functools import cache, partial
from pathlib import Path
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base import build_cache, ports
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Busy, CommandFailed, InvalidInput, NotReady, SlipwayError
from ansible_collections.slipway.platform.plugins.module_utils._base.files import is_forbidden
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import Progress, check_mode_message_if
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.registry import Registry
from ansible_collections.slipway.platform.plugins.module_utils._images.registry import files as registry_files
from ansible_collections.slipway.platform.plugins.module_utils._images.registry import storage
from ansible_collections.slipway.platform.plugins.module_utils._images.registry.files import PULL, PUSH, Files, Process
from ansible_collections.slipway.platform.plugins.module_utils._images.registry.podman import SPEC, Container, Podman

_READY = 30.0
_POLL = 0.1
_RESTARTS = 10


@dataclass(frozen=True)
class Request:
    """The requested registry. The fields have the names of the options of the module ``registry_container``."""

    name: str
    network: str
    image: Path | None
    path: Path
    data_dir: Path
    port: int
    pull_port: int
    cert_file: Path | None
    key_file: Path | None
    ca_file: Path | None
    state: str
    check_mode: bool
    builds_kept: int = 0

    @property
    def host(self) -> str:
        return f"localhost:{self.port}"

    def container(self, process: Process) -> str:
        return self.name if process is PULL else f"{self.name}-push"

    def published(self, process: Process) -> int:
        return self.port if process is PUSH else self.pull_port

    @classmethod
    def from_params(cls, params: Mapping[str, Any], check_mode: bool) -> Request:
        tls = params["tls"] or {}
        if params["builds_kept"] < 0:
            raise InvalidInput(f"builds_kept is {params['builds_kept']}: write a number of builds, or 0 to keep all")

        def path(value: str | None) -> Path | None:
            return Path(value) if value else None

        return cls(
            name=params["name"],
            network=params["network"],
            image=path(params["image"]),
            path=Path(params["path"]),
            data_dir=Path(params["data_dir"]),
            port=params["port"],
            pull_port=params["pull_port"],
            cert_file=path(tls.get("cert_file")),
            key_file=path(tls.get("key_file")),
            ca_file=path(tls.get("ca_file")),
            state=params["state"],
            check_mode=check_mode,
            builds_kept=params["builds_kept"],
        )


@dataclass(frozen=True)
class Result:
    """The registry's address and the files with its credentials. ``actions``: completed (or planned) actions in order."""

    host: str
    ca_file: str
    auth_file: str
    pull_secret_file: str
    node_host: dict[str, str]
    data_dir: str
    actions: list[str]
    warnings: list[str]

    @property
    def changed(self) -> bool:
        return bool(self.actions)

    @property
    def diff(self) -> dict[str, str]:
        return {"before": "", "after": "".join(f"{action}\n" for action in self.actions)}


@dataclass(frozen=True)
class Step:
    """An action and its description. ``deletes``: it removes images, so people are told even without a diff."""

    words: str
    do: Callable[[], None]
    deletes: bool = False


def ensure(
    request: Request,
    podman: Podman,
    *,
    clock: Callable[[], float] = time.monotonic,
    sleep: Callable[[float], None] = time.sleep,
    progress: Progress = lambda _line: None,
) -> Result:
    """Create or remove the registry: plan the steps, and execute them unless this is check mode."""
    warnings: list[str] = []
    steps = _plan_absent(request, podman) if request.state == "absent" else _plan_present(request, podman, warnings)
    for step in (each for each in steps if each.deletes):
        verb = "would" if request.check_mode else "will"
        progress(check_mode_message_if(request.check_mode, f"the registry {verb} {step.words}"))
    if not request.check_mode:
        for step in steps:
            step.do()
        if request.state == "present":
            _wait(request, podman, clock, sleep)
    return _result(request, [step.words for step in steps], warnings)


def foresee(request: Request) -> Result:
    """Return the plan for a user who can't ask podman. Only a registry without any files is known to need a start."""
    names = [request.container(process) for process in (PUSH, PULL)]
    is_new = request.state == "present" and not is_forbidden(request.path) and not request.path.exists()
    unknown = f"only root can see the containers {' and '.join(names)}, so their state is unknown"
    return _result(request, [f"start {name}" for name in names if is_new], [unknown])


def _result(request: Request, actions: list[str], warnings: list[str]) -> Result:
    return Result(
        host=request.host,
        ca_file=str(request.ca_file or ""),
        auth_file=str(request.path / "auth.json"),
        pull_secret_file=str(request.path / "pull-secret.json"),
        node_host={"endpoint": f"https://{request.container(PULL)}:{PULL.port}", "ca_file": str(request.ca_file or "")},
        data_dir=str(request.data_dir),
        actions=actions,
        warnings=warnings,
    )


def _plan_present(request: Request, podman: Podman, warnings: list[str]) -> list[Step]:
    if request.cert_file is None or request.key_file is None:
        raise InvalidInput("tls (cert_file, key_file and ca_file) is required with state=present")
    if request.check_mode and (request.image is None or not request.cert_file.is_file()):
        # On an empty environment neither the image nor the certificate exists yet.
        return [Step(f"start {request.container(process)}", lambda: None) for process in (PUSH, PULL)]
    if request.image is None:
        raise InvalidInput("image (the folder of an OCI image layout) is required with state=present")
    wanted = registry_files.wanted(request.path, request.host, request.cert_file, request.key_file)
    steps: list[Step] = []
    changed = registry_files.different(request.path, wanted)
    if changed:
        steps.append(Step(f"write {', '.join(sorted(changed))}", lambda: registry_files.write(request.path, wanted, changed)))
    if not request.data_dir.is_dir():
        steps.append(Step(f"create {request.data_dir}", lambda: _create_data(request.data_dir)))
    if not podman.has_network(request.network):
        steps.append(Step(f"create network {request.network}", lambda: podman.create_network(request.network)))
    existing = {container.name: container for container in podman.containers()}
    cleanup = _plan_cleanup(request, podman, warnings)
    steps += cleanup
    for process in (PUSH, PULL):
        current = existing.get(request.container(process))
        if current is None or not current.running:
            _check_port(request, process)
        steps += _plan_process(request, podman, wanted, process, None if cleanup and process is PUSH else current)
    return steps


def _plan_cleanup(request: Request, podman: Podman, warnings: list[str]) -> list[Step]:
    """Stop the process that writes: it remembers which blobs exist, and must not store a manifest meanwhile."""

    def garbage() -> storage.Garbage:
        return storage.garbage(request.data_dir, request.builds_kept, time.time())

    def clean() -> None:
        podman.remove(request.container(PUSH))
        garbage().remove()  # a push may have come since the plan

    try:
        found = garbage() if request.builds_kept else storage.Garbage()
    except InvalidInput as error:
        warnings.append(f"old builds stay in the registry: {error.message}")
        return []
    words = f"remove {found.builds} old builds and all replaced attachments ({found.size >> 20} MiB)"
    return [Step(words, clean, deletes=True)] if found.is_worth_a_restart else []


def _plan_process(request: Request, podman: Podman, wanted: Files, process: Process, current: Container | None) -> list[Step]:
    name = request.container(process)
    arguments = _arguments(request, process, podman.runtime)
    inputs = {"arguments": " ".join(arguments), "image": str(request.image), "files": wanted.fingerprint(process)}
    spec = build_cache.key_of(inputs)
    if current and current.running and current.spec == spec:
        return []
    assert request.image is not None
    image = request.image

    loaded = cache(podman.load)

    def make() -> None:
        podman.start_new([*arguments, f"--label={SPEC}={spec}", loaded(image)])

    def make_room() -> None:
        loaded(image)  # while the old container still runs
        podman.remove(name)

    if current and current.spec == spec:
        return [Step(f"start {name}", lambda: _start(podman, name, make))]
    steps = [Step(f"remove the outdated {name}", make_room)] if current else []
    return [*steps, Step(f"start {name}", make)]


def _start(podman: Podman, name: str, make: Callable[[], None]) -> None:
    """Start a stopped container. If that fails (a reboot removes its mounts), create it again; its data is stored outside."""
    try:
        podman.start(name)
    except CommandFailed:
        podman.remove(name)
        make()


def _arguments(request: Request, process: Process, runtime: str) -> list[str]:
    # With this flag, AppArmor adds crun's own profile, which denies the registry's sockets (Ubuntu's bug 2118824).
    confinement = [] if runtime == "crun" else ["--security-opt=no-new-privileges"]
    return [
        f"--name={request.container(process)}",
        f"--network={request.network}",
        f"--publish=127.0.0.1:{request.published(process)}:{process.port}",
        # With "always", podman would start it again and again while the machine shuts down.
        f"--restart=on-failure:{_RESTARTS}",
        f"--user={registry_files.USER}:{registry_files.USER}",
        "--cap-drop=all",
        *confinement,
        "--read-only",
        # podman takes a relative path for the name of a volume, and link/.. for the folder that holds the link.
        f"--volume={request.path.resolve() / process.role}:{registry_files.INSIDE}:ro",
        f"--volume={request.data_dir.resolve()}:{registry_files.DATA_INSIDE}{':ro' if process.read_only else ''}",
    ]


def _plan_absent(request: Request, podman: Podman) -> list[Step]:
    existing = podman.containers()
    names = [request.container(process) for process in (PUSH, PULL)]
    steps = [Step(f"remove {container.name}", partial(podman.remove, container.name)) for container in existing if container.name in names]
    others = [container for container in existing if container.name not in names and request.network in container.networks]
    if not others and podman.has_network(request.network):
        steps.append(Step(f"remove network {request.network}", lambda: podman.remove_network(request.network)))
    return steps


def _check_port(request: Request, process: Process) -> None:
    port = request.published(process)
    holder = ports.listener_of(port)
    if holder is not None:
        what = "port" if process is PUSH else "pull_port"
        raise Busy(f"port {port} is in use by {holder}; stop it, or choose another {what}", port=port, pid=holder.pid)


def _create_data(path: Path) -> None:
    path.mkdir(mode=0o700, parents=True)
    registry_files.give(path)


def _wait(request: Request, podman: Podman, clock: Callable[[], float], sleep: Callable[[float], None]) -> None:
    ends = clock() + _READY
    for process, auth_file in ((PUSH, "auth.json"), (PULL, "pull-secret.json")):
        host = f"localhost:{request.published(process)}"
        # Credentials are stored for the host in image names. The read-only process has another port.
        credentials = registry_files.keychain(request.path / auth_file, request.host, host)
        with Registry.connect(host, request.ca_file, keychain=credentials, sleep=sleep) as registry:
            while (problem := _problem(registry)) is not None:
                _give_up(request.container(process), problem, podman, late=clock() >= ends)
                sleep(_POLL)


def _give_up(name: str, problem: SlipwayError, podman: Podman, late: bool) -> None:
    """Raise an error with the cause if the container has stopped or the time is over."""
    running = any(container.name == name and container.running for container in podman.containers())
    if running and not late:
        return
    last = podman.logs(name)
    how = "does not respond" if running else "has stopped"
    raise NotReady(f"the registry's container {name} {how}: {problem.message}\n" + "\n".join(last), container=name, last_lines=last)


def _problem(registry: Registry) -> SlipwayError | None:
    try:
        registry.ping()
    except SlipwayError as error:
        return error
    return None

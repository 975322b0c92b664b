# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Start and stop a simulator with all the servers of its world."""

from __future__ import annotations

import errno
import json
import os
import sys
from collections.abc import Callable, Iterator, Mapping
from contextlib import AbstractContextManager, ExitStack, contextmanager
from dataclasses import asdict, dataclass
from datetime import UTC, datetime
from pathlib import Path
from typing import Any
from urllib.request import getproxies_environment

from simulator import files
from simulator.application import Simulator
from simulator.server import serving
from simulator.world import container_logs, credentials, database, dns, ecr, eks, proxy, registry, standing, webhook
from simulator.world.addons import Addons
from simulator.world.alb.controller import Surroundings
from simulator.world.alb.keeper import Keeper
from simulator.world.ca import CertificateAuthority
from simulator.world.control import Control, Reports
from simulator.world.destinations import Destinations
from simulator.world.external_secrets import ExternalSecrets
from simulator.world.gate import Gate
from simulator.world.images import Images
from simulator.world.names import Names
from simulator.world.nodes import Nodes
from simulator.world.parts import Parts
from simulator.world.places import Places
from simulator.world.pod_identity import PodIdentity
from simulator.world.postgres.instances import Databases
from simulator.world.public_endpoint import PublicEndpoint
from simulator.world.reconciler import Reconciler
from simulator.world.relay import Loop, Traffic
from simulator.world.repositories import Repositories
from simulator.world.settings import Settings, SettingsError
from simulator.world.upstream import Upstream
from simulator.world.volumes import Volumes

_LOCAL = "127.0.0.1"
_TAKEN = (errno.EADDRINUSE, errno.EACCES)


@dataclass(frozen=True)
class State:
    """The content of state.json. ``environment``: the variables for a run against this AWS; none of them is secret.

    ``ports``: by server name. The proxy, the simulator and the public endpoint listen on 127.0.0.1, all others on ``address``.
    ``webhook_file``: for kind_token_webhook.
    """

    ready: bool
    pid: int
    url: str
    address: str
    ports: Mapping[str, int]
    ca_file: str
    trust_file: str
    credentials_file: str
    webhook_file: str
    certificates: Mapping[str, Mapping[str, str]]
    environment: Mapping[str, str]


class _World:
    """Starts the parts of a world. Closing the stack stops them."""

    def __init__(self, simulator: Simulator, folder: Path, settings: Settings, stack: ExitStack) -> None:
        self.simulator, self.folder, self.settings, self.stack = simulator, folder, settings, stack
        self.file = folder / "state.json"
        self.before = _last_ports(self.file)
        self.ports: dict[str, int] = {}
        self.ca = CertificateAuthority(folder / "tls")
        self.places, self.traffic, self.reports = Places(settings.places), Traffic(), Reports()
        self.parts = Parts()
        self.parts.add(lambda: standing.parts(simulator, settings))
        self.control = Control(simulator, self.places, self.traffic, self.reports, self.parts, self.ca.ca_file)
        self.names = Names(simulator, self.places, settings.address)
        self.credentials_file, self.webhook_file = folder / "credentials", folder / "token-webhook.yaml"
        self.keys = credentials.ensure(self.credentials_file)
        credentials.introduce(simulator)
        self.loop = stack.enter_context(Loop())

    def listen(self, name: str, opened: Callable[[int], AbstractContextManager[Any]]) -> Any:
        """Start a server on the port from the settings. Without one, use its previous port if that is free, else any."""
        given = self.settings.ports.get(name, 0)
        for port in dict.fromkeys((given or self.before.get(name, 0), given)):
            try:
                found = self.stack.enter_context(opened(port))
            except OSError as error:
                if error.errno not in _TAKEN or given or not port:
                    raise SettingsError(
                        f"{name} can't listen on port {port} of {self.settings.address}: {os.strerror(error.errno or 0)}; see ports in settings.json"
                    ) from None
            else:
                self.ports[name] = _port(str(found))
                return found
        raise AssertionError("unreachable: the last attempt listens or raises")

    def start(self) -> State:
        url = self.listen("simulator", lambda port: serving(self.control.plain, port))
        behind = (_LOCAL, _port(self.stack.enter_context(serving(self.control.behind_tls))))
        destinations = Destinations(self.names, behind, self._registry())
        between = proxy.Proxy(destinations, self.ca, getproxies_environment(), self.traffic)
        self.listen("proxy", lambda port: self.loop.serving(between, _LOCAL, port))
        gate = Gate(destinations, self.ca, self.settings.address, self.traffic)
        self.listen("gate", lambda port: self.loop.serving(gate, self.settings.address, port, ssl=gate.context()))
        names = dns.Server(self.names, dns.machine_resolvers(), self.reports)
        self.listen("dns", lambda port: self._dns(names, port))
        self._databases()
        self._cluster()
        return self._state(str(url))

    def _registry(self) -> tuple[str, int] | None:
        given = self.settings
        if not given.registry:
            return None
        upstream = Upstream(given.registry, *(Path(each) if each else None for each in (given.registry_ca_file, given.registry_auth_file)))
        images = Images(upstream, self.folder / "images.json", lambda: self.simulator.world.clock.now())
        self.simulator.backends["ecr"] = ecr.backend(images)
        repositories = Repositories(self.simulator)
        nodes, context = registry.Front(repositories, images, anonymous=True, others=given.images), self.ca.context(given.address)
        self.listen("pull", lambda port: registry.serving(nodes, given.address, port, context))
        return _LOCAL, self.stack.enter_context(registry.serving(registry.Front(repositories, images)))

    def _databases(self) -> None:
        if not self.settings.databases:
            return
        found = Databases(self.folder / "databases", self.settings.address, self.ca, self.places, self.reports)
        self.simulator.backends["rds"] = database.backend(self.stack.enter_context(found))
        self.parts.add(found.parts)

    def _cluster(self) -> None:
        """Attach the real cluster and start its controllers. Without one, EKS clusters exist in the API only, as without a world."""
        if not self.settings.kubeconfig:
            return
        adopted = eks.Adopted(self.simulator, Path(self.settings.kubeconfig))
        self.simulator.backends["eks"] = eks.backend(adopted)
        self.simulator.backends["logs"] = container_logs.backend(adopted)
        if self.settings.outside:
            public_endpoint = PublicEndpoint(self.simulator, adopted, self.settings.outside, self.reports)
            port = self.listen("door", lambda port: self.loop.serving(public_endpoint, _LOCAL, port))
            adopted.public_endpoint = f"https://{_LOCAL}:{port}"
        asked = webhook.Authenticator(self.simulator, adopted, lambda: datetime.now(UTC), self.keys, {f"http://{_LOCAL}:{self.ports['simulator']}"})
        context = self.ca.context(self.settings.address)
        port = self.listen("webhook", lambda port: webhook.serving(asked, self.settings.address, port, context))
        webhook.write_kubeconfig(self.webhook_file, f"https://{self.settings.address}:{port}{webhook.PATH}", self.ca.ca_file)
        self.stack.enter_context(Reconciler(self.simulator, adopted, self.reports).running())
        if self.settings.pod_identity:
            identity = PodIdentity(self.simulator, adopted, self.ca.ca_file, self.reports)
            self.listen("identity", lambda port: identity.serving(self.settings.address, port, context))
        if self.settings.growing:
            self.stack.enter_context(Nodes(self.simulator, adopted, self.reports).running())
        if self.settings.volumes:
            self.stack.enter_context(self._volumes(adopted).running())
        self.stack.enter_context(self._balancers(adopted).running())
        external = ExternalSecrets(self.simulator, adopted, self.reports)
        self.stack.enter_context(external.running())
        self.parts.add(external.parts)
        self.parts.add(Addons(self.simulator, adopted).parts)

    def _volumes(self, adopted: eks.Adopted) -> Volumes:
        given = self.settings
        return Volumes(self.simulator, adopted, Path(given.volumes), Path(given.snapshots) if given.snapshots else None, self.reports)

    def _balancers(self, adopted: eks.Adopted) -> Keeper:
        given = self.settings
        program = Path(given.traefik) if given.traefik else Path(sys.executable).parent / "traefik"
        around = Surroundings(self.places, self.ca.files, self.folder / "balancers", program, self.simulator.world.clock, given.address)
        return Keeper(self.simulator, adopted, around, Path(given.gateway_api) if given.gateway_api else None, self.reports)

    @contextmanager
    def _dns(self, names: dns.Server, port: int) -> Iterator[int]:
        """Serve DNS over UDP and TCP on the same port, and yield the port."""
        with self.loop.serving(names.tcp, self.settings.address, port) as found, self.loop.datagrams(names.udp, self.settings.address, found):
            yield found

    def _state(self, url: str) -> State:
        files = {name: self.ca.files(*hosts) for name, hosts in self.settings.certificates.items()}
        return State(
            ready=True,
            pid=os.getpid(),
            url=url,
            address=self.settings.address,
            ports=self.ports,
            ca_file=str(self.ca.ca_file),
            trust_file=str(self.ca.trust_file),
            credentials_file=str(self.credentials_file),
            webhook_file=str(self.webhook_file) if self.settings.kubeconfig else "",
            certificates={name: {"certificate": str(certificate), "key": str(key)} for name, (certificate, key) in files.items()},
            environment=_environment(self.ports["proxy"], self.ca.trust_file, self.credentials_file),
        )


@contextmanager
def running(simulator: Simulator, folder: Path, settings: Settings) -> Iterator[State]:
    """Run the world and yield its state. Write ``folder``/state.json once everything answers, and mark it as not ready on exit."""
    folder.mkdir(parents=True, exist_ok=True, mode=0o700)
    with ExitStack() as stack:
        world = _World(simulator, folder, settings, stack)
        state = world.start()
        _write(world.file, asdict(state))
        try:
            yield state
        finally:
            _write(world.file, {**asdict(state), "ready": False})


def _environment(port: int, trust: Path, keys: Path) -> dict[str, str]:
    own = {"AWS_SHARED_CREDENTIALS_FILE": str(keys), "AWS_CONFIG_FILE": os.devnull, "AWS_EC2_METADATA_DISABLED": "true"}
    return {**proxy.variables(port, trust), **own}


def _last_ports(file: Path) -> dict[str, int]:
    try:
        return {str(name): int(port) for name, port in json.loads(file.read_text())["ports"].items()}
    except (OSError, ValueError, KeyError, AttributeError, TypeError):
        return {}


def _write(file: Path, content: Mapping[str, Any]) -> None:
    files.write(file, f"{json.dumps(content, indent=1)}\n", 0o644)


def _port(found: str) -> int:
    """Return the port of a URL or of a bare port number."""
    return int(found.rpartition(":")[2])

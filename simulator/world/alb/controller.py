# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The Gateway controller of EKS Auto Mode: every second it reads the Gateways, makes their load balancers and writes their status."""

from __future__ import annotations

import contextlib
import time
from collections.abc import Callable, Mapping
from dataclasses import dataclass, field
from datetime import datetime, timedelta
from pathlib import Path
from typing import Any

from simulator import files
from simulator.clock import Clock
from simulator.world.alb import model, parameters, quotas, status, targets
from simulator.world.alb.attach import Attached, Parent, attach
from simulator.world.alb.elb import Elb, UnmetError, Wanted
from simulator.world.alb.model import FINALIZER, ROUTE, Snapshot, owner
from simulator.world.alb.rules import configuration, rules, service_name
from simulator.world.alb.traefik import Listener, Traefik
from simulator.world.cluster import Cluster, NotFoundError, Object
from simulator.world.events import event
from simulator.world.places import Place, Places

PROVISIONING = timedelta(seconds=90)


@dataclass(frozen=True)
class Surroundings:
    """The controller's dependencies.

    ``files``: returns a server's certificate and key for the given names; used for certificates whose key only ACM has. ``address``: the DNS answer for a load
    balancer's name. ``program``: Traefik. ``folder``: for the controller's files only. ``seconds``: the real time in which pods live, whatever the simulator's
    speed.
    """

    places: Places
    files: Callable[..., tuple[Path, Path]]
    folder: Path
    program: Path
    clock: Clock
    address: str = "127.0.0.1"
    seconds: Callable[[], float] = time.monotonic


@dataclass
class _Balancer:
    since: datetime
    dns_name: str = ""
    proxy: Traefik | None = None


@dataclass
class Controller:
    """Reconciles Gateways with their load balancers. It reports a Gateway's problems in events."""

    cluster: Cluster
    elb: Elb
    around: Surroundings
    _balancers: dict[tuple[str, str], _Balancer] = field(default_factory=dict)

    def __post_init__(self) -> None:
        self._targets = targets.Targets(self.cluster)
        self._in_use = True
        self._problems: dict[str, str] = {}

    def stop(self) -> None:
        for balancer in self._balancers.values():
            if balancer.proxy:
                balancer.proxy.stop()
        self._balancers.clear()

    def look(self) -> None:
        """Reconcile the cluster once. Raises WorldError if the cluster doesn't answer, or Traefik can't serve."""
        snapshot = self._read()
        for each in snapshot.classes():
            self._say(each, status.of_class(each))
        told: dict[tuple[str, str], list[Parent]] = {}
        attached: dict[tuple[str, str], list[Attached]] = {}
        for gateway in [each for each in snapshot.gateways() if not each["metadata"].get("deletionTimestamp")]:
            attached[owner(gateway)], said = attach(snapshot, gateway)
            for whose, parents in said.items():
                told.setdefault(whose, []).extend(parents)
        backends = [backend for every in attached.values() for rule in rules(every) for backend, _ in rule.backends]
        urls = self._targets.ensure(snapshot, backends, self.around.seconds())
        for gateway in snapshot.gateways():
            self._reconcile(snapshot, gateway, attached.get(owner(gateway), []), urls)
        for key in set(self.elb.names()) - {owner(each) for each in snapshot.gateways()}:
            self._remove(key)
        for route in snapshot.all(ROUTE):
            said_before = (route.get("status") or {}).get("parents") or []
            if owner(route) in told or any(each.get("controllerName") == model.CONTROLLER for each in said_before):
                self._say(route, status.of_route(route, told.get(owner(route), [])))
        self._in_use = bool(snapshot.gateways())

    def _read(self) -> Snapshot:
        """Read classes and Gateways. Read the other kinds only if a Gateway is ours, or was at the last complete pass."""
        first = [each for kind in (model.CLASS, model.GATEWAY) for each in self.cluster.find(kind)]
        others = model.AROUND if self._in_use or Snapshot.of(first).gateways() else ()
        return Snapshot.of([*first, *(each for kind in others for each in self.cluster.find(kind))])

    def _reconcile(self, snapshot: Snapshot, gateway: Object, attached: list[Attached], urls: Mapping[Any, list[str]]) -> None:
        key, metadata = owner(gateway), gateway["metadata"]
        finalizers = metadata.get("finalizers") or []
        if metadata.get("deletionTimestamp"):
            self._remove(key)
            self._finalize(gateway, [each for each in finalizers if each != FINALIZER])
            return
        if FINALIZER not in finalizers:
            self._finalize(gateway, [*finalizers, FINALIZER])
        try:
            view = self._provide(snapshot, gateway, attached, urls)
        except UnmetError as error:
            known = self._balancers.get(key)
            view = status.View(known.dns_name if known else "", problem=str(error))
        if view.problem and view.problem != self._problems.get(metadata["uid"]):
            text = f"Failed deploy model due to {view.problem}"
            self.cluster.create(event(gateway, "simulated-elb", "FailedDeployModel", text, warning=True))
        self._problems[metadata["uid"]] = view.problem
        self._say(gateway, status.of_gateway(gateway, view, attached))

    def _provide(self, snapshot: Snapshot, gateway: Object, attached: list[Attached], urls: Mapping[Any, list[str]]) -> status.View:
        key, now = owner(gateway), self.around.clock.now()
        spec = parameters.parameters(snapshot, gateway)
        properties = parameters.properties(snapshot, key[0], spec)
        listeners = parameters.listeners(gateway, spec)
        pairs = {port: tuple(map(self._pair, certificates)) for port, (_, certificates, _) in listeners.items()}
        others = sum(len(each[1:]) for each in pairs.values())
        if refusal := quotas.refusal(rules(attached), others):
            raise UnmetError(refusal)
        dns_name, arn = self.elb.ensure(Wanted(*key, listeners, spec, properties))
        balancer = self._balancers.setdefault(key, _Balancer(now))
        self._moved(balancer, dns_name)
        found = {each["port"]: [a for a in attached if a.listener == each["name"]] for each in gateway["spec"].get("listeners") or []}
        routes = {f"port-{port}": (bool(pairs[port]), rules(found.get(port, []))) for port in listeners}
        used = {backend for _, every in routes.values() for rule in every for backend, _ in rule.backends if backend in urls}
        self.elb.register(*key, {backend: targets.addresses(snapshot, backend) for backend in sorted(used)}, properties)
        active = now - balancer.since >= PROVISIONING
        if active:
            proxy = self._proxy(key, balancer, tuple(Listener(port, pairs[port]) for port in sorted(listeners)), spec)
            proxy.show(configuration(routes, {backend: urls[backend] for backend in used}))
            served = proxy.served()
            self.elb.count(*key, {backend: served[service_name(backend)] for backend in used if service_name(backend) in served})
            self.around.places.put(dns_name, Place(self.around.address, {port: f"127.0.0.1:{own}" for port, own in proxy.ports.items()}))
        return status.View(dns_name, arn, active)

    def _moved(self, balancer: _Balancer, dns_name: str) -> None:
        """Restart provisioning if the DNS name changed: a change of scheme replaces the load balancer."""
        if balancer.dns_name not in ("", dns_name):
            self.around.places.remove(balancer.dns_name)
            balancer.since = self.around.clock.now()
        balancer.dns_name = dns_name

    def _proxy(self, key: tuple[str, str], balancer: _Balancer, listeners: tuple[Listener, ...], spec: Mapping[str, Any]) -> Traefik:
        attributes = {each["key"]: each["value"] for each in spec.get("loadBalancerAttributes") or []}
        idle = int(attributes.get("idle_timeout.timeout_seconds", 60))
        now = balancer.proxy
        if now and now.alive and (now.listeners, now.idle_seconds) == (listeners, idle):
            return now
        if now:
            now.stop()
        balancer.proxy = Traefik(self.around.program, self.around.folder / "-".join(key), listeners, idle)
        return balancer.proxy

    def _pair(self, arn: str) -> tuple[Path, Path]:
        certificate = self.elb.certificate(arn)
        if not certificate.pem:
            return self.around.files(*certificate.names)
        base = self.around.folder / "imported" / arn.rpartition("/")[2]
        base.parent.mkdir(parents=True, exist_ok=True)
        for suffix, content, mode in ((".crt", certificate.pem, 0o644), (".key", certificate.key, 0o600)):
            files.write(base.with_suffix(suffix), content, mode)
        return base.with_suffix(".crt"), base.with_suffix(".key")

    def _remove(self, key: tuple[str, str]) -> None:
        name = self.elb.names().get(key)
        if name:
            self.around.places.remove(name)
        balancer = self._balancers.pop(key, None)
        if balancer and balancer.proxy:
            balancer.proxy.stop()
        self.elb.remove(*key)

    def _finalize(self, gateway: Object, finalizers: list[str]) -> None:
        with contextlib.suppress(NotFoundError):
            self.cluster.merge(gateway, {"metadata": {"finalizers": finalizers}})

    def _say(self, live: Object, said: dict[str, Any]) -> None:
        before = live.get("status") or {}
        after = status.dated(before, said, self.around.clock.now())
        if {key: before.get(key) for key in after} != after:
            with contextlib.suppress(NotFoundError):
                self.cluster.merge(live, {"status": after}, manager="simulated-elb", part="status")

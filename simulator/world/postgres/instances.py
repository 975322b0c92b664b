# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Database instances. Each is a server with its own worker thread, so that a request for its status does not wait for its operations."""

from __future__ import annotations

import base64
import contextlib
import hashlib
import hmac
import re
import secrets
import shutil
import subprocess
import threading
from collections.abc import Callable, Mapping
from concurrent.futures import Future, ThreadPoolExecutor
from dataclasses import dataclass, field
from datetime import datetime
from pathlib import Path

from simulator.world.ca import CertificateAuthority
from simulator.world.parts import REAL, Component
from simulator.world.places import Place, Places
from simulator.world.postgres import addresses, configuration, programs
from simulator.world.postgres.server import Server, ServerError, kill_left

Name = tuple[str, str, str]  # account, region, identifier
STARTING, RUNNING, FAILED, GONE = "starting", "running", "failed", "gone"
_FAILURES = (
    ("incompatible-network", re.compile("could not (bind|create any TCP)|Cannot assign requested address")),
    ("incompatible-parameters", re.compile("parameter|configuration file")),
)


@dataclass(frozen=True)
class Facts:
    """An instance as RDS knows it. ``host``: its endpoint's name; ``version``: as it was asked for; ``password`` is never kept.

    ``origin``: its resource id, which names its data after its deletion.
    """

    name: Name
    host: str
    port: int
    version: str
    master: str
    password: str = field(repr=False)
    database: str = ""
    parameters: Mapping[str, str] = field(default_factory=dict)
    origin: str = ""


@dataclass(frozen=True)
class Origin:
    """The data of an instance, by its resource id, at a moment. A server keeps its whole log, so this is all that a snapshot or its copy needs."""

    id: str
    at: datetime


@dataclass
class Instance:
    """A managed instance. ``failure``: RDS's status and the reason."""

    facts: Facts
    server: Server
    worker: ThreadPoolExecutor
    parameters: dict[str, str]
    state: str = STARTING
    failure: tuple[str, str] = ("", "")
    left_out: dict[str, str] = field(default_factory=dict)


class Databases:
    """All instances. ``folder``: holds their data, also for backups; ``address``: they listen there or beside it. Leaving ``with`` stops them."""

    def __init__(self, folder: Path, address: str, ca: CertificateAuthority, places: Places, report: Callable[[str], None]) -> None:
        self._folder, self._address, self._ca, self._places, self._report = folder, address, ca, places, report
        self._instances: dict[Name, Instance] = {}
        self.pool: Callable[[str], ThreadPoolExecutor] = lambda name: ThreadPoolExecutor(1, thread_name_prefix=name)
        self._lock, self._ended = threading.Lock(), threading.Event()

    def __enter__(self) -> Databases:
        return self

    def __exit__(self, *_: object) -> None:
        self._ended.set()
        for instance in self._all():
            instance.worker.shutdown(wait=True, cancel_futures=True)
            instance.server.stop()

    def problem(self) -> str:
        """Return the reason why no instance can be created, or ""."""
        return "" if programs.find() else programs.MISSING

    def create(self, facts: Facts, origin: Origin | None = None) -> None:
        """Start creating an instance, empty or with data. It replaces any instance of the same name."""
        found = programs.find(facts.version.partition(".")[0])
        if found is None:
            raise ServerError(programs.MISSING)
        self.remove(facts.name)
        address = addresses.free(self._address, {each.server.address for each in self._all() if each.server.port == facts.port})
        server = Server(found, self._folder / "instances" / "-".join(facts.name), address, facts.port)
        instance = Instance(facts, server, self.pool(f"rds {facts.name[2]}"), dict(facts.parameters))
        with self._lock:
            self._instances[facts.name] = instance
        if facts.version.partition(".")[0] != str(found.major):
            self._report(f"RDS instance {facts.name[2]}: asked for PostgreSQL {facts.version}, but runs this machine's {found.version}")
        verifier = _verifier(facts.password)
        instance.worker.submit(self._guarded, instance, lambda: self._restore(instance, origin) if origin else self._make(instance, verifier))

    def state(self, name: Name) -> str:
        """Return STARTING, RUNNING (it answers now), FAILED or GONE. Restart an instance that has died."""
        instance = self._instances.get(name)
        if instance is None:
            return GONE
        if instance.state == RUNNING and not instance.server.answers():
            self.restart(name)
        return instance.state

    def failure(self, name: Name) -> tuple[str, str]:
        """Return RDS's status and the reason for a FAILED instance."""
        return self._instances[name].failure

    def restart(self, name: Name, parameters: Mapping[str, str] | None = None, port: int = 0) -> None:
        """Restart the instance, with new parameters or another port if given."""
        instance = self._instances[name]
        instance.state = STARTING

        def work() -> None:
            instance.server.stop()
            if parameters is not None:
                instance.parameters = dict(parameters)
            instance.server.port = port or instance.server.port
            self._start(instance)

        instance.worker.submit(self._guarded, instance, work)

    def reload(self, name: Name, parameters: Mapping[str, str]) -> None:
        """Apply parameters that need no restart."""
        instance = self._instances[name]

        def work() -> None:
            instance.parameters = dict(parameters)
            self._configure(instance)
            instance.server.reload()

        instance.worker.submit(self._guarded, instance, work)

    def parameters(self, name: Name) -> Mapping[str, str]:
        """Return the parameters in effect. An operation in progress may still change them."""
        return self._instances[name].parameters

    def set_password(self, name: Name, password: str) -> None:
        instance, verifier = self._instances[name], _verifier(password)
        instance.worker.submit(self._guarded, instance, lambda: instance.server.run(configuration.password(instance.facts.master, verifier)))

    def remove(self, name: Name, keep: bool = False) -> None:
        """Stop and delete the instance. With ``keep``, its data stays for restores."""
        with self._lock:
            instance = self._instances.pop(name, None)
        folder = self._folder / "instances" / "-".join(name)
        if instance is None:
            kill_left(folder)
            shutil.rmtree(folder, ignore_errors=True)
            return

        def work() -> None:
            if keep and instance.state == RUNNING:
                instance.server.run(configuration.COMMIT)
            instance.server.stop()
            self._places.remove(instance.facts.host)
            if keep:
                kept = self._folder / "backups" / instance.facts.origin
                kept.parent.mkdir(parents=True, exist_ok=True)
                folder.rename(kept)
            shutil.rmtree(folder, ignore_errors=True)

        instance.worker.submit(self._guarded, instance, work).result()
        instance.worker.shutdown()

    def settle(self, name: Name) -> None:
        """Wait for the operations in progress."""
        instance = self._instances[name]
        done: Future[None] = instance.worker.submit(lambda: None)
        done.result()

    def parts(self) -> list[Component]:
        """Return an entry per instance for the registry of parts."""
        found = []
        for each in self._all():
            told = f"PostgreSQL {each.server.programs.version}, a process of this machine on port {each.server.port}; RDS was asked for {each.facts.version}"
            found.append(Component(f"RDS instance {each.facts.name[2]}", REAL, "; ".join([told, *(f"{name}: {why}" for name, why in each.left_out.items())])))
        return found

    def _all(self) -> list[Instance]:
        with self._lock:
            return list(self._instances.values())

    def _make(self, instance: Instance, verifier: str) -> None:
        instance.server.make()
        self._certify(instance)
        self._start(instance, lambda: configuration.roles(instance.server.programs.major, instance.facts.master, verifier, instance.facts.database))

    def _restore(self, instance: Instance, origin: Origin) -> None:
        source = next((each for each in self._all() if each.facts.origin == origin.id), None)
        if source:
            source.worker.submit(source.server.run, configuration.COMMIT).result()
        instance.server.make_from(source.server.folder if source else self._folder / "backups" / origin.id, origin.at)
        self._certify(instance)
        self._start(instance)

    def _certify(self, instance: Instance) -> None:
        certificate, key = self._ca.files(instance.facts.host)
        instance.server.put("server.crt", certificate.read_bytes())
        instance.server.put("server.key", key.read_bytes())

    def _start(self, instance: Instance, first: Callable[[], str] | None = None) -> None:
        addresses.ensure(self._address, instance.server.address)
        self._configure(instance)
        instance.server.start(self._ended)
        for statement in first().split(";\n") if first else ():
            instance.server.run(f"{statement};")
        self._places.put(instance.facts.host, Place(instance.server.address))
        instance.state = RUNNING

    def _configure(self, instance: Instance) -> None:
        server = instance.server
        found = configuration.applied(instance.parameters, server.programs.major, server.programs.parameters, server.programs.libraries)
        server.put("postgresql.conf", configuration.server(found, server.address, server.port, server.sockets).encode())
        server.put("pg_hba.conf", configuration.access(found.force_ssl).encode())
        instance.left_out = dict(found.left_out)
        for name, why in found.left_out.items():
            self._report(f"RDS instance {instance.facts.name[2]}: parameter {name} is accepted and not applied: {why}")

    def _guarded(self, instance: Instance, work: Callable[[], object]) -> None:
        try:
            work()
        except (ServerError, OSError, ValueError, subprocess.SubprocessError) as error:
            text = str(error)
            instance.state = FAILED
            instance.failure = next((status for status, pattern in _FAILURES if pattern.search(text)), "failed"), text
            self._report(f"RDS instance {instance.facts.name[2]}: {text}")
            with contextlib.suppress(OSError, subprocess.SubprocessError):
                instance.server.stop()


def _verifier(password: str) -> str:
    """Compute PostgreSQL's SCRAM-SHA-256 verifier (RFC 5802, RFC 7677) here, so that the password never reaches a server's log."""
    salt, rounds = secrets.token_bytes(16), 4096
    salted = hashlib.pbkdf2_hmac("sha256", password.encode(), salt, rounds)
    stored = hashlib.sha256(hmac.digest(salted, b"Client Key", "sha256")).digest()
    parts = (base64.b64encode(each).decode() for each in (salt, stored, hmac.digest(salted, b"Server Key", "sha256")))
    return "SCRAM-SHA-256${}:{}${}:{}".format(rounds, *parts)

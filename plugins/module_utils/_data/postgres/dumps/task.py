# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The modules postgres_dump and postgres_load."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field, replace
from datetime import timedelta
from pathlib import Path
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base import files
from ansible_collections.slipway.platform.plugins.module_utils._base.clock import utc_now
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import Progress
from ansible_collections.slipway.platform.plugins.module_utils._base.ticker import Ticker
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import migrations
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.client import Client
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kubectl import Kubectl
from ansible_collections.slipway.platform.plugins.module_utils._data.postgres import connection, model
from ansible_collections.slipway.platform.plugins.module_utils._data.postgres.dumps import dump, load, staging
from ansible_collections.slipway.platform.plugins.module_utils._data.postgres.dumps.programs import Programs
from ansible_collections.slipway.platform.plugins.module_utils._data.postgres.psql import InPod

_SECONDS = 600.0  # to drop a large database, or to hand over its objects


@dataclass(frozen=True)
class Dumped:
    database: str
    format: str
    size: int = 0
    changed: bool = True


@dataclass(frozen=True)
class Loaded:
    database: str
    change: str
    left_out: dict[str, int] = field(default_factory=dict)
    warnings: list[str] = field(default_factory=list)
    kept: str = ""
    changed: bool = True


def postgres_dump(params: dict[str, Any], check_mode: bool, progress: Progress) -> Dumped:
    database, path = model.choose(params["bindings"], params["service"], params["resource"])["database"], _path(params["file"])
    form = params["format"] or ("plain" if path.name.endswith((".sql", ".gz")) else "custom")
    if check_mode:
        return Dumped(database, form)
    psql, programs = _reach(params, progress)
    with _told("written", path), Ticker(progress).during(f"Dumping {database}"):
        size = dump.dump(path, form, replace(psql.login, database=database), programs)
    progress(f"Dumped {database}{'' if files.is_stream(path) else f' to {path}'}: {size:,} bytes, format {form}")
    return Dumped(database, form, size)


def postgres_load(params: dict[str, Any], check_mode: bool, progress: Progress) -> Loaded:
    binding, path = model.choose(params["bindings"], params["service"], params["resource"]), _path(params["file"])
    database, change = binding["database"], f"replace the data of {binding['service']}.{binding['resource']} with a dump"
    if check_mode and (files.is_stream(path) or path.is_fifo()):  # it can be read only once
        return Loaded(database, change)
    with _told("read", path):
        stream = files.opened(path, "rb")
    # Only the raw file is closed: after an error, a thread may still wait for a slow pipe, and holds the lock of the buffer.
    with stream.raw:  # type: ignore[attr-defined]
        if check_mode:
            load.check(stream, database)
            return Loaded(database, change)
        with Ticker(progress).during(f"Loading {database}"):
            psql, programs = _reach(params, progress)
            forgotten = _forget_migrations(params, database)
            kept = _free_label(psql, database) if params["keep_old"] else ""
            left_out, warnings = load.load(stream, database, psql, programs, kept)
    progress(f"Loaded {database}" + (f"; left out: {', '.join(left_out)}" if left_out else ""))
    for line in migrations.next_release(forgotten):
        progress(line)
    return Loaded(database, change, left_out, warnings, kept)


def _free_label(psql: InPod, database: str) -> str:
    """Return a label for the old data, as a restore names it."""
    names, now = psql("SELECT datname FROM pg_database;\n").splitlines(), utc_now()
    while staging.name_of(database, label := f"old{now:%y%m%d%H%M%S}") in names:
        now += timedelta(seconds=1)
    return label


def _forget_migrations(params: dict[str, Any], database: str) -> list[str]:
    """Several services may share the database."""
    client = Client.open(params["kubeconfig"])
    users = [each for each in params["bindings"] if each["database"] == database and each.get("namespace")]
    return [name for each in users for name in migrations.forget(client, each["namespace"], [each["service"]])]


def _path(file: str) -> Path:
    if file in ("", "-", "/dev/stdin", "/dev/stdout", "/dev/fd/0", "/dev/fd/1"):
        raise InvalidInput("name the dump with -e file=FILE; only ./slipway can pass standard input or output to a playbook")
    if not files.is_stream(Path(file)) and Path(file).is_dir():
        raise InvalidInput(f"{file} is a folder; name a file. To convert a dump of the format directory, run: pg_restore --file=dump.sql FOLDER")
    return Path(file)


@contextmanager
def _told(verb: str, path: Path) -> Iterator[None]:
    try:
        yield
    except OSError as error:
        raise InvalidInput(f"{path} can't be {verb}: {error.strerror}") from None


def _reach(params: dict[str, Any], progress: Progress) -> tuple[InPod, Programs]:
    _, psql = connection.reach(connection.way(params), dry_run=False)
    assert psql
    kubectl = Kubectl.find(psql.pod.kubeconfig, psql.pod.namespace, progress)
    return replace(psql, seconds=_SECONDS), Programs.in_pod(kubectl, psql.pod)

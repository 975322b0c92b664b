# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Replace a database with a dump. The dump runs as a role that owns nothing but a new database, so the old data stays whole until all is loaded."""

from __future__ import annotations

import os
import secrets
from collections.abc import Callable, Iterable, Iterator
from contextlib import suppress
from dataclasses import dataclass
from functools import partial
from itertools import chain
from typing import IO, Any

from ansible_collections.slipway.platform.plugins.module_utils._base import waivers
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import CommandFailed, SlipwayError
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import read_json
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import printable
from ansible_collections.slipway.platform.plugins.module_utils._data.postgres import plan
from ansible_collections.slipway.platform.plugins.module_utils._data.postgres.declaration import UNPROVEN_DUMP
from ansible_collections.slipway.platform.plugins.module_utils._data.postgres.dumps import session, source, staging
from ansible_collections.slipway.platform.plugins.module_utils._data.postgres.dumps.adapt import Adapter
from ansible_collections.slipway.platform.plugins.module_utils._data.postgres.dumps.order import Order
from ansible_collections.slipway.platform.plugins.module_utils._data.postgres.dumps.programs import Programs
from ansible_collections.slipway.platform.plugins.module_utils._data.postgres.dumps.script import Script
from ansible_collections.slipway.platform.plugins.module_utils._data.postgres.model import Credential, owner_of
from ansible_collections.slipway.platform.plugins.module_utils._data.postgres.psql import COMMAND, InPod, Login

_TOO_OLD = "\nThis psql is too old to run a dump safely. Raise postgres_image_generation in the inventory, and run `site.yml`."
_REPORT_BYTES = 1 << 16
_UNMARKED = "it lacks pg_dump's first and last comment, so nothing proves that it is complete"
_MARK = b"PostgreSQL database dump"
_HEAD_BYTES = 1 << 20
_REORDERED = "Inherited columns now come first in {}. Check each SELECT * and each INSERT without column names on them."
_BY_HAND = "The new database lacks what was added to the old one by hand: {}."
_STRANGERS = "The service's role now owns the objects of {}."


@dataclass(frozen=True)
class Wishes:
    """``last``: SQL of the administrator, which gives the new database another name.

    ``mask``: SQL that follows the dump, with its rights, before the service's role gets any.
    ``own``: the dump is of this very database, so its privileges and the settings of its sessions apply.
    """

    last: str
    mask: str = ""
    own: bool = False


def load(stream: IO[bytes], database: str, psql: InPod, programs: Programs, keep_as: str = "") -> tuple[dict[str, int], list[str]]:
    """Return the number of statements that were left out, by their subject, and warnings. ``keep_as``: see ``swap``."""
    stage = staging.Staging(database)
    return staged(stream, stage, staging.look(psql, database), psql, programs, Wishes(stage.swap(keep_as)))


def check(stream: IO[bytes], database: str) -> None:
    """Raise the errors that the beginning of a dump shows."""
    form, dump = source.recognize(stream)
    if form == "plain" and _MARK not in dump.read(_HEAD_BYTES):
        _refuse_unproven(database, _UNMARKED)


def _refuse_unproven(database: str, cause: str) -> None:
    waivers.of_task().require(UNPROVEN_DUMP, database, f"the dump may be wrong: {cause}", "write it with pg_dump --file")


def staged(
    stream: IO[bytes],
    stage: staging.Staging,
    found: staging.DatabaseFacts,
    psql: InPod,
    programs: Programs,
    wishes: Wishes,
) -> tuple[dict[str, int], list[str]]:
    """Load a dump into the new database. Return the same as ``load``."""
    form, dump = source.recognize(stream)
    owner = owner_of(stage.database)
    settings, nullable = (found.defaults(), found.nullable) if wishes.own else ({}, ())
    functions = session.begin(owner, found.path(stage.database), settings, nullable)
    adapter = Adapter(found.trusted, found.extensions, Order(functions, wishes.own), owner if wishes.own else "")
    loader, blocks = Credential(stage.name, secrets.token_hex(24)), source.blocks(form, dump, programs, wishes.own)
    run = partial(_run, psql.login.of(loader.username, loader.password, stage.name), programs)
    try:
        psql(stage.clear() + stage.create(plan.enable(loader, os.urandom), found))
        report = run(adapter.adapted(Script(blocks)))
        if not adapter.proven:
            _refuse_unproven(stage.database, _UNMARKED)
        if wishes.mask:
            _mask(wishes.mask, functions, run)
        if adapter.privileges:  # at last, because the owner may have taken rights from itself that all other steps need
            later = (session.later("privilege", each) for each in adapter.privileges)
            adapter.left_out["privileges"] += run(chain([functions], later, [session.GRANT]))["failed"]
        psql(stage.hand_over())
    except SlipwayError as error:
        hints = _lacking(adapter) if "does not exist" in error.message else []
        said = "\n".join([f"the dump was not loaded, and {stage.database} is unchanged: {error.message}", *hints])
        raise type(error)(said, status=error.facts.get("status", 1)) from None
    else:
        psql(wishes.last)
    finally:
        with suppress(ValueError):  # a thread still waits for the next block
            blocks.close()
        left = _clear(psql, stage)
    warnings = _lacking(adapter) + _notes(report) + left
    return dict(+adapter.left_out), warnings + _changes(found, wishes.own)


def _run(login: Login, programs: Programs, sql: Iterable[bytes]) -> dict[str, Any]:
    """Run SQL that creates the functions of ``session``, and return their report.

    psql runs in its restricted mode, which refuses commands such as \\! until it gets a key that the dump can't know.
    """
    key = secrets.token_hex(16)
    argv, first = login.command(*COMMAND, "--output=/dev/null", f"--command=\\restrict {key}", "--file=-")

    def script() -> Iterator[bytes]:
        # The administrator's next commit waits for the disk, and with it for all of these.
        yield f"{first}SET synchronous_commit = off; ".encode()
        yield from sql
        # psql also ends with 0 if its input breaks off between two statements. The echo proves that it came to the end.
        yield session.END + f"\\unrestrict {key}\n\\o\n\\echo {key}\n{session.REPORT}\n\\q\n".encode()

    try:
        with programs.output("psql", argv, script()) as output:
            last = b""
            while piece := output.read(_REPORT_BYTES):
                last = (last + piece)[-_REPORT_BYTES:]
    except CommandFailed as error:
        advice = _TOO_OLD if "invalid command \\restrict" in error.message else ""
        raise CommandFailed(error.message.replace("psql:<stdin>:", "line ") + advice, **error.facts) from None
    if not (report := last.partition(key.encode())[2].strip()):
        step = "check the connection to the cluster, and load it again"
        raise CommandFailed(f"psql ended before the end of the dump; {step}", status=None)
    return dict(read_json(report, "the output of psql"))


def _mask(mask: str, functions: bytes, run: Callable[[Iterable[bytes]], object]) -> None:
    try:
        # A policy for rows would hide some from the mask. Without row_security, that is an error.
        run([functions, session.PIN, f"SET row_security = off; {mask}\n;".encode(), session.COMMIT, session.ANALYZE])
    except CommandFailed as error:
        raise CommandFailed(f"its mask did not run to its end: {error.message}") from None


def _notes(report: dict[str, Any]) -> list[str]:
    more = [f"{report['more']} more constraints or materialized views have such a fault."] if report["more"] else []
    return [*map(printable, report["notes"]), *more]


def _changes(found: staging.DatabaseFacts, own: bool) -> list[str]:
    """Name the traits of a database that no dump carries. ``own``: see ``Wishes``."""
    traits = [(_REORDERED, found.reordered), (_STRANGERS, found.strangers)] if own else []
    traits.append((_BY_HAND, found.own))
    return [text.format(printable(", ".join(names))) for text, names in traits if names]


def _clear(psql: InPod, stage: staging.Staging) -> list[str]:
    try:
        psql(stage.clear())
    except SlipwayError as error:
        return [f"The old data still takes space, until the next load: {error.message}"]
    return []


def _lacking(adapter: Adapter) -> list[str]:
    step = "If the service needs one, add it to the database's params.extensions in score.yaml, run `site.yml`, and load again."
    return [f"Extensions that the service's role can't create were left out: {', '.join(adapter.lacking)}. {step}"] if adapter.lacking else []

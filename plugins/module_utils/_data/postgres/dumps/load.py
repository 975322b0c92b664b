# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Replace a database with a dump. The dump runs as a role that owns nothing but a new database, so the old data stays whole until all is loaded."""

from __future__ import annotations

import os
import secrets
from collections.abc import Iterable, Iterator
from contextlib import suppress
from typing import IO

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import CommandFailed, SlipwayError
from ansible_collections.slipway.platform.plugins.module_utils._data.postgres import plan
from ansible_collections.slipway.platform.plugins.module_utils._data.postgres.dumps import source, staging
from ansible_collections.slipway.platform.plugins.module_utils._data.postgres.dumps.adapt import Adapter
from ansible_collections.slipway.platform.plugins.module_utils._data.postgres.dumps.programs import Programs
from ansible_collections.slipway.platform.plugins.module_utils._data.postgres.dumps.script import Script
from ansible_collections.slipway.platform.plugins.module_utils._data.postgres.model import Credential
from ansible_collections.slipway.platform.plugins.module_utils._data.postgres.psql import COMMAND, InPod, Login

_TOO_OLD = "\nThis psql is too old to run a dump safely. Raise postgres_image_generation in the inventory, and run site.yml."


def load(stream: IO[bytes], database: str, psql: InPod, programs: Programs) -> tuple[dict[str, int], list[str]]:
    """Return the number of statements that were left out, by their subject, and warnings."""
    stage = staging.Staging(database)
    return staged(stream, stage, staging.look(psql, database), psql, programs, stage.swap())


def staged(
    stream: IO[bytes], stage: staging.Staging, found: staging.DatabaseFacts, psql: InPod, programs: Programs, last: str, mask: str = ""
) -> tuple[dict[str, int], list[str]]:
    """Load a dump into the new database, and then run ``last``, which gives that database another name. Return the same as ``load``.

    ``mask``: SQL that follows the dump, with its rights, before the service's role gets any.
    """
    form, dump = source.recognize(stream)
    adapter, loader = Adapter(found.trusted, found.extensions), Credential(stage.name, secrets.token_hex(24))
    lines = source.lines(form, dump, programs)
    try:
        psql(stage.clear() + stage.create(plan.enable(loader, os.urandom), found))
        _run(adapter.adapted(Script(lines)), login := psql.login.of(loader.username, loader.password, stage.name), programs)
        if mask:
            _mask(mask, login, programs)
        psql(stage.hand_over())
    except SlipwayError as error:
        hints = _lacking(adapter) if "does not exist" in error.message else []
        raise type(error)("\n".join([f"the dump was not loaded, and {stage.database} is unchanged: {error.message}", *hints])) from None
    else:
        psql(last)
    finally:
        with suppress(ValueError):  # a thread still waits for the next line
            lines.close()
        left = _clear(psql, stage)
    warnings = _lacking(adapter) + left
    if not adapter.proven:
        warnings.append("The file lacks pg_dump's first and last comment, so nothing proves that it was complete.")
    if found.own:
        warnings.append(f"The new database lacks what was added to the old one by hand: {', '.join(found.own)}.")
    return dict(adapter.left_out), warnings


def _run(sql: Iterable[bytes], login: Login, programs: Programs) -> None:
    """Run SQL in psql's restricted mode, which refuses commands such as \\! until it gets a key that the dump can't know."""
    key = secrets.token_hex(16)
    argv, first = login.command(*COMMAND, "--output=/dev/null", f"--command=\\restrict {key}", "--file=-")

    def script() -> Iterator[bytes]:
        yield first.encode()
        yield from sql
        # psql also ends with 0 if its input breaks off between two statements. The echo proves that it came to the end.
        yield f"\nSET client_min_messages = error;\nCOMMIT;\nANALYZE;\n\\unrestrict {key}\n\\echo {key}\n\\q\n".encode()

    try:
        with programs.output("psql", argv, script()) as output:
            last = b""
            while piece := output.read(4096):
                last = (last + piece)[-4096:]
    except CommandFailed as error:
        raise CommandFailed(error.message.replace("psql:<stdin>:", "line ") + (_TOO_OLD if "invalid command \\restrict" in error.message else "")) from None
    if key.encode() not in last:
        raise CommandFailed("psql ended before the end of the dump; check the connection to the cluster, and load it again")


def _mask(mask: str, login: Login, programs: Programs) -> None:
    try:
        # A policy for rows would hide some from the mask. Without row_security, that is an error.
        _run([f"SET row_security = off; {mask}\n;".encode()], login, programs)
    except CommandFailed as error:
        raise CommandFailed(f"its mask did not run to its end: {error.message}") from None


def _clear(psql: InPod, stage: staging.Staging) -> list[str]:
    try:
        psql(stage.clear())
    except SlipwayError as error:
        return [f"The old data still takes space, until the next load: {error.message}"]
    return []


def _lacking(adapter: Adapter) -> list[str]:
    step = "If the service needs one, add it to the database's params.extensions in score.yaml, run site.yml, and load again."
    return [f"Extensions that the service's role can't create were left out: {', '.join(adapter.lacking)}. {step}"] if adapter.lacking else []

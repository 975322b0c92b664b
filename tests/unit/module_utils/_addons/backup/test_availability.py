# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Output that ends early is no answer, wherever it ends: it shows neither sound nor damaged data."""

from pathlib import Path

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup import availability
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.postgres import mark, server
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.postgres.databases import Databases
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import CommandFailed, SlipwayError, Unreachable
from ansible_collections.slipway.platform.plugins.module_utils._data.postgres.psql import InPod, Login, Pod

ROWS = '["shop", "orders", 4, "1"]\n["shop", "users", 2, "7"]\nend of the answer'
READERS = {
    "catalog": (lambda psql: server.Server(psql).read(), '[{"status": {"code": 2}, "backup": [], "db": []}]'),
    "source": (lambda psql: mark.mark(psql, "drill", ["shop"]), f'["2026-12-01T00:00:00+00:00", 1, "000000010000000000000001", "0/1"]\n{ROWS}'),
    "copy": (lambda psql: Databases(psql, None).fingerprint("shop"), ROWS),
    "damage": (lambda psql: server.damage(psql, "shop"), "pg_amcheck ended with the status 0"),
}


def answering(output: str | SlipwayError) -> InPod:
    def run(_target, _argv, _timeout, stdin=b""):
        if isinstance(output, SlipwayError):
            raise output
        return '["shop"]' if b"jsonb_agg(datname" in stdin else output

    return InPod(Pod(Path("kubeconfig"), "postgres", "postgres-0"), Login(), run)


@pytest.mark.parametrize(("read", "output"), READERS.values(), ids=READERS)
def test_each_beginning_of_an_output_is_no_answer(read, output):
    read(answering(output))
    for length in range(len(output)):
        with pytest.raises(Unreachable, match="ended with status 0, but its output is " + ("incomplete" if length else "empty")):
            read(answering(output[:length]))


@pytest.mark.parametrize("read", [*(read for read, _ in READERS.values()), lambda psql: server.Server(psql).flush(1)])
@pytest.mark.parametrize(("status", "missing"), [(1, False), (137, True), (None, True)])
def test_a_killed_program_gives_no_answer(read, status, missing):
    with pytest.raises(CommandFailed) as raised:
        read(answering(CommandFailed("it ended", status=status)))
    assert availability.is_missing(raised.value) is missing


def test_a_killed_check_shows_no_damage():
    assert server.damage(answering("index stale\npg_amcheck ended with the status 2\n"), "shop")
    with pytest.raises(CommandFailed, match="status 137") as raised:
        server.damage(answering("pg_amcheck ended with the status 137\n"), "shop")
    assert availability.is_missing(raised.value)

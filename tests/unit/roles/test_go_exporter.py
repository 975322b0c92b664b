# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The compiled exporter of PostgreSQL has every metric that alerts and dashboards ask for, with each version of the server."""

from __future__ import annotations

import os
import re
import subprocess
import time
import urllib.request
from pathlib import Path

import pytest
import yaml
from ansible_collections.slipway.platform.plugins.module_utils._base import build_cache
from ansible_collections.slipway.platform.plugins.module_utils._clients.downloads.pins import POSTGRES
from ansible_collections.slipway.platform.plugins.module_utils._images.go import programs
from support import postgres
from support.roles import variable
from support.tree import CHECKOUT

FILES = CHECKOUT / "roles/postgres/files"


def compiled() -> str:
    wanted = tuple(programs.Program(**each) for each in variable("postgres", "__postgres_exporter_programs"))
    request = programs.Request(FILES / "exporter", wanted, build_cache.cache_dir(), variable("postgres", "__postgres_exporter_symbols"))
    return programs.ensure(request, False, lambda _line: None).programs["exporter"].path


def scraped(server: postgres.Server, log: Path) -> str:
    command = [compiled(), "--web.listen-address=127.0.0.1:0", f"--extend.query-path={FILES}/backup/metrics.yml"]
    source = {"DATA_SOURCE_NAME": f"host={server.home} user=exporter dbname=postgres sslmode=disable", "PATH": os.defpath}
    with log.open("w") as output, subprocess.Popen(command, env=source, stderr=output) as exporter:
        try:
            while not (listening := re.search(r'"Listening on" address=(\S+)', log.read_text())):
                assert exporter.poll() is None, log.read_text()
                time.sleep(0.1)
            with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(f"http://{listening[1]}/metrics", timeout=120) as answer:
                return str(answer.read().decode())
        finally:
            exporter.terminate()


@pytest.mark.parametrize("major", POSTGRES)
def test_no_metric_is_missing_and_no_query_fails(major: int, tmp_path: Path) -> None:
    core = "".join((CHECKOUT / "plugins/module_utils/_operations/observability" / name).read_text() for name in ("alerts.py", "boards.py"))
    figures = yaml.safe_load((FILES / "backup/metrics.yml").read_text())["slipway_backup"]["metrics"]
    asked = {*re.findall(r"\bpg_\w+", core), *(f"slipway_backup_{name}" for each in figures for name in each)}
    with postgres.unpacked(major) as unpacked, postgres.home() as home, postgres.serving(unpacked, home) as server:
        server.sql((FILES / "backup/backup.sql").read_text() + "CREATE ROLE exporter LOGIN IN ROLE pg_monitor;")
        metrics = scraped(server, tmp_path / "log")
    assert len(asked) > 15
    assert asked - set(re.findall(r"(?m)^\w+", metrics)) == set()
    assert "\npg_up 1\n" in metrics
    assert "level=ERROR" not in (tmp_path / "log").read_text()

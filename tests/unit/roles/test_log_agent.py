# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The program log-agent of the role observability loses no line when it is killed while the store is away, or while Loki refuses its password."""

from __future__ import annotations

import json
import re
import time
from pathlib import Path

from support import loki, tls
from support.collecting import Way
from support.serving import serving
from support.waiting import until


def write(file: Path, first: int, last: int) -> None:
    now = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime())
    with file.open("a") as to:
        to.writelines(f"{now} stdout F line {number}\n" for number in range(first, last))


def test_a_killed_agent_loses_nothing(tmp_path: Path) -> None:
    with Way.made(tmp_path) as way:
        write(way.file, 0, 100)
        with way.agent() as agent:
            until(way.pending)
            agent.kill()
        # The next agent begins behind these lines, so they can only come from the queue.
        mark = {"path": str(way.file), "inode": way.file.stat().st_ino, "offset": way.file.stat().st_size}
        (way.state / "safe.json").write_text(json.dumps([mark]))
        write(way.file, 100, 200)
        with way.agent(), way.store():
            until(lambda: sorted(int(number) for number in re.findall(r"line (\d+)", way.found("line | fields _msg"))) == list(range(200)))
            until(lambda: not way.pending())


def test_loki_gets_each_line_once_the_password_is_right(tmp_path: Path) -> None:
    store, access = loki.Loki("right"), tmp_path / "loki"
    forged = {"message": "paid", "order": "7", "kubernetes.pod_name": "other"}
    texts = [json.dumps(forged), '{"status":"200"}', 'plain "ü"', *(f"{number} {'x' * 10_000}" for number in range(500))]
    with Way.made(tmp_path) as way, serving(store.handler()) as url, tls.front(int(url.rpartition(":")[2]), tmp_path / "tls") as (host, ca_file):
        access.mkdir()
        (access / "address.json").write_text(
            json.dumps({"url": f"https://{host}", "username": loki.USERNAME, "tenant": loki.TENANT, "ca": ca_file.read_text()})
        )
        (access / "secret").write_text("wrong")
        way.file.write_text("".join(f"2026-01-01T00:00:00Z stdout F {text}\n" for text in texts))
        with way.agent(loki=access, environment="dev"):
            until(lambda: store.refused > 0)
            (access / "secret").write_text("right\n")
            until(lambda: len(store.lines) == len(texts))
    assert [text for _, _, text in store.lines][:3] == ['{"message":"paid","order":"7"}', *texts[1:3]]
    assert {time for _, time, _ in store.lines} == {"1767225600000000000"}
    assert all(labels == {"environment": "dev", "namespace": "shop", "pod": "web", "container": "web"} for labels in store.lines.values())

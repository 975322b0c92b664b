# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Type the example of docs/services/configuration.md, section by section, and expect the output that the page shows.

The shell's folder and variables are kept in a file. So after a failure, `-k` continues with a later section.
"""

from __future__ import annotations

import re
import shutil
import signal
import subprocess
import tempfile
import time
from pathlib import Path

import pytest
from support.documents import sections, transcript
from support.shell import Shell, shows
from support.tree import CHECKOUT
from support.waiting import until

pytestmark = pytest.mark.in_order

# Outside the checkout, since a build leaves out what git ignores.
PLACE = Path(tempfile.gettempdir(), "slipway-walkthrough")
SHELL = PLACE / "shell"
EXAMPLE = sections("docs/services/configuration.md")["Example: a worker, a cron job and a secret"]
SECTIONS = dict(re.findall(r"(?m)^### (.+)\n((?:(?!### ).*\n)*)", EXAMPLE))
# People repeat these until the worker or the job has done its part.
READS = re.compile(r'curl -s "\$url"$|\./slipway local (logs|status)\b')


def open_a_shell() -> None:
    """Begin in a stand-in for the checkout, so that the project is not written beside the real one."""
    if (PLACE / "tally/.slipway/local/kubeconfig").exists():
        pytest.fail(f"the cluster of an earlier run stands; remove it: pytest {__file__} -k Remove")
    shutil.rmtree(PLACE, ignore_errors=True)
    PLACE.mkdir(mode=0o700)
    (PLACE / "platform").mkdir()
    for name in (".venv", "ansible.cfg", "collections", "examples", "inventories"):
        (PLACE / "platform" / name).symlink_to(CHECKOUT / name)
    SHELL.write_text("cd platform\n")


def typed(line: str) -> subprocess.CompletedProcess[str]:
    done = Shell(SHELL, ("token", "old", "url", "PATH", "ANSIBLE_COLLECTIONS_PATH", "CURL_CA_BUNDLE")).types(line)
    print(f"# {line}\n{done.stdout}", end="", flush=True)
    return done


def change_it() -> None:
    """Do what the section says in words, since it needs two terminals."""
    source, log = PLACE / "tally/services/tally/tally.py", PLACE / "watch.log"
    start = "exec env --default-signal=INT ./slipway local watch"
    with log.open("w") as output:
        watch = subprocess.Popen(["bash", "-c", f'. "$0"; {start}', SHELL], cwd=PLACE, stdout=output, stderr=output)

    def answers(word: str) -> None:
        until(lambda: typed('curl -s "$url"').stdout.startswith(word), 120, log.read_text)

    try:
        until(lambda: "tally: syncing /app" in log.read_text() or watch.poll(), 900, log.read_text)
        source.write_text(source.read_text().replace("waiting:", "queued:"))
        answers("queued:")
        until(lambda: "Listening at" in log.read_text().partition("tally: synced tally.py")[2], what=log.read_text)
        status = typed("./slipway local status").stdout
        assert re.search(r"not released.*\n.* the same holds for .*tally-worker-", status)
        assert "no verdict was signed, because synced files" in typed("./slipway local verify --no-rollout").stdout
        watch.send_signal(signal.SIGINT)
        assert watch.wait(300) == 130
    finally:
        watch.kill()
        source.write_text(source.read_text().replace("queued:", "waiting:"))
    answers("waiting:")
    assert "not released" not in typed("./slipway local status").stdout


@pytest.mark.parametrize("title", SECTIONS, ids=lambda title: title.replace(" ", "_"))
def test_section(title: str) -> None:
    if title == next(iter(SECTIONS)):
        open_a_shell()
    if title == "Change it while it runs":
        change_it()
        return
    steps = transcript(SECTIONS[title])
    assert steps
    for line, output in steps:
        deadline = time.monotonic() + (300 if READS.match(line) else 0)
        while not shows(done := typed(line), output):
            assert time.monotonic() < deadline, f"`{line}` ended with {done.returncode}, and the page shows {output}"
            time.sleep(10)

# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""./slipway watch as a process. Ansible and kubectl are small programs here."""

import os
import pty
import signal
import subprocess
import sys
from contextlib import contextmanager

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._infra.state.inventory_cache import Note
from support.tree import CHECKOUT
from support.waiting import until

ANSIBLE = """
import json, sys
if sys.argv[1].endswith("access"):
    with open("note") as note, open(json.loads(sys.argv[5])["door"]["__ansible_unsafe"], "w") as answer:
        sys.exit(answer.write(note.read()) and 0)
print(*sys.argv[1:], flush=True)
sys.exit(2 if "broken" in open("shop/app.py").read() else 0)
"""
KUBECTL = """
import json, sys
status = {"name": "shop", "containerID": "1", "state": {"running": {}}}
pod = {"metadata": {"name": "a"}, "spec": {"containers": [status]}, "status": {"containerStatuses": [status]}}
print("2026-12-01T10:00:00Z listening" if "/log?" in sys.argv[-1] else json.dumps({"items": [pod]}))
"""
SCORE = "metadata: {name: shop, slipway: {sync: {.: /app}}}\ncontainers: {shop: {image: .}}\n"
SITE = 'slipway.platform.site -i inventories/local -e {"provision_if_needed": {"__ansible_unsafe": "true"}} --diff'
SERVICES = "slipway.platform.services -i inventories/local --tags image,release --diff"


@pytest.fixture
def project(tmp_path):
    programs = {"bin/ansible-playbook": ANSIBLE, "bin/kubectl": KUBECTL}
    files = {name: f"#!{sys.executable} -S{text}" for name, text in programs.items()}
    files |= {"shop/score.yaml": SCORE, "shop/app.py": "one", "slipway": (CHECKOUT / "slipway").read_text()}
    for name, text in (files | {"inventories/local/hosts.yml": "", ".slipway/local/kubeconfig": ""}).items():
        (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / name).write_text(text)
        (tmp_path / name).chmod(0o755)
    home = {"environment": "local", "kubeconfig": ".slipway/local/kubeconfig", "state_dir": ".slipway/local"}
    policy, scores = str(tmp_path / "inventories/local/policy.yml"), [str(tmp_path / "shop/score.yaml")]
    Note(home | {"services_namespace": "x"}, policy, ["shop"], "postgres", [], scores=scores).write(tmp_path / "note")
    return tmp_path


@contextmanager
def watching(project, *words, log="log", keyboard=subprocess.DEVNULL):
    environ = {"PATH": f"{project}/bin:/usr/bin:/bin", "ANSIBLE_COLLECTIONS_PATH": str(CHECKOUT / "collections")}
    environ = os.environ | environ
    # A shell that starts the tests in the background lets them ignore Ctrl-C.
    argv = ["env", "--default-signal=INT", sys.executable, "slipway", "local", "watch", *words]
    with (
        (project / log).open("w") as output,
        subprocess.Popen(argv, cwd=project, env=environ, stdin=keyboard, stdout=output, stderr=output) as process,
    ):
        try:
            yield process
        finally:
            process.kill()


def test_each_saved_change_is_released_until_ctrl_c(project):
    log = project / "log"

    def after(text, times):
        until(lambda: log.read_text().count(text) == times, what=log.read_text)

    with watching(project, "--no-sync", "--", "--diff") as process:
        after("a listening", 1)
        with watching(project, "--no-sync", log="second") as second:
            assert (second.wait(60), f"kill {process.pid}" in (project / "second").read_text()) == (125, True)
        for number, (name, text) in enumerate([("app.py", "broken"), ("score.yaml", f"{SCORE}#")], 1):
            (project / "shop" / name).write_text(text)
            after("not released; save a file to try again", number)
        (project / "shop/app.py").write_text("mended")
        after("each saved change makes a release", 2)
        process.send_signal(signal.SIGINT)
        assert process.wait(60) == 130
    # The last run still owes what the new score.yaml may need.
    assert [line for line in log.read_text().splitlines() if " -i " in line] == [SITE, SERVICES, SITE, SITE]
    assert "releasing, because shop/app.py has changed" in log.read_text()


@pytest.mark.parametrize(
    ("words", "said"),
    [
        ([], "local has a policy, so only releases may run there: ./slipway local watch --no-sync"),
        (["--no-sync", "shpo"], "did you mean `shop`?"),
        (["--", "--diff"], "watch --no-sync -- OPTION"),
        (["--no-sync", "shop", "cart"], "watch takes one service"),
    ],
)
def test_it_refuses_before_it_changes_anything(project, words, said):
    (project / "inventories/local/policy.yml").touch()
    with watching(project, *words) as process:
        assert process.wait(60) == 2
    assert said in (project / "log").read_text()
    assert " -i " not in (project / "log").read_text()


def test_it_outlives_a_broken_inventory_and_ends_at_a_new_policy(project):
    log, note = project / "log", (project / "note").read_text()
    (project / "shop/score.yaml").write_text(SCORE.replace("sync: {.: /app}", ""))
    with watching(project) as process:
        until(lambda: "a listening" in log.read_text(), what=log.read_text)
        (project / "note").write_text("broken")
        (project / "shop/app.py").write_text("broken")
        (project / "inventories/local/hosts.yml").write_text("[")
        until(lambda: "can't be used" in log.read_text() and "not released" in log.read_text(), what=log.read_text)
        assert log.read_text().partition("can't be used")[0].count("reading the inventory") == 2
        (project / "note").write_text(note)
        (project / "inventories/local/policy.yml").write_text("{}")
        assert process.wait(60) == 2
    assert "local has a policy" in log.read_text()


@pytest.mark.slow
@pytest.mark.parametrize("sign", ["from", "ledger"])
@pytest.mark.parametrize("words", [[], ["--no-sync"]])
def test_an_environment_with_promotions_is_refused_for_ship(project, sign, words):
    promoted = (CHECKOUT / "inventories/local-prod/policy.yml").read_text()
    (project / "inventories/local/policy.yml").write_text(promoted if sign == "from" else "")
    (project / ".slipway/local/ledger.jsonl").write_text("{}\n" if sign == "ledger" else "")
    with watching(project, *words) as process:
        assert process.wait(60) == 2
    assert "run: ./slipway local ship VERSION" in (project / "log").read_text()
    assert " -i " not in (project / "log").read_text()


class Migrating:
    """A project whose service has a migration."""

    def __init__(self, project, files):
        self.shop, self.log = project / "shop", project / "log"
        migrate = f"migrate: {{args: [migrate]{', files: [db]' if files else ''}}}"
        (self.shop / "score.yaml").write_text(SCORE.replace("sync: {.: /app}", migrate))
        (self.shop / "Containerfile").write_text("FROM base\nCOPY . /app\n")
        (self.shop / "db").mkdir()

    def after(self, text, times=1):
        """Wait for a text, and return the number of releases so far."""
        until(lambda: self.log.read_text().count(text) == times, what=self.log.read_text)
        return self.log.read_text().count(" -i ")


@pytest.mark.slow
@pytest.mark.parametrize("files", [True, False], ids=["named", "unnamed"])
def test_a_changed_migration_waits_for_a_yes(project, files):
    place, (typed, keyboard) = Migrating(project, files), pty.openpty()
    with watching(project, keyboard=keyboard), os.fdopen(typed, "wb", buffering=0) as terminal:
        os.close(keyboard)
        place.after("each saved change makes a release")
        terminal.write(b"y\n")  # before the question
        (place.shop / "db/2.sql").touch()
        assert place.after("type y and Enter") == 1
        assert "the migration of shop; changed: shop/db/2.sql" in place.log.read_text()
        assert ("migrate.files" in place.log.read_text()) != files
        (place.shop / "db/2.sql").write_text("CREATE TABLE a ();")
        terminal.write(b"\n")
        assert place.after("type y and Enter", 2) == 1
        terminal.write(b"y\n")
        assert place.after("each saved change makes a release", 2) == 2
        (place.shop / "app.py").write_text("two")
        assert place.after(*(("each saved change makes a release", 3) if files else ("type y", 3))) == 2 + files


@pytest.mark.slow
def test_without_a_terminal_no_release_takes_a_changed_migration_along(project):
    place = Migrating(project, files=True)
    with watching(project):
        place.after("each saved change makes a release")
        (place.shop / "db/2.sql").touch()
        assert place.after("give it --migrate") == 1
        (place.shop / "app.py").write_text("two")
        (place.shop / "score.yaml").write_text((place.shop / "score.yaml").read_text().replace("[migrate]", "[up]"))
        assert place.after("and 1 more") == 1
        (place.shop / "score.yaml").write_text((place.shop / "score.yaml").read_text().replace("[up]", "[migrate]"))
        (place.shop / "db/2.sql").unlink()
        assert place.after("each saved change makes a release", 2) == 2
    assert place.log.read_text().count(".site -i") == 2, "the release owes what score.yaml may need"
    with watching(project, "--migrate"):
        place.after("each saved change makes a release")
        (place.shop / "db/2.sql").touch()
        assert place.after("each saved change makes a release", 2) == 2

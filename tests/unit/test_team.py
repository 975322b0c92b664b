# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""People take turns at an environment, without root, without Linux's own calls, and without a file of an earlier run."""

import json
import os
import shutil
import tempfile
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest
import yaml
from support.playbooks import ansible_playbook
from support.prod import ready, running_prod

pytestmark = pytest.mark.slow

NOBODY = 65534
# The user may read the checkout and its Python, wherever they lie, and write only files of their own.
WITHOUT_ROOT = (
    *("unshare", "--mount", "sh", "-c", 'mount -t tmpfs none /proc && exec "$@"', "sh"),
    *("setpriv", f"--reuid={NOBODY}", f"--regid={NOBODY}", "--clear-groups", "--inh-caps=+dac_read_search", "--ambient-caps=+dac_read_search"),
    "--securebits=+no_setuid_fixup",  # otherwise access(2) ignores that right, and Ansible finds no ansible.cfg below /root
)
WITHOUT_LINUX = """
import ctypes, os
del os.pidfd_open
find = ctypes.CDLL.__getitem__
ctypes.CDLL.__getitem__ = lambda library, name: find(library, "missing" if name == "prctl" else name)
"""
DEPLOYMENT = "/apis/apps/v1/namespaces/shop/deployments/shop"


@pytest.fixture
def prod():
    # Other users can't enter pytest's own folders.
    with tempfile.TemporaryDirectory() as name, running_prod(Path(name)) as running:
        running.folder.chmod(0o755)
        (running.folder / "sitecustomize.py").write_text(WITHOUT_LINUX)
        running.created()
        yield running


def laptop(prod, person, playbook, *arguments, ends=0, meanwhile=None, **extra):
    root = prod.checkout()
    for path in prod.folder.rglob("*") if os.geteuid() == 0 else ():
        os.lchown(path, NOBODY, NOBODY)
    environ = {"USER": person, "LOGNAME": person, "HOME": str(root), "PYTHONPATH": str(prod.folder)}
    given = ("-i", root / "hosts.yml", f"playbooks/{playbook}.yml", *arguments)
    done = ansible_playbook(*given, extra=extra, environ=environ, meanwhile=meanwhile, through=WITHOUT_ROOT if os.geteuid() == 0 else ())
    assert done.returncode == ends, done.stdout
    shutil.rmtree(root / "state", ignore_errors=True)
    return " ".join(done.stdout.split())


def promote(prod, person, number, **more):
    return laptop(prod, person, "promote", version=f"v1.{number}.0-rc.1", candidate=f"build-{number}", **more)


def serves(prod):
    return prod.kube.objects[DEPLOYMENT]["spec"]["template"]["spec"]["containers"][0]["image"].partition("@")[2]


def key(prod, person):
    return {"signer": person, "key": str(prod.folder / f"{person}.key")}


def test_two_people_take_turns_through_a_delivery(prod):
    first, second = prod.build("build-1"), prod.build("build-2")
    promote(prod, "ada", 1)
    prod.gates({"approvals": {"quorum": 1, "from": ["ada", "bob"], "valid": "24h"}})
    promote(prod, "ada", 2, commit="1a2b3c4d5e6f", ends=75)
    assert "v1.2.0-rc.1" in laptop(prod, "bob", "status")
    laptop(prod, "bob", "approve", version="v1.2.0-rc.1", **key(prod, "bob"))
    promote(prod, "bob", 2)
    assert serves(prod) == second
    laptop(prod, "ada", "rollout")
    laptop(prod, "ada", "reject", image=f"{prod.host}/shop@{second}", reason="loses orders", **key(prod, "ada"))
    laptop(prod, "bob", "rollback")
    assert serves(prod) == first
    assert "rejected" in laptop(prod, "ada", "rollback", revision="2", ends=2)
    tree = prod.folder / "tree"
    (tree / ".git").mkdir(parents=True)
    laptop(prod, "ada", "render", path=str(tree))
    assert first in (tree / prod.name / "shop/deployment.yaml").read_text()
    before = json.dumps(prod.kube.objects, sort_keys=True)
    laptop(prod, "bob", "access", path=str(tree / "kubeconfig"))
    assert yaml.safe_load((tree / "kubeconfig").read_text())["contexts"][0]["context"]["namespace"] == "shop"
    assert "v1.1.0-rc.1" in laptop(prod, "bob", "status")
    assert json.dumps(prod.kube.objects, sort_keys=True) == before


def test_status_works_before_the_keys_of_the_policy_exist(prod):
    (prod.folder / "ada.pub").unlink()
    assert "no record is trusted" in laptop(prod, "bob", "status")


def hanging(prod):
    """Release a version, and let the next one never become ready. Return the first, and an event for the start of the second."""
    first, second, began = prod.build("build-1"), prod.build("build-2"), threading.Event()

    def control(api, path, live):
        ready(api, path, live)
        if path == DEPLOYMENT and second in json.dumps(live["spec"]):
            live["status"] |= {"readyReplicas": 0, "availableReplicas": 0}
            began.set()

    promote(prod, "ada", 1)
    prod.kube.on_write = control
    return first, began


def test_a_second_run_waits_and_an_emergency_rollback_takes_over(prod):
    first, began = hanging(prod)
    with ThreadPoolExecutor() as pool:
        pipeline = pool.submit(promote, prod, "ada", 2, ends=2)
        assert began.wait(120)
        refused = laptop(prod, "bob", "rollback", slipway_lease_wait=1, ends=75)
        assert "its Lease: ada (" in refused
        assert f"for promote v1.2.0-rc.1 in {prod.name}" in refused
        assert "choose one of 1," in laptop(prod, "bob", "rollback", take_over=True, revision="99", ends=2)
        assert not pipeline.done()
        laptop(prod, "bob", "rollback", take_over=True)
        assert "lost the Lease" in pipeline.result()
    assert serves(prod) == first
    assert f"took the Lease for rollback in {prod.name} from ada" in laptop(prod, "ada", "status")


def test_a_killed_run_gives_the_lease_back_and_its_task_ends(prod):
    first, began = hanging(prod)
    promote(prod, "ada", 2, meanwhile=began.is_set, ends=-9)
    assert "by ada was interrupted, and may serve users" in laptop(prod, "bob", "rollout", slipway_lease_wait=20)
    assert "by ada was interrupted; this run replaces" in laptop(prod, "bob", "rollback")
    time.sleep(1)
    asked = len(prod.kube.log)
    time.sleep(2.5)
    assert (serves(prod), prod.kube.log[asked:]) == (first, [])

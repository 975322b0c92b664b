# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Verbs in a terminal of 80 columns, against an API server: a promotion, Ctrl-C in the next one, and the way back."""

import fcntl
import os
import pty
import re
import shutil
import struct
import subprocess
import sys
import termios
from contextlib import suppress

import pytest
from support import prod as stand_in
from support.tree import CHECKOUT

pytestmark = pytest.mark.slow


def typed(root, line, interrupt=None, script="./slipway"):
    """Return the status, the lines that stay, and those of progress. ``interrupt``: press Ctrl-C at this text."""
    ours, theirs = pty.openpty()
    fcntl.ioctl(theirs, termios.TIOCSWINSZ, struct.pack("4H", 24, 80, 0, 0))
    environ = {"PATH": f"{sys.prefix}/bin:{os.defpath}", "HOME": os.environ["HOME"], "LANG": "C.UTF-8", "TERM": "xterm"}
    environ |= {"ANSIBLE_COLLECTIONS_PATH": str(CHECKOUT / "collections"), "ANSIBLE_NOCOLOR": "1"}
    argv, shown = ["setsid", "--ctty", "timeout", "--foreground", "200", script, *line.split()], b""
    with subprocess.Popen(argv, cwd=root, env=environ, stdin=theirs, stdout=theirs, stderr=theirs) as started:
        os.close(theirs)
        with suppress(OSError):  # the run has closed the terminal
            while True:
                shown += os.read(ours, 4096)
                if interrupt and re.search(interrupt, shown):
                    interrupt = os.write(ours, b"\x03") and None
    os.close(ours)
    pieces = [each.split("\r\x1b[K") for each in shown.decode().split("\r\n")[:-1]]
    staying = [each[-1] for each in pieces]
    print(f"$ ./slipway {line}", *staying, sep="\n")
    assert not [each for each in staying if len(each) > 80 and not re.search(r"\S{45}|\./slipway ", each)]
    assert not re.search("RECAP|Show the|in the task|User interrupted", "".join(staying))
    return (
        started.returncode,
        staying,
        {re.sub(r"^ +\S.*?  |:.*", "", text) for each in pieces for text in each[:-1]} - {""},
    )


def test_a_release_is_interrupted_and_taken_back(tmp_path):
    with stand_in.running_prod(tmp_path) as prod:
        prod.kube.put("/api/v1/namespaces/shop", {"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": "shop"}})
        prod.created()
        root, name = prod.checkout(), prod.name
        (root / f"inventories/{name}").mkdir(parents=True)
        (root / "hosts.yml").rename(root / f"inventories/{name}/hosts.yml")
        for file in ("slipway", "ansible.cfg"):
            shutil.copy(CHECKOUT / file, root)
        prod.build("build-1")
        prod.build("build-2")
        status, said, stages = typed(root, f"{name} promote v1.0.0-rc.1 --candidate build-1")
        assert (status, said[-2][:10], said[-1]) == (0, "Done, with", f"Next: ./slipway {name} status")
        assert {"planning", "rolling out"} <= stages

        template = prod.kube.objects["/apis/apps/v1/namespaces/shop/deployments/shop"]["spec"]["template"]
        pod = {
            "apiVersion": "v1",
            "kind": "Pod",
            "metadata": {"name": "shop-1", "namespace": "shop", "labels": template["metadata"]["labels"]},
        }
        ready = {"phase": "Running", "conditions": [{"type": "Ready", "status": "True"}]}
        prod.kube.put("/api/v1/namespaces/shop/pods/shop-1", pod | {"spec": template["spec"], "status": ready})
        prod.kube.on_write = lambda *_: None
        second = f"{name} promote v2.0.0-rc.1 --candidate build-2"
        status, said, _ = typed(root, second, interrupt=rb"rolling out: shop")
        assert (status, said[-4:-2]) == (130, ["shop serves v1.0.0-rc.1 with 1 pod.", "Release 2 has not ended."])
        assert said[-2:] == [f"To go back: ./slipway {name} rollback", f"To go on: ./slipway {second}"]
        assert "".join(typed(root, f"{name} status")[1]).count("the cluster wants") == 1

        prod.kube.on_write = stand_in.ready
        status, said, _ = typed(root / "inventories", f"{name} rollback", script="../slipway")
        assert (status, "shop v1.0.0-rc.1" in "".join(said), said[-1]) == (0, True, f"Next: ../slipway {name} status")

# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A release that fails on a real cluster reports all that its start shows, and the printed lines repair it."""

from __future__ import annotations

import os
import re
import shutil
import textwrap
from pathlib import Path

import pytest
import yaml
from support.standing import Standing
from support.tree import CHECKOUT

HERE = Path(__file__).parent
STATE = CHECKOUT / ".slipway" / os.environ.get("SLIPWAY_INVENTORY", "failures")
WORLD = Standing(os.environ.get("SLIPWAY_INVENTORY", HERE / "hosts.yml"), STATE)
ROLES = "image,ingress,postgres,secrets,release"


def described(faults):
    variables = {"FAULTS": faults, "DB_HOST": "${resources.db.host}", "ALLOWED_HOSTS": "localhost"}
    startup = {"tcpSocket": {"port": 8000}, "failureThreshold": 20}
    return {
        "apiVersion": "score.dev/v1b1",
        "metadata": {"name": "stranger", "slipway": {"startupProbe": startup, "drainSeconds": 1}},
        "containers": {"web": {"image": ".", "variables": variables}},
        "service": {"ports": {"http": {"port": 80, "targetPort": 8000}}},
        "resources": {
            "db": {"type": "postgres"},
            "dns": {"type": "dns"},
            "web": {"type": "route", "params": {"host": "${resources.dns.host}", "port": "http"}},
        },
    }


@pytest.fixture(scope="module")
def deploy(tmp_path_factory):
    folder = shutil.copytree(HERE / "stranger", tmp_path_factory.mktemp("services") / "stranger")

    def run(score):
        (folder / "score.yaml").write_text(yaml.safe_dump(score))
        tags = ["--tags", ROLES] if (STATE / "kubeconfig").exists() else []
        services = [{"name": "stranger", "source": str(folder), "replicas": 1}]
        done = WORLD.run("site.yml", *tags, slipway_services=services, observability_profile="off")
        print(done.stdout[-9000:])
        return done

    return run


def fixes(output):
    """Return the lines for score.yaml, as a person would copy them."""
    blocks = re.findall(r"(?m)^( *)(?:S|\S.*, s)et in score.yaml:\n((?:\1 +\S.*\n)+)", output)
    texts = dict.fromkeys(textwrap.dedent(block) for _, block in blocks)  # Ansible prints an error twice
    return list(map(yaml.safe_load, texts))


def merged(base, *more):
    for lines in more:
        is_nested = isinstance(base, dict) and isinstance(lines, dict)
        base = base | {key: merged(base.get(key), value) for key, value in lines.items()} if is_nested else lines
    return base


def test_all_faults_of_one_start_are_reported_together(deploy):
    score = described("elsewhere write log_in_without_tls call_outside")
    del score["metadata"]["slipway"]["startupProbe"]
    score["containers"]["web"]["readinessProbe"] = {"httpGet": {"path": "/", "port": 8000}}
    done = deploy(score)
    assert done.returncode != 0
    for cause in (
        "listens on port 3000, not on 8000",
        "listens only on 127.0.0.1, port 3000",
        "may not write to /srv/shop/uploads",
        "accepts only TLS",
        "blocks the call to 192.0.2.7, port 8443",
    ):
        assert cause in done.stdout
    assert "not observed" not in done.stdout
    assert "slipway-trial" not in WORLD.kubectl("get", "pods", "--all-namespaces")


def test_the_printed_lines_repair_the_service(deploy):
    score = described("fill_memory needs_files host")
    score = merged(score, *fixes(deploy(score).stdout))
    assert score["containers"]["web"]["resources"] == {"limits": {"memory": "1024Mi"}}
    _, writable_root = fixes(deploy(score).stdout)
    assert writable_root == {"metadata": {"slipway": {"readOnlyRootFilesystem": False, "user": 1000}}}
    score = merged(score, writable_root)
    refusing = deploy(score)
    assert "it answers 400 to that name, and 200 to localhost" in refusing.stdout
    serving = deploy(merged(score, *fixes(refusing.stdout)))
    assert serving.returncode == 0
    assert re.search(r"stranger +https://stranger.localhost:\d+/ +200 ", serving.stdout)

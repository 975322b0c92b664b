# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Roll out a bad and a good version in a rehearsal of production, where a load balancer divides the requests and CloudWatch counts them."""

from __future__ import annotations

import json
import re
import subprocess
from collections import Counter

import pytest
from rollouts.world import service
from support.tree import CHECKOUT

ACCESS_LOG = CHECKOUT / ".slipway/rehearsal/prod.aws/world/balancers/ingress-gateway/requests"


def rehearse(*arguments):
    argv = [CHECKOUT / "scripts/rehearse", "prod", *arguments]
    return subprocess.run(argv, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, timeout=1500, check=False)


def release(playbook, version, variables=None):
    item = service(version, variables, weights=[25], requests=100, load=20)
    return rehearse("--playbook", playbook, "--", "--extra-vars", json.dumps({"slipway_services": [item]}))


def responses():
    """Count the load balancer's responses by node and status. Its log is deleted with the rehearsal."""
    requests = [json.loads(line) for line in ACCESS_LOG.read_text().split("\n")[:-1]]
    return Counter((each.get("ServiceName"), each.get("ServiceURL"), each["OriginStatus"]) for each in requests)


@pytest.fixture(scope="module", autouse=True)
def production():
    try:
        done = release("site.yml", "first")
        assert done.returncode == 0, done.stdout
        yield
    finally:
        rehearse("--down")


def test_a_bad_version_is_rolled_back():
    done = release("playbooks/deploy.yml", "bad", {"FAILS": "0.2"})
    assert done.returncode == 2, done.stdout
    assert re.search(r"because of suspect: .* failed, and 0\.0 % of those to the old one", done.stdout), done.stdout


def test_a_good_version_reaches_all_users():
    done = release("playbooks/deploy.yml", "good")
    assert done.returncode == 0, f"{done.stdout}\n{responses()}"
    assert re.search(r"25 % of its users .* \d+ requests to the new version, 0\.0 % failed", done.stdout), done.stdout

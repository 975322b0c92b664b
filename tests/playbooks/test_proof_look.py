# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The first playbook of scripts/prove-on-aws, which its unit tests replace with a stand-in."""

import json

from support import aws
from support.environment import ACCOUNTS, environment
from support.tree import CHECKOUT


def test_it_prices_a_new_environment_and_creates_nothing(tmp_path):
    file = tmp_path / "found.json"
    with aws.running(account_id=ACCOUNTS["prod"]) as simulated, environment(simulated, tmp_path) as prod:
        simulated.log.clear()
        done = prod.run(CHECKOUT / "simulator/proof/look.yml", proof_file=str(file), proof_promotes=False)
        assert (done.returncode, prod.writes) == (0, []), done.stdout
    found = json.loads(file.read_text())
    assert (found["environment"], found["cluster"]) == (prod.called, "absent")
    assert float(found["monthly"]) > 0

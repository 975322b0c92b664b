# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A deploy fails at its end for a service of the checkout that gives errors, but not for a version that it keeps."""

from __future__ import annotations

import pytest
from ansible.parsing.dataloader import DataLoader
from ansible.template import Templar
from support.tree import CHECKOUT

ANSWERS = [{"service": name, "verdict": name} for name in ("good", "unknown", "bad")]


@pytest.mark.parametrize(
    ("answers", "kept", "fails"),
    [
        (ANSWERS, {"all": False, "images": {"good": "image"}}, True),
        (ANSWERS[:2], {"all": False, "images": {}}, False),
        (ANSWERS, {"all": False, "images": {"bad": "image"}}, False),
        (ANSWERS, {"all": True, "images": {}}, False),
    ],
)
def test_only_a_bad_answer_of_the_checkout_fails_the_run(answers, kept, fails):
    loader = DataLoader()
    file = CHECKOUT / "playbooks/tasks/finalize/failing_services.yml"
    [task] = loader.load_from_file(str(file), trusted_as_template=True)
    templar = Templar(loader, variables={"__answers": answers, "slipway": {"kept": kept}, **task["vars"]})
    assert templar.evaluate_conditional(task["when"]) == fails

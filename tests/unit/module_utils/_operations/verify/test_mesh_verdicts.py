# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

from dataclasses import replace

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._operations.verify import mesh

GOOD = mesh.Seen("ns/a/sa/shop", "spiffe://cluster.local/ns/a/sa/shop", "", ports=[80, 90], exempt=[], admitted=[80, 90], plain=[], forbidden=[])


@pytest.mark.parametrize(
    ("seen", "verdict", "said"),
    [
        ({}, "PASS", "a plain request was refused at ports 80 and 90"),
        ({"identity": "spiffe://example.com/ns/a/sa/shop"}, "PASS", "example.com"),
        ({"exempt": [80], "plain": [80]}, "PASS", "refused at port 90; plain text is allowed at port 80"),
        ({"ports": [], "admitted": []}, "PASS", "no TCP port"),
        ({"exempt": [80], "plain": [80, 90]}, "FAIL", "answered at port 90"),
        ({"forbidden": [90]}, "FAIL", "no policy names"),
        ({"identity": "spiffe://cluster.local/ns/a/sa/shop2"}, "FAIL", "should end with"),
        ({"identity": "", "error": "SSLCertVerificationError: unknown"}, "FAIL", "no certificate"),
        ({"identity": "", "error": "TimeoutError: timed out"}, "UNKNOWN", "no certificate"),
        ({"admitted": []}, "UNKNOWN", "proves nothing"),
    ],
)
def test_verdicts(seen, verdict, said):
    judgement = mesh.judge(replace(GOOD, **seen))
    assert (judgement.verdict, said in judgement.reason) == (verdict, True), judgement.reason

# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Versions of the service ``suspect``: variables that plant a fault, and versions that only look suspicious. The old version always has ``BEFORE``."""

USERS = (("", 50, ()), ("orders", 20, ()), ("", 10, ("--header", "X-Team: beta")))
"""Path, requests per second and options of each group of users."""

BAD = {
    "fails 2 %": {"FAILS": "0.02"},
    "fails 5 %": {"FAILS": "0.05"},
    "fails 50 %": {"FAILS": "0.5"},
    "fails always": {"FAILS": "1"},
    "fails 10 %, after 10 s": {"FAILS": "0.1", "AFTER": "10"},
    "one route fails": {"FAILS": "1", "ONLY_PATH": "/orders"},
    "one route fails 20 %": {"FAILS": "0.2", "ONLY_PATH": "/orders"},
    "fails with a header": {"FAILS": "1", "ONLY_HEADER": "x-team: beta"},
    "slow by 50 ms": {"SLOW": "0.05"},
    "slow by 200 ms": {"SLOW": "0.2"},
    "slow by 2 s": {"SLOW": "2"},
    "a tenth slow by 2 s": {"SLOW": "2", "SLOW_SHARE": "0.1"},
    "slow after 10 s": {"SLOW": "1", "AFTER": "10"},
    "one route slow": {"SLOW": "0.5", "ONLY_PATH": "/orders"},
    "slow with a header": {"SLOW": "1", "ONLY_HEADER": "x-team: beta"},
    "ends after 100 requests": {"ENDS": "100"},
    "ends with a header": {"ENDS": "1", "ONLY_HEADER": "x-team: beta"},
    "memory grows": {"GROWS": "400"},
    "wrong text": {"ANSWER": "nothing is well"},
    "empty response": {"ANSWER": ""},
}

GOOD = {
    "equal": {},
    "equal again": {},
    "faster": {"WORK": "0"},
    "more work, but fast": {"WORK": "0.001"},
    "other text": {"ANSWER": "all is well, and better"},
    "closes connections": {"CLOSES": "0.05"},
    "fails as before": {"FAILS": "0.01"},
    "fails less": {"FAILS": "0.002"},
    "slow as before": {"SLOW": "0.2", "SLOW_SHARE": "0.05"},
    "slow less": {"SLOW": "0.2", "SLOW_SHARE": "0.01"},
    "one route as slow as before": {"SLOW": "0.1", "ONLY_PATH": "/orders"},
    "one route fails as before": {"FAILS": "0.1", "ONLY_PATH": "/orders"},
    "fails with a header as before": {"FAILS": "0.2", "ONLY_HEADER": "x-team: beta"},
    "slower by 10 ms": {"SLOW": "0.01"},
    "slow for its first 5 s": {"SLOW": "0.3", "UNTIL": "5"},
    "slow for a second": {"SLOW": "0.5", "AFTER": "15", "UNTIL": "16"},
    "starts slowly": {"STARTS": "8"},
    "larger responses": {"ANSWER": "all is well" + 20_000 * "."},
    "memory grows a little": {"GROWS": "1"},
    "another variable": {"COLOUR": "green"},
}

_AS_BEFORE = ("fails as before", "slow as before", "one route as slow as before", "one route fails as before", "fails with a header as before")
BEFORE = {name: GOOD[name] for name in _AS_BEFORE} | {"fails less": GOOD["fails as before"], "slow less": GOOD["slow as before"]}

_OF_REAL_PODS = {"ENDS", "GROWS", "ANSWER", "CLOSES", "STARTS"}
SIMULATED = [name for name, variables in (BAD | GOOD).items() if _OF_REAL_PODS.isdisjoint(variables)]
"""The versions that a unit test plays without a cluster."""

# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Loki's lines come whole and in the order of writing, whatever its limits are."""

from __future__ import annotations

import json
import random
import time
from datetime import timedelta
from urllib.parse import parse_qsl, urlsplit

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._base.clock import utc_now
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._clients.monitoring import logs
from ansible_collections.slipway.platform.plugins.module_utils._clients.monitoring.server import Address, Server
from support import loki

DAY = 86400


class Direct(Server):
    """Ask the stand-in without a socket. ``reword`` changes its status and answer."""

    def __init__(self, store, reword=lambda status, answer: (status, answer)):
        super().__init__(Address("http://localhost", "observability_loki"), None)
        self.store, self.reword, self.requests = store, reword, 0

    def send(self, path, body=None, kind=""):
        self.requests += 1
        status, answer = self.reword(*self.store.query(**dict(parse_qsl(urlsplit(path).query))))
        if status != 200:
            raise self._refusal(status, "", answer.encode())
        return json.dumps(answer).encode()


def write(store, pod, age, texts):
    stream = {"environment": "prod", "namespace": "ns", "app": "shop", "pod": pod}
    moment = str(time.time_ns() - age * 10**9)
    store.push(json.dumps({"streams": [{"stream": stream, "values": [[moment, text] for text in texts]}]}).encode())


def read(server, days, most=5000):
    search, said = logs.Search("ns", ["shop"], "", "", "", utc_now() - timedelta(days=days), most, {}, {}), []
    return [line.text for line in logs.Loki(server, "prod").lines(search, said.append)], said


def test_the_last_lines_come_in_the_order_of_writing_within_any_limits():
    for chance in map(random.Random, range(40)):
        store = loki.Loki("", longest=chance.choice([DAY, 7 * DAY, 721 * 3600]), largest=chance.choice([12, 20, 5000]))
        store.levels = chance.random() < 0.7
        days, most, wanted = chance.choice([2, 42, 70]), chance.choice([1, 7, 30, 5000]), []
        for age in sorted(chance.sample(range(50, 60 * DAY, 100), 15), reverse=True):
            texts = [f"{chance.random()} {chance.choice(['error', 'fine'])}" for _ in range(chance.randint(1, 5))]
            write(store, chance.choice("ab"), age, texts)
            wanted += texts if age < days * DAY else []
        words = chance.choice([1000, 40])  # a refusal may name no limit

        def reword(status, answer, words=words):
            return status, answer if status == 200 else answer[:words]

        assert read(Direct(store, reword), days, most) == (wanted[-most:], [])


def test_a_failure_further_back_keeps_the_newer_lines_and_is_named():
    def too_old(status, answer):
        return (status, answer) if answer["data"]["result"] else (400, "this data is no longer available")

    store = loki.Loki("")
    write(store, "a", DAY, ["crash"])
    found, (said,) = read(Direct(store, too_old), 42)
    assert (found, "no longer available" in said) == (["crash"], True)
    with pytest.raises(InvalidInput, match="no longer available"):
        read(Direct(loki.Loki(""), too_old), 42)


def test_more_lines_of_one_time_than_loki_gives_are_named():
    store = loki.Loki("", largest=3)
    write(store, "a", 200, ["before"])
    write(store, "a", 100, "edcba")
    found, (said,) = read(Direct(store), 1)
    assert (found, "at most 3 lines of one time" in said) == (["before", "c", "b", "a"], True)


@pytest.mark.parametrize("refusal", ["the query would read too many bytes", "max entries limit per query exceeded"])
def test_a_loki_that_refuses_every_part_is_asked_only_a_few_times(refusal):
    server = Direct(loki.Loki(""), lambda status, answer: (400, refusal))
    with pytest.raises(InvalidInput, match=refusal):
        read(server, 42)
    assert server.requests < 20


def test_a_search_of_years_in_short_parts_ends_and_says_where():
    store = loki.Loki("", longest=3600)
    write(store, "a", DAY, ["crash"])
    found, (said,) = read(Direct(store), 9999)
    assert (found, "the search stopped at" in said) == (["crash"], True)

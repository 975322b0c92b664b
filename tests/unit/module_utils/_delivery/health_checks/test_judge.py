# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Rules that hold for all replies of an address and a pod."""

import itertools

from ansible_collections.slipway.platform.plugins.module_utils._base.findings import Verdict
from ansible_collections.slipway.platform.plugins.module_utils._delivery.health_checks import judge, listeners
from ansible_collections.slipway.platform.plugins.module_utils._delivery.health_checks.judge import Round
from ansible_collections.slipway.platform.plugins.module_utils._delivery.health_checks.replies import Reply, unsent
from ansible_collections.slipway.platform.plugins.module_utils._delivery.health_checks.requests import Request

PLAIN = Request("shop.example.org", "/", "/", 8000, 443)
GUARDED = Request("shop.example.org", "/", "/", 8000, 443, guarded=True)
SMOKE = Request("shop.example.org", "/", "/a", 8000, 443, status=200, contains="a")
REPLIES = [
    *(Reply(status) for status in (200, 302, 401, 404, 500)),
    *(Reply(status, doubtful=True) for status in (404, 429, 502, 503)),
    Reply(200, has_text=False),
    Reply(problem="silence"),
    unsent("out of reach"),
]
ROUNDS = [Round(*seen) for seen in itertools.product(REPLIES, REPLIES, (False, True), (False, True))]


def judged():
    return [(request, seen, judge.of_round(request, seen)) for request in (PLAIN, GUARDED, SMOKE) for seen in ROUNDS]


def test_a_good_pod_is_never_blamed_and_a_failing_one_never_passes():
    for request, seen, answer in judged():
        if seen.pod == Reply(200):
            assert not answer.bad, (request, seen)
        if seen.pod.status >= 500 or (seen.pod.is_silence and seen.exact):
            assert answer.bad, (request, seen)


def test_neither_a_gateway_nor_a_login_speaks_for_the_service():
    for request, seen, answer in judged():
        if not seen.pod.sent and (request.guarded or seen.address.doubtful or not seen.address.status):
            assert answer.verdict is Verdict.UNKNOWN, (request, seen)


def test_nothing_passes_while_users_get_errors():
    for request, seen, answer in judged():
        if seen.address.is_silence or seen.address.status >= 500:
            assert not answer.good, (request, seen)
            assert answer.down


def test_only_a_good_pod_whose_answer_is_lost_is_cut_off():
    for request, seen, answer in judged():
        if answer.bad or not seen.pod.status or seen.address == seen.pod:
            assert not answer.cut_off, (request, seen)
        elif seen.address.is_silence or seen.address == Reply(503, doubtful=True):
            assert answer.cut_off, (request, seen)
            assert answer.to_json("shop")["fails"], "the pod network is then checked"
    on_loopback = Round(Reply(502, doubtful=True), Reply(200))
    assert not judge.of_round(PLAIN, on_loopback).cut_off


def test_an_answer_on_loopback_alone_proves_nothing():
    seen = Round(unsent("out of reach"), Reply(200))
    assert (judge.of_round(PLAIN, seen).verdict, judge.needs_exact_reply(PLAIN, seen)) == (Verdict.UNKNOWN, True)


def test_a_smoke_request_needs_its_status_and_text():
    reasons = [judge.of_round(SMOKE, Round(reply, reply)).reason for reply in (Reply(404), Reply(200, has_text=False))]
    assert reasons == ["answers 404 instead of 200", "answers 200 without the text 'a'"]


def test_only_repeated_failures_count():
    good, bad = (judge.of_round(PLAIN, Round(Reply(status), Reply(status))) for status in (200, 500))
    once = judge.of_rounds([good, good, bad, good, bad])
    assert (once.verdict, once.down) == (Verdict.UNKNOWN, "")
    assert judge.of_rounds([bad, good, bad, good, bad]).bad


def test_failures_at_the_address_count_once_the_pod_has_given_the_same():
    pairs = ((200, 500), (500, 200), (502, 200))
    own, outside, other = (Round(Reply(address), Reply(pod), probed=True) for address, pod in pairs)
    for rounds, is_bad in (([outside, own, outside], True), ([outside] * 3, False), ([other, own, other], False)):
        assert judge.of_rounds([judge.of_round(PLAIN, seen) for seen in rounds]).bad == is_bad


def test_listeners_are_read_from_both_tables():
    tables = """  sl  local_address rem_address   st
   0: 0100007F:1F40 00000000:0000 0A 00000000:00000000
   1: 0A0200C0:1F40 0B0200C0:9999 01 00000000:00000000
   0: 00000000000000000000000001000000:0BB8 00000000000000000000000000000000:0000 0A
   1: 0000000000000000FFFF00000100007F:0050 00000000000000000000000000000000:0000 0A
   2: 00000000000000000000000000000000:1054 00000000000000000000000000000000:0000 0A
"""
    found = listeners.parse(tables).listening
    assert [(str(one.address), one.port) for one in found] == [
        ("127.0.0.1", 8000),
        ("::1", 3000),
        ("127.0.0.1", 80),
        ("::", 4180),
    ]
    pod = {"spec": {"containers": [{}, {"ports": [{"containerPort": 4180}]}]}}
    assert listeners.cause(found, 4180, pod) == ""
    assert "only on ::1" in listeners.cause(found, 3000, pod)
    assert "on port 80 and 3000 and 8000, not on 1" in listeners.cause(found, 1, pod)

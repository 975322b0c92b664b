# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A release asks its services, and is rolled back only if it has turned an answering one into a failing one."""

import itertools
import random
from dataclasses import replace

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import NotReady
from ansible_collections.slipway.platform.plugins.module_utils._clients.http import endpoint
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import plan
from ansible_collections.slipway.platform.plugins.module_utils._delivery.health_checks import visiting
from ansible_collections.slipway.platform.plugins.module_utils._delivery.health_checks.asking import Gateway
from ansible_collections.slipway.platform.plugins.module_utils._delivery.release import guard, release
from ansible_collections.slipway.platform.plugins.module_utils._infra.state import history
from support import shop as shops
from support.shop import NO_ROUTE, SCORE, Program
from support.site import NOT_FOUND, Site, html, redirect

GOOD, BROKEN = Program(), Program(500)
OWN_PROBE = SCORE.replace("{image: .}", "{image: ., readinessProbe: {exec: {command: [ready]}}}")


@pytest.fixture
def shop(api, tmp_path, monkeypatch):
    with shops.running(api, tmp_path, monkeypatch) as made:
        yield made


def go(shop, program=None, text=SCORE, revision="", more=None, **settings):
    manifests = tuple(shop.version(program, text, more).definitions) if program else ()
    asking = replace(guard.Settings(Gateway(shop.https_port, shop.ca_file), "busybox"), **settings)
    request = release.Request(plan.Request("hello", "hello", manifests), revision=revision, asking=asking)
    return release.release(shop.client, request, shop.said.append)


def verdicts(result):
    return [(answer["verdict"], answer["status"]) for answer in result.answers]


@pytest.mark.slow
def test_each_status_below_500_is_an_answer_and_leaves_the_pods_alone(shop):
    statuses = random.Random(91).sample([200, 204, 301, 302, 400, 401, 403, 404, 405, 410, 426, 429], 6)
    for status in sorted(statuses, reverse=True):  # no page that has worked is followed by a refusal
        result = go(shop, Program(status, NO_ROUTE))
        assert (verdicts(result), result.warnings) == ([("good", status)], [])
        assert ("ALLOWED_HOSTS" in result.answers[0]["reason"]) == (status == 400)
    assert {host for place, host, _ in shop.asked if (place, host) != ("pod", "localhost")} == {f"shop.localhost:{shop.https_port}"}
    assert shop.helpers == []


def test_a_program_that_refuses_its_host_name_gets_the_lines(shop):
    (warning,) = go(shop, Program(hosts=("localhost",))).warnings
    assert "it answers 403 to that name, and 200 to localhost" in warning
    assert "ALLOWED_HOSTS: ${resources.dns.host}" in warning


def test_a_failing_service_gets_all_faults_of_its_start_together(shop):
    log = "getaddrinfo ENOTFOUND redis\nEROFS: read-only file system, mkdir '/app/uploads'"
    (warning,) = go(shop, Program(port=3000, log=log), OWN_PROBE).warnings
    for line in ("targetPort: 3000", "the cluster has no host redis", "may not write to /app/uploads"):
        assert line in warning
    assert "not observed in shop: the folders of its image" in warning, "this cluster runs no pods"
    assert not [path for path in shop.api.objects if "slipway-trial" in path]


@pytest.mark.parametrize(
    ("program", "cause"),
    [
        (Program(500), "answers 500"),
        (Program(503), "answers 503"),
        (Program(0), "gives no answer: no response within"),
        (Program(listens="loopback"), "listens only on 127.0.0.1, port 8000"),
        (Program(port=3000), "listens on port 3000, not on 8000"),
        (Program(500, listens="pod"), "answers 500"),
    ],
)
def test_a_version_that_fails_is_rolled_back_with_its_cause(shop, monkeypatch, program, cause):
    go(shop, GOOD, OWN_PROBE)
    if not program.status:
        monkeypatch.setattr(endpoint, "REQUEST_SECONDS", 0.25)
        shop.client.sleep = lambda pause: shop.sleep(pause) or setattr(shop, "now", shop.now + 20 * (pause >= 0.5))
    began = shop.now
    with pytest.raises(NotReady, match="Release 1 was restored") as raised:
        go(shop, program, OWN_PROBE)
    assert cause in raised.value.message
    assert "the last words" in raised.value.message
    assert shop.now - began > 55, "it has had a fair time to start"
    assert shop.running["shop"] == GOOD
    assert [revision.status for revision in history.read(shop.client, "hello", "hello")] == ["deployed", "failed"]


@pytest.mark.slow
def test_a_slow_start_is_waited_for(shop):
    go(shop, GOOD)
    assert verdicts(go(shop, Program(until=40))) == [("good", 200)]


@pytest.mark.slow
def test_a_failure_stays_if_no_version_before_has_answered(shop):
    for program in (BROKEN, Program(502)):
        result = go(shop, program)
        assert (shop.running["shop"], verdicts(result)) == (program, [("bad", program.status)])
        assert "The release stays, because no earlier version of it answered" in result.warnings[0]


@pytest.mark.slow
def test_a_failure_behind_a_redirect_shows_in_each_run(shop):
    program = Program(site=Site({"/": redirect("/login"), "/login": html("oops", 500)}))
    assert [verdicts(go(shop, program))[0][0] for _ in range(2)] == ["bad", "bad"]


@pytest.mark.parametrize("way_back", [{"revision": "previous"}, {"program": BROKEN, "undo": False}])
@pytest.mark.slow
def test_a_rollback_is_never_undone(shop, way_back):
    go(shop, BROKEN)
    go(shop, GOOD)
    result = go(shop, **way_back)
    assert shop.running["shop"] == BROKEN
    assert "a rollback is never undone" in result.warnings[0]


@pytest.mark.slow
def test_a_repeated_run_rolls_back_what_a_killed_one_has_left(shop):
    go(shop, GOOD)

    def killed(seconds):
        if shop.running["shop"] == BROKEN and seconds == 0.5:
            raise KeyboardInterrupt

    shop.client.sleep = killed
    with pytest.raises(KeyboardInterrupt):
        go(shop, BROKEN)
    shop.client.sleep = shop.sleep
    with pytest.raises(NotReady, match="Release 1 was restored"):
        go(shop, BROKEN)


@pytest.mark.parametrize("status", [404, 500, 502, 503])
def test_an_error_of_the_gateway_is_unknown_and_rolls_nothing_back(shop, status):
    go(shop, GOOD)
    shop.gateway = status
    result = go(shop, Program(body=b"new"))
    assert (result.revision, verdicts(result)) == (2, [("unknown", 200)])
    assert f"the address answers {status}" in result.answers[0]["reason"]


@pytest.mark.slow
def test_an_address_out_of_reach_is_asked_inside_the_cluster(shop):
    untrusted = Gateway(shop.https_port)
    result = go(shop, Program(listens="pod"), gateway=untrusted)
    assert verdicts(result) == [("good", 200)]
    assert "inside the cluster; this machine can't reach the address" in result.answers[0]["reason"]
    with pytest.raises(NotReady, match="listens only on"):
        go(shop, Program(listens="loopback"), OWN_PROBE, gateway=untrusted)


def test_a_run_that_can_not_ask_says_so_at_once_and_rolls_nothing_back(shop):
    go(shop, GOOD)
    shop.forwards = shop.has_tools = False
    began = shop.now
    result = go(shop, BROKEN, gateway=Gateway(shop.https_port))
    assert (result.revision, verdicts(result)) == (2, [("unknown", 0)])
    assert shop.now - began < 10
    assert any(line.startswith("it is unknown whether shop answers") for line in shop.said)


@pytest.mark.slow
def test_the_address_alone_decides_if_the_pods_are_out_of_reach(shop):
    shop.forwards = shop.has_tools = False
    assert verdicts(go(shop, Program(404, b"no such order"))) == [("good", 404)]
    with pytest.raises(NotReady, match="answers 500"):
        go(shop, BROKEN)


@pytest.mark.slow
def test_the_login_does_not_answer_for_the_service(shop):
    shop.login, guarded = True, SCORE.replace("drainSeconds: 1", "login: [staff]")
    assert "answers 200 behind the login" in go(shop, GOOD, guarded).answers[0]["reason"]
    with pytest.raises(NotReady, match="answers 500"):
        go(shop, BROKEN, guarded)


@pytest.mark.slow
def test_a_route_can_name_another_path_or_none(shop):
    go(shop, GOOD)
    other = SCORE.replace("port: http}", "port: http, verify: '/health?deep=a b'}")
    assert verdicts(go(shop, Program(pages=(("/", 500),)), other)) == [("good", 200)]
    assert shop.asked[-1][2] == "/health?deep=a%20b"
    go(shop, GOOD)
    result = go(shop, BROKEN, SCORE.replace("port: http}", "port: http, verify: false}"))
    assert (verdicts(result), result.warnings) == ([("unknown", 0)], [])
    assert "switches the request off" in result.answers[0]["reason"]


@pytest.mark.slow
def test_a_release_that_breaks_a_caller_is_rolled_back_but_not_for_a_bystander(shop):
    bystander = SCORE.replace("name: shop", "name: mail")
    caller = bystander + "  shop: {type: service}\n"
    start = shop._start

    def breaking_mail(name, template):
        start(name, template)
        shop.running["mail"] = GOOD if shop.running.get("shop", GOOD) == GOOD else BROKEN

    shop._start = breaking_mail
    go(shop, GOOD, more={"mail": (GOOD, caller)})
    with pytest.raises(NotReady, match="mail answered before this release"):
        go(shop, Program(body=b"new"), more={"mail": (GOOD, caller)})
    go(shop, GOOD, more={"mail": (GOOD, bystander)})
    result = go(shop, Program(body=b"new"), more={"mail": (GOOD, bystander)})
    assert "This run has not changed it" in result.warnings[0]


# -- the version that runs is the standard

SITE = Site.of("/a.css", "/orders")
REMOVED = SCORE.replace("drainSeconds: 1", "drainSeconds: 1, removed: [/]")


@pytest.mark.parametrize(
    ("pages", "said"),
    [
        ({"/": NOT_FOUND}, "answers 404 (before: 200 with 76 bytes)"),
        pytest.param({"/": redirect("/")}, "redirects in a loop", marks=pytest.mark.slow),
        pytest.param({"/": html("")}, "answers 200 with an empty body", marks=pytest.mark.slow),
        pytest.param({"/a.css": NOT_FOUND}, "needs the style /a.css, which answers 404", marks=pytest.mark.slow),
        pytest.param({"/orders": html("", 500)}, "links to /orders, which answers 500", marks=pytest.mark.slow),
    ],
)
def test_a_page_that_is_worse_than_before_is_rolled_back(shop, pages, said):
    good = Program(site=SITE)
    go(shop, good, links=True)
    with pytest.raises(NotReady, match="Release 1 was restored") as raised:
        go(shop, Program(site=SITE.having(pages)), links=True)
    assert said in raised.value.message
    assert shop.running["shop"] == good


def only_at_the_address(shop, response):
    """Return a program that gives this response to the gateway, and a page to a forwarded port."""
    answer = shop.answer
    program = Program(body=b"proxied")

    def by_place(name, place, host, path):
        is_proxied = place == "address" and shop.running[name] == program
        return response if is_proxied else answer(name, place, host, path)

    shop.answer = by_place
    return program


@pytest.mark.slow
@pytest.mark.parametrize(("response", "said"), [(redirect("/", 301), "in a loop"), (html("untrusted proxy", 400), "400")])
def test_a_fault_that_only_the_gateways_requests_meet_is_rolled_back(shop, response, said):
    go(shop, GOOD)
    with pytest.raises(NotReady, match=said):
        go(shop, only_at_the_address(shop, response))


@pytest.mark.slow
@pytest.mark.parametrize("response", [html("blocked", 403), redirect("https://login.example.org/")])
def test_a_shield_before_the_service_is_not_its_answer(shop, response):
    go(shop, GOOD)
    assert verdicts(go(shop, only_at_the_address(shop, response))) == [("good", 200)]


@pytest.mark.slow
def test_a_flaky_page_makes_no_release_wait(shop, monkeypatch):
    def every_fourth():
        turns = itertools.cycle([html("", 500), *[html("hi")] * 3])
        return Program(site=Site({"/": lambda: next(turns)}))

    monkeypatch.setattr(visiting, "SAMPLE", 8)
    go(shop, every_fourth())
    began = shop.now
    assert verdicts(go(shop, every_fourth())) == [("good", 200)]
    assert shop.now - began < 30


@pytest.mark.slow
def test_a_version_that_gives_only_429_stays_but_does_not_pass(shop):
    go(shop, GOOD)
    assert verdicts(go(shop, Program(429))) == [("unknown", 429)]


@pytest.mark.slow
def test_a_removed_page_passes_with_the_printed_line(shop):
    go(shop, GOOD)
    with pytest.raises(NotReady, match=r"below metadata.slipway in score.yaml: removed: \[/\]"):
        go(shop, Program(404))
    result = go(shop, Program(404), REMOVED)
    assert (verdicts(result), result.warnings) == ([("good", 404)], [])


@pytest.mark.slow
def test_a_refused_host_is_rolled_back_with_its_repair(shop):
    go(shop, GOOD)
    with pytest.raises(NotReady, match=r"(?s)answers 403 \(before: 200.*ALLOWED_HOSTS: \$\{resources.dns.host\}"):
        go(shop, Program(hosts=("localhost",)))


@pytest.mark.slow
def test_a_page_that_comes_late_is_waited_for(shop):
    go(shop, GOOD)
    began = shop.now
    late = Site({"/": lambda: NOT_FOUND if shop.now - began < 30 else html("at last")})
    assert go(shop, Program(site=late)).warnings == []


@pytest.mark.slow
@pytest.mark.parametrize("status", [500, 503])
def test_occasional_errors_fail_only_if_the_version_before_had_far_fewer(shop, monkeypatch, status):
    def failing(period, share):
        turns = itertools.count(1)
        return Program(site=Site({"/": lambda: html("", status) if next(turns) % period < share else html("hi")}))

    monkeypatch.setattr(visiting, "SAMPLE", 20)
    go(shop, GOOD)
    with pytest.raises(NotReady, match=rf"fails \d+ of \d+ requests, the last with {status} \(before: 0 of 20\)"):
        go(shop, failing(12, 4))
    go(shop, failing(12, 4), undo=False)
    (warning,) = go(shop, failing(12, 4)).warnings
    assert "answers 200, but fails" in warning


@pytest.mark.slow
def test_a_page_that_fails_in_turns_has_something_to_lose(shop, monkeypatch):
    def in_turns():
        turns = itertools.cycle([html("hi"), html("", 500)])
        return Program(site=Site({"/": lambda: next(turns)}))

    monkeypatch.setattr(visiting, "SAMPLE", 10)
    go(shop, in_turns())
    assert verdicts(go(shop, in_turns())) == [("good", 200)]
    with pytest.raises(NotReady, match="answers 500"):
        go(shop, BROKEN)


@pytest.mark.slow
def test_a_rollback_may_lack_a_page_that_came_later(shop):
    go(shop, Program(404))
    go(shop, GOOD)
    result = go(shop, revision="previous")
    assert (verdicts(result), result.warnings) == ([("good", 404)], [])


@pytest.mark.slow
def test_earlier_answers_count_if_the_running_version_could_not_be_asked(shop):
    go(shop, GOOD)
    go(shop, Program(body=b"2"))
    shop.gateway, start = 502, shop._start
    shop._start = lambda *arguments: start(*arguments) or setattr(shop, "gateway", 0)
    with pytest.raises(NotReady, match=r"answers 404 \(before: 200"):
        go(shop, Program(404))


@pytest.mark.slow
def test_a_killed_release_is_compared_with_the_version_before_it(shop):
    go(shop, GOOD)
    gone = Program(404)

    def killed(seconds):
        if shop.running["shop"] == gone and seconds >= 0.5:
            raise KeyboardInterrupt

    shop.client.sleep = killed
    with pytest.raises(KeyboardInterrupt):
        go(shop, gone)
    shop.client.sleep = shop.sleep
    with pytest.raises(NotReady, match="Release 1 was restored"):
        go(shop, gone)


@pytest.mark.slow
def test_an_asset_of_another_service_is_not_asked_of_the_pod(shop):
    shop.login, guarded = True, SCORE.replace("drainSeconds: 1", "login: [staff]")
    guarded = guarded.replace("port: http}", "port: http, path: /app}")
    go(shop, Program(site=Site({"/app": html("hi")})), guarded)
    result = go(shop, Program(site=Site({"/app": html('<script src="/shared.js"></script>')})), guarded)
    assert "not examined: 1 script" in result.answers[0]["reason"]
    assert "/shared.js" not in [path for *_, path in shop.asked]


@pytest.mark.slow
def test_a_damaged_record_is_named_and_holds_up_no_release(shop):
    go(shop, GOOD)
    go(shop, Program(body=b"2"))
    shop.api.objects["/api/v1/namespaces/hello/configmaps/slipway.answers.shop"]["data"]["answers"] = "[]"
    assert go(shop, Program(body=b"3")).revision == 3
    assert any("slipway.answers.shop is damaged: delete it" in line for line in shop.said)

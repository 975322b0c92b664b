# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Follow the routes of alerts to their receivers, as Alertmanager does."""

from __future__ import annotations

import re
from typing import Any

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._base import documented
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._operations.observability import receivers

HOOK = {"type": "webhook", "url": "https://alerts.example.org/hook"}


def receiver(name: str, **more: Any) -> dict[str, Any]:
    """A receiver as Ansible passes it: all options, those that are not given with their defaults."""
    return {**documented.defaults(documented.options("observability_config")["receivers"]["options"]), "name": name, **(more or HOOK)}


def matches(matcher: str, labels: dict[str, str]) -> bool:
    found = re.fullmatch(r'(\w+)(=~|!~|=)"(.*)"', matcher)
    assert found
    return bool(re.fullmatch(found[3], labels.get(found[1], ""))) == (found[2] != "!~")


def reached(config: dict[str, Any], **labels: str) -> list[str]:
    found = []
    for route in config["route"]["routes"]:
        if all(matches(matcher, labels) for matcher in route["matchers"]):
            found.append(route["receiver"])
            if not route.get("continue"):
                break
    return found or [config["route"]["receiver"]]


@pytest.mark.parametrize(
    ("labels", "names"),
    [
        ({"alertname": "PostgresDown", "severity": "page"}, ["on-call", "all"]),
        ({"alertname": "PodPending", "severity": "ticket"}, ["all", "team"]),
        ({"alertname": "Own", "severity": "warning"}, ["all", "team"]),
        ({"alertname": "Own", "severity": "critical"}, ["on-call", "all"]),
        ({"alertname": "Own", "severity": "CRITICAL"}, ["on-call", "all"]),
        ({"alertname": "Own", "severity": "non-critical"}, ["all", "team"]),
        ({"alertname": "Own"}, ["all", "team"]),
        ({"alertname": "DeadMansSwitch", "severity": "none"}, ["watcher", "nobody"]),
    ],
)
def test_who_gets_an_alert(labels: dict[str, str], names: list[str]) -> None:
    people = [
        receiver("on-call", **HOOK, severities=["page"]),
        receiver("all"),
        receiver("team", **HOOK, severities=["ticket"]),
        receiver("watcher", **HOOK, heartbeat=True),
    ]
    config = receivers.configuration(people)
    assert reached(config, **labels) == names
    assert {item["name"] for item in config["receivers"]} == {"nobody", "on-call", "all", "team", "watcher"}


def test_without_a_receiver_of_pages_no_ticket_is_lost() -> None:
    config = receivers.configuration([receiver("team", **HOOK, severities=["ticket"])])
    assert reached(config, alertname="Own", severity="critical") == ["team"]
    assert 'severity="ticket"' not in str(config["inhibit_rules"])


def test_without_receivers_there_is_no_alertmanager() -> None:
    assert receivers.configuration([]) == {}


@pytest.mark.parametrize(
    ("given", "made"),
    [
        (HOOK, {"url": HOOK["url"]}),
        ({**HOOK, "secret": "token"}, {"url": HOOK["url"], "http_config": {"authorization": {"credentials_file": "/etc/alertmanager/secrets/a"}}}),
        ({"type": "pagerduty", "secret_file": "/srv/key"}, {"routing_key_file": "/etc/alertmanager/secrets/a"}),
        (
            {"type": "email", "to": "a@x.org", "from": "b@x.org", "smarthost": "m:587", "username": "b", "secret": "mail"},
            {"to": "a@x.org", "from": "b@x.org", "smarthost": "m:587", "auth_username": "b", "auth_password_file": "/etc/alertmanager/secrets/a"},
        ),
    ],
)
def test_a_secret_is_a_path(given: dict[str, Any], made: dict[str, Any]) -> None:
    (found,) = receivers.configuration([receiver("a", **given)])["receivers"][1][f"{given['type']}_configs"]
    assert found == {"send_resolved": True, **made}
    secrets = receivers.secrets([receiver("a", **given)])
    assert [(item.path, item.secret, item.file) for item in secrets] == (
        [("/etc/alertmanager/secrets/a", given.get("secret", ""), given.get("secret_file", ""))] if {"secret", "secret_file"} & set(given) else []
    )


@pytest.mark.parametrize(
    ("given", "message"),
    [
        ([receiver("a"), receiver("a")], r"receivers\[1\] \(a\): the name is already used"),
        ([receiver("nobody")], "the name is already used"),
        ([receiver("../a")], "the name may have only a-z, 0-9 and -"),
        ([receiver("a", type="webhook")], "a receiver of type webhook needs `url`"),
        ([receiver("a", type="pagerduty")], "needs `secret` or `secret_file`"),
        ([receiver("a", **HOOK, to="me@x.org")], "a receiver of type webhook has no `to`; remove it"),
        ([receiver("a", **HOOK, secret="x", secret_file="/y")], "both `secret` and `secret_file` are given"),
        ([receiver("a", type="email", to="a", smarthost="m:25", **{"from": "b"}, username="b")], "a login needs `username` and `secret`"),
        ([receiver("a", type="webhook", url="alerts.example.org")], "`url` is not an address such as"),
        ([receiver("a", type="webhook", url="https://x.org:port/")], "`url` is not an address such as"),
    ],
)
def test_a_wrong_receiver_is_refused(given: list[dict[str, Any]], message: str) -> None:
    with pytest.raises(InvalidInput, match=message):
        receivers.configuration(given)


CHAT = "https://hooks.slack.com/services/" + "/".join(letter * 10 for letter in "TBx")


@pytest.mark.parametrize("given", [{"url_secret": "hook"}, {"url_file": "/srv/hook"}])
def test_the_address_of_a_webhook_may_be_a_secret_beside_its_token(given: dict[str, str]) -> None:
    listed = [receiver("a", type="webhook", secret="token", **given)]
    (made,) = receivers.configuration(listed)["receivers"][1]["webhook_configs"]
    mounted = {each.path: each.secret or each.file for each in receivers.secrets(listed)}
    assert "url" not in made
    assert [mounted.pop(made["url_file"])] == list(given.values())
    assert mounted == {made["http_config"]["authorization"]["credentials_file"]: "token"}


@pytest.mark.parametrize(
    ("given", "message"),
    [
        ({"url": CHAT, "url_secret": "hook"}, "both `url` and `url_secret`"),
        ({"url_file": "/srv/hook", "url_secret": "hook"}, "both `url_secret` and `url_file`"),
        ({"url_secret": CHAT}, "`url_secret` is not the name of a secret"),
        ({"url_file": CHAT}, "`url_file` is not the name of a file"),
        ({"type": "pagerduty", "secret": "key", "url_secret": "hook"}, "`url_secret` is only for a webhook"),
    ],
)
def test_a_wrong_secret_address_is_refused_and_not_quoted(given: dict[str, str], message: str) -> None:
    with pytest.raises(InvalidInput, match=message) as raised:
        receivers.configuration([receiver("a", **({"type": "webhook"} | given))])
    assert "slack" not in raised.value.message


def test_a_credential_in_a_plain_address_gives_a_warning() -> None:
    (warning,) = receivers.exposed([receiver("a"), receiver("chat", type="webhook", url=CHAT)])
    assert warning.startswith("receivers[1] (chat)")
    assert "slack" not in warning


def test_slack_reads_its_address_from_the_mounted_secret() -> None:
    given = [receiver("chat", type="webhook", format="slack", url_secret="slack-url")]
    config, [secret] = receivers.configuration(given), receivers.secrets(given)
    [slack] = config["receivers"][1]["slack_configs"]
    assert (slack["api_url_file"], slack["send_resolved"], secret.secret) == (secret.path, True, "slack-url")
    assert reached(config, alertname="PodPending", severity="ticket") == ["chat"]
    assert receivers.exposed(given) == []


def test_a_webhook_of_slack_is_told_its_format() -> None:
    [warning] = receivers.unformatted([receiver("chat", type="webhook", url=CHAT)])
    assert (warning.endswith("format: slack"), CHAT in warning) == (True, False)
    assert receivers.unformatted([receiver("chat", type="webhook", format="slack", url=CHAT)]) == []


def test_the_address_of_slack_is_a_credential() -> None:
    [warning] = receivers.exposed([receiver("chat", type="webhook", format="slack", url="https://chat.example.org/a")])
    assert "url_secret" in warning
    assert "example.org" not in warning
    with pytest.raises(InvalidInput, match="needs `url_secret` or `url_file`"):
        receivers.configuration([receiver("chat", type="webhook", format="slack", secret="slack-url")])

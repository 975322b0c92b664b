# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Alertmanager's configuration: who gets which alerts.

It has no secrets, only paths below ``SECRETS``, where the role mounts them. Source: https://prometheus.io/docs/alerting/0.28/configuration/
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass
from typing import Any
from urllib.parse import urlsplit

from ansible_collections.slipway.platform.plugins.module_utils._base import detector
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._base.problems import Problem
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import values
from ansible_collections.slipway.platform.plugins.module_utils._operations.observability.alert import CRITICAL, PAGE, TICKET, urgency
from ansible_collections.slipway.platform.plugins.module_utils._operations.observability.alerts import HEARTBEAT
from ansible_collections.slipway.platform.plugins.module_utils._operations.observability.inputs import LABEL

Config = dict[str, Any]
Values = Mapping[str, Any]
Takes = Mapping[str, tuple[tuple[str, ...], tuple[str, ...]]]
"""Required and optional options by type. A secret is `secret` or `secret_file`."""

SECRETS = "/etc/alertmanager/secrets"

_NOBODY = "nobody"
_SHOWN = 5
_REPEAT = {PAGE: "4h", TICKET: "1d"}
_SECRET_URL = ("url_secret", "url_file")
_TAKES: Takes = {
    "webhook": (("url",), ("secret", *_SECRET_URL)),
    "email": (("to", "from", "smarthost"), ("username", "secret")),
    "pagerduty": (("secret",), ("url",)),
    "slack": (("url",), _SECRET_URL),
}
# Labels are text of others, and Slack reads <!channel> as a mention (api.slack.com/reference/surfaces/formatting).
_ESCAPED = 'reReplaceAll "&" "&amp;" | reReplaceAll "<" "&lt;" | reReplaceAll ">" "&gt;"'
_SLACK_HEADING = 'printf "[%s] %s %s" (toUpper .Status) .GroupLabels.alertname .CommonLabels.environment'
_SLACK_TITLE = f"{{{{ {_SLACK_HEADING} | {_ESCAPED} }}}}"
_SLACK_TEXT = (
    "{{ range .Alerts }}"
    f'{{{{ printf "%s: %s" .Status (or .Annotations.summary .Labels.alertname) | {_ESCAPED} }}}}\n'
    f"{{{{ with .Annotations.description }}}}{{{{ . | {_ESCAPED} }}}}\n{{{{ end }}}}"
    f"{{{{ with or .Annotations.runbook_url .Annotations.runbook }}}}See {{{{ . | {_ESCAPED} }}}}\n{{{{ end }}}}"
    "{{ end }}"
)
# These alerts of the platform say less than another one that fires, too. The label alertgroup keeps apart those of teams with the same names.
_GRADED: Config = {
    "source_matchers": ['alertname=~"VolumeAlmostFull|ErrorBudgetBurn|LatencyBudgetBurn"', f'severity="{PAGE}"'],
    "target_matchers": [f'severity="{TICKET}"'],
    "equal": ["alertname", "alertgroup", "namespace", "service", "persistentvolumeclaim"],
}
_MISSING: Config = {"source_matchers": ['alertname="TargetMissing"'], "target_matchers": ['alertname="TargetDown"'], "equal": ["alertgroup", "job"]}


@dataclass(frozen=True)
class Secret:
    """A secret that Alertmanager reads at ``path``: the entry ``secret`` of the secret store, or the file ``file`` on the controller."""

    path: str
    secret: str
    file: str


def kind_of(item: Values) -> str:
    """A webhook in the format of Slack is a kind of its own for Alertmanager."""
    return str(item.get("format") or item.get("type"))


def configuration(receivers: Sequence[Values]) -> Config:
    """Create Alertmanager's configuration, or {} without receivers."""
    check(receivers, _TAKES)
    if not receivers:
        return {}
    beating = [receiver for receiver in receivers if receiver["heartbeat"]]
    people = [receiver for receiver in receivers if not receiver["heartbeat"]]
    routes = [_heartbeat(receiver["name"]) for receiver in beating]
    # Alerts that no receiver of heartbeats takes must not reach people: this one always fires.
    routes.append({"matchers": [f'alertname="{HEARTBEAT}"'], "receiver": _NOBODY})
    paged = PAGE in _taken(receivers)
    routes += [_route(receiver["name"], severity, paged) for receiver in people for severity in (PAGE, TICKET) if severity in receiver["severities"]]
    return {
        "route": {
            "receiver": _NOBODY,
            "group_by": ["alertname", "namespace", "service"],
            "group_wait": "30s",
            "group_interval": "5m",
            "routes": routes,
        },
        "inhibit_rules": [*([_GRADED] if paged else []), _MISSING],
        "receivers": [{"name": _NOBODY}, *(_receiver(receiver) for receiver in receivers)],
    }


def secrets(receivers: Sequence[Values]) -> list[Secret]:
    """Return the secrets to mount, in the order of the receivers."""
    places = ((_path, "secret", "secret_file"), (_url_path, *_SECRET_URL))
    found = (Secret(at(item), item[name] or "", item[file] or "") for item in receivers for at, name, file in places)
    return [each for each in found if each.secret or each.file]


def secret_files(mounted: Iterable[Secret]) -> list[dict[str, str]]:
    """Return the secrets that are files of the controller, as ``k8s_apply`` takes them."""
    by_key = {secret.path.rpartition("/")[2]: secret.file for secret in mounted if secret.file}
    return [{"name": f"receiver-{key}", "key": key, "path": file} for key, file in by_key.items()]


def unsafe(receivers: Sequence[Values], on_aws: bool) -> list[Problem]:
    """Return each address that would be published, or lose its alerts. SNS keeps no address in the cluster."""
    mistakes = [*([] if on_aws else exposed(receivers)), *unformatted(receivers)]
    return [Problem("observability_receivers", mistake) for mistake in mistakes]


def exposed(receivers: Sequence[Values]) -> list[str]:
    """Return a mistake for each webhook whose address has the form of a credential."""
    return [
        f"receivers[{index}] ({item.get('name')}): `url` is a credential, and each reader of the cluster sees it; "
        "store it as a secret, and name that in `url_secret`"
        for index, item in enumerate(receivers)
        if _has_credential_in_url(item)
    ]


def _has_credential_in_url(item: Values) -> bool:
    if not isinstance(item.get("url"), str) or not item["url"]:
        return False
    kind = kind_of(item)
    if kind == "slack":
        return True
    return kind == "webhook" and bool(detector.shape(item["url"]))


def unformatted(receivers: Sequence[Values]) -> list[str]:
    """Return a mistake for each webhook of Slack that would get a format which Slack refuses."""
    return [
        f"receivers[{index}] ({item.get('name')}): Slack needs Alertmanager, and in this receiver format: slack"
        for index, item in enumerate(receivers)
        if kind_of(item) == "webhook" and str(item.get("url")).startswith("https://hooks.slack.com/")
    ]


def untaken(receivers: Sequence[Values], own: Iterable[tuple[str, str]], watched: bool = False) -> list[str]:
    """Return a warning for each severity that no receiver takes. ``own``: name and severity of the teams' alerts.

    ``watched``: somebody looks at the pages of this environment, so it needs no receiver unless a team wants to be paged.
    """
    alerts, warnings = list(own), []
    for severity in (each for each in (PAGE, TICKET) if each not in _taken(receivers)):
        names = sorted({name for name, given in alerts if urgency(given) in (severity, None)})
        if receivers or not watched or (names and severity == PAGE):
            more = f" and {len(names) - _SHOWN} more" if len(names) > _SHOWN else ""
            whose = "those of the platform" + (f", and {', '.join(names[:_SHOWN])}{more}" if names else "")
            which = f"`{PAGE}` or `{CRITICAL}`, so these page nobody" if severity == PAGE else f"`{TICKET}`, `warning` and the like, so these reach nobody"
            warnings.append(f"no receiver takes alerts of the severity {which}: {whose}; add one to observability_receivers, with `severities: [{severity}]`")
    return warnings


def _taken(receivers: Sequence[Values]) -> set[str]:
    return {severity for receiver in receivers if not receiver["heartbeat"] for severity in receiver["severities"]}


def _heartbeat(name: str) -> Config:
    """Send the alert that always fires every few minutes. Its receiver raises the alarm when that stops."""
    matchers = [f'alertname="{HEARTBEAT}"']
    return {"matchers": matchers, "receiver": name, "group_wait": "0s", "group_interval": "1m", "repeat_interval": "5m", "continue": True}


def _route(name: str, severity: str, paged: bool) -> Config:
    """Select pages or everything else, so that an alert without a known severity is not lost. If nobody is ``paged``, a critical alert is a ticket."""
    pages = f"(?i:{PAGE}|{CRITICAL})" if paged else PAGE
    return {"matchers": [f'severity{"=~" if severity == PAGE else "!~"}"{pages}"'], "receiver": name, "repeat_interval": _REPEAT[severity], "continue": True}


def _receiver(item: Values) -> Config:
    create = {"webhook": _webhook, "email": _email, "pagerduty": _pagerduty, "slack": _slack}[kind_of(item)]
    # A heartbeat that ends is no news for its receiver: the silence is.
    return {"name": item["name"], f"{kind_of(item)}_configs": [{"send_resolved": not item["heartbeat"], **create(item)}]}


def _webhook(item: Values) -> Config:
    address = {"url": item["url"]} if item["url"] else {"url_file": _url_path(item)}
    return {**address, **({"http_config": {"authorization": {"credentials_file": _path(item)}}} if _has_secret(item) else {})}


def _email(item: Values) -> Config:
    login = {"auth_username": item["username"], "auth_password_file": _path(item)} if item["username"] else {}
    return {"to": item["to"], "from": item["from"], "smarthost": item["smarthost"], **login}


def _pagerduty(item: Values) -> Config:
    return {"routing_key_file": _path(item), **({"url": item["url"]} if item["url"] else {})}


def _slack(item: Values) -> Config:
    """An incoming webhook belongs to one channel."""
    address = {"api_url": item["url"]} if item["url"] else {"api_url_file": _url_path(item)}
    return {**address, "title": _SLACK_TITLE, "fallback": _SLACK_TITLE, "text": _SLACK_TEXT}


def _path(item: Values) -> str:
    return f"{SECRETS}/{item['name']}"


def _url_path(item: Values) -> str:
    """A receiver's name has no dot, so this is the path of no other secret."""
    return f"{_path(item)}.url"


def _has_secret(item: Values) -> bool:
    return bool(item["secret"] or item["secret_file"])


# -- checks


def check(receivers: Sequence[Values], takes: Takes) -> None:
    """Raise ``InvalidInput`` for the first receiver that is incomplete or has options that its type does not take."""
    seen: set[str] = set()
    for index, item in enumerate(receivers):
        where = f"receivers[{index}] ({item['name']})"
        if not LABEL.fullmatch(item["name"]):
            raise InvalidInput(f"{where}: the name may have only a-z, 0-9 and -")
        if item["name"] in seen or item["name"] == _NOBODY:
            raise InvalidInput(f"{where}: the name is already used; choose another")
        seen.add(item["name"])
        if fault := _fault(item, takes):
            raise InvalidInput(f"{where}: {fault}")


def _fault(item: Values, takes: Takes) -> str:
    """Return the first problem of a receiver, or "". Never quote a URL: it may contain a credential."""
    if item.get("format") and item["type"] != "webhook":
        return "only a webhook has a `format`; write type: webhook"
    required, optional = takes[kind_of(item)]
    given = {key for key in ("url", "to", "from", "smarthost", "username", *_SECRET_URL) if item[key]}
    given |= {"secret"} if _has_secret(item) else set()
    if fault := _secret_url_fault(item, optional):
        return fault
    given |= {"url"} if given & {*_SECRET_URL} else set()
    if item["secret"] and item["secret_file"]:
        return "both `secret` and `secret_file` are given; keep one"
    if kind_of(item) == "slack" and "url" not in given:
        return "a receiver for Slack needs `url_secret` or `url_file`, with the address of an incoming webhook"
    if missing := [key for key in required if key not in given]:
        return f"a receiver of type {item['type']} needs `{missing[0]}`" + (" or `secret_file`" if missing[0] == "secret" else "")
    if foreign := sorted(given - {*required, *optional}):
        return f"a receiver of type {item['type']} has no `{foreign[0]}`; remove it"
    if item["type"] == "email" and bool(item["username"]) != _has_secret(item):
        return "a login needs `username` and `secret` (or `secret_file`); give both or neither"
    return _url_fault(item["url"]) if item["url"] else ""


def _secret_url_fault(item: Values, optional: Sequence[str]) -> str:
    named = [key for key in ("url", *_SECRET_URL) if item[key]]
    if len(named) > 1:
        return f"both `{named[0]}` and `{named[1]}` are given; keep one"
    if named and named[0] not in ("url", *optional):
        return f"`{named[0]}` is only for a webhook of Slipway's Alertmanager; write `url`, or remove it"
    if item["url_secret"] and values.object_name(item["url_secret"]):
        return "`url_secret` is not the name of a secret; list one in slipway_secrets, and store the address in it"
    if item["url_file"] and re.search(r"https?:/", item["url_file"]):
        return "`url_file` is not the name of a file; write the address into a private file, and name that"
    return ""


def _url_fault(url: str) -> str:
    try:
        parts = urlsplit(url)
        valid = parts.scheme in ("http", "https") and bool(parts.hostname) and parts.port != 0
    except ValueError:
        valid = False
    if not valid:
        return "`url` is not an address such as https://alerts.example.org/hook"
    return "`url` contains a login; store the token as `secret`" if "@" in parts.netloc else ""

# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Convert the options of ``sns_topic`` to a request."""

from __future__ import annotations

import re
from collections.abc import Mapping
from dataclasses import dataclass
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.options import repeated
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.ownership.rule import ANYBODY, Owner

PROTOCOLS = ("email", "https", "http")
_NAME = re.compile(r"[A-Za-z0-9_-]{1,256}")
_FORMS = {"email": re.compile(r"[^@\s]+@[^@\s]+"), "https": re.compile(r"https://[!-~]+"), "http": re.compile(r"http://[!-~]+")}


@dataclass(frozen=True)
class Subscription:
    protocol: str
    endpoint: str


@dataclass(frozen=True)
class Topic:
    name: str
    subscriptions: frozenset[Subscription]


@dataclass(frozen=True)
class Request:
    topics: tuple[Topic, ...]
    tags: Mapping[str, str]
    absent: bool = False
    purge_tags: bool = False
    owner: Owner = ANYBODY


def request(params: Mapping[str, Any]) -> Request:
    """Return the request. Raises ``InvalidInput``."""
    if twice := repeated([item["name"] for item in params["topics"]]):
        raise InvalidInput(f"topics: {', '.join(twice)} is listed twice; list each topic once")
    owner, topics = Owner.of(params), tuple(map(_topic, params["topics"]))
    return Request(topics, owner.tags, params["state"] == "absent", params["purge_tags"], owner)


def _topic(item: Mapping[str, Any]) -> Topic:
    name = item["name"]
    if not _NAME.fullmatch(name):
        raise InvalidInput(f"topics: {name!r} is not a valid name; write letters, digits, - and _")
    for index, each in enumerate(item["subscriptions"]):
        # Never quote an address: it may contain a credential.
        if not _FORMS[each["protocol"]].fullmatch(each["endpoint"]):
            example = "alerts@example.org" if each["protocol"] == "email" else f"{each['protocol']}://alerts.example.org/hook"
            raise InvalidInput(f"topics: {name}.subscriptions[{index}].endpoint is not an address for {each['protocol']}; write for example {example}")
    return Topic(name, frozenset(Subscription(each["protocol"], each["endpoint"]) for each in item["subscriptions"]))

# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Manage topics and their subscriptions (module ``sns_topic``).

The recipient must confirm a subscription. Until then, SNS lists it without an ARN, and it can't be removed.
"""

from __future__ import annotations

import hashlib
from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field
from typing import Any
from urllib.parse import urlsplit

from ansible_collections.slipway.platform.plugins.module_utils._clients.aws import tags
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.connection import Aws
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.result import LATER, Converged
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.ownership import kinds
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.ownership.rule import Resource
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.sns.options import PROTOCOLS, Request, Subscription, Topic

_UNCONFIRMED = "PendingConfirmation"
Arns = dict[Subscription, str]


@dataclass(frozen=True)
class Result(Converged):
    """``topics``: ARNs by name. ``warnings``: subscriptions that are not confirmed."""

    topics: dict[str, str] = field(default_factory=dict)
    warnings: tuple[str, ...] = ()


@dataclass(frozen=True)
class _LiveTopic:
    """An existing topic. ``subscriptions``: their ARNs."""

    arn: str
    tags: Mapping[str, str]
    subscriptions: Arns


def ensure(aws: Aws, request: Request, check_mode: bool) -> Result:
    names = {topic.name for topic in request.topics}
    listed = {each["TopicArn"].rpartition(":")[2]: each["TopicArn"] for each in aws.listed("sns", "list_topics", "Topics")}
    existing = sorted(names & listed.keys())
    found = dict(zip(existing, aws.together(lambda name: _read(aws, listed[name]), existing), strict=True))
    resources = [Resource(kinds.TOPIC, name, topic.arn, topic.tags) for name, topic in found.items()]
    spared = request.owner.guard(aws, resources, request.absent)
    found = {name: topic for name, topic in found.items() if name not in spared}
    before = {name: _state(found[name].tags, found[name].subscriptions) if name in found else {} for name in sorted(names)}
    after = {topic.name: {} if request.absent else _wanted(topic, found.get(topic.name), request) for topic in request.topics}
    actions = tuple(text for topic in request.topics for text in _texts(topic.name, before[topic.name], after[topic.name]))
    arns = {name: each.arn for name, each in found.items()}
    if not check_mode:
        arns |= {topic.name: _apply(aws, topic, found.get(topic.name), request) for topic in request.topics if before[topic.name] != after[topic.name]}
    topics = {} if request.absent else {topic.name: arns.get(topic.name, LATER) for topic in request.topics}
    return Result(before, after, actions, topics, () if request.absent else tuple(_unconfirmed(request.topics, found)))


def confirmed(aws: Aws, arn: str) -> bool:
    """Tell whether a topic sends to anybody."""
    listed = aws.listed("sns", "list_subscriptions_by_topic", "Subscriptions", TopicArn=arn)
    return any(each["SubscriptionArn"].startswith("arn:") for each in listed)


def _read(aws: Aws, arn: str) -> _LiveTopic:
    listed = aws.listed("sns", "list_subscriptions_by_topic", "Subscriptions", TopicArn=arn)
    subscriptions = {Subscription(each["Protocol"], each["Endpoint"]): each["SubscriptionArn"] for each in listed if each["Protocol"] in PROTOCOLS}
    return _LiveTopic(arn, tags.mapping(aws.call("sns", "list_tags_for_resource", ResourceArn=arn).get("Tags")), subscriptions)


def _state(labels: Mapping[str, str], subscriptions: Iterable[Subscription]) -> dict[str, Any]:
    return {"tags": dict(labels), "subscriptions": sorted(map(_shown, subscriptions))}


def _wanted(topic: Topic, found: _LiveTopic | None, request: Request) -> dict[str, Any]:
    """Keep subscriptions that can't be removed. SNS forgets them if nobody confirms them."""
    stays = [each for each, arn in found.subscriptions.items() if arn == _UNCONFIRMED] if found else []
    return _state(tags.wanted(found.tags if found else {}, request.tags, request.purge_tags), topic.subscriptions.union(stays))


def _shown(subscription: Subscription) -> str:
    """Describe a subscription without the path of its address, which may contain a credential. A digest tells two of them apart."""
    if subscription.protocol == "email":
        return f"email {subscription.endpoint}"
    digest = hashlib.sha256(subscription.endpoint.encode()).hexdigest()[:8]
    return f"{subscription.protocol} {urlsplit(subscription.endpoint).hostname} ({digest})"


def _texts(name: str, before: Mapping[str, Any], after: Mapping[str, Any]) -> list[str]:
    if not after:
        return [f"delete topic {name}"] if before else []
    texts = [] if before else [f"create topic {name}"]
    now = before.get("subscriptions", [])
    texts += [f"subscribe {each} to {name}" for each in after["subscriptions"] if each not in now]
    texts += [f"unsubscribe {each} from {name}" for each in now if each not in after["subscriptions"]]
    return [*texts, *([f"tag topic {name}"] if before and before["tags"] != after["tags"] else [])]


def _apply(aws: Aws, topic: Topic, found: _LiveTopic | None, request: Request) -> str:
    if request.absent:
        aws.call("sns", "delete_topic", TopicArn=found.arn if found else "")
        return ""
    arn = found.arn if found else str(aws.call("sns", "create_topic", Name=topic.name, Tags=tags.pairs(request.tags))["TopicArn"])
    now = found.subscriptions if found else {}
    for new in topic.subscriptions - now.keys():
        aws.call("sns", "subscribe", TopicArn=arn, Protocol=new.protocol, Endpoint=new.endpoint)
    for old in now.keys() - topic.subscriptions:
        if now[old] != _UNCONFIRMED:
            aws.call("sns", "unsubscribe", SubscriptionArn=now[old])
    if found:
        added, removed = tags.changes(found.tags, tags.wanted(found.tags, request.tags, request.purge_tags))
        if added:
            aws.call("sns", "tag_resource", ResourceArn=arn, Tags=tags.pairs(added))
        if removed:
            aws.call("sns", "untag_resource", ResourceArn=arn, TagKeys=removed)
    return arn


def _unconfirmed(topics: Iterable[Topic], found: Mapping[str, _LiveTopic]) -> Iterable[str]:
    for topic in topics:
        now = found[topic.name].subscriptions if topic.name in found else {}
        waiting = sorted(_shown(each) for each in topic.subscriptions if now.get(each, _UNCONFIRMED) == _UNCONFIRMED)
        if waiting:
            yield f"{topic.name} sends nothing yet to {', '.join(waiting)}: the recipient must open the link in the message from SNS within two days"

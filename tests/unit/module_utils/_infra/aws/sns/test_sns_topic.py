# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Topics and subscriptions in SNS, asked from outside with boto3."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._base import documented
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.result import LATER
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.sns.ensure import ensure
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.sns.options import request
from moto.sns.models import sns_backends
from support.aws_core import TAGS, Account, account

MAIL = {"protocol": "email", "endpoint": "on-call@example.org"}
HOOK = {"protocol": "https", "endpoint": "https://alerts.example.org/secret-word"}


@pytest.fixture
def sns(monkeypatch: pytest.MonkeyPatch) -> Iterator[Account]:
    with account(monkeypatch, documented.options("sns_topic"), request, ensure) as found:
        yield found


def run(sns: Account, *subscriptions: dict[str, str], **more: Any) -> Any:
    return sns.run(topics=[{"name": "page", "subscriptions": list(subscriptions)}], **{"tags": TAGS, **more})


def recipients(sns: Account, arn: str) -> set[str]:
    return {each["Endpoint"] for each in sns.client("sns").list_subscriptions_by_topic(TopicArn=arn)["Subscriptions"]}


def confirm(sns: Account) -> None:
    """Open the link in every message."""
    for each in sns_backends[sns.simulated.account_id][sns.simulated.region].subscriptions.values():
        each.confirmed = True


def test_made_and_then_left_alone(sns: Account) -> None:
    foreseen = run(sns, MAIL, HOOK, check=True)
    assert foreseen.topics == {"page": LATER}
    made = run(sns, MAIL, HOOK)
    assert (made.before, made.after, made.actions) == (foreseen.before, foreseen.after, foreseen.actions)
    arn = made.topics["page"]
    assert recipients(sns, arn) == {MAIL["endpoint"], HOOK["endpoint"]}
    with sns.counted() as calls:
        again = run(sns, MAIL, HOOK)
    assert (again.changed, again.topics, sns.writes(calls)) == (False, {"page": arn}, [])


def test_who_has_not_confirmed_is_named(sns: Account) -> None:
    [warning] = run(sns, MAIL, HOOK).warnings
    assert "page sends nothing yet to email on-call@example.org, https alerts.example.org" in warning
    assert run(sns, MAIL, HOOK).warnings
    confirm(sns)
    assert run(sns, MAIL, HOOK).warnings == ()


def test_only_who_is_listed_gets_messages(sns: Account) -> None:
    arn = run(sns, MAIL, HOOK).topics["page"]
    sns.client("sns").subscribe(TopicArn=arn, Protocol="sqs", Endpoint="arn:aws:sqs:eu-central-1:123456789012:queue")
    assert not run(sns, MAIL).changed, "SNS can't remove a subscription that is not confirmed, and forgets it"
    confirm(sns)
    foreseen = run(sns, MAIL, check=True)
    done = run(sns, MAIL)
    assert done.changed
    assert done.after == foreseen.after
    assert recipients(sns, arn) == {MAIL["endpoint"], "arn:aws:sqs:eu-central-1:123456789012:queue"}


def test_output_has_no_path_of_an_address(sns: Account) -> None:
    made = run(sns, HOOK)
    assert "secret-word" not in str((made, made.diff))
    confirm(sns)
    other = run(sns, {**HOOK, "endpoint": "https://alerts.example.org/other"})
    assert other.changed


def test_tags_and_removal(sns: Account) -> None:
    arn = run(sns, MAIL).topics["page"]
    assert run(sns, MAIL, tags={"slipway:environment": "other"}).actions == ("tag topic page",)
    assert sns.client("sns").list_tags_for_resource(ResourceArn=arn)["Tags"] == [{"Key": "slipway:environment", "Value": "other"}]
    assert run(sns, state="absent").actions == ("delete topic page",)
    assert not run(sns, state="absent").changed
    assert sns.client("sns").list_topics()["Topics"] == []


@pytest.mark.parametrize(
    ("subscription", "told"),
    [
        ({"protocol": "email", "endpoint": "on call"}, r"page\.subscriptions\[0\]\.endpoint is not an address for email; write for example alerts@"),
        ({"protocol": "https", "endpoint": "http://secret-word.example"}, "is not an address for https; write for example https://"),
    ],
)
def test_bad_input_never_reaches_aws(sns: Account, subscription: dict[str, str], told: str) -> None:
    with sns.counted() as calls, pytest.raises(InvalidInput, match=told) as error:
        run(sns, subscription)
    assert not calls
    assert "secret-word" not in str(error.value)

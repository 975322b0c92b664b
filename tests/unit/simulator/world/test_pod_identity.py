# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Pods get credentials from the stand-in for Pod Identity, and a bucket of another account judges them."""

from __future__ import annotations

import base64
import json
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import boto3
import pytest
from support.adopted import Rehearsed, rehearsed
from support.eks import refused
from support.pod_security import violations

from simulator.world.eso.access import AccessError
from simulator.world.eso.pods import URL
from simulator.world.pod_identity import PodIdentity

OTHER = "777788889999"
WRITE = {"Effect": "Allow", "Action": "s3:PutObject", "Resource": "arn:aws:s3:::far/*"}


@pytest.fixture
def world(tmp_path: Path) -> Iterator[Rehearsed]:
    with rehearsed(tmp_path) as found:
        yield found


@pytest.fixture
def identity(world: Rehearsed, tmp_path: Path) -> PodIdentity:
    (tmp_path / "ca.crt").write_text("the authority")
    made = PodIdentity(world.aws.simulator, world.adopted, tmp_path / "ca.crt", world.report)
    made.url = "https://agent"
    return made


def admitted(identity: PodIdentity, account: str, *env: dict[str, str]) -> tuple[dict[str, str], Any]:
    closed = {"allowPrivilegeEscalation": False, "capabilities": {"drop": ["ALL"]}, "runAsNonRoot": True, "seccompProfile": {"type": "RuntimeDefault"}}
    pod = {"metadata": {}, "spec": {"serviceAccountName": account, "containers": [{"name": "one", "env": list(env), "securityContext": closed}]}}
    spec = identity.patch("shop", pod)[1]["value"]
    return {each["name"]: each["value"] for each in spec["containers"][0]["env"]}, spec


def s3(world: Rehearsed, key: dict[str, Any]) -> Any:
    return boto3.client("s3", "us-east-1", endpoint_url=world.aws.url, aws_access_key_id=key["AccessKeyId"], aws_secret_access_key=key["SecretAccessKey"])


def test_no_pod_is_left_to_ask_an_address_of_the_real_machine(world: Rehearsed, identity: PodIdentity) -> None:
    world.associate(world.role("saver", WRITE), "shop", "saver")
    env, spec = admitted(identity, "saver")
    assert (env[URL], violations(spec)) == ("https://agent/v1/credentials", [])
    assert admitted(identity, "other")[0][URL] == "https://agent/none"
    assert admitted(identity, "other", {"name": URL, "value": "http://its-own"})[0][URL] == "https://agent/v1/credentials"


def test_a_pod_needs_its_role_and_the_policy_of_a_bucket_in_another_account(world: Rehearsed, identity: PodIdentity) -> None:
    role, token = world.role("saver", WRITE), "x." + base64.urlsafe_b64encode(b'{"sub": "system:serviceaccount:shop:saver"}').decode().rstrip("=") + ".x"
    with pytest.raises(AccessError, match="no Pod Identity association"):
        identity.credentials(token)
    world.associate(role, "shop", "saver")
    pod = s3(world, identity.credentials(token))
    owner = s3(world, world.aws.client("sts").assume_role(RoleArn=f"arn:aws:iam::{OTHER}:role/person", RoleSessionName="person")["Credentials"])
    owner.create_bucket(Bucket="far")
    assert "no resource-based policy" in refused(pod.put_object, Bucket="far", Key="a")[1]
    admits = WRITE | {"Action": "s3:*", "Principal": {"AWS": world.aws.account_id}, "Condition": {"Bool": {"aws:SecureTransport": "true"}}}
    owner.put_bucket_policy(Bucket="far", Policy=json.dumps({"Version": "2012-10-17", "Statement": [admits]}))
    pod.put_object(Bucket="far", Key="a", ExpectedBucketOwner=OTHER)
    assert "another account" in refused(pod.put_object, Bucket="far", Key="a", ExpectedBucketOwner=world.aws.account_id)[1]
    assert "no identity-based policy" in refused(pod.get_object, Bucket="far", Key="a")[1]

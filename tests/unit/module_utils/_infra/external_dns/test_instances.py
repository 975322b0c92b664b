# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A team's external-dns is used only if its options let it publish the environment's routes."""

from __future__ import annotations

import random
from typing import Any

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._infra.external_dns.instances import Instance, Routes, running
from ansible_collections.slipway.platform.plugins.module_utils._infra.external_dns.registry import Registry

ROUTES = Routes(["shop.example.com"], ["shop"], "gateway", "ingress", "aws")
FITS = {"source": "gateway-httproute", "provider": "aws", "domain-filter": "example.com", "txt-owner-id": "team", "txt-prefix": "txt."}


def deployment(replicas: int = 1, **container: Any) -> dict[str, Any]:
    pod = {"containers": [{"image": "registry.k8s.io/external-dns/external-dns:v0.21.0"} | container]}
    return {"metadata": {"namespace": "dns", "name": "theirs"}, "spec": {"replicas": replicas, "template": {"spec": pod}}}


def instance(options: dict[str, str], chance: random.Random) -> Instance:
    """Write each option in one of its three forms."""
    args, env = [["--events"]], []
    for name, value in options.items():
        if form := chance.choice([[f"--{name}={value}"], [f"--{name}", value], []]):
            args.append(form)
        else:
            env.append({"name": f"EXTERNAL_DNS_{name.upper().replace('-', '_')}", "value": value})
    chance.shuffle(args)
    [found] = running([deployment(args=[word for each in args for word in each], env=env)])
    return found


@pytest.mark.parametrize(
    ("options", "told"),
    [
        ({}, ""),
        ({"namespace": "shop", "gateway-name": "gateway", "domain-filter": ".Example.com.", "aws-zone-type": "public"}, ""),
        ({"source": "ingress"}, "it lacks --source=gateway-httproute"),
        ({"domain-filter": "ample.com"}, "its domains lack shop.example.com"),
        ({"exclude-domains": "shop.example.com"}, "its domains lack shop.example.com"),
        ({"namespace": "other"}, "it has --namespace=other"),
        ({"gateway-namespace": "edge"}, "it has --gateway-namespace=edge"),
        ({"provider": "google"}, "it has --provider=google"),
        ({"aws-zone-type": "private"}, "it has --aws-zone-type=private"),
        ({"label-filter": "dns=yes"}, "it has --label-filter"),
        ({"registry": "noop"}, "it has --registry=noop"),
        ({"dry-run": "true"}, "it has --dry-run"),
        ({"txt-owner-id": "$(OWNER)"}, "its --txt-owner-id is not written out"),
    ],
)
def test_options_count_in_any_form(options: dict[str, str], told: str) -> None:
    for seed in range(20):
        found = instance(FITS | options, random.Random(seed))
        assert found.obstacle(ROUTES) == told
        assert told or found.registry == Registry("team", "txt.")


def test_only_running_instances_count() -> None:
    images = ["mirror:5000/external-dns@sha256:0", "external-dns", "example.org/external-dns/webhook:1", "external-dns-operator:1"]
    assert len(list(running([deployment(0), *(deployment(image=each) for each in images)]))) == 2

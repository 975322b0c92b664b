# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A one-off pod is the release's in all but its requests."""

import random

import pytest
import yaml
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import labels
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.selectors import selects
from ansible_collections.slipway.platform.plugins.module_utils._ui.cli import pod
from support.pod_security import violations
from support.tree import CHECKOUT

GOLDEN = sorted((CHECKOUT / "tests/golden/score").iterdir())


def one_off(template):
    made = pod.pod("shop-run-1", template, "tools", 60)
    made["metadata"]["uid"] = "1"
    return made


@pytest.mark.parametrize("folder", GOLDEN, ids=lambda each: each.name)
def test_it_has_the_settings_of_the_release_and_nothing_selects_it(folder):
    manifests = list(yaml.safe_load_all((folder / "manifests.yaml").read_text()))
    templates = [labels.template(each) for each in manifests if each.get("kind") in ("Deployment", "CronJob")]
    selectors = [{"matchLabels": each["spec"]["selector"]} for each in manifests if each.get("kind") == "Service"]
    selectors += [each["spec"]["selector"] for each in manifests if each.get("kind") in ("Deployment", "PodDisruptionBudget")]
    assert templates
    for template in templates:
        made = one_off(template)
        (mine,), theirs = made["spec"]["containers"], template["spec"]["containers"][0]
        assert violations(made["spec"]) == []
        assert all(mine.get(key) == theirs.get(key) for key in ("image", "env", "envFrom", "resources"))
        assert not [key for key in mine if key.endswith("Probe") or key in ("args", "ports")]
        assert not any(selects(each, labels.of(made)) for each in selectors)


def connects(policies, source, target, port):
    """Kubernetes' rule, for pods of one namespace."""

    def allowed(kind, side, own, other):
        limiting = [each["spec"] for each in policies if kind in each["spec"]["policyTypes"] and selects(each["spec"]["podSelector"], own)]
        rules = [rule for spec in limiting for rule in spec.get(kind.lower(), ()) if {"port": port} in rule["ports"]]
        return not limiting or any(selects(peer["podSelector"], other) for rule in rules for peer in rule[side])

    return allowed("Egress", "to", source, target) and allowed("Ingress", "from", target, source)


@pytest.mark.parametrize("seed", range(20))
def test_it_reaches_exactly_what_its_process_reaches_and_nothing_reaches_it(seed):
    chance = random.Random(seed)
    pods = [{labels.NAME: name, labels.COMPONENT: component} for name in "abc" for component in ("service", "process")]

    def selector(each):
        rules = [{"key": key, "operator": "In", "values": [value]} for key, value in each.items()]
        return chance.choice([{"matchLabels": each}, {"matchExpressions": rules}])

    def rules(side):
        return [{side: [{"podSelector": selector(each)} for each in chance.sample(pods, 3)], "ports": [{"port": port}]} for port in (1, 2)]

    both = ["Ingress", "Egress"]
    before = [{"spec": {"podSelector": selector(each), "policyTypes": both, "ingress": rules("from"), "egress": rules("to")}} for each in pods]
    before.append({"spec": {"podSelector": {}, "policyTypes": both}})
    template = {"metadata": {"labels": pods[0]}, "spec": {"containers": [{"name": "a"}]}}
    made = one_off(template)
    after = [*before, *pod.policies(made, template, before)]
    for target in pods:
        for port in (1, 2):
            assert connects(after, labels.of(made), target, port) == connects(before, pods[0], target, port)
            assert not connects(after, target, labels.of(made), port)
            assert all(connects(after, each, target, port) == connects(before, each, target, port) for each in pods)

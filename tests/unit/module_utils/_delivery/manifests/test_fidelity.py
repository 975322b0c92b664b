# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Each object and field that Helm or Kustomize yields is in the release, is a documented change, or is named."""

from __future__ import annotations

import copy
import random
import subprocess

import pytest
import yaml
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._clients.downloads import fetch
from ansible_collections.slipway.platform.plugins.module_utils._delivery.deployed import checkout
from ansible_collections.slipway.platform.plugins.module_utils._delivery.manifests import programs
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion.spec_store import Kept
from support.own_manifests import chart, claim, deployment, put, render, service, thing

pytestmark = pytest.mark.slow

PROBE = {"httpGet": {"path": "/ok", "port": 8080}, "periodSeconds": 7}
OF_CONTAINERS = [
    {"command": ["serve"], "args": ["--prefix", ""]},
    {"env": [{"name": "MODE", "value": "on"}, {"name": "EMPTY", "value": ""}]},
    {"resources": {"requests": {"cpu": "30m"}, "limits": {"memory": "300Mi"}}},
    {"readinessProbe": PROBE, "startupProbe": PROBE},
    {"livenessProbe": {"exec": {"command": ["true"]}}},
    {"lifecycle": {"postStart": {"exec": {"command": ["warm"]}}}},
    {"securityContext": {"runAsUser": 1234, "readOnlyRootFilesystem": True}},
    {"workingDir": "/srv", "terminationMessagePolicy": "FallbackToLogsOnError"},
    {"ports": [{"name": "admin", "containerPort": 9000}]},
]
OF_PODS = [
    {"nodeSelector": {"pool": "blue"}},
    {"securityContext": {"fsGroup": 77, "supplementalGroups": [5]}},
    {"terminationGracePeriodSeconds": 120},
    {"initContainers": [{"name": "wait", "image": "busybox:1", "args": ["sleep", "1"]}]},
    {"shareProcessNamespace": True, "enableServiceLinks": True},
]
SCRATCH = {"name": "scratch", "emptyDir": {"medium": "Memory", "sizeLimit": "8Mi"}}
CLAIM = {"metadata": {"name": "data"}, "spec": claim("data")["spec"]}
OF_WORKLOADS = {
    "Deployment": [{"replicas": 3}, {"minReadySeconds": 9}, {"strategy": {"type": "Recreate"}}],
    "StatefulSet": [{"replicas": 2}, {"podManagementPolicy": "Parallel"}, {"volumeClaimTemplates": [CLAIM]}],
    "CronJob": [{"suspend": True}, {"concurrencyPolicy": "Replace"}, {"timeZone": "Europe/Oslo"}],
}
UNKNOWN = [{"hostAliases": [{"ip": "192.0.2.1"}]}, {"dnsConfig": {"searches": ["a"]}}, {"runtimeClassName": "a"}]
DOCUMENTED = ("image", "selector", "scaleTargetRef", "configMapRef")
"""Slipway's own digests, selectors and names replace these."""


def some(dice, choices):
    return {key: copy.deepcopy(each[key]) for each in choices if dice.random() < 0.4 for key in each}


def workload(dice, name, kind):
    """Return it with its ConfigMap and budget. Its container and the ConfigMap's key have its name."""
    image = {} if name == "shop" or dice.random() < 0.5 else {"image": "mongo:8"}
    container = {"name": name, "envFrom": [{"configMapRef": {"name": name}}], **image, **some(dice, OF_CONTAINERS)}
    found = deployment(name, container, some(dice, OF_PODS) | (dice.choice(UNKNOWN) if dice.random() < 0.05 else {}))
    if dice.random() < 0.4:
        pod = found["spec"]["template"]["spec"]
        pod["volumes"], pod["containers"][0]["volumeMounts"] = [SCRATCH], [{"name": "scratch", "mountPath": "/s"}]
    found["metadata"]["annotations"] = {"acme.example/owner": name}
    found["spec"]["template"]["metadata"]["labels"] |= {"acme.example/team": "shop"}
    objects = [found, thing("ConfigMap", name, data={name: dice.choice(["", "1", "two\nlines\n"])})]
    if kind == "CronJob":
        job = {"spec": {"template": found["spec"]["template"], "backoffLimit": 2}}
        found |= {"apiVersion": "batch/v1", "spec": {"schedule": "5 3 * * *", "jobTemplate": job}}
    elif dice.random() < 0.3:
        budget = {"selector": found["spec"]["selector"], "maxUnavailable": "30%"}
        objects.append(thing("PodDisruptionBudget", name, "policy/v1", spec=budget))
    found["kind"] = kind
    found["spec"] |= some(dice, OF_WORKLOADS[kind])
    return objects


def generated(dice):
    further = [workload(dice, f"part{number}", dice.choice(list(OF_WORKLOADS))) for number in range(dice.randint(1, 3))]
    foreign = [thing("Widget", "one", "acme.example/v1")] if dice.random() < 0.1 else []
    return [*workload(dice, "shop", "Deployment"), *(each for objects in further for each in objects), *foreign]


def as_chart(dice, folder, objects):
    """Leave the empty values to the chart's values, and put some objects into a subchart or behind a condition."""
    templates, own = {"web.yaml": ""}, {"chart/charts/sub/Chart.yaml": "{apiVersion: v2, name: sub, version: 1.0.0}"}
    for number, each in enumerate(objects):
        text = yaml.safe_dump(each).replace("''", "{{ .Values.absent }}")
        condition = dice.choice(["true", ".Release.Name", f'.Capabilities.APIVersions.Has "{each["apiVersion"]}"'])
        text = f"{{{{ if {condition} }}}}\n{text}{{{{ end }}}}"
        (own if dice.random() < 0.3 else templates)[f"{number}.yaml"] = text
    put(folder, {name if "/" in name else f"chart/charts/sub/templates/{name}": text for name, text in own.items()})
    return chart(folder, templates, main="shop"), ["helm", "template", "shop", folder / "chart"]


def as_overlay(dice, folder, objects):
    patch = {"target": {"kind": "Deployment"}, "patch": "- {op: add, path: /spec/revisionHistoryLimit, value: 4}"}
    overlay = {"resources": ["../base"], **some(dice, [{"namespace": "acme"}, {"patches": [patch]}])}
    files = {"base/all.yaml": objects, "base/kustomization.yaml": "resources: [all.yaml]"}
    put(folder, files | {"prod/kustomization.yaml": [overlay]})
    return service(folder, key={"kustomize": "prod", "main": "shop"}), ["kustomize", "build", folder / "prod"]


def has(released, written):
    if isinstance(written, dict):
        fields = [key for key in written if key not in DOCUMENTED]
        return isinstance(released, dict) and all(has(released.get(key), written[key]) for key in fields)
    if isinstance(written, list) and written and isinstance(written[0], dict):
        return all(any(has(one, each) for one in released or ()) for each in written)
    if isinstance(written, list):
        return released == ["" if each is None else each for each in written]
    return (released or "") == "" if written in (None, "") else released == written


@pytest.mark.parametrize("seed", range(15))
@pytest.mark.parametrize("form", [as_chart, as_overlay])
def test_nothing_is_lost_in_silence(tmp_path, form, seed):
    dice = random.Random(f"{form.__name__} {seed}")
    item, (program, *arguments) = form(dice, tmp_path, generated(dice))
    if not fetch.answers(program):
        pytest.skip(f"the pinned {program} is not available on this machine")
    output = subprocess.run([programs.find(program), *arguments], capture_output=True, check=True, text=True).stdout
    unknown = [word for word in ("Widget", *(key for each in UNKNOWN for key in each)) if word in output]
    if unknown:
        with pytest.raises(InvalidInput) as raised:
            render(item)
        assert [word for word in unknown if word not in raised.value.message] == []
        return
    released = render(item).definitions
    unpacked = Kept(None, tmp_path / "state").unpack(checkout.listed([item], tmp_path)[0].description())
    assert render({"source": str(unpacked)}).definitions == released
    for written in filter(None, yaml.safe_load_all(output)):
        written["metadata"] = {key: each for key, each in written["metadata"].items() if key == "annotations"}
        same_kind = [each for each in released if each["kind"] == written["kind"]]
        assert any(has(each, written) for each in same_kind), f"the release lacks a field of {written}: {same_kind}"

# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The printed entries of `omit` get a service through the first check, and past none of its guards."""

from __future__ import annotations

import random
import re
from contextlib import suppress

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._delivery.deployed import checkout
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion.spec_store import Kept
from support import pod_security, score
from support.own_manifests import check, claim, database, deployment, pod, refusal, render, service, thing

OF_PODS = {
    "hostNetwork": True,
    "dnsPolicy": "Default",
    "tolerations": [{"operator": "Exists"}],
    "automountServiceAccountToken": True,
    "securityContext": {"runAsUser": 0, "seccompProfile": {"type": "Unconfined"}, "sysctls": [{"name": "a"}]},
}
OF_CONTAINERS = {
    "securityContext": {"privileged": True, "capabilities": {"add": ["NET_ADMIN", "CHOWN"], "drop": ["KILL"]}},
    "ports": [{"containerPort": 8080, "hostPort": 80}, {"containerPort": 8081, "hostPort": 81}],
    "resources": {"limits": {"example.org/gpu": 1}},
}
AS_ROOT = {"name": "owner", "image": "busybox:1", "securityContext": {"runAsUser": 0}}
PODS = "Deployment/shop spec.template.spec"


def offered(item):
    return sorted(set(re.findall(r'Or add "([^"]+)" to `omit`(?! if)', refusal(item))))


def some(dice, fields):
    return {key: fields[key] for key in dice.sample(sorted(fields), dice.randint(1, len(fields)))}


def unpacked(item, folder):
    [listed] = checkout.listed([item], folder)
    return {"source": str(Kept(None, folder / "kept").unpack(listed.description()))}


@pytest.mark.parametrize("seed", range(6))
def test_the_printed_entries_lead_to_a_restricted_pod(tmp_path, seed):
    dice = random.Random(seed)
    mounts = {"volumeMounts": [{"name": "clock", "mountPath": "/clock"}], "args": ["serve"]}
    more = {"volumes": [{"name": "clock", "hostPath": {"path": "/clock"}}], "initContainers": [AS_ROOT]}
    web = deployment(container=some(dice, OF_CONTAINERS) | mounts, pod=some(dice, OF_PODS) | more)
    web["spec"]["template"]["metadata"]["labels"]["sidecar.istio.io/inject"] = "false"
    job = {"spec": {"template": deployment("report", pod=some(dice, OF_PODS))["spec"]["template"]}}
    objects = [web, thing("CronJob", "report", "batch/v1", spec={"schedule": "0 1 * * *", "jobTemplate": job})]
    objects += [thing("ServiceAccount", "shop", secrets=[{"name": "a"}])]
    objects += database(updateStrategy={"type": "OnDelete"})
    item = service(tmp_path, objects, {"omit": offered(service(tmp_path, objects))})
    made = pod(render(item))
    assert (pod_security.violations(made), "clock" in str(made["volumes"] + made["containers"])) == ([], False)
    assert (made["containers"][0]["args"], made["initContainers"][0]["name"]) == (["serve"], "owner")
    assert "omit" not in str(check(item).warnings).replace(str(tmp_path), "")


def test_a_service_spec_loses_no_second_item(tmp_path):
    item = service(tmp_path, [deployment(container={"args": list("abc")})], {"omit": [f"{PODS}.containers.app.args.0"]})
    for each in (item, unpacked(item, tmp_path)):
        assert pod(render(each))["containers"][0]["args"] == ["b", "c"]


def test_an_init_container_that_waits_for_an_omitted_server_is_named_until_it_is_omitted(tmp_path):
    waiting = {"name": "wait", "image": "busybox:1", "env": [{"name": "DB_HOST", "value": "db"}]}
    objects, entry = [deployment(pod={"initContainers": [waiting]}), *database()], f"{PODS}.initContainers.wait"
    containers = {"app": {"image": ".", "variables": {"DB_HOST": "elsewhere"}}}  # another image does not get it
    item = service(tmp_path, objects, {"omit": ["StatefulSet"]}, containers=containers)
    assert f'add "{entry}" to `omit`' in " ".join(check(item).warnings)
    item = service(tmp_path, objects, {"omit": ["StatefulSet", entry]}, containers=containers)
    assert ("initContainers" in pod(render(item)), "Service/db" in str(check(item).warnings)) == (False, False)


def test_files_of_score_yaml_take_the_place_of_a_config_map_with_a_password(tmp_path):
    mounted = {"image": "mongo:8", "volumeMounts": [{"name": "conf", "mountPath": "/conf"}]}
    other = deployment("db", mounted, {"volumes": [{"name": "conf", "configMap": {"name": "conf"}}]})
    objects = [deployment(), other, thing("ConfigMap", "conf", data={"a.conf": "password = xK3vQ9mZ2rT7wB5n"})]
    assert "add ConfigMap/conf to `omit`" in refusal(service(tmp_path, objects))
    containers = {"app": {"image": ".", "files": {"/conf/a.conf": {"content": "a"}}}}
    item = service(tmp_path, objects, {"omit": ["ConfigMap/conf"]}, containers=containers)
    for each in (item, unpacked(item, tmp_path)):
        mounts = pod(render(each), "shop-db")["containers"][0]["volumeMounts"]
        assert {mount["mountPath"] for mount in mounts} == {"/conf/a.conf", "/tmp"}


def test_no_entry_hides_a_restriction_of_access(tmp_path):
    rules = [{"http": {"paths": [{"path": "/", "backend": {"service": {"name": "shop", "port": {"number": 80}}}}]}}]
    ingress = thing("Ingress", "shop", spec={"rules": rules})
    ingress["metadata"]["annotations"] = {"example.org/allow": "10.0.0.0/8"}
    spec = {"type": "LoadBalancer", "selector": {"app": "shop"}, "loadBalancerSourceRanges": ["10.0.0.0/8"]}
    entrance = thing("Service", "shop", spec=spec)
    entrance["metadata"]["annotations"] = {"example.org/login": "on"}
    fields = ["Ingress metadata.annotations", "Service metadata.annotations", "Service spec.loadBalancerSourceRanges"]
    item = service(tmp_path, [deployment(), ingress, entrance], {"omit": ["Ingress", "Service", *fields]})
    said = " ".join(check(item).warnings)
    assert all(word in said for word in ("example.org/allow", "example.org/login", "its loadBalancerSourceRanges"))
    assert said.count("matches no field") == len(fields)


def test_any_field_may_be_named_without_a_crash(tmp_path):
    def fields(value, start):
        for key, each in value.items() if isinstance(value, dict) else ():
            yield start + key
            yield from fields(each, f"{start}{key}.")

    objects = [deployment(pod={"volumes": [{"name": "a", "persistentVolumeClaim": {"claimName": "a"}}]}), claim("a")]
    for entry in (f"{each['kind']} {field}" for each in objects for field in fields(each, "")):
        with suppress(InvalidInput):
            assert score.only(render(service(tmp_path, objects, {"omit": [entry]})), "Deployment")

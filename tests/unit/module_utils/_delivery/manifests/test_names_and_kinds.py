# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A StatefulSet may get the service's requests, and workloads of the same name need no new one."""

from __future__ import annotations

import pytest
from support import score
from support.own_manifests import IMAGE, database, deployment, refusal, render, service, thing


def test_a_main_stateful_set_keeps_its_single_pod_its_address_and_its_data(tmp_path):
    rendered = render(service(tmp_path, database({"image": IMAGE})))
    spec = score.only(rendered, "Deployment", "shop")["spec"]
    pod = spec["template"]["spec"]
    assert (spec["replicas"], spec["strategy"]) == (1, {"type": "Recreate"})
    assert (pod["hostname"], pod["subdomain"]) == ("db-0", "db")
    assert score.only(rendered, "Service", "db")["spec"]["selector"] == spec["selector"]["matchLabels"]
    name = score.only(rendered, "PersistentVolumeClaim")["metadata"]["name"]
    assert {"name": "data", "persistentVolumeClaim": {"claimName": name}} in pod["volumes"]


def test_it_never_gets_a_second_pod(tmp_path):
    without_data = deployment() | {"kind": "StatefulSet"}
    item = service(tmp_path, [without_data])
    spec = score.only(render(item), "Deployment")["spec"]
    assert (spec["replicas"], spec["strategy"]) == (1, {"type": "Recreate"})
    assert "only one pod" in refusal(item | {"replicas": 2})
    assert "only one pod" in refusal(service(tmp_path, [deployment(replicas=2) | {"kind": "StatefulSet"}]))


@pytest.mark.parametrize(("main", "further"), [({}, "StatefulSet"), ({"main": "db"}, "Deployment")])
def test_a_deployment_comes_first_unless_main_says_otherwise(tmp_path, main, further):
    rendered = render(service(tmp_path, [deployment("web"), *database({"image": IMAGE})], main))
    kinds = [each["kind"] for each in rendered.definitions if each["kind"] in ("Deployment", "StatefulSet")]
    assert sorted(kinds) == ["Deployment", further]


@pytest.mark.parametrize("step", [1, -1])
def test_a_name_that_is_taken_gets_the_kind(tmp_path, step):
    job = {"spec": {"template": deployment("job")["spec"]["template"]}}
    cron = thing("CronJob", "metrics", "batch/v1", spec={"schedule": "0 1 * * *", "jobTemplate": job})
    objects = [deployment(), deployment("shop-metrics"), cron, deployment("primary")][::step]
    rendered = render(service(tmp_path, objects, {"main": "shop"}))
    names = {each["metadata"]["name"] for each in rendered.definitions if each["kind"] in ("Deployment", "CronJob")}
    assert names == {"shop", "shop-metrics", "shop-metrics-cronjob", "shop-primary-deployment"}

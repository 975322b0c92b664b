# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The commands for reading and for emergencies, in an environment whose policy has a mistake, or that sleeps."""

import pytest
from support.prod import ready, running_prod

pytestmark = pytest.mark.slow


@pytest.fixture
def prod(tmp_path):
    with running_prod(tmp_path) as running:
        running.created()
        yield running


def promote(prod, number):
    digest = prod.build(f"build-{number}")
    prod.run("promote", ends=0, version=f"v1.{number}.0-rc.1", candidate=f"build-{number}")
    return digest


def test_a_mistake_in_the_policy_does_not_hide_what_runs(prod):
    digest = promote(prod, 1)
    prod.gates({"soak": "1 month"})
    with prod.untouched():
        shown = " ".join(prod.run("status", ends=0).split())
    assert f"shop v1.1.0-rc.1 {digest[:19]}" in shown
    assert (shown.count("gates.soak: `1 month` is not a length of time"), "Not judged" in shown, "not trusted" in shown) == (1, True, False)
    assert "intended version? unknown" in " ".join(prod.run("status", ends=2, strict=True).split())


def test_a_rollback_in_the_night_never_starts_the_version_that_it_removes(prod):
    first, started = promote(prod, 1), []
    promote(prod, 2)
    prod.run("sleep", ends=0, settings={"slipway_sleep": {"allowed": True}})

    def watch(api, path, live):
        ready(api, path, live)
        if live["kind"] == "Deployment" and live["spec"]["replicas"]:
            started.append(live["spec"]["template"]["spec"]["containers"][0]["image"].partition("@")[2])

    prod.kube.on_write = watch
    shown = " ".join(prod.run("rollback", ends=0).split())
    assert (set(started), "is awake" in shown) == ({first}, True)
    assert f"shop v1.1.0-rc.1: {prod.host}/shop@{first}" in shown


def test_the_restore_of_a_service_has_only_its_own_heading(prod, monkeypatch):
    monkeypatch.setenv("SLIPWAY_OUTPUT", "short")
    shown = prod.run("restore", ends=2, service="shop")
    assert ("Restore a service" in shown, "Rebuild the environment" in shown) == (True, False)

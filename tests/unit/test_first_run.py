# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The order of a first run: images are built while the cluster starts."""

from __future__ import annotations

import pytest
from support.environments import Environment
from support.roles import variable
from support.runs import PlaybookRun
from support.tree import CHECKOUT, tasks_of

MODULE = "slipway.platform.debian_image"
COMPILER = "slipway.platform.go_program"


def test_the_gateway_gets_the_address_for_spans_that_the_role_returns():
    environment = Environment("local")
    assert environment.of("slipway.otlp_url").startswith(variable("observability", "__observability_otlp")["endpoint"])


def test_each_service_with_an_address_gets_its_command():
    services = {"a": {"url": "https://a.localhost/"}, "worker": {"url": ""}, "b": {"url": "https://b.localhost/"}}
    environment = Environment("local", release_result={"services": services}, ingress_result={"ca_file": "/my ca.crt"})
    assert environment.of("slipway.closing.requests") == {name: f"curl --cacert '/my ca.crt' https://{name}.localhost/" for name in "ab"}


def test_the_last_lines_promise_nothing_that_depends_on_the_service():
    environment = Environment("local", slipway_services=[{"source": "services/shop"}])
    last_step = environment.of("slipway.closing.next_steps")[-1]
    assert last_step == "change a line in services/shop and run it again to roll out a new version"


@pytest.mark.parametrize(("role", "builds"), [("ingress", "local.yml"), ("postgres", "images.yml"), ("redis", "local.yml")])
def test_the_background_builds_the_images_that_the_role_asks_for(role, builds):
    def asked(file):
        [options] = [task[MODULE] for task in tasks_of(CHECKOUT / "roles" / role / "tasks" / file) if MODULE in task]
        # The image of an exporter needs its program, so only that is made in the background.
        return options["images"].replace(f" + __{role}_exporter_images", ""), options["generation"]

    def compiled(file):
        return [task[COMPILER] for task in tasks_of(CHECKOUT / "roles" / role / "tasks" / file) if COMPILER in task]

    assert asked("prefetch.yml") == asked(builds)
    assert role == "ingress" or compiled("prefetch.yml") == compiled(builds) != []


@pytest.mark.parametrize(
    ("given", "prefetches"),
    [
        ({}, True),
        ({"kind_result": {"name": "slipway-local"}}, False),
        ({"ansible_check_mode": True}, False),
        ({"cluster_provider": "eks"}, False),
    ],
)
def test_the_images_of_the_platform_are_built_while_a_new_cluster_starts(given, prefetches):
    run = PlaybookRun("site", __answers=[], **given)
    assert run.reaches("Start building the platform's images for a new cluster") is prefetches

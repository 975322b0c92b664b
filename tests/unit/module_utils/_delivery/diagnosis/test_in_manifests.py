# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A service with its own manifests gets only advice that its first check accepts."""

from __future__ import annotations

import re
import textwrap
from ipaddress import ip_address

import pytest
import yaml
from ansible_collections.slipway.platform.plugins.module_utils._delivery.diagnosis import in_manifests, report
from ansible_collections.slipway.platform.plugins.module_utils._delivery.diagnosis.sight import Sight
from ansible_collections.slipway.platform.plugins.module_utils._delivery.health_checks.listeners import Listener, Sockets
from support import score
from support.own_manifests import deployment, pod, put, render, service

PROBE = {"readinessProbe": {"httpGet": {"path": "/up", "port": 8080}}}
BLOCK = re.compile(r"et in (score\.yaml|that container).*:\n((?: {6}.*\n?)+)")


def merged(old, new):
    if not (isinstance(old, dict) and isinstance(new, dict)):
        return new
    return old | {key: merged(old.get(key), value) for key, value in new.items()}


def advice(folder, **facts):
    """Return the printed fixes of a failing pod, each with its place."""
    manifests = render(service(folder, [deployment(container=PROBE)])).definitions
    (template,) = (each["spec"]["template"] for each in manifests if each["kind"] == "Deployment")
    faults = report.faults(Sight(template, "app", "app", manifests, ports=[8080], **facts))
    said = "\n".join(report.lines("shop", faults, own_file=in_manifests.file_of("shop", manifests)))
    return said, [(place, yaml.safe_load(textwrap.dedent(block))) for place, block in BLOCK.findall(said)]


def followed(folder, place, lines):
    container = PROBE if place == "score.yaml" else PROBE | lines
    item = service(folder, [deployment(container=container)])
    if place == "score.yaml":
        put(folder, {"score.yaml": [merged(yaml.safe_load((folder / "score.yaml").read_text()), lines)]})
    return render(item)


@pytest.mark.parametrize(
    ("facts", "fields"),
    [
        ({"sockets": Sockets([], [])}, {"startupProbe", "command"}),
        ({"sockets": Sockets([Listener(ip_address("0.0.0.0"), 3000)], [])}, {"readinessProbe"}),
        ({"sockets": Sockets([Listener(ip_address("127.0.0.1"), 8080)], [])}, set()),
        ({"log": ["OSError: [Errno 30] Read-only file system: '/app/uploads/a.png'"]}, {"volumeMounts"}),
    ],
)
def test_each_fix_is_accepted_at_its_place(tmp_path, facts, fields):
    said, fixes = advice(tmp_path, **facts)
    assert fixes, said
    assert {key for place, lines in fixes if place != "score.yaml" for key in lines} == fields
    assert ("k8s/all.yaml" in said) == bool(fields)
    for place, lines in fixes:
        assert score.only(followed(tmp_path, place, lines), "Deployment")


def test_more_memory_needs_no_change_of_the_manifests(tmp_path):
    _, [(place, lines)] = advice(tmp_path, log=["java.lang.OutOfMemoryError: Java heap space"])
    (container,) = pod(followed(tmp_path, place, lines))["containers"]
    assert (place, container["resources"]["limits"]["memory"]) == ("score.yaml", "1024Mi")

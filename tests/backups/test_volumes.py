# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The volume of the service keeper: saved wherever its pod runs, and restored although the run is killed in the middle of the swap."""

from __future__ import annotations

from backups.world import NAME, World
from support.waiting import until

_JOB = "--selector=slipway.platform/saves=keeper-data"
_KEEPER = "--selector=app.kubernetes.io/name=keeper"


def kubectl(world: World, *words: str) -> str:
    return world.kubectl("--namespace=hello", *words)


def inside(world: World, program: str) -> str:
    kubectl(world, "rollout", "status", "deployment/keeper")
    return kubectl(world, "exec", "deployment/keeper", "--", "/usr/bin/python3.11", "-c", program)


def run(world: World, playbook: str, **extra: str) -> None:
    done = world.run(f"playbooks/{playbook}.yml", service="keeper", **extra)
    assert done.returncode == 0, done.stdout


def test_a_volume_is_saved_beside_its_pod_and_without_it(world: World) -> None:
    run(world, "backup")
    nodes = [
        kubectl(world, "get", "pods", each, "--sort-by=.metadata.creationTimestamp", "--output=jsonpath={.items[-1].spec.nodeName}") for each in (_JOB, _KEEPER)
    ]
    assert nodes[0] == nodes[1]
    kubectl(world, "scale", "deployment/keeper", "--replicas=0")
    try:
        until(lambda: not kubectl(world, "get", "pods", _KEEPER, "--output=name"), 300, "keeper has stopped")
        before = world.files("volume-keeper-data", "snapshots/*")
        run(world, "backup")
        assert set(world.files("volume-keeper-data", "snapshots/*")) - set(before)
    finally:
        kubectl(world, "scale", "deployment/keeper", "--replicas=1")
        kubectl(world, "rollout", "status", "deployment/keeper")


def test_a_killed_swap_is_finished_and_keeps_the_old_volume(world: World) -> None:
    def volume() -> str:
        return kubectl(world, "get", "pvc/keeper-data", "--output=jsonpath={.spec.volumeName}")

    def swapping() -> bool:
        return bool(kubectl(world, "get", "configmap/keeper-data-swap", "--ignore-not-found", "--output=name"))

    inside(world, "open('/data/wanted', 'w').write('saved')")
    run(world, "backup", point="with-file")
    inside(world, "import os; os.remove('/data/wanted')")
    old, asked = volume(), {"to": "with-file", "confirm": NAME}
    world.run("playbooks/restore.yml", meanwhile=swapping, service="keeper", **asked)
    run(world, "restore", **asked)
    assert inside(world, "print(open('/data/wanted').read())") == "saved"
    assert volume() != old
    assert kubectl(world, "get", f"pv/{old}", "--output=jsonpath={.status.phase} {.spec.persistentVolumeReclaimPolicy}") == "Bound Delete"

# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The differences between the playbooks' openings and endings, by ``slipway_stage``.

Each play imports ``playbooks/tasks/begin.yml`` and ``end.yml``. Those give the order of the steps.
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, replace
from typing import Literal

Opening = Literal["inventory", "settings", "teardown/lock", "returned", "check_page", "preflight", "prepare", "steering"]
Ending = Literal["save_results", "applied", "save_state", "rebuild/finish"]
Asleep = Literal["wakes", "goes on", "stops"]


@dataclass(frozen=True)
class Stage:
    """By default, a stage checks everything, takes the Lease, and saves the state at its end."""

    opening: tuple[Opening, ...] = ("prepare",)
    ending: tuple[Ending, ...] = ("save_state",)
    unsaved: Literal["fails", "fails unless pulled", "warns"] = "fails unless pulled"  # if the state can't be saved
    asleep: Asleep | None = None  # if the environment sleeps; None: as the needs of the run decide
    roles: tuple[str, ...] = ()  # those that it runs besides the roles of site.yml
    on_nodes: bool = False  # it works on the containers of an embedded cluster
    makes_cluster: bool = False  # it may create or repair the cluster, so it can begin without the Lease
    writes_tree: bool = False  # it can do without a cluster that pulls its state
    # It takes -e signer and -e key. A person's key is also found if the policy can't be read.
    signs: Literal["", "environment", "person"] = ""
    # People below admin may begin it, with the published state. It takes SLIPWAY_KUBECONFIG.
    any_role: bool = False
    lists_plans: bool = False  # it reads the waiting promotions
    advises: bool = False  # it applies score.yaml, so it shows the warnings about that file
    titled: bool = True  # the page of a run shows the stage's name, and not that of the play


# These take no Lease when they begin, and so must not save: another run may be halfway through a change.
_QUICK = Stage(("inventory", "returned"), (), asleep="goes on", any_role=True, titled=False)
_REPORT = replace(_QUICK, opening=("inventory", "returned", "check_page"), any_role=False)

STAGES: Mapping[str, Stage] = {
    # It may have no cluster yet. The next stage saves the CA and the images.
    "build": Stage(ending=("save_results",), makes_cluster=True, advises=True),
    "provision": Stage(ending=("save_results", "applied", "save_state"), makes_cluster=True, advises=True),
    "deploy": Stage(writes_tree=True, advises=True),
    "rebuild": Stage(ending=("save_results", "rebuild/finish"), makes_cluster=True),
    "guests": Stage(ending=("save_results", "save_state"), unsaved="warns", roles=("ingress",)),
    # A store that is away must not fail a release that serves.
    "promote": Stage(unsaved="warns", roles=("release",), writes_tree=True, signs="environment", advises=True),
    # It wakes the environment around its release, so that the version which it removes never starts.
    "rollback": Stage(unsaved="warns", asleep="goes on"),
    # Schedules run these all night. No rollout sleeps, and a renewal wakes the environment itself.
    "rollout": Stage(("steering",), unsaved="warns", asleep="goes on", signs="environment"),
    "certificates": Stage(asleep="goes on", roles=("registry", "ingress", "postgres"), on_nodes=True),
    "authority": Stage(roles=("registry", "kind", "ingress", "postgres", "secrets", "release"), on_nodes=True),
    "secret": Stage(roles=("secrets",)),
    "backup": Stage(unsaved="fails"),
    **dict.fromkeys(("clone", "delete", "load", "restore", "rotate"), Stage()),
    # These change no secret and no release. The next run that saves takes their statements and records along.
    "render": Stage(ending=(), roles=("release",), advises=True),
    "verify": Stage(ending=()),
    "drain": Stage(ending=(), asleep="goes on"),
    "drill": Stage(ending=(), asleep="wakes"),
    **dict.fromkeys(("sleep", "wake"), Stage(("returned", "preflight"), (), asleep="goes on")),
    # The rebuild that follows saves.
    "failover": Stage(("settings",), (), asleep="goes on"),
    # It saves before it removes anything.
    "teardown": replace(_QUICK, opening=("teardown/lock",), any_role=False),
    # These need the services or the databases, but can't wake them without the Lease.
    "run": replace(_QUICK, asleep="stops", titled=True),
    "dump": replace(_QUICK, asleep="stops", titled=True, any_role=False),
    **dict.fromkeys(("bypass", "reject"), replace(_QUICK, signs="person")),
    "approve": replace(_QUICK, signs="person", lists_plans=True),
    "ship_needs": _QUICK,
    "waiting": replace(_QUICK, lists_plans=True),
    "status": replace(_REPORT, any_role=True),
    **dict.fromkeys(("audit", "costs"), _REPORT),
    "scan": replace(_REPORT, signs="environment"),
    "access": replace(_QUICK, opening=("settings",), any_role=False),
}


def stage(name: str) -> Stage:
    """Return the row of a stage. A play outside the collection's playbooks gets the default one."""
    return STAGES.get(name, Stage(advises=True))

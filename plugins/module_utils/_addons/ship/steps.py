# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The steps of a delivery. The verb ``ship`` runs them, and ``scripts/deliver`` has them as shell functions."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field


@dataclass(frozen=True)
class Step:
    """``takes``: the variables that each run gives. ``then``: the evidence for the next environment.

    ``quick``: further variables if a person waits for the step. ``queues``: a pipeline waits in line for the Lease.
    ``service``: the variable that limits it to one service. ``verifies``: it watches pods for crashes.
    ``aside``: it only reads the cluster, so it can run during that watch.
    """

    playbook: str
    title: str
    takes: tuple[str, ...] = ()
    fixed: Mapping[str, str] = field(default_factory=dict)
    then: tuple[str, ...] = ()
    quick: Mapping[str, str] = field(default_factory=dict)
    queues: bool = False
    service: str = ""
    verifies: bool = False
    aside: bool = False


STEPS: Mapping[str, Step] = {
    # The scan comes first, since promotions wait for the verification and then need both.
    "build": Step(
        "site",
        "build and release {tag}",
        ("tag", "requester"),
        {"provision_if_needed": "true"},
        then=("scan", "verify"),
        queues=True,
        service="deploy_service",
    ),
    # A pipeline takes these two first, in jobs of their own, so that no build step runs beside a token.
    "order": Step("build", "order the missing images", ("image_order_dir",), queues=True),
    "make": Step("build_order", "build the ordered images", ("path",)),
    "rollout": Step("rollout", "go on with the rollout", queues=True),
    "scan": Step("scan", "scan the images", fixed={"services_only": "true"}, aside=True),
    "verify": Step(
        "verify",
        "verify the services",
        quick={"rollout": "false"},
        queues=True,
        service="service",
        verifies=True,
    ),
    # A promotion verifies by itself. The next environment trusts no scan from before this one.
    "promote": Step(
        "promote",
        "promote {candidate} to {version}",
        ("version", "candidate", "requester", "commit"),
        {"provision": "true"},
        then=("scan",),
        service="service",
        verifies=True,
    ),
    "drill": Step("drill", "prove the backups"),
    "try": Step("drill", "try {version} on a restored copy of the data", ("version",), service="service"),
}


def as_shell() -> Iterator[str]:
    """Yield the lines for ``scripts/deliver``. Each function passes further arguments on to its playbook."""
    for name, step in STEPS.items():
        taken = [f'-e "{variable}=${number}"' for number, variable in enumerate(step.takes, 1)]
        fixed = [f"-e {variable}={value}" for variable, value in step.fixed.items()]
        words = [step.playbook, *taken, *fixed, *(['-e "$in_turn"'] if step.queues else [])]
        yield f'step_{name}() {{ playbook {" ".join(words)} "${{@:{len(taken) + 1}}}"; }}'
        yield from [f"readonly after_{name}=({' '.join(step.then)})"] if step.then else []

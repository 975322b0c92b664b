# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Express a plan as a list of calls, so that check mode shows exactly the calls of a real run."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping
from dataclasses import dataclass, field
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import SlipwayError
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws import wait
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.connection import Aws

_DELAY = 120.0  # seconds that AWS may need until a new resource is usable everywhere (a role that a policy names)


@dataclass(frozen=True)
class Step:
    """``text`` describes the call in a few words and has no secret, while ``parameters`` may have one."""

    text: str
    service: str
    operation: str
    parameters: Mapping[str, Any] = field(default_factory=dict, repr=False)


def never(error: SlipwayError) -> bool:  # noqa: ARG001  signature of all tests of an error
    return False


def take(aws: Aws, steps: Iterable[Step], not_yet: Callable[[SlipwayError], bool] = never) -> None:
    """Make the calls in order. Repeat a call for up to two minutes if ``not_yet`` accepts its error."""
    for step in steps:
        wait.eventually(aws, lambda step=step: aws.call(step.service, step.operation, **step.parameters), not_yet, _DELAY)  # type: ignore[misc]

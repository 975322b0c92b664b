# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The setting ``slipway_admission``, and the images besides those of releases that pods in the services' namespace need."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.feature import EnvironmentLike, Feature, SettingsLike, Variables
from ansible_collections.slipway.platform.plugins.module_utils._base.problems import Problem
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import printable
from ansible_collections.slipway.platform.plugins.module_utils._base.waivers import Danger

HELPERS = {
    "postgres": ("image",),  # BusyBox, for run and shell
    "backup": ("image",),  # restic, for volumes
    "ingress": ("login", "image"),  # the login proxy
}
"""The place of each helper image in a role's result. A test asks for a line here when code begins to make containers of its own."""

CHECKOUT = Danger(
    "checkout_before_promotion",
    "environments",
    "Until its first promotion, the environment releases the checkout past all gates of its policy, also unsigned.",
)
UNVERIFIED_SPEC = Danger(
    "unverified_spec",
    "services",
    "The promoted image gets the checkout's score.yaml, because the environment has not kept the promoted one.",
)
OTHER_DIGEST = Danger(
    "other_digest",
    "images that services name by tag",
    "A promoted service gets the digest that its neighbours run, although it was verified with another.",
)

_IMAGE = re.compile(r"[a-zA-Z0-9][a-zA-Z0-9._:/-]{0,254}(@sha256:[0-9a-f]{64})?")
_WORDS = {"true": True, "yes": True, "false": False, "no": False}


def mistakes(settings: SettingsLike) -> Iterator[Problem]:
    value = settings.own["slipway_admission"]
    if _enabled(value) is None:
        yield Problem.about(
            "slipway_admission.enabled",
            f"is {printable(str(value['enabled']))}",
            "write true or false",
        )
    images = value.get("images") or []
    if not isinstance(images, list):
        yield Problem(
            "slipway_admission.images",
            "",
            "write a list, such as [registry.example.com/tools@sha256:<64 digits>]",
        )
        return
    for image in images:
        if not isinstance(image, str) or not _IMAGE.fullmatch(image):
            yield Problem.about(
                "slipway_admission.images",
                f"has {printable(str(image))}",
                "write one image, such as registry.example.com/tools@sha256:<64 digits>",
            )


def view(environment: EnvironmentLike) -> dict[str, Any]:
    """Return ``slipway.admission``, the option ``admission`` of ``deployed_admit``."""
    value = environment.settings.own["slipway_admission"]
    own = [] if any(mistakes(environment.settings)) else value.get("images") or []
    helpers = [_at(environment.results.of(role), path) for role, path in HELPERS.items()]
    return {"enabled": bool(_enabled(value)), "images": [*(image for image in helpers if "@" in image), *own]}


def _enabled(value: Mapping[str, Any]) -> bool | None:
    return _WORDS.get(str(value.get("enabled", True)).lower())


def _at(value: Any, path: tuple[str, ...]) -> str:
    for name in path:
        value = (value or {}).get(name)
    return str(value or "")


_VARIABLES: Variables = {
    "slipway_admission": (
        "The services' namespace admits only released images and these C(images), unless C(enabled) is false.",
        {"like": "deployed_admit.admission"},
    ),
}
FEATURE = Feature(
    _VARIABLES,
    reads={"slipway_admission": {}},
    mistakes=mistakes,
    view={"admission": view},
    dangers=(CHECKOUT, UNVERIFIED_SPEC, OTHER_DIGEST),
)

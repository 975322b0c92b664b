# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keep the pause before SIGTERM in a container that has a hook preStop of the team's.

A container has a single such hook, so Slipway can only lengthen a pause that the hook begins with.
"""

from __future__ import annotations

import re
import shlex
from collections.abc import Iterator, Mapping
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.document.problems import KeyPath
from ansible_collections.slipway.platform.plugins.module_utils._delivery.manifests import omissions, pods
from ansible_collections.slipway.platform.plugins.module_utils._delivery.manifests.dangers import MISSING_PAUSE
from ansible_collections.slipway.platform.plugins.module_utils._delivery.manifests.objects import below
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score import dangers
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.context import Context, Manifest

_SHELL = r"(?:/usr)?(?:/bin/)?(?:ba)?sh -c "
_SLEEP = r"\s*(?:/usr)?(?:/bin/)?sleep (?P<seconds>\d{1,5})s? *"
_ONLY_SLEEPS = re.compile(rf"{_SLEEP}\s*")
_SLEEPS_FIRST = re.compile(rf"{_SLEEP}(?P<then>;|&&|\n)")


def lengthened(container: Manifest, seconds: int) -> Manifest:
    """Lengthen a pause that is too short for a load balancer."""
    hook = below(container, "lifecycle", "preStop")
    own = _pause(hook)
    if own is None or own >= seconds:
        return container
    longer: Manifest = {"sleep": {"seconds": seconds}}
    if first := _sleep_of_script(hook):
        script = first.string[: first.start("seconds")] + str(seconds) + first.string[first.end("seconds") :]
        longer = {"exec": {"command": [*_command(hook)[:2], script]}}
    return container | {"lifecycle": container["lifecycle"] | {"preStop": longer}}


def warnings(context: Context) -> Iterator[str]:
    """Yield a danger for each hook that does not begin with a pause."""
    if not (context.workload.adopted and context.balanced):
        return
    main = context.workload.adopted.main
    for index, container in enumerate(pods.spec(main)["containers"]):
        hook, name = below(container, "lifecycle", "preStop"), container["name"]
        if hook and _pause(hook) is None:
            cause = f"the preStop of {name} replaces the pause before SIGTERM, so the load balancer loses requests"
            path: KeyPath = (*pods.template_path(main), "spec", "containers", index, "lifecycle", "preStop")
            remedy = f'let it begin with a pause, as in [sh, -c, "sleep 5; ..."]{omissions.offer(main, path)}'
            text = f"{main.file}: {main.title}: {cause}; {remedy}"
            yield dangers.of_files(text, MISSING_PAUSE, context.name, context.workload, [name])


def _pause(hook: Mapping[str, Any]) -> int | None:
    """Return the seconds that a hook waits before it does anything else."""
    sleep = _ONLY_SLEEPS.fullmatch(_script(hook) or shlex.join(_command(hook))) or _sleep_of_script(hook)
    return int(sleep["seconds"]) if sleep else below(hook, "sleep").get("seconds")


def _sleep_of_script(hook: Mapping[str, Any]) -> re.Match[str] | None:
    first = _SLEEPS_FIRST.match(_script(hook))
    return None if first and first["then"] == "&&" and _may_detach(first.string) else first


def _may_detach(script: str) -> bool:
    """In `sleep 5 && stop &`, the sleep runs in the background, too, and the hook ends at once."""
    try:
        return "&" in shlex.shlex(script, punctuation_chars=True)
    except ValueError:
        return True


def _script(hook: Mapping[str, Any]) -> str:
    """Return the script of a hook that starts a shell. Words after the script are not part of it."""
    match _command(hook):
        case [shell, option, script] if re.fullmatch(_SHELL, f"{shell} {option} "):
            return script
    return ""


def _command(hook: Mapping[str, Any]) -> list[str]:
    return list(below(hook, "exec").get("command", ()))

# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keep from a container the secrets that the team's own manifests give only to other containers."""

from __future__ import annotations

from collections.abc import Collection, Iterable
from dataclasses import replace

from ansible_collections.slipway.platform.plugins.module_utils._delivery.manifests.secret_keys import Reserved
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.configuration import Configuration
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.context import Context, Manifest, SecretKey
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.placeholders import Reference, Template
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.semantics import BINDING_ROOT


def narrowed(context: Context, config: Configuration, reserved: Reserved, own: Reserved) -> Configuration:
    """Return the configuration of score.yaml for a container with the service's image, which asks for ``own``."""
    in_score = context.others[context.name].main
    variables = {name: value for name, value in in_score.variables.items() if _resources(context, [value])}
    files = {each.target: each.content for each in in_score.files if each.content}
    files = {target: content for target, content in files.items() if _resources(context, [content])}
    names = variables.keys() & (reserved.variables - own.variables)
    targets = {target for target in files if reserved.has_file(target) and not own.has_file(target)}
    withheld = [*(variables[name] for name in names), *(files[target] for target in targets)]
    given = [value for name, value in variables.items() if name not in names]
    given += [content for target, content in files.items() if target not in targets]
    # A binding has the same secret as a file.
    bindings = _resources(context, withheld) - _resources(context, given)
    paths = targets | {f"{BINDING_ROOT}/{name}" for name in bindings}
    mounts = [each for each in config.mounts if each["mountPath"] not in paths]
    env = without(config.env, names - context.service.variables.keys(), in_score.variables)
    return replace(config, env=env, mounts=mounts)


def without(env: list[Manifest], names: Collection[str], in_score: Collection[str]) -> list[Manifest]:
    """Remove variables, with the helpers from which the kubelet would assemble only their values."""
    kept = [each for each in env if each["name"] not in names]
    texts = " ".join(each.get("value", "") for each in kept)
    secret = [each["name"] for each in kept if "secretKeyRef" in each.get("valueFrom", ())]
    idle = [name for name in secret if name not in in_score and f"$({name})" not in texts]
    return [each for each in kept if each["name"] not in idle]


def _resources(context: Context, values: Iterable[Template]) -> set[str]:
    """Return the resources of which these values have a secret output."""
    references = [part for value in values for part in value.parts if isinstance(part, Reference)]
    return {each.path[1] for each in references if _is_secret(context, each)}


def _is_secret(context: Context, reference: Reference) -> bool:
    return any(isinstance(part, SecretKey) for part in context.parts(Template((reference,))))

# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The name of a project's first service, which is also that of its image, its namespace and its host."""

from __future__ import annotations

import re

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._base.slugs import slug
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import printable
from ansible_collections.slipway.platform.plugins.module_utils._environment.model.environment import Environment
from ansible_collections.slipway.platform.plugins.module_utils._environment.model.settings import Settings
from ansible_collections.slipway.platform.plugins.module_utils._infra.state.results import Results

_LONGEST = 40
"""Leaves room for what follows the name, such as ``-stage`` in a namespace, which has at most 63 characters."""
_NAME = re.compile(rf"[a-z][a-z0-9-]{{0,{_LONGEST - 2}}}[a-z0-9]")
_OF_KUBERNETES = ("default", "kube-system", "kube-public", "kube-node-lease")
_OF_YAML = ("y", "n", "yes", "no", "on", "off", "true", "false", "null")
_OF_PAGES = "observe"  # the host of the pages of metrics and logs


def check(name: str, given: bool) -> str:
    """Return the name if it is usable. Raise ``InvalidInput`` with a better one otherwise. ``given``: the user chose it; else it is that of the folder."""
    taken = {*_OF_KUBERNETES, *_OF_YAML, _OF_PAGES, *Environment(Settings(), Results({})).namespaces.values()}
    if _NAME.fullmatch(name) and name not in taken:
        return name
    reason = "the cluster already uses it" if name in taken else f"write lower-case letters, digits and -, beginning with a letter, 2 to {_LONGEST} characters"
    reason = "YAML does not read it as a text" if name in _OF_YAML else reason
    source = "service is" if given else "the first service would get the folder's name,"
    remedy = f"-e service={suggestion(name, taken)}"
    raise InvalidInput(f"{source} {printable(name) or 'empty'}, which can't be the name of a service: {reason}. For example, add {remedy}")


def suggestion(name: str, taken: set[str]) -> str:
    """Return the usable name that is most like the given one."""
    plain = slug(name)
    if len(plain) < 2 or plain[0].isdigit() or plain in taken:
        plain = f"my-{plain or 'service'}"
    return plain[:_LONGEST].rstrip("-")

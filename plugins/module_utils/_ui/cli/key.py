# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The verb ``key``."""

from __future__ import annotations

import os
from pathlib import Path

from ansible_collections.slipway.platform.plugins.module_utils._base import yaml as _yaml
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._images.signing import pairs
from ansible_collections.slipway.platform.plugins.module_utils._ui.cli.words import Line


def make(project: Path, inventory: Path, line: Line) -> str:
    """Ensure the pair, and return the text for the user."""
    name = "".join(line.words)
    if not pairs.NAME.fullmatch(name):
        raise InvalidInput(f"name the key's owner with letters, digits, `.`, `_`, `@` and `-`, as in: ./slipway {line.environment} key alice")
    private, public = Path(f"{pairs.HOME}/{name}.key").expanduser(), project / f"inventories/keys/{name}.pub"
    password = os.environ.get(pairs.PASSWORD, "").encode(errors="surrogateescape")
    existed = private.exists()
    if existed and not password and private.is_file() and b"ENCRYPTED" in private.read_bytes():
        raise InvalidInput(f"{private} exists, and has a password: put it into {pairs.PASSWORD}, or choose another name")
    written = pairs.ensure_pair(private, public, password or None)
    lock = f"new, under the password in {pairs.PASSWORD}" if password else "new, without a password"
    policy = inventory.resolve() / "policy.yml"
    return "\n".join(
        [
            f"Private key: {private} ({'it was there already' if existed else lock}). Keep it to yourself.",
            f"Public key:  {public.relative_to(project)} ({'new' if written else 'it was there already'}). Commit it.",
            f"To trust it, add this line below `keys:` in {os.path.relpath(policy, project.resolve()) if policy.exists() else 'a policy.yml'}:",
            f"  {_yaml.text_of({name: f'../keys/{name}.pub'}).strip()}",
        ]
    )

# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read the permissions of the pipeline's role, which a rehearsal may not exceed."""

from __future__ import annotations

import json
from pathlib import Path
from typing import Any

from simulator.permissions import Permissions
from simulator.rehearsal.facts import RehearsalError

NAME = "slipway-deliver"
FILES = "inventories/iam/permissions/*.json"
KEYS = "inventories/iam/*/keys.json"  # the simulator does not compare their aliases
_OWN_SECRETS = [f"arn:aws:secretsmanager:*:*:secret:{name}" for name in ("slipway/*", "rds!db-*")]
_TRIED = {"Effect": "Allow", "Action": "secretsmanager:GetSecretValue", "NotResource": _OWN_SECRETS}
"""The first check tries to read a company's secret, and goes on without it."""


def exemption(checkout: Path, playbook: str) -> str:
    """Return why the role's permissions do not apply to a run; "" if they do."""
    if Path(playbook).stem == "teardown":
        return "a person tears an environment down, not the pipeline"
    return "" if any(checkout.glob(FILES)) else f"there is no file {FILES}"


def permissions(checkout: Path, refuses: bool = True) -> Permissions:
    """Raises RehearsalError."""
    files = sorted([*checkout.glob(FILES), *checkout.glob(KEYS)])
    return Permissions(FILES, [each for file in files for each in _statements(file)], refuses, optional=[_TRIED])


def _statements(file: Path) -> list[dict[str, Any]]:
    try:
        policy = json.loads(file.read_bytes())
    except (OSError, ValueError) as error:
        raise RehearsalError(f"{file} can't be read as JSON: {error}") from None
    found = policy.get("Statement") if isinstance(policy, dict) else None
    statements: list[Any] = found if isinstance(found, list) else [found]
    if not all(map(_is_statement, statements)):
        raise RehearsalError(f'{file} is not an IAM policy; write {{"Statement": [{{"Effect": "Allow", "Action": "service:Action", "Resource": "*"}}]}}')
    return statements


def _is_statement(value: Any) -> bool:
    if not isinstance(value, dict) or value.get("Effect") not in ("Allow", "Deny"):
        return False
    conditions = value.get("Condition", {})
    complete = all(name in value or f"Not{name}" in value for name in ("Action", "Resource"))
    return complete and isinstance(conditions, dict) and all(isinstance(each, dict) for each in conditions.values())

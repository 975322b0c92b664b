# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Adapt ``slipway_backups`` to a rehearsal, which must work before the inventory names anybody, and must not write to a real server."""

from __future__ import annotations

import json
from pathlib import Path
from typing import Any

from cryptography.hazmat.primitives import serialization
from cryptography.hazmat.primitives.asymmetric.ed25519 import Ed25519PrivateKey

from simulator import files

KEY = "rehearsal.key"
"""The private key of a further recipient, in the folder around the rehearsal."""
_EXAMPLE_ACCOUNT, _STAND_IN = "777788889999", "999900001111"


def account_of_store(written: str) -> str:
    """Return the simulated account that keeps the backups. A run refuses the example of a new inventory."""
    return _STAND_IN if written == _EXAMPLE_ACCOUNT else written


def variables(around: Path, region: str, account: str) -> dict[str, Any]:
    """Return the variables that replace the inventory's."""
    given = json.loads((around / "backups.json").read_text())
    if not given or not isinstance(given, dict):
        return {}
    ours = {name: value for name, value in given.items() if name not in ("registry", "velero")}
    if standby := (given.get("standby") or {}).get("region"):
        region = standby
        ours |= {"registry": _registry(given.get("store") or {}, standby, account)} if given.get("registry") else {}
    ours["drill"] = {"skip_start": ["*"]}  # this cluster enforces no network policy, so a drill would refuse to start any service
    ours["recipients"] = [*(given.get("recipients") or ()), str(_public_key(around / KEY))]
    if owner := (given.get("store") or {}).get("account"):
        ours["store"] = given["store"] | {"account": account_of_store(str(owner))}
    if (given.get("store") or {}).get("endpoint"):
        ours["store"] = {"bucket": "slipway-rehearsal-backups", "region": region}
    return {"slipway_backups": ours}


def _registry(store: dict[str, Any], region: str, account: str) -> dict[str, str]:
    """Return a second registry in the account of the store, if the rehearsal has a profile for that."""
    is_foreign = bool(store.get("account") and store.get("profile"))
    owner = account_of_store(str(store["account"])) if is_foreign else account
    return {"host": f"{owner}.dkr.ecr.{region}.amazonaws.com/backups"} | ({"profile": store["profile"]} if is_foreign else {})


def _public_key(private: Path) -> Path:
    public = private.with_suffix(".pub")
    if not public.exists():
        key = Ed25519PrivateKey.generate()
        files.write(private, key.private_bytes(serialization.Encoding.PEM, serialization.PrivateFormat.OpenSSH, serialization.NoEncryption()).decode())
        files.write(public, key.public_key().public_bytes(serialization.Encoding.OpenSSH, serialization.PublicFormat.OpenSSH).decode())
    return public

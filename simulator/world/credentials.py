# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The access key for users of the simulated AWS. It is generated once and is valid nowhere else."""

from __future__ import annotations

import configparser
import secrets
import string
from pathlib import Path

from moto.iam.models import iam_backends

from simulator import files
from simulator.application import Simulator
from simulator.corrections.sts import USER


def ensure(file: Path) -> dict[str, str]:
    """Return the secret by key id from a credentials file in AWS's format (AWS_SHARED_CREDENTIALS_FILE). Generate a key if the file has none."""
    found = configparser.ConfigParser(interpolation=None)
    if file.exists():
        found.read(file)
    if not found.has_option("default", "aws_secret_access_key"):
        # The key has the length of AWS's keys, and is recognizably fake.
        name = "AKIASIMULATED" + "".join(secrets.choice(string.ascii_uppercase + "234567") for _ in range(7))
        secret = secrets.token_urlsafe(30)
        files.write(file, f"[default]\naws_access_key_id = {name}\naws_secret_access_key = {secret}\n")
        return {name: secret}
    return {found["default"]["aws_access_key_id"]: found["default"]["aws_secret_access_key"]}


def introduce(simulator: Simulator) -> None:
    """Create the simulator's user in IAM, where code that grants it rights looks it up."""
    with simulator.lock:
        iam_backends[simulator.world.account_id]["aws"].create_user(region_name="us-east-1", user_name=USER)

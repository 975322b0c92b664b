# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Run a company's login until its folder has a file named ``over``, then remove the folder.

Arguments: the folder, the kubeconfig of an administrator, and the address of this machine that the nodes reach.

While the login runs, the folder has login.json (issuer and the authority of its certificate), and a kubeconfig for each person and each kind of token that
must be refused: dana (a developer), olga (an operator), gus (in no group), expired, audience, issuer, forged.
"""

from __future__ import annotations

import json
import shutil
import sys
import time
from pathlib import Path

import yaml
from ansible_collections.slipway.platform.plugins.module_utils._base import files

sys.path.insert(0, str(Path(__file__).resolve().parents[2] / "tests"))

from support import login
from support.acme import free_ports

LONGEST = 900.0  # seconds; stops the login after a scenario was killed
PEOPLE = {"dana": ["developers"], "olga": ["operators"], "gus": []}


def main(folder: Path, kubeconfig: Path, address: str) -> None:
    folder.mkdir(parents=True, exist_ok=True)
    ends = time.monotonic() + LONGEST
    with login.running(folder / "login", f"{address}:{free_ports(1)[0]}", PEOPLE) as company:
        tokens = {name: company.token(name) for name in PEOPLE} | company.refused("olga", PEOPLE["olga"])
        for name, token in tokens.items():
            files.write(folder / f"{name}.kubeconfig", _with_token(kubeconfig, token))
        files.write(folder / "login.json", json.dumps({"issuer": company.issuer, "ca_file": str(company.ca_file)}), 0o644)
        while time.monotonic() < ends and not (folder / "over").exists():
            time.sleep(0.5)
    shutil.rmtree(folder)


def _with_token(kubeconfig: Path, token: str) -> str:
    document = yaml.safe_load(kubeconfig.read_text())
    document["users"][0]["user"] = {"token": token}
    return yaml.safe_dump(document)


if __name__ == "__main__":
    main(Path(sys.argv[1]), Path(sys.argv[2]), sys.argv[3])

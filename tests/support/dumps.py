# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A real server and the database of a service on it, for the tests of dumps."""

from __future__ import annotations

import io
import subprocess
from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import Path

from ansible_collections.slipway.platform.plugins.module_utils._base import waivers
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import CommandFailed
from ansible_collections.slipway.platform.plugins.module_utils._data.postgres.dumps.load import load
from ansible_collections.slipway.platform.plugins.module_utils._data.postgres.dumps.programs import Programs
from ansible_collections.slipway.platform.plugins.module_utils._data.postgres.psql import InPod, Login, Pod


@dataclass(frozen=True)
class Machine:
    """This machine in the place of the pod."""

    programs: Programs
    superuser: Login
    master: Login

    def __call__(self, target: object, argv: Sequence[str], timeout: float, stdin: bytes = b"") -> str:
        done = subprocess.run([*self.programs.prefix, *argv], input=stdin, capture_output=True, timeout=300, check=False)
        if done.returncode:
            raise CommandFailed(done.stderr.decode())
        return done.stdout.decode()

    def psql(self, login: Login) -> InPod:
        return InPod(Pod(Path(), "postgres", "postgres-0"), login, self)

    def pg_dump(self, database: str, *options: str) -> bytes:
        command = [*self.programs.prefix, "pg_dump", f"--username={self.superuser.user}", *options, database]
        return subprocess.run(command, capture_output=True, check=True).stdout

    def legacy(self, *options: str) -> bytes:
        return self.pg_dump("legacy", *options)


@dataclass(frozen=True)
class Shop:
    machine: Machine
    admin: InPod
    service: InPod

    def load(self, content: bytes, keep_as: str = "", by_hand: bool = False) -> list[str]:
        """``by_hand``: the content is SQL that pg_dump did not write."""
        try:
            with waivers.applied({"unproven_dump": [self.service.login.database] if by_hand else []}):
                return load(io.BytesIO(content), self.service.login.database, self.admin, self.machine.programs, keep_as)[1]
        finally:
            left = self.admin("SELECT datname FROM pg_database WHERE datname ~ '[.]' UNION SELECT rolname FROM pg_roles WHERE rolname ~ '[.]';\n")
            assert left == (f"{self.service.login.database}.{keep_as}\n" if keep_as else "")

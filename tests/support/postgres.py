# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The programs of the role's image of PostgreSQL, to run on this machine without a container."""

from __future__ import annotations

import dataclasses
import subprocess
import tempfile
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from pathlib import Path

from ansible_collections.slipway.platform.plugins.module_utils._base import build_cache
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import CommandFailed
from ansible_collections.slipway.platform.plugins.module_utils._data.postgres import versions
from ansible_collections.slipway.platform.plugins.module_utils._data.postgres.psql import COMMAND
from ansible_collections.slipway.platform.plugins.module_utils._images.builder import catalog, debian
from support.roles import variable

from simulator.world.postgres.programs import Programs, unprivileged


def chosen(major: int) -> dict[str, object]:
    """The result of postgres_version_info, as the role registers it."""
    return dataclasses.asdict(versions.for_client(str(major)))


@contextmanager
def unpacked(major: int, more: Sequence[str] = ()) -> Iterator[Programs]:
    """Unpack the image into a folder that every user may read. A machine that has never built it needs Debian's mirror, and mmdebstrap.

    Each program is a script that starts the real one with the image's own C library, which may be newer than this machine's.
    ``more``: further packages, each with a program of its name.
    """
    params = variable("postgres", "__postgres_images[0]", __postgres_version=chosen(major))
    image = debian.Image.from_params(params | {"packages": list(dict.fromkeys([*params["packages"], *more]))})
    kept = catalog.keep(catalog.Request([image], build_cache.cache_dir())).images[image.name]
    layer = max(Path(kept.layout).glob("blobs/*/*"), key=lambda blob: blob.stat().st_size)
    with tempfile.TemporaryDirectory(prefix=f"postgresql-{major}-") as name:
        root = Path(name)
        subprocess.run(["tar", "--extract", "--no-same-owner", f"--file={layer}", f"--directory={root}"], check=True)
        root.chmod(0o755)
        loader = next(root.glob("usr/lib/*-linux-*/ld-linux*"))
        folder = root / f"usr/lib/postgresql/{major}/bin"
        real = folder.rename(folder.with_name("real"))
        folder.mkdir()
        for program in [*real.iterdir(), *(root / "usr/bin" / name for name in more)]:
            (folder / program.name).write_text(f'#!/bin/sh\nexec {loader} --library-path {loader.parent} --argv0 {folder / program.name} {program} "$@"\n')
            (folder / program.name).chmod(0o755)
        yield Programs(folder, next(each for each in kept.packages if each.startswith(f"postgresql-{major}=")).partition("=")[2].partition("-")[0])


@dataclasses.dataclass(frozen=True)
class Server:
    """A running server that trusts everybody on its socket in ``home``. ``home`` also has its configuration, and its data as in the role's volume."""

    programs: Programs
    home: Path
    port: int

    def run(self, *command: str, text: str = "", **variables: str) -> subprocess.CompletedProcess[str]:
        """Run a command as the owner of the data, with this version's programs."""
        environment = {"PATH": f"{self.home}/bin:{self.programs.folder}:/usr/bin:/bin", "LANG": "C.UTF-8", "PGHOST": str(self.home), **variables}
        return subprocess.run(command, input=text, env=environment, cwd=self.home, capture_output=True, text=True, timeout=300, check=False, **unprivileged())

    def sql(self, script: str, user: str = "postgres", database: str = "postgres") -> str:
        done = self.run(*COMMAND, f"--port={self.port}", f"--username={user}", f"--dbname={database}", text=script)
        if done.returncode:
            raise CommandFailed(done.stderr)
        return done.stdout.strip()


@contextmanager
def home() -> Iterator[Path]:
    """A folder for servers."""
    with tempfile.TemporaryDirectory(prefix="postgresql-") as name:
        folder = Path(name)
        folder.chmod(0o777)
        for file, text in {"postgresql.conf": "fsync = off\njit = off\n", "pg_hba.conf": "local all all trust\n", "pg_ident.conf": ""}.items():
            (folder / file).write_text(text)
            (folder / file).chmod(0o644)
        yield folder


@contextmanager
def serving(programs: Programs, folder: Path, port: int = 5432) -> Iterator[Server]:
    """Start a server on the data of its version in ``folder``, which is created if it is missing."""
    server, data = Server(programs, folder, port), folder / str(programs.major)
    if not data.exists():
        server.run("initdb", f"--pgdata={data}", "--username=postgres", "--locale=C.UTF-8", "--no-sync").check_returncode()
    options = f"-c config_file={folder}/postgresql.conf -c hba_file={folder}/pg_hba.conf -c listen_addresses= -k {folder} -p {port}"
    server.run("pg_ctl", "start", f"--pgdata={data}", f"--log={folder}/{port}.log", f"--options={options}").check_returncode()
    try:
        yield server
    finally:
        server.run("pg_ctl", "stop", f"--pgdata={data}", "--mode=immediate")

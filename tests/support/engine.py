# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A machine with Docker and a user without root, in namespaces of its own.

The engine has its own network, mounts, processes and data, and adds no rule to this machine's firewall: slirp4netns
carries its traffic. Nothing is installed. The image debian:12 is a stand-in from Debian's packages.
"""

from __future__ import annotations

import json
import os
import shutil
import signal
import subprocess
from collections.abc import Sequence
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path
from typing import IO, Any

from ansible_collections.slipway.platform.plugins.module_utils._base import build_cache
from ansible_collections.slipway.platform.plugins.module_utils._clients.apt import apt
from support import toolbox
from support.tree import CHECKOUT
from support.waiting import until

UID, GID = 4242, 4343
# Debian 12's Docker has no buildx, and its --privileged asks for capabilities that the daemon may lack (moby#42906).
_PACKAGES = {
    "trixie": ("docker.io", "docker-cli", "docker-buildx"),
    "bookworm": ("containerd", "tini", "slirp4netns", "libslirp0"),
}
_CGROUP = "slipway-test-engine"
_NETWORK = ("_proxy", "_PROXY", "_CERT", "_CERT_FILE", "_CA_BUNDLE", "_MIRROR", "_INDEX_URL", "_CHANNEL", "GOPROXY")
_DAEMONS = """
mount -t tmpfs -o mode=755 run /run
containerd --config containerd.toml &
until [ -S /run/containerd/containerd.sock ]; do sleep 0.2; done
exec dockerd --config-file daemon.json --containerd /run/containerd/containerd.sock
"""
_CACHED = ("agents", "apt-archives", "go", "image-*", "kind", "layers", "node-*", "packages", "programs")


def _run(*argv: str | Path, **how: Any) -> str:
    return subprocess.run(argv, check=True, stdout=subprocess.PIPE, text=True, **how).stdout


def _descendants(pid: int) -> list[int]:
    children = [int(word) for word in Path(f"/proc/{pid}/task/{pid}/children").read_text().split()]
    return [descendant for child in children for descendant in (child, *_descendants(child))]


def _downloads() -> Path:
    """Return the folder with the engine's programs, and the files of the stand-in."""
    folder = build_cache.cache_dir() / "test-engine"
    if not (folder / "complete").exists():
        shutil.rmtree(folder, ignore_errors=True)
        folder.mkdir(parents=True)
        for suite, names in _PACKAGES.items():
            for package in apt.download(suite, names, folder / suite, folder.parent, folder / "apt.log"):
                _run("dpkg-deb", "--extract", package, folder / "programs")
        docker_init = folder / "programs/usr/bin/docker-init"
        docker_init.unlink(missing_ok=True)  # the package's link leads to an installed tini
        docker_init.symlink_to("tini-static")
        sources = apt.find_mirror().sources("bookworm", apt.KEYRING)
        _run("mmdebstrap", "--quiet", "--variant=minbase", "bookworm", folder / "debian.tar", "-", input=sources)
        (folder / "complete").touch()
    return folder


@dataclass(frozen=True)
class Machine:
    """``folder`` has all of it, so that a later process can remove it."""

    folder: Path

    @property
    def home(self) -> Path:
        return self.folder / "home"

    def create(self) -> None:
        self.remove()
        downloads, programs = _downloads(), self.folder / "programs/usr"
        shutil.copytree(downloads / "programs", self.folder / "programs", symlinks=True)
        toolbox.link_programs(self.folder / "bin", "curl", "sh")
        (self.folder / "bin/docker").symlink_to(programs / "bin/docker")
        (self.home / ".docker").mkdir(parents=True)
        plugins = {"cliPluginsExtraDirs": [str(programs / "libexec/docker/cli-plugins")]}
        (self.home / ".docker/config.json").write_text(json.dumps(plugins))
        self.give(self.home)
        disabled = '["io.containerd.grpc.v1.cri", "io.containerd.internal.v1.opt"]'
        settings = f'version = 2\nroot = "{self.folder}/containerd"\ndisabled_plugins = {disabled}\n'
        (self.folder / "containerd.toml").write_text(settings)
        daemon = {"data-root": f"{self.folder}/data", "cgroup-parent": f"/{_CGROUP}", "group": str(GID)}
        (self.folder / "daemon.json").write_text(json.dumps(daemon | {"exec-opts": ["native.cgroupdriver=cgroupfs"]}))
        self.start()
        with (downloads / "debian.tar").open("rb") as archive:
            _run(*self.as_user(["docker", "import", "-", "debian:12"]), stdin=archive)

    def start(self) -> None:
        programs = self.folder / "programs/usr"
        environ = os.environ | {"PATH": f"{programs}/bin:{programs}/sbin:{os.environ['PATH']}"}
        namespaces = ("unshare", "--net", "--mount", "--propagation=slave", "--pid", "--fork", "--kill-child")
        self._detach("engine", environ, *namespaces, "--mount-proc", "tini-static", "--", "sh", "-ec", _DAEMONS)
        first = until(self._first_process)
        environ["LD_LIBRARY_PATH"] = str(next(programs.glob("lib/*-linux-gnu")))
        self._detach("network", environ, "slirp4netns", "--configure", "--disable-host-loopback", str(first), "tap0")
        log = self.folder / "engine.log"
        until(lambda: "API listen" in log.read_text(), 120, log.read_text)

    def _detach(self, name: str, environ: dict[str, str], *argv: str) -> None:
        script = f'setsid "$@" >{name}.log 2>&1 </dev/null & echo $! >{name}.pid'
        _run("sh", "-c", script, "sh", *argv, cwd=self.folder, env=environ)

    def _pid(self, name: str) -> int:
        """Return 0 unless the process still runs. Another one may have its number by now."""
        with suppress(OSError):
            pid = int((self.folder / f"{name}.pid").read_text())
            return pid if Path(f"/proc/{pid}/cwd").readlink() == self.folder else 0
        return 0

    def _first_process(self) -> int:
        parent = self._pid("engine")
        return int(Path(f"/proc/{parent}/task/{parent}/children").read_text() or 0) if parent else 0

    def stop(self) -> None:
        """End the engine with its containers, as a loss of power would."""
        for pid in filter(None, (self._first_process(), self._pid("network"))):
            os.kill(pid, signal.SIGKILL)
        until(lambda: not self._pid("engine"), 120)
        for group in Path("/sys/fs/cgroup").glob(f"**/{_CGROUP}"):
            subprocess.run(["find", group, "-depth", "-type", "d", "-delete"], check=False, stderr=subprocess.DEVNULL)

    def remove(self) -> None:
        self.stop()
        _run("rm", "-rf", "--one-file-system", self.folder)

    def as_root(self, argv: Sequence[str]) -> list[str]:
        return ["nsenter", f"--target={self._first_process()}", "--net", "--mount", "--pid", *argv]

    def as_user(self, argv: Sequence[str], folder: Path | None = None, **variables: str) -> list[str]:
        """Return the command that runs another as the user, who has no Python."""
        environ = {name: value for name, value in os.environ.items() if name.endswith(_NETWORK) and "@" not in value}
        environ |= {"HOME": str(self.home), "USER": "ada", "TERM": "xterm", "PATH": str(self.folder / "bin")}
        user = ["setpriv", f"--reuid={UID}", f"--regid={GID}", "--clear-groups"]
        assignments = [f"{name}={value}" for name, value in (environ | variables).items()]
        login = ["env", "-i", "--default-signal", f"--chdir={folder or self.home}", *assignments]
        return self.as_root([*user, *login, *argv])

    def types(self, line: str, folder: Path | None = None, **variables: str) -> subprocess.CompletedProcess[str]:
        argv = self.as_user(["sh", "-c", line], folder, **variables)
        return subprocess.run(argv, stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=3600, check=False)

    def says(self, line: str, folder: Path | None = None, **variables: str) -> str:
        done = self.types(line, folder, **variables)
        assert done.returncode == 0, f"`{line}` ended with {done.returncode}:\n{done.stdout}{done.stderr}"
        return done.stdout

    def begins(self, argv: Sequence[str], folder: Path, output: IO[str] | int, errors: IO[str] | None = None) -> subprocess.Popen[str]:
        """Start a command of the user, without a terminal."""
        streams = {"stdin": subprocess.DEVNULL, "stdout": output, "stderr": errors}
        return subprocess.Popen(self.as_user(argv, folder), text=True, start_new_session=True, **streams)

    def signal(self, command: subprocess.Popen[str], number: int) -> None:
        """Signal all processes of a command together, as Ctrl-C does. nsenter is only in the way."""
        for pid in _descendants(command.pid) if command.poll() is None else ():
            os.kill(pid, number)

    def install(self, program: Path) -> None:
        shutil.copy(program, self.folder / "bin")

    def give(self, folder: Path) -> None:
        _run("chown", "--recursive", "--no-dereference", f"{UID}:{GID}", folder)

    def clone(self, name: str) -> Path:
        """Give the user a repository with the files of the checkout, the uncommitted ones too."""
        folder = self.home / name
        for path in _run("git", "ls-files", "-coz", "--exclude-standard", cwd=CHECKOUT).split("\0")[:-1]:
            if os.path.lexists(CHECKOUT / path):
                (folder / path).parent.mkdir(parents=True, exist_ok=True)
                shutil.copy(CHECKOUT / path, folder / path, follow_symlinks=False)
        self.give(folder)
        commit = "git -c user.name=ada -c user.email=ada@example.org commit --message=Copy"
        self.says(f"git init --initial-branch=main && git add --all && {commit}", folder)
        return folder

    def create_with_a_toolbox(self, name: str) -> Path:
        """Return a clone whose toolbox the user has allowed."""
        self.create()
        folder = self.clone(name)
        self.says("./slipway toolbox true", folder, SLIPWAY_TOOLBOX="yes")
        self._warm()
        return folder

    def _warm(self) -> None:
        """Give the only toolbox this machine's downloads and builds."""
        [volume] = self.says("docker volume ls --quiet --filter name=slipway-toolbox").split()
        cache = self.folder / "data/volumes" / volume / "_data/.cache/slipway"
        cache.mkdir(parents=True, exist_ok=True)
        kept = [path for pattern in _CACHED for path in build_cache.cache_dir().glob(pattern)]
        if kept:
            _run("cp", "--archive", "--reflink=auto", *kept, cache)

    def not_the_users(self, folder: Path) -> list[Path]:
        return [path for path in folder.rglob("*") if (path.lstat().st_uid, path.lstat().st_gid) != (UID, GID)]

    def remains(self) -> str:
        """Return the engine's containers, volumes and images of toolboxes."""
        return self.says("docker ps -aq && docker volume ls -q && docker image ls -q --filter label=slipway.toolbox")

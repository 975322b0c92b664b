# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Create a root file system from Debian packages with mmdebstrap(1): a tar and the list of its packages.

Variants:
    distroless   packages are unpacked but not configured; no shell, no package manager, no maintainer scripts
    minbase      a small Debian with configured packages, as a build environment
"""

from __future__ import annotations

import os
import shlex
from collections.abc import Callable, Sequence
from dataclasses import dataclass
from pathlib import Path

from ansible_collections.slipway.platform.plugins.module_utils._base import command as _command
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Missing
from ansible_collections.slipway.platform.plugins.module_utils._clients import podman
from ansible_collections.slipway.platform.plugins.module_utils._clients.apt import apt
from ansible_collections.slipway.platform.plugins.module_utils._images.builder import ability, dpkg

_DEADLINE = 1800.0
_MERGE_USR = 'for d in bin sbin lib lib32 lib64 libx32; do mkdir -p "$1/usr/$d"; ln -s "usr/$d" "$1/$d"; done; mkdir -p "$1/proc" "$1/sys"'
# dpkg need not wait for the disk, since a failed build starts anew.
_DPKG_SETTINGS = "etc/dpkg/dpkg.cfg.d/slipway-build"
_QUICK_DPKG = f'echo force-unsafe-io >"$1"/{_DPKG_SETTINGS}'
# The address of the mirror may contain a password.
_CLEAN = f'cd "$1" && rm -rf var/cache/apt/* etc/apt/sources.list etc/apt/sources.list.d/* {_DPKG_SETTINGS}'


@dataclass(frozen=True)
class Root:
    """The tar of a root file system, its packages, and the time of the newest package in seconds since the epoch."""

    tar: Path
    packages: list[dpkg.Package]
    epoch: int


@dataclass(frozen=True)
class Recipe:
    """The packages to install. ``run``: commands to run inside (also in distroless) for files that only the system itself can create.

    ``fresh``: fetch the package lists now, even if the cache has recent ones.
    ``foreign``: the architecture, if it is not this machine's.
    """

    suite: str
    variant: str
    packages: Sequence[str]
    without: Sequence[str]
    run: Sequence[Sequence[str]]
    epoch: int | None = None
    fresh: bool = False
    foreign: str = ""


def assemble(recipe: Recipe, folder: Path, archives: Path, log: Path, on_line: Callable[[str], None] | None = None) -> Root:
    """Create the root file system in ``folder``. ``archives`` (``apt.ARCHIVES`` in the cache) keeps packages and lists for the next image."""
    _check_machine(recipe, archives.parent)
    tar, listing, status = folder / "root.tar", folder / "archives.txt", folder / "status"
    argv = [_command.find("mmdebstrap", "mmdebstrap"), "--format=tar", f"--include={','.join(recipe.packages)}"]
    argv += [f"--setup-hook={_take_archives(archives)}", f"--setup-hook={_MERGE_USR}"]
    # mmdebstrap's own check for an emulator needs arch-test, and fails in containers.
    argv += [f"--architectures={recipe.foreign}", "--skip=check/qemu"] if recipe.foreign else []
    # The lists are shared, so mmdebstrap must neither update nor remove them.
    argv += [f"--skip={step}" for step in ("update", "download/empty", "essential/unlink", "cleanup/apt")]
    if recipe.variant == "minbase":
        argv += ["--variant=minbase", f"--setup-hook={_QUICK_DPKG}"]
        hook, note = "customize", f'cp "$1/var/lib/dpkg/status" {shlex.quote(str(status))}; ls "$1"/var/cache/apt/archives/*.deb >{shlex.quote(str(listing))}'
    else:
        # The variant extract has a single kind of hook, which gets the list of unpacked packages.
        omitted = [*(name for name in dpkg.WITHOUT if name not in recipe.packages), *recipe.without]
        status.write_text(dpkg.stand_ins(omitted, recipe.foreign or apt.architecture()))
        argv += ["--variant=extract", f'--setup-hook=cp {shlex.quote(str(status))} "$1/var/lib/dpkg/status"']
        hook, note = "extract", f"printf '%s\\n' $MMDEBSTRAP_ESSENTIAL >{shlex.quote(str(listing))}"
    inside = [f'chroot "$1" {shlex.join(command)}' for command in recipe.run]
    argv += [f"--{hook}-hook={command}" for command in (*inside, _keep_archives(archives), note, _CLEAN)]
    # Variables such as PYTHONDONTWRITEBYTECODE would change what Python writes into the image.
    environment = {name: "" for name in os.environ if name.startswith("PYTHON")}
    environment |= {"TMPDIR": str(folder), "PYTHONHASHSEED": "0", "LC_ALL": "C.UTF-8", "DEBIAN_FRONTEND": "noninteractive"}
    if recipe.epoch is not None:
        environment["SOURCE_DATE_EPOCH"] = str(recipe.epoch)

    def run(lists: apt.Lists) -> None:
        use_lists = f'--setup-hook=cat {shlex.quote(str(lists.settings))} >>"$MMDEBSTRAP_APT_CONFIG"'
        # The sources name their keyring. Without others, mmdebstrap does not search them all with gpg.
        no_keyrings = ("--keyring=/dev/null", f"--keyring={lists.nothing}")
        whole = [*argv, *no_keyrings, use_lists, recipe.suite, str(tar), str(lists.sources)]
        as_root, for_buildah = podman.as_root(whole, archives.parent)
        _command.run(as_root, deadline=_DEADLINE, env=environment | for_buildah, log=log, on_line=on_line)

    apt.with_lists(recipe.suite, archives, log, run, fresh=recipe.fresh, foreign=recipe.foreign)
    return _describe(recipe, tar, listing, status, archives)


def _check_machine(recipe: Recipe, cache: Path) -> None:
    if os.geteuid() != 0:  # root runs mmdebstrap in any container
        ability.require(cache)
    runs_programs = recipe.variant == "minbase" or recipe.run
    if runs_programs and (lack := ability.without_emulator(recipe.foreign)):
        raise Missing(lack)


def _describe(recipe: Recipe, tar: Path, listing: Path, status: Path, archives: Path) -> Root:
    debs = sorted(archives / Path(line).name for line in listing.read_text().split())
    if recipe.variant == "minbase":
        packages = dpkg.installed(status.read_text())
        used = {f"{p.name}_{p.version.replace(':', '%3a')}_{p.architecture}.deb" for p in packages}
        debs = [deb for deb in debs if deb.name in used]
    else:
        packages = sorted(dpkg.read_archive(deb) for deb in debs)
    epoch = max((dpkg.archive_time(deb) for deb in debs), default=0) if recipe.epoch is None else recipe.epoch
    return Root(tar, packages, epoch)


def _take_archives(archives: Path) -> str:
    """Link the archives instead of copying them: links take no space, and another build may add files at the same time."""
    return f'mkdir -p "$1/var/cache/apt/archives"; find {shlex.quote(str(archives))} -name "*.deb" -exec ln -t "$1/var/cache/apt/archives" {{}} +'


def _keep_archives(archives: Path) -> str:
    return f'for deb in "$1"/var/cache/apt/archives/*.deb; do ln "$deb" {shlex.quote(str(archives))}/ 2>/dev/null || :; done'

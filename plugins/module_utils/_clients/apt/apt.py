# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Get Debian's packages with apt, from sources of our own and checked with Debian's keyring, whatever system this machine runs.

Proxies, certificates and logins are those of this machine's apt. Its lists and packages stay unchanged. All builds share the lists of a suite:

    apt-archives/lists/<key>/<time>/     sources, settings, lists and apt's index of them; never changed, since other builds may be reading
    apt-archives/lists/<key>/newest      a link to the newest complete folder
"""

from __future__ import annotations

import os
import re
import shutil
import time
from collections.abc import Callable, Sequence
from dataclasses import dataclass
from pathlib import Path

from ansible_collections.slipway.platform.plugins.module_utils._base import build_cache, command, files, lock, platforms
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import CommandFailed, Missing, Unreachable
from ansible_collections.slipway.platform.plugins.module_utils._clients.apt import mirror

ARCHIVES = "apt-archives"
"""The folder of downloaded packages and lists, in the cache."""
KEYRING = Path("/usr/share/keyrings/debian-archive-keyring.gpg")
_DEBOOTSTRAP = Path("/usr/sbin/debootstrap")
_DEADLINE = 60.0
_DOWNLOAD_DEADLINE = 900.0
_FRESH_SECONDS = 3600.0  # longer than a first run; Debian publishes several times a day
_KEPT_SECONDS = 3 * _FRESH_SECONDS  # no build uses lists for longer
_NETWORK_SETTING = re.compile(r"Acquire::(?:http|https|ftp|Check-|Retries|ForceIPv)", re.IGNORECASE)
_OUTDATED = re.compile("Failed to fetch|Unable to locate package")


@dataclass(frozen=True)
class Lists:
    """The checked lists of a suite. ``settings`` is an apt.conf(5) that makes apt use them."""

    folder: Path

    @property
    def sources(self) -> Path:
        return self.folder / "sources.list"

    @property
    def settings(self) -> Path:
        return self.folder / "shared.conf"

    @property
    def nothing(self) -> Path:
        """An empty folder."""
        return self.folder / "none"

    @property
    def fetched(self) -> float:
        return (self.folder / "lists").stat().st_mtime

    def apt(self, program: str, arguments: Sequence[str], log: Path, cwd: Path | None = None) -> None:
        """Run one of apt's programs as on a system without packages."""
        environment = {"APT_CONFIG": str(self.folder / "apt.conf"), "LC_ALL": "C.UTF-8"}
        command.run([command.find(program, "apt"), *arguments], deadline=_DOWNLOAD_DEADLINE, env=environment, cwd=cwd, log=log)


def download(suite: str, packages: Sequence[str], folder: Path, cache: Path, log: Path) -> list[Path]:
    """Download packages without their dependencies into ``folder``, and return its .deb files. apt checks them against the signed lists."""
    folder.mkdir(parents=True, exist_ok=True)
    with_lists(suite, cache / ARCHIVES, log, lambda lists: lists.apt("apt-get", ["download", "--", *packages], log, folder))
    return sorted(folder.glob("*.deb"))


def with_lists(
    suite: str,
    archives: Path,
    log: Path,
    work: Callable[[Lists], None],
    *,
    fresh: bool = False,
    foreign: str = "",
) -> None:
    """Call ``work`` with the lists of a suite; with ``fresh``, fetch them first. If the mirror has moved on since, repeat it with new lists.

    ``foreign``: the architecture of the packages, if it is not this machine's.
    """
    started = time.time()
    lists = _lists(suite, archives, log, started if fresh else started - _FRESH_SECONDS, foreign)
    reused = lists.fetched < started
    try:
        work(lists)
    except CommandFailed as error:
        if not (reused and _OUTDATED.search(error.message)):
            raise
        work(_lists(suite, archives, log, started, foreign))


def find_mirror() -> mirror.Mirror:
    """Return the mirror for this machine. ``Missing`` and ``InvalidInput`` say why it can't get Debian's packages."""
    apt_get = shutil.which("apt-get")
    if apt_get is None:
        raise Missing("this system has no apt, which building images needs: use Debian 12, Debian 13 or Ubuntu 24.04, for example in a virtual machine")
    if not KEYRING.is_file():
        raise Missing(f"Debian's keyring {KEYRING} is not installed; install it with: apt-get install debian-archive-keyring")
    # Hide this machine's lists and packages: apt would index them first, which takes a second.
    hidden = ("-oDir::State::Lists=/nonexistent", "-oDir::State::status=/dev/null", "-oDir::Cache::pkgcache=", "-oDir::Cache::srcpkgcache=")
    targets = command.run([apt_get, "indextargets", "--no-release-info", *hidden, "Created-By: Packages"], deadline=_DEADLINE).stdout
    return mirror.choose(os.environ, targets, _DEBOOTSTRAP.read_text() if _DEBOOTSTRAP.is_file() else "")


def network_settings(dump: str) -> str:
    """Select the lines of ``apt-config dump`` about the connection to a mirror: proxies, certificates, retries."""
    return "".join(f"{line}\n" for line in dump.splitlines() if _NETWORK_SETTING.match(line) and not line.endswith('"";'))


def architecture() -> str:
    """Return Debian's name for this machine's architecture, for example amd64."""
    dpkg = command.which("dpkg")
    if dpkg is None:  # a run can still plan, and use recorded images
        return platforms.architecture()
    return command.run([dpkg, "--print-architecture"], deadline=_DEADLINE).stdout.strip()


def _lists(suite: str, archives: Path, log: Path, since: float, foreign: str) -> Lists:
    """Return lists that were fetched after the time ``since``."""
    sources = find_mirror().sources(suite, KEYRING)
    network = network_settings(command.run([command.find("apt-config", "apt"), "dump"], deadline=_DEADLINE).stdout)
    inputs = {"sources": sources, "network": network} | ({"architecture": foreign} if foreign else {})
    home = archives.absolute() / "lists" / build_cache.key_of(inputs)
    archives.mkdir(parents=True, exist_ok=True)
    files.make_private_folder(home)  # the addresses of mirror and proxy may contain passwords
    newest = home / "newest"
    with lock.held(home / "lock"):
        if not newest.exists() or not since <= Lists(newest).fetched <= time.time():
            newest.unlink(missing_ok=True)
            for old in home.glob("[0-9]*"):
                if old.stat().st_mtime < time.time() - _KEPT_SECONDS:
                    shutil.rmtree(old)
            lists = Lists(home / str(time.time_ns()))
            _configure(lists, sources, network, foreign)
            _fetch(lists, suite, log)
            newest.symlink_to(lists.folder.name)
        return Lists(home / newest.readlink())


def _configure(lists: Lists, sources: str, network: str, foreign: str) -> None:
    folder = lists.folder
    for below in ("lists/partial", "root/etc/apt/apt.conf.d", "root/etc/apt/preferences.d", "root/var/cache/apt", "none"):
        (folder / below).mkdir(parents=True)
    shared = {
        "Dir::Etc::SourceList": lists.sources,
        "Dir::Etc::SourceParts": lists.nothing,
        "Dir::Etc::Preferences": folder / "preferences",
        "Dir::Cache::pkgcache": "",  # writing it takes longer than computing it from the index
        "Dir::Etc::netrc": "/etc/apt/auth.conf",
        "Dir::Etc::netrcparts": "/etc/apt/auth.conf.d",
        "Dir::State::Lists": folder / "lists",
        "Dir::Cache::srcpkgcache": folder / "index.bin",
        "Acquire::Languages": "none",
        "APT::Sandbox::User": "root",  # the user _apt can't enter the cache
    }
    # The last two are mmdebstrap's values. The index depends on them.
    alone = {"Dir": folder / "root", "Dir::State::status": "/dev/null", "APT::Architectures": architecture(), "pkgCacheGen::ForceEssential": ","}
    alone["Debug::NoLocking"] = "true"  # apt would lock /dev, the folder of that status file
    if foreign:
        alone |= {"APT::Architecture": foreign, "APT::Architectures": foreign}
    settings, own = ("".join(f'{name} "{value}";\n' for name, value in values.items()) for values in (shared, alone))
    files.write(lists.sources, sources)
    # Images start with a merged /usr. The package that would convert it needs all of Perl.
    files.write(folder / "preferences", "Package: usrmerge\nPin: version *\nPin-Priority: -1\n")
    files.write(lists.settings, network + settings)
    files.write(folder / "apt.conf", network + settings + own)


def _fetch(lists: Lists, suite: str, log: Path) -> None:
    try:
        lists.apt("apt-get", ["update", "--error-on=any"], log)
        lists.apt("apt-cache", ["gencaches"], log)
    except CommandFailed as error:
        shutil.rmtree(lists.folder)
        advice = (
            f"check the suite's name, the network and apt's proxy; if a key is missing, update debian-archive-keyring; to use another mirror, "
            f"set the environment variables {mirror.SETTING} and {mirror.SECURITY_SETTING}"
        )
        raise Unreachable(f"the package lists of Debian {suite} could not be fetched: {advice}\n{error.message}", **error.facts) from None
    (lists.folder / "lists").touch()

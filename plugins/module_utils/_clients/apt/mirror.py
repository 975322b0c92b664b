# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Choose the mirror of Debian for images: the setting, else this machine's own, else debootstrap's default."""

from __future__ import annotations

import re
from collections.abc import Mapping
from dataclasses import dataclass
from pathlib import Path

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput, Missing

SETTING = "SLIPWAY_DEBIAN_MIRROR"
SECURITY_SETTING = "SLIPWAY_DEBIAN_SECURITY_MIRROR"
_RELEASE = re.compile(r"(?:bullseye|bookworm|trixie|forky|sid|(?:old)*stable|testing|unstable)(-updates|-security)?")
_SYSTEM_FILES = ("sources.list", "debian.sources")
_ADDRESS = re.compile(r"[a-z][a-z0-9+]*:/[^\s#\[\]\"]+")


@dataclass(frozen=True, repr=False)  # an address may contain a password
class Mirror:
    """The addresses of Debian's archive and of its security updates. ``updates``: whether the archive has the suites named *-updates."""

    archive: str
    security: str
    components: tuple[str, ...] = ("main",)
    updates: bool = True

    def sources(self, suite: str, keyring: Path) -> str:
        """Return a sources.list(5) with the suite, its updates and its security updates."""
        if not re.fullmatch(r"[a-z]+", suite):
            raise InvalidInput(f"{suite!r} is not a suite of Debian: write bookworm (Debian 12) or trixie (Debian 13)", suite=suite)
        releases = [(self.archive, suite)]
        if suite not in ("sid", "unstable"):  # these get their fixes directly
            releases += [(self.archive, f"{suite}-updates")] * self.updates + [(self.security, f"{suite}-security")]
        return "".join(f"deb [signed-by={keyring}] {address} {release} {' '.join(self.components)}\n" for address, release in releases)


def choose(environ: Mapping[str, str], targets: str, debootstrap: str) -> Mirror:
    """Return the mirror. ``targets``: the output of ``apt-get indextargets``; ``debootstrap``: the text of that program, or "" without it."""
    archive, security = _setting(environ, SETTING), _setting(environ, SECURITY_SETTING)
    if not archive and (own := _of_machine(targets, security)):
        return own
    default = re.search(r'^DEF_MIRROR="([^"]+)"', debootstrap, re.MULTILINE)
    archive = archive or (default[1] if default else "")
    if not archive:
        raise Missing(f"apt on this machine has no mirror of Debian: name one in the environment variable {SETTING}, or run: apt-get install debootstrap")
    return Mirror(archive, security or _beside(archive))


def _setting(environ: Mapping[str, str], name: str) -> str:
    value = environ.get(name, "")
    if value and not _ADDRESS.fullmatch(value):
        raise InvalidInput(f"the environment variable {name} is not the address of a mirror: write it like https://mirror.example.org/debian")
    return value


def _of_machine(targets: str, security: str) -> Mirror | None:
    """Find Debian among apt's sources. Other vendors name their suites bookworm, too, but have a file of their own and no suite of updates."""
    found = _debian_sources(targets)
    updated = [address for kind, address, _, _ in found if kind == "-updates"]
    archives = updated or [address for kind, address, component, file in found if not kind and component == "main" and file in _SYSTEM_FILES]
    if not archives:
        return None
    security = security or next((address for kind, address, _, _ in found if kind == "-security"), _beside(archives[0]))
    components = {component for _, address, component, _ in found if address == archives[0]}
    return Mirror(archives[0], security, tuple(sorted(components)), bool(updated))


def _debian_sources(targets: str) -> list[tuple[str, str, str, str]]:
    """Return the suite's suffix, the address, the component and the file of each source with a suite of Debian."""
    found = []
    for paragraph in targets.split("\n\n"):
        fields = dict(line.split(": ", 1) for line in paragraph.splitlines() if ": " in line)
        release = _RELEASE.fullmatch(fields.get("Release", ""))
        if release and "Component" in fields and not fields["Repo-URI"].startswith("cdrom:"):
            file = Path(fields.get("Sourcesentry", "").rpartition(":")[0]).name
            found.append((release[1] or "", fields["Repo-URI"], fields["Component"], file))
    return found


def _beside(archive: str) -> str:
    """Mirrors keep the security updates in debian-security, beside debian."""
    return f"{archive.rstrip('/')}-security"

# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tell the cause of a failed build in a sentence, and its repair, from the output of buildah."""

from __future__ import annotations

import os
import re
import shlex
import shutil
import tomllib
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import CommandFailed
from ansible_collections.slipway.platform.plugins.module_utils._images.builder import missing
from ansible_collections.slipway.platform.plugins.module_utils._images.builder.source import Source

_FULL = re.compile(r"no space left on device|disk quota exceeded|ENOSPC|don't have enough free space", re.IGNORECASE)
_PULLING = re.compile(r"Trying to pull (\S+?)\.\.\.")
_NO_ORIGIN = re.compile(r"from=(\S+): no stage or image found")
_NO_FILE = re.compile(r'checking on sources under "([^"]*)".* stat: \[?"/?([^"]*)"')
_MIRROR = 'name a mirror in /etc/containers/registries.conf: [[registry]] prefix = "{host}" location = "registry.example.com/folder"'
_PULLS = (
    (
        r"toomanyrequests|too many requests|(?:status|code|registry):? 429",
        "{host} limits the rate of pulls, and has refused {image}",
        f"wait and run again, log in for a higher limit (podman login {{host}}), or {_MIRROR}",
    ),
    (
        r"no image found in (?:manifest list|image index)",
        "{image} has no variant for the architecture of this build",
        "choose another tag or image",
    ),
    (
        r"manifest unknown|name unknown|(?:status|code|registry):? 404|: not found",
        "the registry or its mirror has no image {image}",
        "correct the name or the tag, or add the image to the mirror in /etc/containers/registries.conf",
    ),
    (
        r"unauthorized|denied:|resource is denied|authentication required|invalid username|(?:status|code|registry):? 40[13]",
        "{host} refuses {image}: it is private, or does not exist",
        "correct the name, or log in: podman login {host}",
    ),
    (
        r"x509:",
        "this machine does not trust the certificate of {host}",
        "put its CA into /usr/local/share/ca-certificates, and run update-ca-certificates",
    ),
    (
        r"invalid reference format|must be lowercase",
        "{image} is no name of an image",
        "correct it, or give its arguments values in metadata.slipway.build.args",
    ),
    (
        r"pinging container registry|dial tcp|timeout|connection reset|EOF|(?:status|code|registry):? 5\d\d",
        "{host} gives no usable answer, so {image} can't be pulled",
        f"check the network and run again, or {_MIRROR}",
    ),
)
"""Words of containers/image, with cause and repair.

The first row that matches counts: an error may name several mirrors.
"""


@dataclass(frozen=True)
class Failed:
    """``lines``: the output from the last step on.

    ``pull`` returns the output of pulling an image. ``folder``: the cache.
    """

    step: str
    lines: Sequence[str]
    source: Source
    containerfile: str
    folder: Path
    environment: Mapping[str, str]
    pull: Callable[[str], Sequence[str]]


def explain(failed: Failed) -> tuple[str, str] | None:
    """Return the cause and the repair; None if the step's own output has to tell them."""
    if any(map(_FULL.search, failed.lines)):
        return full_disk(failed.folder, failed.environment)
    error = next((line for line in reversed(failed.lines) if line.lower().startswith("error")), "")
    if failed.step.upper().startswith("FROM "):
        written = next((word for word in failed.step.split()[1:] if not word.startswith("--")), "")
        return _of_pull(written, failed.lines)
    if origin := _NO_ORIGIN.search(error):  # buildah keeps the reason to itself
        cause, repair = _of_pull(origin[1], failed.pull(origin[1])) or (f"{origin[1]} can't be pulled", "run again")
        return (
            (cause, repair)
            if re.search("[:/]", origin[1])
            else (
                f"no earlier stage is named {origin[1]}, and {cause}",
                "correct the name",
            )
        )
    if file := _NO_FILE.search(error):
        if Path(file[1]).name == "context":
            return missing.why(file[2], failed.source, failed.containerfile)
        repair = "write the path that it has there, from its root and not from its WORKDIR"
        return f"the stage or image of --from has no /{file[2]}", repair
    return None


def _of_pull(written: str, lines: Sequence[str]) -> tuple[str, str] | None:
    image = next((found[1] for line in reversed(lines) if (found := _PULLING.match(line))), written)
    first = image.partition("/")[0]
    names = {"image": image, "host": first if "/" in image and re.search(r"[.:]|\Alocalhost\Z", first) else "docker.io"}
    errors = "\n".join(line for line in lines if not _PULLING.match(line) and "STEP " not in line).replace(written, "")
    for words, cause, repair in _PULLS:
        if re.findall(words, errors, re.IGNORECASE):
            return cause.format(**names), repair.format(**names)
    return None


def full_disk(folder: Path, environment: Mapping[str, str]) -> tuple[str, str]:
    """Of the places to which a build writes, name that with the least room."""
    places = [folder, Path(environment.get("TMPDIR") or os.environ.get("TMPDIR") or "/var/tmp")]
    repair = "free some space there"
    if settings := environment.get("CONTAINERS_STORAGE_CONF"):
        places.insert(0, Path(tomllib.loads(Path(settings).read_text())["storage"]["graphroot"]))
        prune = f"CONTAINERS_STORAGE_CONF={shlex.quote(settings)} buildah rmi --prune"
        repair += f"; this removes the layers of earlier builds: {prune}"
    free = {place: shutil.disk_usage(place).free for place in places if place.exists()}
    fullest = min(free, key=free.__getitem__)
    return f"the disk of {fullest} is too full for this build ({free[fullest] >> 20} MiB are free now)", repair


@contextmanager
def on_full_disk(name: str, cache: Path, environment: Callable[[], Mapping[str, str]]) -> Iterator[None]:
    """Explain a disk that fills up before or after the steps of a build."""
    try:
        yield
    except (OSError, CommandFailed) as error:
        if "step" in getattr(error, "facts", {}) or not _FULL.search(str(error)):
            raise
        cause, repair = full_disk(cache, environment())
        raise CommandFailed(f"building {name} failed: {cause}\n  next:  {repair}") from None

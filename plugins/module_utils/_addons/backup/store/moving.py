# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Fetch the WAL that PostgreSQL archived between the copy of a store and its own restart in the new place."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator
from dataclasses import replace
from pathlib import Path
from urllib.parse import urlsplit

from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.settings import Bucket, Folder
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.store import folder, object_storage
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.store.object_storage import ObjectStorage
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.store.store import Store, cluster, remember, remembered
from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.targets import BackupTarget
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import NotFound, SlipwayError
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import printable
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import POD

PLACE = "slipway.platform/backup-place"
"""Annotation of PostgreSQL's pod with the place of its store. A pod keeps the mount of a folder until it restarts."""
_SERVER = "app.kubernetes.io/name=postgres,app.kubernetes.io/component=database"
_FILE = re.compile(r"[0-9A-F]{24}.*(?<!\.tmp)|[0-9A-F]{8}\.history|\d+_\d+_\d+_\d+_[a-z0-9-]*")
_FOLDER = re.compile(r"archive|points|main|\d+-\d+|[0-9A-F]{16}")


def catch_up(store: Store, targets: Iterable[BackupTarget]) -> list[str]:
    """Copy the segments and points that only the earlier place has. Return warnings."""
    namespace = next((target.namespace for target in targets if target.kind == "postgres"), "")
    memory, client = remembered(store.given), cluster(store.given)
    if not memory.left or client is None:
        return []
    left, warnings = printable(memory.left), []
    pods = client.find(POD, namespace, _SERVER) if namespace else []
    if any(pod["metadata"].get("annotations", {}).get(PLACE) != store.location for pod in pods):
        return [f"PostgreSQL still archives its WAL in {left}: keep that place, and run `site.yml` with all roles"]
    try:
        if namespace and (count := _copy(store, _earlier(store, memory.left))):
            store.progress(f"Fetched {count:,} files of PostgreSQL's WAL from {left}")
    except SlipwayError as error:
        step = f"Copy the missing files of {store.path('postgres')}/archive by hand; `backup.yml -e list=true` shows gaps"
        warnings.append(f"the last WAL in {left} was not fetched: {error.message}. {step}")
    remember(client, store.given, replace(memory, left=""))
    return warnings


def _earlier(store: Store, location: str) -> ObjectStorage:
    """The inventory no longer has the settings of that place. Today's credentials go only to today's server."""
    now, url = store.given.settings.store, urlsplit(location)
    where: Folder | Bucket = Folder(Path(location))
    if url.scheme == "s3":
        region = now.region if isinstance(now, Bucket) else store.given.aws.get("region", "us-east-1")
        where = Bucket(url.netloc, region, url.path.strip("/"))
    elif url.scheme:
        if not (isinstance(now, Bucket) and now.endpoint and location.startswith(f"{now.endpoint}/")):
            raise NotFound("the inventory has no credentials for its server any more")
        name, _, prefix = location.removeprefix(f"{now.endpoint}/").partition("/")
        where = replace(now, name=name, prefix=prefix)
    return object_storage.of(replace(store.given, settings=replace(store.given.settings, store=where)), store.progress)


def _copy(store: Store, earlier: ObjectStorage) -> int:
    """A place that is gone was moved as a whole, and the server has followed it."""
    root, count = store.path("postgres"), 0
    for name in _lacking(earlier, store.place, root):
        if (content := earlier.read(name)) is not None:
            store.place.write(name, content)
            count += 1
    if count and isinstance(store.place, object_storage.InFolder):
        folder.share(store.place, root, again=True)
    return count


def _lacking(earlier: ObjectStorage, place: ObjectStorage, path: str) -> Iterator[str]:
    present = set(place.names(path))
    for name in earlier.names(path):
        if _FOLDER.fullmatch(name):
            yield from _lacking(earlier, place, f"{path}/{name}")
        elif _FILE.fullmatch(name) and name not in present:
            yield f"{path}/{name}"

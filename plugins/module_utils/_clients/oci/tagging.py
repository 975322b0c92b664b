# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Set a tag, or add to the manifest behind it, and wait until the registry shows the change.

No registry has compare-and-swap, so only reading a tag again tells whether another client changed it at the same time.
"""

from __future__ import annotations

import threading
from collections.abc import Callable
from contextlib import suppress
from dataclasses import dataclass, field
from weakref import WeakKeyDictionary

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Conflict, SlipwayError
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci import refusals, turns
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.client import LAG
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.layout import Descriptor
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.reference import Digest
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.registry import Manifest, Registry

_TRIES = 5
_ONE_PAGE = 1000


@dataclass
class _Shared:
    """A tag that threads add to. ``written``: our last manifest. ``replaced``: the digests that the tag had before our writes; "" for none."""

    lock: threading.Lock = field(default_factory=threading.Lock)
    written: Manifest | None = None
    replaced: set[str] = field(default_factory=set)


_lock = threading.Lock()
_shared: WeakKeyDictionary[Registry, dict[tuple[str, str], _Shared]] = WeakKeyDictionary()


def put(registry: Registry, repository: str, tag: str, body: bytes, media_type: str) -> None:
    """Set a tag, and wait until the next task can find it."""
    registry.put_manifest(repository, tag, body, media_type)
    confirm(registry, repository, tag, Digest.of(body))
    wait_until_listed(registry, repository, tag)


def confirm(registry: Registry, repository: str, tag: str, digest: Digest, before: str | None = None) -> None:
    """Wait until a tag that was just set shows its digest, or raise ``Conflict``. ``before``: its earlier digest if that is known, or "" for none."""

    def is_late(now: str) -> bool:
        return now != str(digest) and (before is None or now in ("", before))

    def look() -> str:
        return _digest(registry.find(repository, tag))

    first = look()
    now = registry.wait_for(look, lambda now: not is_late(now)) if is_late(first) else first
    name = f"{registry.host}/{repository}:{tag}"
    if is_late(now):
        message = f"{name} was set to {digest}, but is still {now or 'missing'} after {LAG:.0f} s: the registry or a cache before it is late"
        raise Conflict(f"{message}{', or another client sets it too' if now else ''}; run again", host=registry.host, reason=refusals.TAG_CONFLICT)
    if now != str(digest):
        message = f"{name} is {now} right after it was set to {digest}: another client changes this tag too; find it, then run again"
        raise Conflict(message, host=registry.host, reason=refusals.TAG_CONFLICT)
    if is_late(first):  # this registry is late, and the next task reads by digest
        registry.wait_for(lambda: registry.holds(repository, digest))


def wait_until_listed(registry: Registry, repository: str, tag: str) -> None:
    """Wait until the list of tags has a new one. It is no error if it never does: some registries list nothing, or only a part."""

    def is_listed() -> bool:
        with suppress(SlipwayError):
            return tag in registry.tags(repository, _ONE_PAGE)
        return True

    registry.wait_for(is_listed)


def amend(registry: Registry, repository: str, tag: str, added: Callable[[Manifest | None], bytes | None], media_type: str, absent: bool = False) -> None:
    """Add to the manifest behind a tag. Repeat that if another client wrote in between.

    ``added`` returns a manifest with the addition, or None if it has it already. ``absent``: the tag is known not to exist, which saves a request.
    """
    with _lock:
        shared = _shared.setdefault(registry, {}).setdefault((repository, tag), _Shared())
    with shared.lock, turns.taken(f"{registry.host}/{repository}:{tag}"):
        shown = None if absent and shared.written is None else registry.find(repository, tag)
        unseen = 0
        for attempt in range(_TRIES + 1):
            body = added(shown)
            if body is None:
                return
            if attempt == _TRIES or unseen == 2:
                break
            if shared.written and _digest(shown) in shared.replaced:
                body = added(shared.written) or shared.written.body  # a late replica answered: building on that would drop our earlier additions
            registry.put_manifest(repository, tag, body, media_type)
            shared.replaced = (shared.replaced | {_digest(shown), _digest(shared.written)}) - {str(Digest.of(body))}
            shared.written = Manifest(Descriptor(media_type, Digest.of(body), len(body)), body)
            shown = registry.wait_for(lambda: registry.find(repository, tag), lambda found: _digest(found) not in shared.replaced)
            unseen += _digest(shown) in shared.replaced
    late = f"the registry does not show it after {LAG:.0f} s, or " if unseen else ""
    raise Conflict(f"{registry.host}/{repository}:{tag} lacks the entry that was added: {late}other clients keep changing it; run again", host=registry.host)


def _digest(manifest: Manifest | None) -> str:
    return str(manifest.digest) if manifest else ""

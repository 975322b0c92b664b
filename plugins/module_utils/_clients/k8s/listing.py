# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read long lists page by page, without keeping their objects in memory.

https://kubernetes.io/docs/reference/using-api/api-concepts/#retrieving-large-results-sets-in-chunks
"""

from __future__ import annotations

from collections.abc import Iterator

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Conflict, Unreachable
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.client import Client
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import Kind, Object

_GONE = 410
_ATTEMPTS = 4


def each(client: Client, kind: Kind, namespace: str | None = None, *, labels: str = "", fields: str = "", limit: int = 250) -> Iterator[Object]:
    """Yield each object of a kind once, from one namespace or from all. Only a number is kept for each object.

    After some minutes a server forgets the position in a list (410). The list is then read again from its beginning, and known objects are skipped.
    Raise ``Unreachable`` if that happens again and again.
    """
    query = {key: value for key, value in (("labelSelector", labels), ("fieldSelector", fields)) if value} | {"limit": str(limit)}
    seen: set[int] = set()
    for _ in range(_ATTEMPTS):
        try:
            for item in _from_the_beginning(client, kind, namespace, query):
                metadata = item["metadata"]
                key = hash((metadata.get("namespace"), metadata.get("name"), metadata.get("uid")))
                if key not in seen:
                    seen.add(key)
                    yield item
            return
        except Conflict as error:
            if error.facts.get("status") != _GONE:
                raise
    raise Unreachable(
        f"list of {kind.plural} at {client.host}: it could not be read completely in {_ATTEMPTS} attempts; request larger pages", host=client.host
    )


def _from_the_beginning(client: Client, kind: Kind, namespace: str | None, query: dict[str, str]) -> Iterator[Object]:
    token = ""
    while True:
        asked = query | {"continue": token} if token else query
        page = client.request("GET", kind.path(namespace), query=asked, what=f"list of {kind.plural}")
        token = page["metadata"].get("continue", "")
        items = page.pop("items") or []
        items.reverse()
        while items:  # free the memory of each object before the next page is requested
            yield items.pop()
        if not token:
            return

# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Manifests, tags and referrers of a registry (OCI distribution specification 1.1). Blobs are in ``blobs``, HTTP requests in ``client``.

Digests are always computed from the content, never taken from a header.
"""

from __future__ import annotations

import os
import re
import time
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass
from functools import cached_property, partial
from pathlib import Path
from typing import Any
from urllib.parse import urlencode

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Conflict, Denied, NotFound, SlipwayError, Unreachable
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import MANIFEST, read_json
from ansible_collections.slipway.platform.plugins.module_utils._clients.http import reasons, urls
from ansible_collections.slipway.platform.plugins.module_utils._clients.http.messages import Response
from ansible_collections.slipway.platform.plugins.module_utils._clients.http.transport import Pool
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci import ecr, names, refusals, tls
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.blobs import Blobs
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.credentials import Keychain
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.layout import Descriptor
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.reference import Digest

_READABLE = (*names.MANIFEST_TYPES, *names.SCHEMA_1)
_NO_API = (303, 400, 404, 405, 406, 501)  # responses of registries without the referrers API
_UNCLEAR = (401, 403, 406, 412)  # some registries answer these for an absent tag, others for a tag that they refuse to return
LACKING = (400, 404, 422)  # responses to a manifest whose blobs, children or subject the registry does not see
_PAGE = 1000  # tags to request per page
_PAGE_MULTIPLE = 50  # registries with smaller pages use a multiple of this
_MOST_TO_SEARCH = 20_000
_ABSENT_TAG = "slipway-asks-for-a-tag-that-nobody-has"


@dataclass(frozen=True)
class Manifest:
    """A manifest or index with the exact bytes that the registry stores."""

    descriptor: Descriptor
    body: bytes

    @property
    def digest(self) -> Digest:
        return self.descriptor.digest

    @property
    def json(self) -> dict[str, Any]:
        value: dict[str, Any] = read_json(self.body, f"manifest {self.digest}", MANIFEST)
        return value

    @property
    def annotations(self) -> Mapping[str, str]:
        return self.json.get("annotations") or {}


class Registry(Blobs):
    """A registry. Threads may share it, including its connections, tokens and pauses."""

    referrers_api: bool | None = None  # unknown until the first request

    @classmethod
    def connect(
        cls,
        host: str,
        ca_file: Path | None = None,
        auth_file: Path | None = None,
        keychain: Keychain | None = None,
        sleep: Callable[[float], None] = time.sleep,
        aws_profile: str = "",
        identity: tls.Identity | None = None,
    ) -> Registry:
        """Connect to a registry with the given certificates and credentials, and those in ``certs.d``. For Amazon ECR, AWS provides missing credentials."""
        known = Keychain.from_file(auth_file) if auth_file else keychain or Keychain({})
        certificates = tls.find(host, tls.default_folders(os.environ, Path.home()), ca_file, identity)
        return cls(host, Pool(certificates.context), ecr.keychain_of(known, host, aws_profile), sleep=sleep, certificates=certificates)

    @cached_property
    def absent(self) -> set[str]:
        """The repositories that did not exist when a manifest was read."""
        return set()

    def absence(self, repository: str) -> str:
        """Return a warning for check mode if the repository was found missing, or "". Only a push would tell whether the registry creates it."""
        if repository not in self.absent:
            return ""
        return f"the repository {self.host}/{repository} does not exist: create it first, unless the registry does so on a push (by default, ECR does not)"

    def may_be_absent(self, repository: str, error: SlipwayError) -> bool:
        """Tell whether a refused read may mean a missing repository. Quay answers 401 to a valid token until the repository exists."""
        return error.facts.get("status") == 401 and "codes" in error.facts and self._authorizer.has_token(repository)

    def __enter__(self) -> Registry:
        return self

    def __exit__(self, *_: object) -> None:
        self._transport.close()

    def ping(self) -> None:
        """Verify that the registry responds and accepts the credentials."""
        self._call(self._request("GET", self._base), (), "", "reach the registry")

    def exists(self, repository: str, target: str) -> bool:
        """Tell whether a manifest exists, by tag or digest, without reading it."""
        try:
            return self._call_manifest("HEAD", repository, target, f"look for {repository} at {target}", allow=(404,)).status != 404
        except NotFound:
            return False

    def holds(self, repository: str, digest: Digest) -> bool:
        """Tell whether a manifest is known to exist, so that it need not be stored. Some registries answer 401 or 403 for a missing manifest."""
        try:
            return self._call_manifest("HEAD", repository, str(digest), f"look for {repository} at {digest}", allow=(401, 403, 404)).status < 300
        except Denied:
            return False

    def manifest(self, repository: str, target: str, media_type: str = "") -> Manifest:
        """Read a manifest by tag or digest. Raise ``NotFound`` if it does not exist, and ``Conflict`` if the content does not match the digest.

        ``media_type``: its type in an index, if known. Some registries return a manifest only to clients that accept its type.
        """
        response = self._call_manifest("GET", repository, target, f"read {repository} at {target}", media_type)
        if response.body.lstrip().startswith(b"<"):
            raise self._no_json(response, repository)
        digest = Digest.parse(target) if ":" in target else Digest.of(response.body)
        if not digest.matches(response.body):
            message = f"{self.host} returned content for {repository}@{digest} that does not match the digest; it was discarded"
            raise Conflict(message, host=self.host, reason=refusals.DIGEST_MISMATCH)
        media_type = response.header("content-type").partition(";")[0].strip()
        return Manifest(Descriptor(media_type, digest, len(response.body)), response.body)

    def find(self, repository: str, target: str) -> Manifest | None:
        """Read a manifest. Return None if it does not exist."""
        try:
            return self.manifest(repository, target)
        except NotFound:
            return None

    def put_manifest(self, repository: str, target: str, body: bytes, media_type: str, complete: bool = True) -> Response:
        """Store the exact bytes of a manifest under a tag or its digest. Wait for its parts if the registry does not see them yet.

        ``complete``: False if parts may really be missing, so that waiting is of no use.
        """

        def is_early(error: SlipwayError) -> bool:
            if not complete or isinstance(error, Conflict) or error.facts.get("status") not in LACKING:
                return False
            named = error.facts.get("missing") or [str(Digest.of(body)), *refusals.DIGEST.findall(body.decode(errors="replace"))]
            return any(self.just_wrote(repository, digest) for digest in named)

        request = self._request("PUT", f"{self._base}{repository}/manifests/{target}", {"Content-Type": media_type}, body)
        response = self._patiently(partial(self._call, request, ("pull", "push"), repository, f"store {repository} at {target}"), is_early)
        self._written[repository, target if ":" in target else str(Digest.of(body))] = self._clock()
        return response

    def tags(self, repository: str, most: int | None = None) -> list[str]:
        """List all tags of a repository. Raise ``NotFound`` if it does not exist, and ``Conflict`` if it has more than ``most`` tags.

        A pull-through cache lists only tags that were pulled through it. A tag that is missing in the list may still be available.
        """
        first = url = f"{self._base}{repository}/tags/list?n={_PAGE}"
        found: dict[str, None] = {}
        asked: set[str] = set()
        absent: tuple[int, ...] = ()
        empty = False
        while url and url not in asked:
            asked.add(url)
            response = self._call(self._request("GET", url), ("pull",), repository, f"list the tags of {repository}", allow=absent)
            page = [str(tag) for tag in self._json(response, repository).get("tags") or []] if response.status == 200 else []
            if (page or empty) and found.keys() >= set(page):
                break  # the registry returns the same page again
            empty = not page
            found |= dict.fromkeys(page)
            url, absent = _next_page(response), ()
            if not url and page and len(page) % _PAGE_MULTIPLE == 0:
                # The page looks full. Some registries and proxies do not announce the next page, and some do not support pages.
                # ECR announces its pages, and answers 405 to any `last` but its own tokens.
                url, absent = f"{first}&{urlencode({'last': page[-1]})}", (400, 404, 405)
            if url and most is not None and len(found) >= most:
                raise Conflict(f"{self.host}/{repository} has more than {most} tags", host=self.host)
        return list(found)

    def referrers_pages(self, repository: str, digest: Digest) -> list[Response] | None:
        """Return all pages of the referrers API, or None if the registry does not support it."""
        url = f"{self._base}{repository}/referrers/{digest}"
        pages: dict[str, Response] = {}
        while url and url not in pages:
            request = self._request("GET", url, {"Accept": names.INDEX})
            what = f"list the referrers of {repository}@{digest}"
            response = self._call(request, ("pull",), repository, what, allow=() if pages else _NO_API)
            if response.status != 200:
                if response.status != 400:
                    # A registry with the API answers 200 even without referrers.
                    self.referrers_api = False
                return None
            if response.body in {page.body for page in pages.values()}:
                break  # the registry returns the same page again
            pages[url] = response
            url = _next_page(response)
        return list(pages.values())

    def _call_manifest(self, method: str, repository: str, target: str, what: str, media_type: str = "", allow: Sequence[int] = ()) -> Response:
        accepted = ", ".join(dict.fromkeys([*_READABLE, *([media_type] if media_type else [])]))
        request = self._request(method, f"{self._base}{repository}/manifests/{target}", {"Accept": accepted})
        try:
            return self._call(request, ("pull",), repository, what, allow=allow)
        except SlipwayError as error:
            if error.facts.get("no_repository"):
                self.absent.add(repository)
            # The refusal is unambiguous if it comes from the token server (without codes) or from a policy.
            is_clear = "codes" not in error.facts or error.facts.get("reason") == refusals.POLICY_REFUSED
            if is_clear or not self._means_absent(repository, target, error.facts["status"]):
                raise
            message = f"could not {what}: {self.host} answers absent tags with status {error.facts['status']}, and does not list {target}"
            raise NotFound(message, **error.facts) from error

    def _means_absent(self, repository: str, tag: str, status: int) -> bool:
        """Tell whether the registry uses this status for absent tags, and this tag is absent.

        Proof: the same status for a tag that nobody has, and a readable list of tags without the requested one.
        """
        if status not in _UNCLEAR or ":" in tag:
            return False
        try:
            nobody = self._request("HEAD", f"{self._base}{repository}/manifests/{_ABSENT_TAG}", {"Accept": names.MANIFEST})
            answer = self._call(nobody, ("pull",), repository, "find out how absent tags are refused", allow=(404, *_UNCLEAR))
            return answer.status == status and tag not in self.tags(repository, _MOST_TO_SEARCH)
        except SlipwayError:
            return False

    def _json(self, response: Response, repository: str) -> dict[str, Any]:
        try:
            value = read_json(response.body, repository, MANIFEST)
        except ValueError:
            value = None
        if not isinstance(value, dict):
            raise self._no_json(response, repository)
        return value

    def _no_json(self, response: Response, repository: str) -> Unreachable:
        """Create the error for a page with status 200, such as that of a login."""
        said = reasons.given(response, self._authorizer.secrets)
        return Unreachable(f"{self.host} returned something other than JSON for {repository}{said and ': '}{said}; is it a registry?", host=self.host)


def _next_page(response: Response) -> str:
    """Return the URL of the next page (RFC 8288, rel="next"), or ""."""
    links = re.findall(r"<([^>]*)>([^<]*)", ", ".join(response.headers.get("link", ())))
    following = next((address for address, parameters in links if re.search(r'rel="?next\b', parameters)), "")
    return urls.join(response.url, following) if following else ""

# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The registry behind the simulated ECR: any that follows the OCI distribution specification, and takes a password or nothing."""

from __future__ import annotations

import contextlib
import hashlib
import http.client
import json
import re
import ssl
from collections.abc import Mapping
from dataclasses import dataclass
from pathlib import Path
from urllib.parse import urlsplit

from simulator.world.errors import WorldError

INDEX, DOCKER_LIST = "application/vnd.oci.image.index.v1+json", "application/vnd.docker.distribution.manifest.list.v2+json"
# A registry answers 404 to a manifest whose type is not accepted, as if it were not there.
_ACCEPTED = (INDEX, DOCKER_LIST, "application/vnd.oci.image.manifest.v1+json", "application/vnd.docker.distribution.manifest.v2+json")
_SECONDS = 30.0
_STREAM_SECONDS = 600.0


@dataclass(frozen=True)
class Manifest:
    digest: str
    media_type: str
    body: bytes


@dataclass(frozen=True)
class Upstream:
    """A client of the registry. ``url``: http(s)://host:port. ``auth_file``: like Docker's config.json; read at each use, as it may appear later.

    Methods that send a request raise WorldError if the registry refuses or does not answer.
    """

    url: str
    ca_file: Path | None = None
    auth_file: Path | None = None

    @property
    def netloc(self) -> str:
        return urlsplit(self.url).netloc

    def headers(self) -> dict[str, str]:
        """Return the credentials as a header; none if there are none."""
        if self.auth_file is None or not self.auth_file.is_file():
            return {}
        try:
            known = json.loads(self.auth_file.read_text())["auths"].get(self.netloc) or {}
        except (OSError, ValueError, KeyError, TypeError, AttributeError) as error:
            raise WorldError(f"{self.auth_file} has no credentials in the format of Docker's config.json: {type(error).__name__}") from None
        return {"Authorization": f"Basic {known['auth']}"} if known.get("auth") else {}

    def connection(self, seconds: float = _STREAM_SECONDS) -> http.client.HTTPConnection:
        """Open a connection for a single request."""
        if urlsplit(self.url).scheme == "http":
            return http.client.HTTPConnection(self.netloc, timeout=seconds)
        return http.client.HTTPSConnection(self.netloc, timeout=seconds, context=ssl.create_default_context(cafile=self.ca_file))

    def manifest(self, repository: str, target: str) -> Manifest | None:
        """Read a manifest by tag or digest; None if it does not exist."""
        status, headers, body = self._ask("GET", f"/v2/{repository}/manifests/{target}", {"Accept": ", ".join(_ACCEPTED)})
        if status == 404:
            return None
        return Manifest(target if ":" in target else digest_of(body), headers.get("Content-Type", "").partition(";")[0], body)

    def put_manifest(self, repository: str, target: str, body: bytes, media_type: str) -> None:
        status, _, _ = self._ask("PUT", f"/v2/{repository}/manifests/{target}", {"Content-Type": media_type}, body)
        if status == 404:
            raise WorldError(f"{self.url} rejected the manifest for {repository}")

    def delete_manifest(self, repository: str, digest: str) -> None:
        """Delete a manifest if the registry allows deletion."""
        with contextlib.suppress(WorldError):
            self._ask("DELETE", f"/v2/{repository}/manifests/{digest}")

    def tags(self, repository: str) -> list[str]:
        """List the tags; a repository that does not exist has none."""
        found: list[str] = []
        path = f"/v2/{repository}/tags/list"
        while path:
            status, headers, body = self._ask("GET", path)
            if status == 404:
                break
            try:
                found += json.loads(body)["tags"] or []
            except (ValueError, KeyError, TypeError):
                raise WorldError(f"{self.url}{path} did not return a list of tags; is it a registry?") from None
            following = re.search(r'<([^>]+)>[^<]*rel="?next', headers.get("Link", ""))  # RFC 8288
            path = urlsplit(following[1])._replace(scheme="", netloc="").geturl() if following else ""
        return found

    def _ask(self, method: str, path: str, headers: Mapping[str, str] | None = None, body: bytes | None = None) -> tuple[int, http.client.HTTPMessage, bytes]:
        """Return status (of success, or 404), headers and body."""
        connection = self.connection(_SECONDS)
        try:
            connection.request(method, path, body, {**self.headers(), **(headers or {})})
            answer = connection.getresponse()
            content = answer.read()
        except (OSError, http.client.HTTPException) as error:
            raise WorldError(f"{method} {self.url}{path}: no answer ({error or type(error).__name__})") from None
        finally:
            connection.close()
        if answer.status >= 300 and answer.status != 404:
            raise WorldError(f"{method} {self.url}{path}: {answer.status} {content.decode(errors='replace')[:200]}")
        return answer.status, answer.headers, content


def digest_of(content: bytes) -> str:
    return f"sha256:{hashlib.sha256(content).hexdigest()}"

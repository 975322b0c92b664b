# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""ECR's registry: the API of OCI registries in front of a real one, with ECR's rules and ECR's refusals.

The errors follow users' quotes of ECR: "no basic auth credentials" is 401 with a challenge, an expired token is 403 DENIED, an unknown repository is
NAME_UNKNOWN, and a tag that can't be overwritten is TAG_INVALID. A push never creates a repository.
"""

from __future__ import annotations

import json
import re
import ssl
from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from dataclasses import dataclass, field
from http.server import BaseHTTPRequestHandler
from typing import Any
from urllib.parse import parse_qs, urlsplit

from simulator.corrections.ecr import Token
from simulator.world import ecr_access
from simulator.world.errors import WorldError
from simulator.world.forward import body_of, forwarded
from simulator.world.hosts import Registry, registry_of
from simulator.world.images import Images
from simulator.world.repositories import Entry, Repositories, Repository
from simulator.world.threads import Server
from simulator.world.upstream import INDEX, digest_of

_TARGET = re.compile(r"/v2/(?P<name>.+?)/(?P<kind>manifests|blobs|tags|referrers)/(?P<rest>.*)")
_READ = ("GET", "HEAD")
REFERRERS = 100
"""Of an image. ECR's quotas do not list it; github.com/onyx-dot-app/onyx/pull/13996 quotes the error."""
_FULL = f"The subject of your artifact has the maximum number of artifacts ({REFERRERS}) referring to it."


@dataclass(frozen=True)
class Front:
    """The configuration of a registry endpoint. ``anonymous``: for nodes, which pull by right of their role; they need no token and may only read.

    ``others``: substitutes for images of other registries, as "host/name" -> "repository@digest", whatever tag is requested.
    """

    repositories: Repositories
    images: Images
    anonymous: bool = False
    others: Mapping[str, str] = field(default_factory=dict)


@contextmanager
def serving(front: Front, address: str = "127.0.0.1", port: int = 0, context: ssl.SSLContext | None = None) -> Iterator[int]:
    """Serve and yield the port. ``context``: for TLS; omit it if a proxy in front ends TLS."""
    with Server.running((address, port), type("Handler", (_Handler,), {"front": front}), context) as number:
        yield number


class _Handler(BaseHTTPRequestHandler):
    front: Front
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True
    timeout = 600
    _unread = False
    _token: Token | None = None

    def log_message(self, format: str, *args: Any) -> None:
        pass

    def _serve(self) -> None:
        self._unread = self.headers.get("Content-Length", "0") != "0" or "Transfer-Encoding" in self.headers
        registry = self._registry()
        if registry is None and not self.front.anonymous:
            self._error(404, "NAME_INVALID", f"Could not resolve registry id from host {self.headers.get('Host', '')}")
        elif self._let_in(registry):
            path = urlsplit(self.path).path
            match = _TARGET.fullmatch(path)
            if path.rstrip("/") == "/v2":
                self._answer(200, b"{}")
            elif path == "/v2/_catalog" and registry and self.command == "GET":
                self._answer(200, json.dumps({"repositories": self.front.repositories.names(registry)}).encode())
            elif match is None:
                self._error(404, "UNSUPPORTED", "There is no such resource")
            elif self._other(match["name"]):
                repository, _, digest = self._other(match["name"]).partition("@")
                self._pass(f"/v2/{repository}/{match['kind']}/{match['rest'] if ':' in match['rest'] else digest}")
            else:
                self._in_repository(registry, match)

    do_GET = do_HEAD = do_POST = do_PUT = do_PATCH = do_DELETE = _serve  # noqa: N815  names of the standard library

    def _registry(self) -> Registry | None:
        """Return the requested registry. containerd names it in the query when it calls a mirror."""
        named = self._mirrored() if self.front.anonymous else self.headers.get("Host", "")
        return registry_of(named.partition(":")[0])

    def _mirrored(self) -> str:
        return parse_qs(urlsplit(self.path).query).get("ns", [""])[0]

    def _other(self, name: str) -> str:
        return self.front.others.get(f"{self._mirrored()}/{name}", "")

    def _let_in(self, registry: Registry | None) -> bool:
        if self.front.anonymous:
            if self.command not in _READ:
                self._error(405, "UNSUPPORTED", "Nodes only pull")
            return self.command in _READ
        entry, self._token = self.front.repositories.entry(registry.region if registry else "", self.headers.get("Authorization", ""))
        if entry is Entry.EXPIRED:
            self._error(403, "DENIED", "Your authorization token has expired. Reauthenticate and try again.")
        elif entry is Entry.NONE:
            realm = f'Basic realm="https://{self.headers.get("Host", "")}/",service="ecr.amazonaws.com"'
            self._answer(401, b"Not Authorized\n", {"Www-Authenticate": realm, "Content-Type": "text/plain; charset=utf-8"})
        return entry is Entry.GOOD

    def _in_repository(self, registry: Registry | None, match: re.Match[str]) -> None:
        name, kind, rest = match["name"], match["kind"], match["rest"]
        repository = self.front.repositories.find(registry, name)
        if repository is None:
            account = registry.account if registry else "*"
            self._error(404, "NAME_UNKNOWN", f"The repository with name '{name}' does not exist in the registry with id '{account}'")
            return
        needed = ecr_access.actions(self.command, kind, rest)
        refusal = (self.front.repositories.refusal(repository, needed) or ecr_access.refusal(repository, self._token, needed)) if self._token else ""
        if refusal:
            self._error(403, "DENIED", refusal)
            return
        try:
            if kind == "manifests":
                self._manifest(repository, rest)
            elif kind == "referrers":
                self._referrers(name, rest)
            elif kind == "tags":
                self._tags(name)
            elif self.command == "DELETE" and not rest.startswith("uploads/"):
                self._error(405, "UNSUPPORTED", "The operation is unsupported.")
            else:
                self._pass(self._blob_target())
        except (WorldError, OSError) as error:
            self._error(503, "UNAVAILABLE", f"The registry behind the simulated ECR: {error}")

    def _tags(self, name: str) -> None:
        """ECR takes ``last`` for a token of its own: see the notes on ECR in github.com/lajstrom/lajstrom."""
        if "last" in parse_qs(urlsplit(self.path).query):
            self._error(405, "UNSUPPORTED", "Invalid next token provided")
            return
        tags = sorted(tag for image in self.front.images.all(name) for tag in image.tags)
        self._answer(200, json.dumps({"name": name, "tags": tags}).encode())

    def _manifest(self, repository: Repository, target: str) -> None:
        images = self.front.images
        if self.command == "PUT":
            self._put(repository, target)
        elif self.command not in _READ:
            self._error(405, "UNSUPPORTED", "The operation is unsupported.")
        elif images.deleted(repository.name, target):
            self._error(404, "MANIFEST_UNKNOWN", "Requested image not found")
        else:
            self._pass(self.path)

    def _put(self, repository: Repository, target: str) -> None:
        body = b"".join(body_of(self) or ())
        self._unread = False
        images = self.front.images
        with images.pushing:
            if ":" not in target and repository.immutable(target) and images.holds(repository.name, target):
                self._error(400, "TAG_INVALID", overwritten(repository.name, target))
                return
            subject = _subject(body)
            stored = images.all(repository.name) if subject else ()
            if len({image.digest for image in stored if image.subject == subject} - {digest_of(body)}) >= REFERRERS:
                self._error(403, "DENIED", _FULL)
                return
            if forwarded(self, images.upstream, self.path, body, {"OCI-Subject": subject} if subject else {}) == 201:
                images.noted(repository.name, target, target if ":" in target else digest_of(body))

    def _referrers(self, repository: str, digest: str) -> None:
        """List referrers (OCI distribution specification 1.1, "Listing Referrers"). ECR supports this, even if the backing registry does not."""
        wanted = parse_qs(urlsplit(self.path).query).get("artifactType")
        found = [image for image in self.front.images.all(repository) if image.subject == digest and (not wanted or image.artifact_type in wanted)]
        listed = [
            {"mediaType": image.media_type, "digest": image.digest, "size": len(image.body), "artifactType": image.artifact_type}
            | ({"annotations": image.json["annotations"]} if image.json.get("annotations") else {})
            for image in found
        ]
        filtered = {"OCI-Filters-Applied": "artifactType"} if wanted else {}
        body = json.dumps({"schemaVersion": 2, "mediaType": INDEX, "manifests": listed}).encode()
        self._answer(200, body, {"Content-Type": INDEX, **filtered})

    def _blob_target(self) -> str:
        """Start an upload instead of mounting a blob from another repository: blob mounting is a registry option, and it is not enabled."""
        path, _, query = self.path.partition("?")
        return path if self.command == "POST" and "mount=" in query else self.path

    def _pass(self, target: str) -> None:
        self._unread = False
        forwarded(self, self.front.images.upstream, target)

    def _error(self, status: int, code: str, message: str) -> None:
        self._answer(status, json.dumps({"errors": [{"code": code, "message": message}]}).encode())

    def _answer(self, status: int, body: bytes, headers: Mapping[str, str] | None = None) -> None:
        self.close_connection = self.close_connection or self._unread  # an unread body would be parsed as the next request
        given = {"Content-Type": "application/json; charset=utf-8", "Docker-Distribution-Api-Version": "registry/2.0", **(headers or {})}
        self.send_response(status)
        for name, value in {**given, "Content-Length": str(len(body)), **({"Connection": "close"} if self.close_connection else {})}.items():
            self.send_header(name, value)
        self.end_headers()
        if self.command != "HEAD":
            self.wfile.write(body)


def overwritten(repository: str, tag: str) -> str:
    """Return ECR's message for an immutable tag. ECR's own API uses it in ImageTagAlreadyExistsException."""
    return f"The image tag '{tag}' already exists in the '{repository}' repository and cannot be overwritten because the tag is immutable."


def _subject(manifest: bytes) -> str:
    try:
        return str(json.loads(manifest)["subject"]["digest"])
    except (ValueError, KeyError, TypeError):
        return ""

# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which servers get a registry's credentials, wherever its answers lead."""

from __future__ import annotations

import io
from collections.abc import Callable, Iterator, Mapping

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Denied, InvalidInput, SlipwayError
from ansible_collections.slipway.platform.plugins.module_utils._clients.http.messages import Body, Request, Response, Sink
from ansible_collections.slipway.platform.plugins.module_utils._clients.http.urls import Origin, origin
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.credentials import Credential, Keychain
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.layout import Descriptor
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.reference import Digest
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.registry import Registry

SECRET = "planted-secret-value"
DATA = b"layer"
DIGEST = Digest.of(DATA)
BASIC = 'Basic realm="r"'
Answer = tuple[int, Mapping[str, str], bytes]


class Internet:
    """Every server there is: ``answers`` by the beginning of the URL, and a log of who was sent what."""

    def __init__(self, answers: Mapping[str, Callable[[Request], Answer]]) -> None:
        self.answers, self.log = answers, []  # type: ignore[var-annotated]

    def open(self, request: Request) -> Received:
        self.log.append(request)
        status, headers, body = next(answer for url, answer in self.answers.items() if request.url.startswith(url))(request)
        return Received(Response(status, {name.lower(): (value,) for name, value in headers.items()}, b"", request.url), body)

    def send(self, request: Request, sink: Sink | None = None) -> Response:
        return self.open(request).receive(sink)

    def close(self) -> None:
        pass

    @property
    def trusted(self) -> set[Origin]:
        """Servers that were sent any credential."""
        return {origin(request.url) for request in self.log if "Authorization" in request.headers or SECRET.encode() in (request.body or b"")}


class Received:
    def __init__(self, head: Response, body: bytes) -> None:
        self.head, self._body = head, body

    def chunks(self) -> Iterator[bytes]:
        yield self._body

    def receive(self, sink: Sink | None = None) -> Response:
        if sink is not None and self.head.status == 200:
            sink.write(self._body)
        return Response(self.head.status, self.head.headers, self._body, self.head.url)

    def close(self) -> None:
        pass


def locked(answer: Answer, challenge: str = BASIC) -> Callable[[Request], Answer]:
    """A server that lets in whoever has any credential."""
    return lambda request: answer if "Authorization" in request.headers else (401, {"WWW-Authenticate": challenge}, b"")


def always(*answer: object) -> Callable[[Request], Answer]:
    return lambda _: answer  # type: ignore[return-value]


def registry(internet: Internet, host: str = "r.test", **more: object) -> Registry:
    return Registry(host, internet, Keychain({host: Credential("ada", SECRET)}), sleep=lambda _: None, **more)  # type: ignore[arg-type]


def read(client: Registry) -> bytes:
    sink = io.BytesIO()
    client.read_blob("app", Descriptor("x/y", DIGEST, len(DATA)), sink)
    return sink.getvalue()


@pytest.mark.parametrize(
    ("location", "own"),
    [("https://R.TEST:443/moved", True), ("/moved", True), ("https://r.test:8443/moved", False), ("https://cdn.r.test/moved", False)],
)
def test_a_redirect_takes_the_credential_only_to_the_registry_itself(location: str, own: bool) -> None:
    def answer(request: Request) -> Answer:
        return (200, {}, DATA) if request.url.endswith("/moved") else (307, {"Location": location}, b"")

    internet = Internet({"https://r.test/v2": locked((307, {"Location": location}, b"")), "https://": answer})
    assert read(registry(internet)) == DATA
    assert ("Authorization" in internet.log[-1].headers) == own
    assert internet.trusted == {Origin("https", "r.test", 443)}


@pytest.mark.parametrize(
    "work",
    [
        read,
        lambda client: client.upload_blob("app", DIGEST, DATA),
        lambda client: client.tags("app"),
        lambda client: client.put_manifest("app", "v1", b"{}", "x/y"),
    ],
)
def test_nothing_goes_on_without_tls(work: Callable[[Registry], object]) -> None:
    def answer(request: Request) -> Answer:
        away = request.url.replace("https", "http")
        if "/tags/" in request.url:
            return 200, {"Link": f'<{away}>; rel="next"'}, b'{"tags": ["a"]}'
        return 202 if request.method == "POST" else 308, {"Location": away}, b""

    internet = Internet({"https://r.test": lambda request: locked(answer(request))(request)})
    with pytest.raises(InvalidInput, match="without TLS"):
        work(registry(internet))
    assert internet.trusted == {Origin("https", "r.test", 443)}


def test_storage_without_tls_that_plain_http_names_gets_no_credential() -> None:
    internet = Internet({"https://r.test": locked((307, {"Location": "http://Minio.test:9000/x"}, b"")), "http://Minio.test:9000": always(200, {}, DATA)})
    assert read(registry(internet, plain_http=[Origin("http", "minio.test", 9000)])) == DATA
    assert internet.trusted == {Origin("https", "r.test", 443)}


@pytest.mark.parametrize("challenge", [BASIC, 'Bearer realm="https://token.other.test/",service="s"'])
def test_the_challenge_of_another_server_is_not_answered(challenge: str) -> None:
    internet = Internet(
        {"https://r.test": locked((307, {"Location": "https://other.test/x"}, b"")), "https://other.test": always(401, {"WWW-Authenticate": challenge}, b"")}
    )
    with pytest.raises(Denied, match=r"at other\.test, to which r\.test redirects"):
        read(registry(internet))
    assert internet.trusted == {Origin("https", "r.test", 443)}
    assert not [request for request in internet.log if "token" in request.url]


@pytest.mark.parametrize(
    ("realm", "plain", "asked"),
    [
        ("https://auth.test/token", (), True),
        ("http://auth.test/token", (), False),
        ("http://localhost:5001/token", (), False),
        ("http://localhost:5001/token", (Origin("http", "localhost", 5001),), True),
        ("https://169.254.169.254/token", (), False),
        ("https://ada:x@auth.test/token", (), False),
    ],
)
def test_which_token_servers_are_sent_the_password(realm: str, plain: tuple[Origin, ...], asked: bool) -> None:
    internet = Internet({"https://r.test": locked((200, {}, DATA), f'Bearer realm="{realm}"'), realm: always(200, {}, b'{"token": "t"}')})
    client = registry(internet, plain_http=plain)
    if asked:
        assert read(client) == DATA
    else:
        with pytest.raises(Denied):
            read(client)
    assert internet.trusted == ({Origin("https", "r.test", 443), origin(realm)} if asked else set())


@pytest.mark.parametrize("status", [301, 302, 307, 308])
def test_an_upload_that_is_sent_elsewhere_keeps_method_and_body(status: int) -> None:
    def answer(request: Request) -> Answer:
        if "moved" not in request.url:
            return status, {"Location": request.url.replace("/v2/", "/v2/moved/")}, b""
        return (202, {"Location": "/v2/app/blobs/uploads/1"}, b"") if request.method == "POST" else (201, {}, b"")

    internet = Internet({"https://r.test": answer})
    registry(internet).upload_blob("app", DIGEST, DATA)
    assert [(one.method, b"".join(one.body.chunks()) if isinstance(one.body, Body) else None) for one in internet.log] == [("POST", None)] * 2 + [
        ("PUT", DATA)
    ] * 2


def test_a_refusal_of_any_length_is_a_short_message() -> None:
    body = b'{"errors": [{"code": "DENIED", "message": "' + b"no " * 100_000 + b'"}]}'
    with pytest.raises(Denied, match="DENIED no no") as caught:
        registry(Internet({"https://r.test": always(403, {}, body)})).ping()
    assert len(caught.value.message) < 1000


def test_a_location_that_is_no_url() -> None:
    for status in (202, 307):
        with pytest.raises(InvalidInput, match="which is not a URL"):
            registry(Internet({"https://r.test": always(status, {"Location": "http://[::1"}, b"")})).upload_blob("app", DIGEST, DATA)


@pytest.mark.parametrize("headers", [{}, {"Location": "/else"}])
def test_a_redirect_that_can_not_be_followed_is_an_error(headers: dict[str, str]) -> None:
    with pytest.raises(SlipwayError, match="status 303"):
        registry(Internet({"https://r.test": always(303, headers, b"")})).upload_blob("app", DIGEST, DATA)

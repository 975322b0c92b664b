# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Generated registries that show writes late, limit the size of requests, and refuse in many forms."""

from __future__ import annotations

import base64
import gzip
import html
import json
import random
import threading
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from typing import Any

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import SlipwayError
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci import referrers, tagging
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.access import Access, Registries
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.client import LAG
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.credentials import Credential, Keychain
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.layout import Descriptor
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.reference import Digest, Reference
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion import copies
from ansible_collections.slipway.platform.plugins.module_utils._images.copy.model import Image, Request, Result
from ansible_collections.slipway.platform.plugins.module_utils._images.copy.promote import promote
from ansible_collections.slipway.platform.plugins.module_utils._images.signing import cosign
from ansible_collections.slipway.platform.plugins.module_utils._images.signing.dsse import Trust
from support import images, signing
from support.registry import FakeRegistry, Fault, serve

PASSWORD = "planted <pass>&word/1"


class Time:
    """Time that passes only by sleeping, and the writes that wait for it."""

    def __init__(self) -> None:
        self.now = 0.0
        self.due: list[tuple[float, Callable[[], object]]] = []
        self.lock = threading.RLock()

    def __call__(self) -> float:
        return self.now

    def later(self, seconds: float, work: Callable[[], object]) -> None:
        with self.lock:
            self.due.append((self.now + seconds, work))
            self.sleep(0)

    def sleep(self, seconds: float) -> None:
        with self.lock:
            self.now += seconds
            ready, self.due = [work for at, work in self.due if at <= self.now], [one for one in self.due if one[0] > self.now]
            for work in ready:
                work()


def delay(fake: FakeRegistry, time: Time, blobs: float = 0, manifests: float = 0, tagged: float = 0, lists: float = 0) -> None:
    """Let each kind of write become visible after its own number of seconds."""

    def late(seconds: float, content: dict[Any, Any]) -> Any:
        class Late(dict[Any, Any]):
            def __setitem__(self, key: Any, value: Any) -> None:
                if key not in self and lists:
                    fake.unlisted.add(key[1])
                    time.later(seconds + lists, lambda: fake.unlisted.discard(key[1]))
                time.later(seconds, lambda: dict.__setitem__(self, key, value))

        return Late(content)

    fake.blobs, fake.manifests, fake.tagged = late(blobs, fake.blobs), late(manifests, fake.manifests), late(tagged, fake.tagged)


def generated(chance: random.Random) -> FakeRegistry:
    traits = ("referrers_api", "detail", "name_unknown", "subject_first", "mounts", "listing")
    chosen: dict[str, Any] = {name: chance.random() < 0.6 for name in traits}
    return FakeRegistry(**chosen, largest_body=chance.choice([None, chance.randrange(17_000, 70_000)]))


def lags(chance: random.Random) -> list[float]:
    return [chance.choice([0, chance.uniform(0.1, 6)]) for _ in range(4)]


def run(source: FakeRegistry, destination: FakeRegistry, time: Time | None = None, **more: Any) -> Result:
    time = time or Time()
    image = Image(Reference.parse(f"{source.host}/app:rc"), Reference.parse(f"{destination.host}/prod/app"), ("v1", "stable"))
    keychain = Keychain({destination.host: Credential("ada", PASSWORD)})
    access = Access(keychain=keychain, plain_http=frozenset({source.host, destination.host}), concurrency=1)
    return promote(Request((image,), access, moving_tags=frozenset({"stable"}), **more), time, time.sleep)


@contextmanager
def connected(fake: FakeRegistry, time: Time) -> Iterator[Any]:
    with Registries(Access(keychain=Keychain({fake.host: Credential("ada", PASSWORD)}), plain_http=frozenset({fake.host})), time, time.sleep) as connect:
        yield connect(fake.host)


def seeds(quick: int, slow: int) -> list[Any]:
    return [*range(quick), *(pytest.param(seed, marks=pytest.mark.slow) for seed in range(quick, quick + slow))]


@pytest.fixture
def fake() -> Iterator[FakeRegistry]:
    with serve() as running:
        images.manifest(running, "app", "x", "rc", layers=1)
        yield running


@pytest.fixture
def other() -> Iterator[FakeRegistry]:
    with serve() as running:
        yield running


# --- late writes, small requests


@pytest.mark.parametrize("seed", seeds(16, 48))
def test_a_promotion_is_complete_and_visible_when_it_ends(seed: int) -> None:
    chance, time = random.Random(seed), Time()
    with serve(generated(chance)) as destination, serve() as elsewhere:
        source = chance.choice([destination, elsewhere])
        children = [images.manifest(source, "app", f"p{n}", "rc", layers=2, size=chance.choice([100, 90_000])) for n in range(chance.randint(1, 2))]
        digest = images.index(source, "app", children, "rc") if len(children) > 1 else children[0]
        attached = {subject: images.refer(source, "app", subject) for subject in [digest, *children] if chance.random() < 0.5}
        signature = chance.random() < 0.5 and images.cosign(source, "app", digest)
        if chance.random() < 0.5:
            images.manifest(destination, "prod/app", "old", "stable", layers=1)
        delay(destination, time, *lags(chance))
        (promoted,) = run(source, destination, time).images
        assert promoted.state == "changed", promoted.msg
        assert destination.tagged["prod/app", "v1"] == destination.tagged["prod/app", "stable"] == digest
        assert images.digests_under(destination, "prod/app", digest) == images.digests_under(source, "app", digest)
        if source.listing or digest in attached or source.referrers_api:
            assert all(images.listed(destination, subject) == {one} for subject, one in attached.items())
        assert not signature or destination.tagged["prod/app", f"{digest.replace(':', '-')}.sig"] == signature
        assert run(source, destination, time).requests == 3, "the source and two tags"


@pytest.mark.parametrize("seed", seeds(8, 24))
def test_the_next_task_finds_signatures_attachments_and_records(seed: int) -> None:
    chance, time = random.Random(seed), Time()
    keys, content = [signing.key("a"), signing.key("b")], chance.randbytes(80_000)
    with serve(generated(chance)) as fake:
        subject = Descriptor.from_json(images.described(fake, "app", images.manifest(fake, "app", "x", "rc", layers=1)))
        delay(fake, time, *lags(chance))
        for key in keys:
            with connected(fake, time) as registry:
                cosign.sign(registry, "app", subject, key, cosign.FORMS)
        with connected(fake, time) as registry:
            found = cosign.verify(registry, "app", subject.digest, Trust({key.name: key.public_key for key in keys}))
            assert sorted((one.signer, one.form) for one in found) == [(name, form) for name in "ab" for form in cosign.FORMS]
            sbom = referrers.attach(registry, "app", subject, referrers.Artifact("application/sbom", content, {}))
            assert sbom.digest in [one.digest for one in referrers.referrers(registry, "app", subject.digest)]
            copies.to_registry(registry, "app", "prod", b"line\n")
            ((_, tag),) = copies.newest({"app": registry.tags("app") if fake.listing else [tag for _, tag in fake.tagged]}, "prod")
            assert copies.from_registry(registry, "app", tag, "prod").data == b"line\n"


def test_a_late_replica_drops_no_entry(fake: FakeRegistry) -> None:
    subject = Descriptor.from_json(images.described(fake, "app", fake.tagged["app", "rc"]))
    with connected(fake, Time()) as registry:
        first = referrers.attach(registry, "app", subject, referrers.Artifact("a/b", b"1", {}))
        fake.faults.append(Fault("GET", "/manifests/sha256-", 404))
        second = referrers.attach(registry, "app", subject, referrers.Artifact("a/b", b"2", {}))
    assert images.listed(fake, str(subject.digest), "app") == {str(first.digest), str(second.digest)}


def test_an_upload_that_is_seen_late_is_continued(fake: FakeRegistry, other: FakeRegistry) -> None:
    other.faults.append(Fault("PUT", "/uploads/", 404, body=b'{"errors": [{"code": "BLOB_UPLOAD_UNKNOWN"}]}', times=6))
    assert (run(fake, other).images[0].state, other.uploads) == ("changed", 2)


def test_the_wait_ends_and_blames_no_other_client(fake: FakeRegistry, other: FakeRegistry) -> None:
    delay(other, time := Time(), tagged=1000)
    (promoted,) = run(fake, other, time).images
    assert (promoted.state, time.now) == ("failed", LAG)
    assert "still missing after 15 s" in promoted.msg
    assert "another client" not in promoted.msg


@pytest.mark.parametrize(("method", "limit", "said"), [("", 9000, "client_max_body_size"), ("PATCH", 30_000, "quota is used up")])
def test_parts_do_not_shrink_for_ever(other: FakeRegistry, method: str, limit: int, said: str) -> None:
    other.largest_body = limit
    other.faults.append(Fault(method, "/uploads/", 413, body=b"quota is used up", times=99))
    with connected(other, Time()) as registry, pytest.raises(SlipwayError, match=said):
        registry.upload_blob("app", Digest.of(bytes(100_000)), bytes(100_000))
    assert other.count("PATCH") == 3


def test_the_size_that_fits_is_kept_and_parts_are_resumed(other: FakeRegistry) -> None:
    other.largest_body = 30_000
    with connected(other, Time()) as registry:
        registry.upload_blob("app", Digest.of(bytes(100_000)), bytes(100_000))
        other.requests.clear()
        other.faults.append(Fault("PATCH", "/uploads/", take=1000))
        registry.upload_blob("app", Digest.of(b"x" * 60_000), b"x" * 60_000)
    assert [method for method, _ in other.requests] == ["POST", "PATCH", "GET", "PATCH", "PATCH", "PATCH", "PUT"]


# --- reasons

FORMS: list[Callable[[str], tuple[bytes, dict[str, str]]]] = [
    lambda text: (json.dumps({"errors": [{"code": "DENIED", "message": text}]}).encode(), {}),
    lambda text: (json.dumps({"errors": [{"code": "INVALID", "message": "invalid", "detail": {"message": text}}]}).encode(), {}),
    lambda text: (json.dumps({"errors": [{"status": 400, "message": text}]}).encode(), {}),
    lambda text: (json.dumps({"errors": [text]}).encode(), {}),
    lambda text: (json.dumps({"error": "access_denied", "error_description": text, "token": "planted"}).encode(), {}),
    lambda text: (json.dumps({"fault": {"faultstring": text}}).encode(), {}),
    lambda text: (gzip.compress(json.dumps({"details": text}).encode()), {"Content-Encoding": "gzip"}),
    lambda text: (f"<html><head><style>{'a{b:c}' * 2000}</style><title>No</title></head><body><h1>No</h1><p>{html.escape(text)}</p>".encode(), {}),
    lambda text: (f"<?xml version='1.0'?><Error><Code>No</Code><Message>{html.escape(text)}</Message><Signature>planted</Signature></Error>".encode(), {}),
    lambda text: (f"\ufeff<Error><Message>No</Message><AuthenticationErrorDetail>{html.escape(text)}</AuthenticationErrorDetail></Error>".encode(), {}),
    lambda text: (f"\x1b[2J{text}\n{'and more ' * 5000}".encode(), {}),
    lambda text: (text.encode("utf-16"), {"Content-Type": "text/plain; charset=utf-16"}),
    lambda text: (b"", {"X-Error-Message": text}),
    lambda text: (b"", {"WWW-Authenticate": f'Bearer error="insufficient_scope",error_description="{text}"'}),
]
STEPS = [("GET", "/token"), ("GET", "/manifests/"), ("HEAD", "/blobs/"), ("POST", "/uploads/"), ("PUT", "/uploads/"), ("PUT", "/manifests/")]


@pytest.mark.parametrize("seed", seeds(len(FORMS) * 2, len(FORMS) * 4))
def test_every_refusal_has_the_reason_and_no_credential(seed: int, other: FakeRegistry) -> None:
    chance = random.Random(seed)
    (method, path), basic = chance.choice(STEPS), base64.b64encode(f"ada:{PASSWORD}".encode()).decode()
    echoed = chance.choice([PASSWORD, basic, "https://store.example/x?sig=planted", "https://ada:planted@proxy.example", "eyJhbGc.planted.x"])
    body, headers = FORMS[seed % len(FORMS)](f"the team is over budget, got {echoed} today")
    status = chance.choice([400, 402, 405, 409, 429, 500, 503] + ([] if method == "HEAD" else [401, 403]))
    other.auth, other.users = "bearer", {"ada": PASSWORD}
    with connected(other, Time()) as registry:
        if path != "/token":
            registry.ping()
        other.faults += [Fault(one, path, status, headers, times=99, body=body) for one in {method, method.replace("HEAD", "GET")}]
        with pytest.raises(SlipwayError) as caught:
            write(registry)
    told = caught.value.message
    assert "the team is over budget" in told
    assert told.isprintable()
    assert len(told) < 1000
    assert not [secret for secret in ("planted", basic) if secret in told + str(caught.value.facts)]


def write(registry: Any) -> None:
    registry.has_blob("app", Digest.of(b"{}"))
    registry.upload_blob("app", Digest.of(b"{}"), b"{}")
    tagging.put(registry, "app", "v1", b"{}", images.MANIFEST)


def test_a_login_page_is_no_manifest(fake: FakeRegistry, other: FakeRegistry) -> None:
    other.faults.append(Fault("GET", "/manifests/", 200, body=b"<!doctype html><title>Sign in to the VPN</title>", times=9))
    assert "Sign in to the VPN" in run(fake, other).images[0].msg


@pytest.mark.parametrize(
    ("status", "code", "message"),
    [(404, "NAME_UNKNOWN", "The repository with name 'prod/app' does not exist"), (404, "NOT_FOUND", "project prod not found"), (404, "NAME_UNKNOWN", "")],
)
def test_a_missing_repository_is_named(fake: FakeRegistry, other: FakeRegistry, status: int, code: str, message: str) -> None:
    body = json.dumps({"errors": [{"code": code, "message": message}]}).encode()
    other.faults += [Fault(method, "/prod/", status, body=body, times=99) for method in ("GET", "HEAD", "POST", "PUT")]
    planned = run(fake, other, check_mode=True)
    assert planned.warnings == [planned.images[0].msg]
    assert f"the repository {other.host}/prod/app does not exist: create it" in planned.images[0].msg
    (promoted,) = run(fake, other, time := Time()).images
    assert (promoted.reason, time.now) == ("not_found", 0)
    assert "create the repository" in promoted.msg
    assert "pushed" not in promoted.msg


def test_check_mode_warns_of_a_hidden_repository_and_asks_for_no_push(fake: FakeRegistry, other: FakeRegistry) -> None:
    images.refer(fake, "app", fake.tagged["app", "rc"])
    other.auth, other.users = "bearer", {"ada": PASSWORD}
    challenge = {"WWW-Authenticate": f'Bearer realm="http://{other.host}/token"'}
    other.faults += [Fault(method, "/prod/", 401, challenge, times=999) for method in ("GET", "HEAD")]
    planned = run(fake, other, check_mode=True)
    assert (planned.changed, "may not read it" in planned.warnings[0], "push" in str(other.token_requests)) == (True, True, False)
    assert run(fake, other).images[0].reason == "unauthorized"
    other.users = {"ada": "another"}
    assert run(fake, other, check_mode=True).images[0].reason == "unauthorized"


def test_a_registry_behind_another_name_is_read_without_credentials(fake: FakeRegistry, other: FakeRegistry) -> None:
    fake.auth = "bearer"
    other.faults.append(Fault("GET", "/manifests/", 307, {"Location": f"http://{fake.host}/v2/app/manifests/rc"}))
    keychain = Keychain({other.host: Credential("ada", PASSWORD)})
    with Registries(Access(keychain=keychain, plain_http=frozenset({fake.host, other.host}))) as connect:
        assert str(connect(other.host).manifest("app", "rc").digest) == fake.tagged["app", "rc"]
    assert [headers.get("Authorization") for headers in fake.headers] == [None, None, "Bearer t0"]


def test_a_refused_attachment_names_the_way_out(fake: FakeRegistry, other: FakeRegistry) -> None:
    other.faults.append(Fault("PUT", images.refer(fake, "app", fake.tagged["app", "rc"]), 405, times=99))
    assert "referrers: ignore" in run(fake, other).images[0].msg
    assert run(fake, other, referrers="ignore").images[0].state == "changed"


@pytest.mark.parametrize("size", [1, 9, 11, 5000])
def test_a_wrong_size_is_named(fake: FakeRegistry, other: FakeRegistry, size: int) -> None:
    images.manifest(fake, "app", "x", "rc", layers=1, config=images.blob(fake, "app", b'{"os": ""}', images.CONFIG) | {"size": size})
    (promoted,) = run(fake, other).images
    assert promoted.reason == "digest_mismatch"
    assert f"has 10 bytes, but its manifest gives the size {size}" in promoted.msg

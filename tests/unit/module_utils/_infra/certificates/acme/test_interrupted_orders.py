# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The next run finishes an interrupted order, wherever the run ended and whatever the CA did meanwhile."""

from __future__ import annotations

import itertools
import threading
from collections.abc import Iterator
from dataclasses import replace
from pathlib import Path

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._base.clock import Clock
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.acme import account
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.acme.certificate_spec import Challenge
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.acme.client import Client, Signer, content
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.local_ca import held
from support import acme
from support.serving import Handler, serving
from support.waiting import until

from .conftest import ORDER, Scene, Wire

AUTHORIZATION, CHALLENGE, FINALIZE, FETCH = "POST /authZ", "POST /chalZ", "POST /finalize-order", "POST /certZ"


class CutError(Exception):
    pass


@pytest.fixture(scope="module")
def pebble(tmp_path_factory):
    """A CA that always reuses a valid authorization: pebble leaves every other rate to chance."""
    with acme.running(tmp_path_factory.mktemp("pebble"), environ={"PEBBLE_AUTHZREUSE": "100"}) as running:
        yield running


def authorization_url(wire: Wire) -> str:
    return next(url for url in wire.urls if "/authZ/" in url)


def authorization_status(scene: Scene, url: str, change: dict[str, str] | None = None) -> str:
    """Ask the CA as the scene's account, beside its run."""
    key, uri = account.read(scene.request)
    client = Client(scene.pebble.directory, Wire(scene.pebble.ca_file), Clock(), 60)
    try:
        response = client.post(Signer(key, uri), url, change, "the authorization")
    finally:
        client.close()
    return content(response, url)["status"]


def with_certificate(pebble: acme.Pebble, folder: Path, authorized: bool) -> Scene:
    """Order a first certificate. Unless ``authorized``, the next order needs a new challenge (RFC 8555 §7.5.2)."""
    scene = Scene(pebble, folder)
    scene.ensure()
    if not authorized:
        assert authorization_status(scene, authorization_url(scene.wire), {"status": "deactivated"}) == "deactivated"
    return scene


def cut_wire(pebble: acme.Pebble, name: str, turn: int, lost: bool) -> Wire:
    """End the run at a request: before it, or after it if the response is ``lost``."""
    wire = Wire(pebble.ca_file)

    def cut(request):
        if (wire.log[-1], wire.log.count(name)) != (name, turn):
            return
        if lost:
            super(Wire, wire).send(request)
        raise CutError

    wire.instead = cut
    return wire


@pytest.mark.parametrize(
    ("authorized", "steps"),
    [(False, {ORDER, AUTHORIZATION, CHALLENGE, FINALIZE, FETCH}), (True, {ORDER, FINALIZE, FETCH})],
    ids=["new challenge", "reused authorization"],
)
def test_wherever_a_run_ends_the_next_one_finishes_it(pebble, tmp_path, authorized, steps):
    """The stored state is always complete, and no order is wasted."""
    whole = with_certificate(pebble, tmp_path / "whole", authorized)
    first = whole.pair()
    whole.ensure(renew_all=True)
    assert whole.pair() != first
    assert (CHALLENGE in whole.wire.log) is not authorized
    # The number of polls depends on the CA's speed, so a request is known by its name and its turn among those of that name.
    requests = [(name, whole.wire.log[: number + 1].count(name)) for number, name in enumerate(whole.wire.log)]
    cut_at = set()
    for number, ((name, turn), lost) in enumerate(itertools.product(requests, (False, True))):
        scene = with_certificate(pebble, tmp_path / str(number), authorized)
        before = scene.pair()
        wire = cut_wire(pebble, name, turn, lost)
        try:
            scene.ensure(wire=wire, renew_all=True)
        except CutError:
            cut_at.add(name)
        else:  # the CA was faster this time, and there was no such request
            continue
        assert scene.pair() == before, "what serves is still there"
        after = scene.ensure(renew_all=True)
        assert scene.pair() != before
        assert held.read(scene.folder, "web").fault == ""
        assert after.certificates[0].action == "renewed"
        answered = ORDER in wire.log and name != ORDER  # it said where the order is
        looking = CHALLENGE in wire.log and FINALIZE not in wire.log  # the CA looks, and may find nobody there any more
        assert scene.wire.orders() in ((0, 1) if looking else (0,) if answered else (1,)), (name, turn, lost, wire.log)
        assert scene.ensure().changed is False
        assert not list(scene.folder.rglob("*.order.json"))
    assert cut_at >= steps, "each step was cut"


class SlowValidation:
    """A web server that keeps the CA waiting for the challenge of an interrupted run. It answers the later challenges at once."""

    def __init__(self, scene: Scene) -> None:
        self.scene = scene
        self.thumbprint = scene.ensure(certificates=()).account.thumbprint
        self.first_succeeds = self.later_succeed = True
        self.first_token = self.authorization = ""
        self.released = threading.Event()

    def answer(self, token: str) -> bytes:
        self.first_token = self.first_token or token
        self.released.wait()
        succeeds = self.first_succeeds if token == self.first_token else self.later_succeed
        return f"{token}.{self.thumbprint}".encode() if succeeds else b"gone"

    def interrupt_run(self) -> None:
        wire = cut_wire(self.scene.pebble, CHALLENGE, 1, lost=True)
        with pytest.raises(CutError):
            self.scene.ensure(wire=wire)
        self.authorization = authorization_url(wire)

    def ending_before(self, request_number: int) -> Wire:
        """Return a wire on which the CA reaches its verdict just before that request."""
        wire = Wire(self.scene.pebble.ca_file)

        def end_validation(request):
            if len(wire.log) == request_number:
                self.released.set()
                until(lambda: authorization_status(self.scene, self.authorization) != "pending")

        wire.instead = end_validation
        return wire


@pytest.fixture
def validation(scene) -> Iterator[SlowValidation]:
    scene.request = replace(scene.request, challenge=Challenge())
    slow = SlowValidation(scene)

    class Responder(Handler):
        def body(self):
            return slow.answer(self.path.rpartition("/")[2])

    with serving(Responder, scene.pebble.http_port):
        try:
            slow.interrupt_run()
            yield slow
        finally:
            slow.released.set()


@pytest.mark.parametrize("succeeds", [True, False])
@pytest.mark.parametrize("request_number", range(1, 9))  # from the directory to the polls for the verdict
def test_the_next_run_starts_while_the_ca_still_validates(scene, validation, request_number, succeeds):
    validation.first_succeeds = succeeds
    result = scene.ensure(wire=validation.ending_before(request_number))
    assert result.certificates[0].action == "issued"
    assert scene.wire.orders() == (0 if succeeds else 1)
    assert not list(scene.folder.rglob("*.order.json"))


def test_a_name_that_fails_again_costs_one_new_order_and_shows_the_cause(scene, validation):
    validation.first_succeeds = validation.later_succeed = False
    with pytest.raises(InvalidInput, match=r'could not validate shop\.example\.com .*"gone"'):
        scene.ensure(wire=validation.ending_before(8))
    assert scene.wire.orders() == 1

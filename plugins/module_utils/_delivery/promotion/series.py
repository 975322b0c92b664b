# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keep statements about an environment's data in its cluster: a document for each, with a DSSE envelope.

They are no lines of the chain of promotions, because a new line ends the plans that wait, with their approvals.
Without a signer, the envelope has no signature. The signed ``order`` grows with each statement, so a failure follows a
pass even if the clock of its machine is behind.
"""

from __future__ import annotations

from collections.abc import Callable, Mapping
from contextlib import suppress
from dataclasses import dataclass, field
from datetime import datetime
from pathlib import Path
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base import files, timestamps
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Conflict, InvalidInput, SlipwayError, Untrusted
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import STATEMENT, read_json
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.layout import canonical
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion import attestations
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion.attestations import Fact
from ansible_collections.slipway.platform.plugins.module_utils._images.signing import dsse
from ansible_collections.slipway.platform.plugins.module_utils._images.signing import statement as in_toto
from ansible_collections.slipway.platform.plugins.module_utils._infra.state.documents import Document, Store

Key = Callable[[], dsse.Signer]
"""Loads the signer."""


@dataclass(frozen=True)
class Added:
    """``signer``: empty without a signature. ``last``: the newest predicate. ``envelope``: None if it was there."""

    signer: str
    last: Mapping[str, Any]
    envelope: bytes | None
    warnings: list[str] = field(default_factory=list)

    def copy_to(self, path: Path | None) -> None:
        if self.envelope and path:
            files.make_private_folder(path.parent)
            files.write(path, self.envelope)


@dataclass(frozen=True)
class Series:
    """``group``: that of the documents. ``type``: that of the statements. ``noun``: one of them, for people."""

    group: str
    type: str
    noun: str
    kept: int

    def read(self, store: Store, trust: dsse.Trust) -> tuple[Fact, ...]:
        """Return the statements, oldest first. ``by`` is empty without a signature by a trusted key.

        Raise ``Conflict`` for a damaged one that no readable one follows, because it could be a failure.
        """
        found = [self._opened(each, store.environment, trust) for each in store.read(self.group)]
        if found and found[-1] is None:
            record = f"the record of the last {self.noun} of {store.environment}"
            raise Conflict(f"{record} is damaged or was changed; run `playbooks/drill.yml`")
        return tuple(fact for fact in found if fact)

    def add(
        self,
        store: Store,
        subject: in_toto.Subject,
        fields: Mapping[str, Any],
        time: datetime,
        key: Key | None,
        check_mode: bool,
    ) -> Added:
        """Add a statement, unless its signer has made one about this subject, and delete the oldest.

        A key that can't sign is only a warning, because it must not hide a failure.
        """
        documents, warnings = store.read(self.group), []
        order = max([int(time.timestamp()), *(int(each.name) + 1 for each in documents if each.name.isdecimal())])
        said = attestations.predicate(self.type, {**fields, "order": order}, "", time)
        payload = dsse.encode64(self._payload(subject, said))
        envelope = canonical({"payloadType": in_toto.PAYLOAD_TYPE, "payload": payload, "signatures": []})
        try:
            if signer := key() if key else None:
                signed = {**said, "by": signer.name}
                envelope, said = dsse.envelope(in_toto.PAYLOAD_TYPE, self._payload(subject, signed), signer), signed
        except SlipwayError as error:
            warnings.append(f"the {self.noun} is recorded without a signature: {error.message}")
        known = [fact for each in documents if (fact := self._opened(each, store.environment, dsse.Trust({})))]
        if any((fact.digest, fact.predicate.get("by")) == (str(subject.digest), said["by"]) for fact in known):
            return Added(said["by"], known[-1].predicate, None, warnings)
        if not check_mode:
            store.write(self.group, _name(order), envelope, None)
            store.client.map(store.delete, documents[: 1 - self.kept])
        return Added(said["by"], said, envelope, warnings)

    def _payload(self, subject: in_toto.Subject, said: Mapping[str, Any]) -> bytes:
        return in_toto.encode(in_toto.Statement(attestations.predicate_type(self.type), (subject,), said))

    def _opened(self, document: Document, environment: str, trust: dsse.Trust) -> Fact | None:
        """Return None for a document that is no statement of this environment in its signed place.

        Raise ``Conflict`` if a newer release wrote it.
        """
        try:
            value, signer = read_json(document.content, f"the {self.noun}", STATEMENT), ""
            with suppress(Untrusted):
                signer = dsse.check(dsse.parse(value), trust).signer if value["signatures"] else ""
            statement = in_toto.decode(dsse.decode64(value["payload"], f"the {self.noun}"), value["payloadType"])
            said = statement.predicate
            if attestations.type_of(statement.predicate_type) != self.type:
                return None
            attestations.check(self.type, said)
            if (said["environment"], _name(said["order"])) != (environment, document.name):
                return None
            digest, time = str(statement.subjects[0].digest), timestamps.parse(said.get("time"))
            return Fact(self.type, digest, environment, time, signer, said, document.name)
        except (InvalidInput, KeyError, TypeError):
            return None


def _name(order: int) -> str:
    return f"{order:012}"

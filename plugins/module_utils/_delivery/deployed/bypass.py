# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Ask for the signed bypass without which no checkout is released in an environment that receives promotions."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Denied
from ansible_collections.slipway.platform.plugins.module_utils._base.hints import Started
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.access import Connect
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.reference import Reference
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates import bypass, signatures, stop
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.bypass import PROMOTION
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.model import FACTS, Fact, Verdict, deny, names
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.policy import Policy
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion.gate_facts import ImageRepository, gather
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion.rejections import Rejections
from ansible_collections.slipway.platform.plugins.module_utils._images.signing.dsse import Trust


def granted(asked: Rejections, images: Sequence[str], now: datetime, started: Started) -> dict[str, dict[str, str]]:
    """Return ``{by, reason, expires}`` for each image. Raise ``Denied``, with the commands to type, if one has no valid bypass."""
    rules, trust, start = asked.rules, asked.trust, f"nothing was released: {asked.environment} receives promotions"
    if rules is None or trust is None or not rules.bypass.people or rules.environment != asked.environment:
        raise Denied(f"{start}, and has no policy whose `bypass` names people with keys that exist; promote the version: {started.command('promote')}")
    if not images:
        raise Denied(f"{start}, and the checkout builds no image that a bypass could name")
    with asked.connect() as connect:
        found = {image: _shut(asked, rules, trust, image, connect, now) for image in images}
    shut = [verdict for _, verdicts in found.values() for verdict in verdicts]
    if not shut:
        return {image: {"by": fact.by, **{key: str(fact.predicate[key]) for key in ("reason", "expires")}} for image, (fact, _) in found.items() if fact}
    gates = sorted({PROMOTION, *(verdict.gate for verdict in shut)})
    reasons = "".join(f"\n  {reason}" for reason in dict.fromkeys(verdict.reason for verdict in shut))
    if closed := sorted(set(gates) & (set(bypass.SHUT) - rules.bypass.also)):
        raise Denied(f"{start}.{reasons}\nNo bypass opens {', '.join(closed)} here, unless `bypass.also` of the policy lists it.")
    sign = started.command("bypass", images=list(images), gates=gates, reason="<why>", signer="<name>")
    raise Denied(
        f"{start}, so a checkout needs a bypass by one of {names(rules.bypass.people)}.{reasons}\nSign it, and release again:\n"
        f"  {sign}\n  {started.command('site', checkout=True)}"
    )


def _shut(asked: Rejections, rules: Policy, trust: Trust, image: str, connect: Connect, now: datetime) -> tuple[Fact | None, list[Verdict]]:
    """Return the bypass of an image, and the verdicts that stay against it."""
    candidate, named = asked.candidate(image), Reference.parse(image)
    facts = gather(candidate, [ImageRepository(connect(named.registry), named.repository)], [], trust, rules).facts
    opened = bypass.read(rules.bypass, candidate, facts, now)
    why = "; ".join(filter(None, (*opened.ignored, facts.why_unknown(FACTS, candidate.digest))))
    wanted = rules.part(signatures.Signatures)
    missing = f"{candidate.service} has no bypass for `{PROMOTION}`"
    verdicts = [
        deny(PROMOTION, "missing", missing + (f" ({why})" if why else "")),
        stop.gate(rules.part(stop.Stop), candidate, facts, now),
        *([signatures.gate(wanted, candidate, facts, now)] if wanted else []),
    ]
    return opened.gates.get(PROMOTION), [each for each in bypass.apply(verdicts, opened) if each.outcome != "allow"]

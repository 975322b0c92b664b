# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Run ``promotion_statement``: judge what a person wants to sign, sign it, and say what follows."""

from __future__ import annotations

import re
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import asdict, replace
from datetime import datetime
from functools import partial
from pathlib import Path
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base import timestamps
from ansible_collections.slipway.platform.plugins.module_utils._base.document.suggest import one_of
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput, SlipwayError
from ansible_collections.slipway.platform.plugins.module_utils._base.periods import exact
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import Progress
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.access import Access, Connect, Registries, access
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.reference import Reference, is_full
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates import tried
from ansible_collections.slipway.platform.plugins.module_utils._delivery.gates.model import moment
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion import attest, candidates, consent, lift, options, plan, report, waiting
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion.counts import Judge, Quorum
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion.rejections import Rejections
from ansible_collections.slipway.platform.plugins.module_utils._images.signing.options import signer
from ansible_collections.slipway.platform.plugins.module_utils._infra.state.documents import Store

_TAG = re.compile(r"\w[\w.-]{0,127}", re.ASCII)

Params = Mapping[str, Any]


def sign(params: Params, now: datetime, check_mode: bool, progress: Progress) -> attest.Result:
    if params["version_in"]:
        return _of_a_version(params, now, check_mode, progress)
    if params["lift"]:
        return _lift(params, now, check_mode)
    judge = Judge.of(params["judged_by"] or {"environment": ""})
    wanted = options.wanted(params, now)
    try:
        key, reaching = signer(params["signer"]), _access(params)
    except InvalidInput as error:
        return _for_a_reader(error, params, check_mode, progress)
    with Registries(reaching) as connect:
        for one in wanted:
            _check_image(one.image, judge, params["services"], connect)
        saved = plan.read(Path(params["approve"]["plan"])) if params["approve"] else None
        if saved:
            for line in report.planned(saved, report.commits(saved.plan, connect), params["approve"]["details"]):
                progress(line)
        try:
            warnings = judge.check(wanted, key, now, saved.plan if saved else None)
            if saved:
                consent.check(saved, params["approve"]["accept"])
        except InvalidInput as error:
            return _for_a_reader(error, params, check_mode, None)
        done = attest.attest([judge.renewing(one, now) for one in wanted], key, connect, now, check_mode)
        if saved and not check_mode:
            done = _counted(done, partial(judge.approvers, wanted, saved.plan, connect, now), saved, params)
    lines = list(_told(wanted, done.statements, check_mode))
    if saved:
        end = judge.end(wanted[-1], now)
        lines += _approved(saved.plan, end, done, key.name, check_mode)
        if params["approve"]["period"] is not None and end < timestamps.parse(wanted[-1].fields["expires"]):
            warnings.append(f"approvals.valid of the policy ends the approval earlier, after {exact(end - now)}")
    return replace(done, warnings=[*warnings, *done.warnings], lines=[*lines, *done.lines])


def _access(params: Params) -> Access:
    """The published state has no credentials, so a role below admin lacks those of the embedded registry."""
    try:
        return access(params)
    except InvalidInput as error:
        if all(Path(params[name]).exists() for name in ("auth_file", "ca_file") if params[name]):
            raise
        raise InvalidInput(f"{error.message}; an administrator can give you the files for the registry") from None


def _for_a_reader(error: InvalidInput, params: Params, check_mode: bool, show: Progress | None) -> attest.Result:
    """Raise an error, unless somebody only wants to read a plan. ``show``: for the plan, if it was not shown yet."""
    if not (check_mode and params["approve"] and params["approve"]["reader"]):
        raise error
    if show:
        for line in report.planned(plan.read(Path(params["approve"]["plan"])), {}, params["approve"]["details"]):
            show(line)
    return attest.Result((), lines=[error.message, "An approver would add -e signer=<name>."])


def _counted(done: attest.Result, read: Callable[[], Quorum | None], saved: plan.Saved, params: Params) -> attest.Result:
    """Add the number of approvals, and the next step."""
    try:
        quorum = read()
    except SlipwayError as error:
        return replace(done, warnings=[f"signed, but the number of approvals is unknown: {error.message}"])
    return replace(done, lines=[*_left(saved, quorum)], follows=_follows(saved, quorum, params)) if quorum else done


def _left(saved: plan.Saved, quorum: Quorum) -> Iterator[str]:
    count = f"{len(quorum.given)} of {quorum.needed} approvals ({', '.join(quorum.given) or 'nobody'})"
    yield count if len(quorum.given) >= quorum.needed else f"{count}; {' or '.join(quorum.others) or 'nobody'} can give the next"
    others = [one for one in saved.verdicts if one["gate"] != "approvals" and one["code"] != tried.NO_CONSENT]
    closed = dict.fromkeys(one["gate"] for one in others if one["outcome"] != "allow")
    if closed:
        yield f"the promotion also waited for: {', '.join(closed)}"


def _follows(saved: plan.Saved, quorum: Quorum, params: Params) -> dict[str, Any]:
    """Name the plan as the approver has, and repeat the options that its hash covers."""
    planned = saved.plan
    named, (first, *more) = params["approve"]["named"] or {}, planned.changes
    back = planned.way_back or {}
    service = back.get("service", "" if more or len(params["services"]) < 2 else first.service)
    which = {"version": named["version"], "service": named["service"]} if named.get("version") else {"plan": params["approve"]["plan"]}
    if len(quorum.given) < quorum.needed:
        which |= {"accept": accepted} if (accepted := consent.option(saved)) else {}
        return {"playbook": "approve", "variables": which | {"signer": quorum.others[0]}} if quorum.others else {}
    which |= {"service": service, "rollback": first.rollback or None} if "version" in which else {}
    promotion = {"playbook": "promote", "variables": which | {"provision": bool(planned.provisions) or None}}
    return promotion | ({"shipment": asdict(saved.shipment)} if saved.shipment else {})


def _of_a_version(params: Params, now: datetime, check_mode: bool, progress: Progress) -> attest.Result:
    """Reject the images of a version, or lift their rejections."""
    given, lifted, rest = params["version_in"], params["lift"], {**params, "version_in": None}
    text, service = lifted["image"] if lifted else params["statements"][0]["images"][0], given["service"]
    is_tag = bool(_TAG.fullmatch(text)) and text not in params["services"]
    if service and not is_tag:
        raise InvalidInput(f"the service {service} only limits a version, and {text!r} is none: leave one out")
    if is_tag and not (given["destination"] or given["source"]):
        cause = f"nothing was signed: the environment has no registry yet, so no image has the version {text}"
        raise InvalidInput(f"{cause}; write the full name of the image, or create the environment with `site.yml`")
    images, notes = _new_images(params, text) if is_tag else ([], [])
    if not images:
        return sign(rest, now, check_mode, progress)
    if lifted:
        done = [_lift({**rest, "lift": {**lifted, "image": image}}, now, check_mode) for image in images]
    else:
        done = [sign({**rest, "statements": [{**params["statements"][0], "images": images}]}, now, check_mode, progress)]
    warnings, lines = ([text for each in done for text in getattr(each, name)] for name in ("warnings", "lines"))
    signed = tuple(one for each in done for one in each.statements)
    return replace(done[0], statements=signed, warnings=warnings, lines=[*notes, *lines])


def _new_images(params: Params, version: str) -> tuple[list[str], list[str]]:
    given, judged = params["version_in"], params["judged_by"]
    services = [one_of("service", given["service"], params["services"])] if given["service"] else params["services"]
    plans: list[plan.Plan] = []
    with suppress(SlipwayError):  # without the cluster, only tags tell
        if store := Store.of(given["store"]):
            plans = [each.saved.plan for each in waiting.Waiting(store, given["namespace"]).read()]
    with Registries(_access(params)) as connect:
        folders = [candidates.Folder(given[name], connect) for name in ("destination", "source")]
        return candidates.for_rejection(version, services, folders, judged["environment"], plans)


def _lift(params: Params, now: datetime, check_mode: bool) -> attest.Result:
    if params["statements"] or params["approve"] or params["nights"]:
        raise InvalidInput("lift can't be combined with statements, approve or nights: give it a task of its own")
    given = params["lift"]
    judge, asked = Judge.of(given["rejections"]), Rejections.of({**given["rejections"], "unchecked": True})
    key, request = signer(params["signer"]), (given["image"], given["reason"], given["everywhere"])
    unjudged = bool(judge.unreadable) and (asked.rules is None or key.name in asked.rules.rejected.lifters)
    with Registries(_access(params)) as connect:
        _check_image(given["image"], judge, params["services"], connect)
        done = lift.lift(*request, asked, key, connect, now, check_mode, unjudged)
    lines = [f"{'would lift' if check_mode else 'lifted'}: {each}" for each in done.lifted]
    nothing = f"{'nothing would change' if check_mode else 'nothing changes'}: the rejections are lifted already"
    return replace(done, warnings=[*judge.doubts, *done.warnings], lines=lines or [nothing])


def _check_image(text: str, judge: Judge, services: Sequence[str], connect: Connect) -> None:
    """Refuse a version, a digest or a service in the place of an image, and name the images that it may mean."""
    if not judge.folders or is_full(text):
        return
    name, mark, target = ("", "@", text) if text.startswith("sha256:") else text.partition("@" if "@" in text else ":")
    if not mark and text not in services:
        name, mark, target = "", ":", text
    names = [name.partition(":")[0].rpartition("/")[2]] if name else services
    targets = [mark + target, *([f":v{target}"] if target[:1].isdigit() else [])] if target else []
    places = [f"{folder}/{each}" for folder in judge.folders for each in names]
    found = [place + each for place in places for each in targets if _exists(place + each, connect)]
    form = f"{judge.folders[0]}/{names[0] if len(names) == 1 else '<service>'}:<tag>"
    advice = " or ".join(found) or f"{form}; if the promotion of a version waits, the tag is its candidate"
    absent = ", and no image has that tag or digest" if targets and not found else ""
    raise InvalidInput(f"nothing was signed: {text!r} is not the full name of an image{absent}: write {advice}")


def _exists(image: str, connect: Connect) -> bool:
    with suppress(SlipwayError):
        place = Reference.parse(image)
        return connect(place.registry).find(place.repository, str(place.digest or place.tag)) is not None
    return False


def _told(wanted: Sequence[attest.AttestationSpec], done: Sequence[attest.Attached], check_mode: bool) -> Iterator[str]:
    for one, said in zip(wanted, done, strict=True):
        where = one.fields.get("environment") or "all environments"
        if one.type == "rejected":
            verbs, what = ("would be", "is"), f"rejected for {where}"
        elif one.type == "bypassed":
            until = _until(timestamps.parse(one.fields["expires"]), said.changed)
            verbs, what = ("would get", "has"), f"a bypass of {', '.join(one.fields['gates'])} in {where} {until}"
        else:
            continue
        if check_mode and said.changed:
            yield f"{said.digest} {verbs[0]} {what}"
        else:
            yield f"{'nothing would change: ' if check_mode else ''}{said.digest} {verbs[1]} {what}: {said.reference}"


def _approved(planned: plan.Plan, end: datetime, done: attest.Result, by: str, check_mode: bool) -> list[str]:
    what = f"{waiting.name_of(planned)} for {planned.environment} {_until(end, done.changed)}"
    if not check_mode:
        return [f"{by} has approved {what}"]
    return [f"{by} would approve {what}" if done.changed else f"nothing would change: {by} has approved {what}"]


def _until(end: datetime, changed: bool) -> str:
    return f"until {moment(end)}{'' if changed else ' or later'}"

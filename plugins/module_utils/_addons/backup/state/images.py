# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Copy the released images to the second registry, and back into a registry that lacks them."""

from __future__ import annotations

import json
from collections import deque
from collections.abc import Collection, Mapping, Sequence
from contextlib import suppress
from dataclasses import replace

from ansible_collections.slipway.platform.plugins.module_utils._addons.backup.settings import Registry
from ansible_collections.slipway.platform.plugins.module_utils._base.clock import utc_now
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Conflict, NotFound, SlipwayError
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import read_json
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.connection import Access as AwsAccess
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.connection import Aws
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.profiles import known_profile
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci import ecr, refusals
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci import registry as oci
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.access import Access, Registries
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.credentials import Keychain
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.layout import Descriptor
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.reference import Digest, Reference
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.referrers import OVERFLOW
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion import routine
from ansible_collections.slipway.platform.plugins.module_utils._delivery.promotion.rejections import images_of
from ansible_collections.slipway.platform.plugins.module_utils._delivery.release.served import versions
from ansible_collections.slipway.platform.plugins.module_utils._images.copy.model import CARRY, CHANGED, FAILED, REQUIRE, Image, Promoted, Request
from ansible_collections.slipway.platform.plugins.module_utils._images.copy.promote import promote
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.ecr import ensure as repositories
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.ecr import options as repository_options
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.ownership import kinds
from ansible_collections.slipway.platform.plugins.module_utils._infra.aws.ownership.rule import Owner
from ansible_collections.slipway.platform.plugins.module_utils._infra.state import history
from ansible_collections.slipway.platform.plugins.module_utils._infra.state.history import Revision

_READ = ("BatchCheckLayerAvailability", "BatchGetImage", "GetDownloadUrlForLayer", "ListImages")
_ADD = ("CompleteLayerUpload", "InitiateLayerUpload", "PutImage", "UploadLayerPart")
_USE = [f"ecr:{action}" for action in (*_READ, *_ADD)]


def released(revisions: Sequence[Revision], hosts: Collection[str]) -> dict[str, str]:
    """Return the images, in these registries, of the releases that one can return to. Each has its version, or "" if a later image has taken that."""
    found: dict[str, str] = {}
    for each in (one for one in reversed(revisions) if one.status in (history.DEPLOYED, history.SUPERSEDED)):
        tags = {version.image: version.tag for version in versions(each.manifests).values()}
        for image in sorted(images_of(each.manifests) - found.keys()):
            taken = {tag for other, tag in found.items() if other.partition("@")[0] == image.partition("@")[0]}
            found[image] = tags.get(image, "") if tags.get(image) not in taken else ""
    return {image: tag for image, tag in found.items() if image.partition("/")[0] in hosts}


def send(images: Collection[str], running: Collection[str], second: Registry, access: Access, check_mode: bool) -> tuple[bool, list[str]]:
    """Copy images with their signatures. Return whether anything changed, and warnings."""
    copies = [Image(source, _in(second, source), (_tag(source),)) for source in map(Reference.parse, images)]
    if ecr.is_ecr(second.host) and copies and _ensure_repositories(copies, second, access, check_mode) and check_mode:
        return True, []
    access = _with(access, second)
    # Only with REQUIRE does an image that is there already get its later statements. It refuses an image without any.
    done = _promote(copies, access, REQUIRE, check_mode)
    bare = [each for each in copies if done[each].reason == refusals.POLICY_REFUSED]
    done |= _promote(bare, access, CARRY, check_mode)
    extended = [image for image, promoted in done.items() if promoted.state == CHANGED and _has_overflow(promoted)]
    if not check_mode:
        _drop_repeats(extended, access)
    action = f"copied to {second.prefix}"
    if second.profile and not known_profile(second.profile):
        action += f", where only a run with the profile {second.profile} can add a repository"
    warnings = _judged(done, {Reference.parse(image).digest for image in running}, action)
    return any(each.state == CHANGED for each in done.values()), warnings


def _ensure_repositories(copies: Sequence[Image], second: Registry, access: Access, check_mode: bool) -> bool:
    """Create the repositories, and admit the accounts of the originals. Return whether anything changed.

    A pipeline lacks the profile of the registry's account. It pushes with its own identity, which the policy admits.
    """
    if second.profile and not known_profile(second.profile):
        return False
    aws = Aws(AwsAccess(ecr.region_of(second.host), second.profile or access.aws_profile))
    names = sorted({each.destination.repository for each in copies})
    changed = repositories.ensure(aws, _own(tuple(map(_repository, names))), check_mode).changed
    writers = {ecr.account_of(each.source.registry) for each in copies} - {"", ecr.account_of(second.host)}
    if second.profile and writers and not (changed and check_mode):
        changed |= any([_admit(aws, name, writers, check_mode) for name in names])  # noqa: C419 - each must run
    return changed


def _admit(aws: Aws, repository: str, accounts: Collection[str], check_mode: bool) -> bool:
    """Let accounts read and add images, but delete none. Keep the policy's other statements."""
    found = aws.find("ecr", "get_repository_policy", repositoryName=repository)
    policy = read_json(found["policyText"], f"the policy of {repository}") if found else {"Version": "2012-10-17"}
    statements = policy.get("Statement", [])
    statements = statements if isinstance(statements, list) else [statements]
    present = {each.get("Sid") for each in statements}
    added = [
        {"Sid": sid, "Effect": "Allow", "Principal": {"AWS": f"arn:{aws.partition}:iam::{account}:root"}, "Action": _USE}
        for account in sorted(accounts)
        if (sid := f"SlipwayBackupsOf{account}") not in present
    ]
    if added and not check_mode:
        text = json.dumps(policy | {"Statement": [*statements, *added]})
        aws.call("ecr", "set_repository_policy", repositoryName=repository, policyText=text)
    return bool(added)


def _repository(name: str) -> repository_options.Repository:
    """The lists of attachments are under tags that move."""
    return repository_options.Repository(name, "IMMUTABLE_WITH_EXCLUSION", ("sha256-*",))


def _has_overflow(promoted: Promoted) -> bool:
    return any(name.endswith(OVERFLOW) for name in promoted.referrers)


def _drop_repeats(copies: Sequence[Image], access: Access) -> None:
    """Nobody signs in the second registry, so no writer there drops the repeated statements."""
    with Registries(access) as connect:
        for copy in copies:
            digest = Digest.parse(str(copy.source.digest))
            source = routine.Image(connect(copy.source.registry), copy.source.repository, digest)
            saved = routine.Image(connect(copy.destination.registry), copy.destination.repository, digest)
            with suppress(SlipwayError):  # they only take room, until the next new statement
                saved.follow(source, utc_now())


def _own(wanted: Sequence[repository_options.Repository]) -> repository_options.Request:
    """The tags name no environment: several may share a repository, and it outlives each."""
    owner = Owner.marking({})
    marked = tuple(replace(repository, tags=owner.tags) for repository in wanted)
    return repository_options.Request(marked, owner=owner, kind=kinds.BACKUP_REPOSITORY)


def fetch(images: Mapping[str, str], running: Collection[str], second: Registry | None, access: Access) -> list[str]:
    """Copy back the images that their registry lacks. Return warnings; raise if one of ``running`` stays missing."""
    with Registries(access) as connect:
        lacking = [image for image in images if not _has(connect, Reference.parse(image))]
    if second is None:
        if needed := sorted({*lacking} & {*running}):
            raise NotFound(f"the registry lacks {', '.join(needed)}, and slipway_backups names no second registry")
        return [f"{image} is lost, so no rollback can return to it" for image in lacking]
    copies = []
    for image in lacking:
        wanted = Reference.parse(image)
        source = replace(_in(second, wanted), digest=wanted.digest)
        copies.append(Image(source, Reference(wanted.registry, wanted.repository), (images[image] or _tag(wanted),)))
    return _judged(_promote(copies, _with(access, second), CARRY, False), {Reference.parse(image).digest for image in running}, "copied back")


def unreadable(images: Sequence[str], second: Registry, access: Access) -> list[str]:
    """Read the copy of each image in the second registry, with all layers. Return the problems."""
    problems = []
    with Registries(_with(access, second)) as connect:
        for image in map(Reference.parse, images):
            try:
                _read(connect(second.host), _in(second, image).repository, str(image.digest))
            except (NotFound, Conflict) as error:
                step = "Delete it there, and run `backup.yml`"
                problems.append(f"the copy of {image} in {second.prefix} is damaged or gone: {error.message}. {step}")
    return problems


def _read(registry: oci.Registry, repository: str, digest: str) -> None:
    manifest = registry.manifest(repository, digest).json
    for child in manifest.get("manifests") or ():
        _read(registry, repository, child["digest"])
    for blob in filter(None, [manifest.get("config"), *(manifest.get("layers") or ())]):
        if not blob.get("urls"):  # no registry has a foreign layer
            deque(registry.blob_chunks(repository, Descriptor.from_json(blob)), maxlen=0)


def _has(connect: Registries, image: Reference) -> bool:
    try:
        connect(image.registry).manifest(image.repository, str(image.digest))
    except NotFound:
        return False
    return True


def _in(second: Registry, image: Reference) -> Reference:
    return Reference.parse(f"{second.prefix}/{image.repository}")


def _tag(image: Reference) -> str:
    """A tag that never has to move, as a version may."""
    return f"saved-{str(image.digest).partition(':')[2][:32]}"


def _with(access: Access, second: Registry) -> Access:
    """Add the credentials and the authority of the second registry."""
    own = Keychain.from_file(second.auth_file).of(second.host) if second.auth_file else access.keychain.of(second.host)
    own = ecr.keychain_of(own, second.host, known_profile(second.profile) or access.aws_profile)
    ask = own.helpers.get(second.host) or own.helpers.get("")  # a helper for all registries must not answer for the first one
    keychain = Keychain(own.entries, {second.host: ask} if ask else {}).over(access.keychain)
    return replace(access, keychain=keychain, ca_files={second.host: second.ca_file} if second.ca_file else {})


def _promote(images: Sequence[Image], access: Access, referrers: str, check_mode: bool) -> dict[Image, Promoted]:
    return dict(zip(images, promote(Request(tuple(images), access, referrers, check_mode=check_mode)).images, strict=True)) if images else {}


def _judged(done: Mapping[Image, Promoted], running: Collection[object], action: str) -> list[str]:
    """The registry may have expired the image of an old release, which must not stop the copies of the running one."""
    failed = {image: f"{each.source} was not {action}: {each.msg}" for image, each in done.items() if each.state == FAILED}
    if needed := [text for image, text in failed.items() if image.source.digest in running]:
        raise SlipwayError("\n".join(needed))
    return list(failed.values())

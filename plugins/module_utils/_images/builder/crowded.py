# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keep the tags of an image below ECR's limit of 1,000 (Amazon ECR service quotas). An image gets a tag for every commit that leaves its service unchanged."""

from __future__ import annotations

import re
from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import Path

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput, SlipwayError
from ansible_collections.slipway.platform.plugins.module_utils._clients.aws.connection import Aws
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.reference import Reference
from ansible_collections.slipway.platform.plugins.module_utils._images.builder import source

MOST = 800
"""Tags of an image. The rest is room for the versions that promotions add before the next build."""
NEWEST = 50
"""Commits that keep their tags however many other tags there are: somebody may be about to promote them."""

_COMMIT = re.compile(r"commit-([0-9a-f]{12})")
_AT_ONCE = 100  # BatchDeleteImage


@dataclass(frozen=True)
class Result:
    """The removed tags by image."""

    removed: dict[str, list[str]]

    @property
    def changed(self) -> bool:
        return bool(self.removed)

    @property
    def diff(self) -> dict[str, str]:
        return {"before": "".join(f"{image} {tag}\n" for image, tags in self.removed.items() for tag in tags), "after": ""}


def surplus(tags: Sequence[str], history: Sequence[str]) -> list[str]:
    """Return the tags to remove, oldest first. ``history``: commits, newest first. A commit that it lacks can't be promoted from here, so it goes first."""
    age = {commit[:12]: number for number, commit in enumerate(history)}
    commits = [(age.get(found[1], len(history)), tag) for tag in tags if (found := _COMMIT.fullmatch(tag))]
    return [tag for _, tag in sorted(commits, reverse=True)[:-NEWEST]][: max(0, len(tags) - MOST)]


def make_room(aws: Aws, images: Sequence[str], project: Path, check_mode: bool) -> Result:
    """Remove the oldest tags of commits from crowded images. Others stay, so ECR deletes no image."""
    references = {image: Reference.parse(image) for image in images}
    if loose := [image for image, reference in references.items() if reference.digest is None]:
        raise InvalidInput(f"images: {', '.join(loose)} has no digest: write registry/repository@sha256:<digest>")
    tags = dict(zip(references, aws.together(lambda reference: _tags(aws, reference), references.values()), strict=True))
    crowded = {image: found for image, found in tags.items() if len(found) > MOST}
    history = source.history(project) if crowded else []
    removed = {image: old for image, found in crowded.items() if (old := surplus(found, history))}
    if not check_mode:
        for image, old in removed.items():
            _remove(aws, references[image], old)
    return Result(removed)


def _tags(aws: Aws, image: Reference) -> list[str]:
    found = aws.call("ecr", "describe_images", repositoryName=image.repository, imageIds=[{"imageDigest": str(image.digest)}])
    return [tag for detail in found["imageDetails"] for tag in detail.get("imageTags", ())]


def _remove(aws: Aws, image: Reference, tags: Sequence[str]) -> None:
    for start in range(0, len(tags), _AT_ONCE):
        # With a digest beside the tag, ECR would delete the image.
        answer = aws.call("ecr", "batch_delete_image", repositoryName=image.repository, imageIds=[{"imageTag": tag} for tag in tags[start : start + _AT_ONCE]])
        for failure in answer.get("failures", ()):
            if failure["failureCode"] != "ImageNotFound":  # another run was quicker
                raise SlipwayError(f"ECR did not remove the tag {failure['imageId'].get('imageTag')} of {image}: {failure['failureReason']}; run again")

# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Create the Job that migrates a service's data before its new version starts."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import replace

from ansible_collections.slipway.platform.plugins.module_utils._base.limits import KEPT, read_file
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import disruption, patches
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.migration_work import work_of
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.parts import MIGRATION_EFFECT, MIGRATION_INPUTS, service_of
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score import adopted_pod, configuration, disk, pod
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.configuration import Configuration
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.context import ANNOTATION, Context, Manifest, digest
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.inputs import Image
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.resource_types import CALLS
from ansible_collections.slipway.platform.plugins.module_utils._delivery.score.workload import Migration, Workload

RETRIES = 3
NOTE = ".slipway-migration"
"""A file that a release adds to a service's description: the digests of the image and of its migration's files. So a promotion needs no source."""
_FILES = f"{ANNOTATION}/migration-files"
_PREFIX = 46
_ANY_IMAGE = Image(f"any@sha256:{'0' * 64}", "any")


def job(context: Context, configurations: Mapping[str, Configuration]) -> Manifest | None:
    """Create the Job with image, variables, files and bindings of the main container, and with the migration's command.

    Finished Jobs are immutable, so the name contains a hash of the specification. Versions of Secrets are not part of
    the hash, because a rotated password needs no migration. Failed pods are not restarted in place, so that their logs
    are kept. A release decides whether a new Job has to run (``_clients/k8s/migrated.py``).

    If the migration names its files, the Job also has digests of its inputs and of its effect.
    """
    migration = context.workload.migration
    if migration is None:
        return None
    spec = _spec(context, migration, configurations[context.workload.main.name])
    files = context.image.migration if migration.files and context.image else ""
    annotations = {_FILES: files} if files else {}
    if files and not unwatched(context):
        inputs, annotations[MIGRATION_EFFECT] = _inputs_and_effect(context, migration, files)
        spec["template"]["metadata"].setdefault("annotations", {})[MIGRATION_INPUTS] = inputs
    name = f"{context.name[:_PREFIX].rstrip('-')}-migrate-{digest(spec)}"
    metadata = context.metadata(name, "migration", annotations)
    # This comes after the hashes, which stored records contain.
    return disruption.spared({"apiVersion": "batch/v1", "kind": "Job", "metadata": metadata, "spec": spec})


def _spec(context: Context, migration: Migration, config: Configuration) -> Manifest:
    main = context.workload.main
    source = replace(main.running(migration.command, migration.args), name="migrate")
    own = {
        **pod.common(context),
        "containers": [pod.container(context, replace(source, mounts=()), config)],
        "restartPolicy": "Never",
        # Not the workload's own: if only one pod can use a claim, the Job would wait for the old version.
        "volumes": pod.volumes(context, {main.name: config}),
    }
    own = adopted_pod.of_migration(context, migration, config) if context.workload.adopted else own
    spec = {
        "activeDeadlineSeconds": migration.timeout,
        "backoffLimit": RETRIES if migration.retries is None else migration.retries,
        "template": {"metadata": {"labels": context.labels("migration")}, "spec": disk.limited(own, context.settings.log_storage)},
    }
    # A Job is immutable, so its name must cover the patches.
    unnamed = {"kind": "Job", "metadata": context.metadata("", "migration"), "spec": spec}
    patched: Manifest = patches.applied(context.settings.patches, unnamed)["spec"]
    return patched


def _inputs_and_effect(context: Context, migration: Migration, files: str) -> tuple[str, str]:
    """Hash the Job with its files in the place of its image, and what its Secrets stand for.

    The value of a secret may be the address of more data. The inputs cover the whole pod, and are part of the keys in
    stored records. The effect covers only the parts that decide the work.
    """
    general = replace(context, image=_ANY_IMAGE)
    spec = _spec(general, migration, configuration.of(general, context.workload.main))
    bound = [
        bound.version if resource.type == "secret" else [bound.backing.host, bound.backing.port, bound.backing.server, bound.database]
        for resource, bound in context.bound
    ]
    inputs = digest([migration.files, files, spec, bound], 32)
    effect = digest([migration.files, files, work_of(spec["template"]["spec"]), bound], 32)
    return inputs, effect


def unwatched(context: Context) -> str:
    """Return why Slipway would not notice that the service's database is new or replaced; "" if it would."""
    for name, resource in context.workload.resources.items():
        if name in context.provided and resource.type not in CALLS:
            return f"the inventory provides `{name}`"
        if resource.type == "mysql":
            return f"`{name}` is of type mysql"
    return "" if context.workload.of_type("postgres") else "it has no resource of type postgres"


def warnings(context: Context) -> list[str]:
    migration = context.workload.migration
    if not (migration and migration.files and (reason := unwatched(context))):
        return []
    text = "metadata.slipway.migrate.files has no effect: Slipway can't tell when this service's data is replaced"
    return [f"{context.workload.file}: {text}, because {reason}. The migration runs with each new image"]


def with_notes(images: Mapping[str, Image], workloads: Sequence[Workload]) -> dict[str, Image]:
    """Complete the images by the notes in their descriptions. The files of a checkout never count: it may have changed since the build."""
    found = dict(images)
    for workload in workloads:
        image, path = found.get(workload.name), workload.folder / NOTE
        if image and not image.migration and path.is_file():
            about, _, files = read_file(path, KEPT).decode(errors="replace").strip().partition(" ")
            found[workload.name] = replace(image, migration=files) if about == image.reference.partition("@")[2] else image
    return found


def note(manifests: Iterable[Manifest], service: str) -> dict[str, bytes]:
    """Return the note for the description of a service, by its file's name; nothing if the files of its migration are unknown."""
    for each in manifests:
        if each["kind"] == "Job" and service_of(each) == service and (files := (each["metadata"].get("annotations") or {}).get(_FILES)):
            return {NOTE: f"{each['spec']['template']['spec']['containers'][0]['image'].partition('@')[2]} {files}\n".encode()}
    return {}

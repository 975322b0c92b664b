# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Ensure that the registry has an image of every service. Build only those that are missing.

Each image is labelled with a key over all its inputs. An image with the wanted key is reused, whoever built it. A tag never moves: if
``sha-<commit>`` belongs to an image of the same source on other bases, the new image gets ``sha-<commit>-<key>``.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from dataclasses import replace
from functools import partial
from pathlib import Path
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base import build_cache, platforms
from ansible_collections.slipway.platform.plugins.module_utils._base.document.suggest import did_you_mean
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Conflict, InvalidInput, NotFound, Unreachable, wrong_at
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import read_json
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import Passing, printable
from ansible_collections.slipway.platform.plugins.module_utils._base.ticker import Ticker
from ansible_collections.slipway.platform.plugins.module_utils._clients.downloads import fetch
from ansible_collections.slipway.platform.plugins.module_utils._clients.http.transport import NotListening
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci import ecr, names, referrers, tagging, tls
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci import platforms as image_platforms
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.layout import Descriptor, Layout
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.push import push_layout
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.reference import Digest, Reference, check_repository
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.registry import Manifest, Registry
from ansible_collections.slipway.platform.plugins.module_utils._images.builder import (
    ability,
    bases,
    buildah,
    containerfile,
    failure,
    ignore,
    lacking,
    machine,
    missing,
    parsing,
    sbom,
    secrets,
    smoke_image,
    source,
)
from ansible_collections.slipway.platform.plugins.module_utils._images.builder.catalog import registry_files
from ansible_collections.slipway.platform.plugins.module_utils._images.builder.model import UNKNOWN, Image, ImageSpec, Made, Request, Result, Service
from ansible_collections.slipway.platform.plugins.module_utils._images.builder.workspace import workspace

_PARALLEL = 2
# Part of every key: increase it when the same input would give other bytes.
_RECIPE = "1"


def ensure(request: Request, supply: Callable[[ImageSpec], Made] | None = None) -> Result:
    """Ensure that the registry has an image of every service. Run two builds at a time.

    ``supply`` returns an image that was built elsewhere. No build step runs here then.
    """
    wanted = [_inspect(request, service) for service in request.services]
    of_tests = _inspect_smoke_stages(request)
    with request.registry, ThreadPoolExecutor(_PARALLEL) as pool:
        found = list(pool.map(partial(_existing, request), wanted))
        absent = [one for one, (_, exists) in zip(wanted, found, strict=True) if not exists]
        if supply:
            work = [partial(_publish, request, one, supply(one)) for one in absent]
        else:
            work = [partial(_build, request, *each) for each in zip(absent, _recipes(request, absent), strict=True)]
        made = [] if request.check_mode else list(pool.map(lambda step: step(), work))
        images = {one.service.name: image for one, (image, _) in zip(wanted, found, strict=True)}
        built = [one.service.name for one in absent]
        images |= dict(zip(built, made, strict=not request.check_mode))
        for name, tests in of_tests.items():
            known = "" if name in built else _existing_tests(request, tests, images[name])
            images[name] = replace(images[name], smoke=known or _add_tests(request, tests, images[name], supply))
            if not known and name not in built:
                built.append(name)
    added = "".join(f"{name}: {images[name].tag} {images[name].digest}\n" for name in built)
    return Result(images, built, {"before": "", "after": added}, _about_shallow_clones(wanted))


def _inspect_smoke_stages(request: Request) -> dict[str, ImageSpec]:
    """Return the images of smoke tests by service."""
    tested = [service for service in request.services if service.smoke_stage]
    for service in tested:
        _check_smoke_stage(service, {**request.bases, **service.arguments})
    return {service.name: _inspect(request, service.of_smoke_tests) for service in tested}


def _check_smoke_stage(service: Service, arguments: Mapping[str, str]) -> None:
    """People add a stage at the end of the file, where it would silently become the image that serves."""
    text = (service.source / service.containerfile).read_text(errors="surrogateescape")
    with wrong_at(f"{service.name}: metadata.slipway.smoke.stage"):
        file = parsing.parse(text, service.containerfile, arguments)
        stage = file.stage(service.smoke_stage)
        if stage is None:
            known = [each.name for each in file.stages if each.name]
            advice = did_you_mean(service.smoke_stage, known) or f"write FROM ... AS {service.smoke_stage} there"
            raise InvalidInput(f"{service.containerfile} has no stage `{printable(service.smoke_stage)}`; {advice}")
        if stage in file.needed(service.stage)[-1:]:
            raise InvalidInput(
                f"`{service.smoke_stage}` is also the stage that serves; "
                "name that of the service in metadata.slipway.build.target, or write `image: .` instead of `stage`"
            )


def _existing_tests(request: Request, tests: ImageSpec, image: Image) -> str:
    return smoke_image.find(request.registry, tests.service.repository, image.digest, tests.key)


def _add_tests(request: Request, tests: ImageSpec, image: Image, supply: Callable[[ImageSpec], Made] | None) -> str:
    """Build the image of smoke tests, attach it to that of their service, and return its digest."""
    if request.check_mode:
        return str(UNKNOWN)
    request.progress(Passing(f"image {tests.service.name}: building the stage {tests.service.stage} for its tests"))
    layers, origins = _base_layers(request, tests)
    place = (request.registry, tests.service.repository, image.digest)
    if supply:
        return smoke_image.attach(*place, supply(tests)[0], origins)
    (recipe,) = _recipes(request, [tests])
    with _made(request, tests, replace(recipe, base_layers=layers)) as (layout, _):
        return smoke_image.attach(*place, layout, origins)


def _about_shallow_clones(wanted: Sequence[ImageSpec]) -> list[str]:
    cut_off = ", ".join(image.service.name for image in wanted if source.lacks_history(image.source))
    warning = (
        f"{cut_off}: this shallow clone can't tell the last commit that changed the source, so unchanged files "
        "may get a new image, which needs new approvals; run: git fetch --unshallow"
    )
    return [warning] if cut_off else []


def unbuilt(request: Request) -> list[ImageSpec]:
    """Return the images that the registry lacks, or whose smoke tests it lacks."""
    wanted = [_inspect(request, service) for service in request.services]
    of_tests = _inspect_smoke_stages(request)

    def is_complete(one: ImageSpec) -> bool:
        image, exists = _existing(request, one)
        tests = of_tests.get(one.service.name)
        return exists and (tests is None or bool(_existing_tests(request, tests, image)))

    return [one for one in wanted if not is_complete(one)]


def build_only(
    request: Request,
    local: Mapping[str, str],
    layers: Mapping[str, Mapping[str, Descriptor]],
    keep: Callable[[ImageSpec, Made], None],
) -> None:
    """Build every image without the registry. ``local``: bases in buildah's storage. ``layers``: those of each."""
    wanted = [_inspect(request, service) for service in request.services]
    wanted += _inspect_smoke_stages(request).values()

    def build(one: ImageSpec, recipe: buildah.Recipe) -> None:
        own_layers = {diff_id: layer for name in one.bases for diff_id, layer in layers.get(name, {}).items()}
        with _made(request, one, replace(recipe, base_layers=own_layers)) as made:
            keep(one, made)

    def on_local_bases(image: ImageSpec) -> ImageSpec:
        return replace(image, bases={name: local.get(name, reference) for name, reference in image.bases.items()})

    recipes = _recipes(request, [on_local_bases(image) for image in wanted])
    with ThreadPoolExecutor(_PARALLEL) as pool:
        list(pool.map(build, wanted, recipes))


def _inspect(request: Request, service: Service) -> ImageSpec:
    """Inspect the source of a service. Reject invalid ones before the first build starts."""
    check_repository(service.repository)
    if not (service.source / service.containerfile).is_file():
        raise InvalidInput(f"{service.name} has no {service.source / service.containerfile}: create it, or set containerfile", service=service.name)
    if service.commit_argument in (*service.arguments, *request.bases):
        said = f"the argument {service.commit_argument} is for the commit, but has a value already"
        raise InvalidInput(f"{service.name}: {said}; choose another name")
    with wrong_at(service.name):
        service.place.check(request.project)
        used_names = bases.used(service.source / service.containerfile, request.bases, service.arguments)
        used_bases = {name: request.bases[name] for name in used_names}
        given = {**_target_arguments(request), **used_bases, **service.arguments}
        found, file = service.place.identify(service.stage, given), service.place.file
    if found.dirty:
        state = "has uncommitted changes" if found.revision else "was never committed"
        request.progress(f"image {service.name}: {service.source} {state}, so the tag is derived from its content: {found.tag}")
    inputs = {
        "recipe": _RECIPE,
        "content": found.content,
        "revision": found.revision,
        "url": found.url,
        "containerfile": file,
        "licenses": service.licenses,
        **({"stage": service.stage} if service.stage else {}),
        **({"commit": f"{service.commit_argument} {found.dirty}"} if service.commit_argument else {}),
        **{f"secret {name}": "" for name in service.secrets},
        **{f"argument {name}": value for name, value in service.arguments.items()},
        # Use the digest only, so that the same base in another registry gives the same image.
        **{f"base {name}": _base_digest(request, name, value) for name, value in used_bases.items()},
    }
    key, earlier_key = _keys(inputs, request.target)
    migration = _migration(service, found, file)
    return ImageSpec(service, found, key, file, used_bases, migration, request.target, earlier_key)


def _keys(inputs: Mapping[str, str], architecture: str) -> tuple[str, str]:
    """Return the key with the architecture, and without. amd64 goes without saying, so that its digests stay."""
    named = {} if architecture == platforms.AMD64 else {"architecture": architecture}
    return build_cache.key_of({**inputs, **named}), build_cache.key_of(inputs)


def _target_arguments(request: Request) -> dict[str, str]:
    foreign = request.foreign
    return {"TARGETARCH": foreign, "TARGETPLATFORM": f"{platforms.LINUX}/{foreign}"} if foreign else {}


def _migration(service: Service, found: source.Source, file: str) -> str:
    """Hash the files of the migration, and the recipe, which decides what its command does with them."""
    matched = {each: source.matching(found, service.place.pattern(each)) for each in service.migration_files}
    if unmatched := [printable(pattern) for pattern, files in matched.items() if not files]:
        raise InvalidInput(
            f"{service.name}: metadata.slipway.migrate.files: no file of the build matches {', '.join(unmatched)}; "
            f"write paths below {service.source} that neither git nor .containerignore ignores"
            + (f", and that {service.containerfile} copies" if service.context else ""),
            service=service.name,
        )
    if not matched:
        return ""
    content = source.content_of(found, [file, *(name for files in matched.values() for name in files)])
    return build_cache.key_of({"content": content, "stage": service.stage, **{f"argument {name}": value for name, value in service.arguments.items()}})


def _base_digest(request: Request, name: str, text: str) -> str:
    # In check mode on an empty environment the bases do not exist yet, and neither does an image based on them.
    return "" if request.check_mode and not text else str(_pinned(name, text).digest)


def _pinned(name: str, text: str) -> Reference:
    reference = Reference.parse(text)
    if reference.digest is None:
        raise InvalidInput(f"the base {name} is {text!r}, which can change: use its digest, as in registry/repository@sha256:...")
    return reference


def _existing(request: Request, wanted: ImageSpec) -> tuple[Image, bool]:
    """Return the image, and whether the registry has it."""
    repository = wanted.service.repository
    try:
        existing, tag = _find(request.registry, wanted)
    except Unreachable as error:
        if not request.check_mode:
            raise
        # Nothing listens before the first run has started the registry.
        said = "counts as new, because the registry is not running yet" if isinstance(error, NotListening) else error.message
        request.progress(f"image {wanted.service.name}: {said}")
        existing, tag = None, wanted.tags[0]
    if existing is not None:
        attached = referrers.referrers(request.registry, repository, existing.digest, names.SPDX)
        if attached or request.check_mode:
            return _image(request, wanted, tag, existing.digest, str(attached[0].digest) if attached else ""), True
    if request.check_mode and (absence := request.registry.absence(repository)):
        request.progress(f"image {wanted.service.name}: {absence}")
    return _image(request, wanted, tag, None), False


def _recipes(request: Request, absent: Sequence[ImageSpec]) -> list[buildah.Recipe]:
    """Raise ``InvalidInput`` with the problems of all builds, before the first one starts.

    An image that exists needs no secret.
    """
    recipes, problems = [], []
    for wanted in absent:
        try:
            recipes.append(_recipe(request, wanted))
        except InvalidInput as error:
            problems += [f"{wanted.service.name}: {line}" for line in error.message.split("\n")]
    if problems:
        raise InvalidInput("\n".join(problems))
    return recipes


def _recipe(request: Request, wanted: ImageSpec) -> buildah.Recipe:
    service, values = wanted.service, secrets.read(wanted.service.secrets)
    text = (wanted.source.path / wanted.containerfile).read_text(errors="surrogateescape")
    own_arguments = {**_target_arguments(request), **wanted.arguments}
    arguments = {**wanted.bases, **own_arguments}
    file = parsing.parse(text, wanted.containerfile, arguments)
    needed = file.needed(service.stage)
    _check_emulator(request, needed)
    pinned = buildah.needs_pinned(lacking.least(needed, file.head))
    idle = missing.check(needed, wanted.source, wanted.containerfile, arguments)
    given = containerfile.Given(
        service.stage,
        arguments,
        partial(source.digest_of, wanted.source),
        tuple(values),
        idle,
        partial(buildah.version, pinned),
        machine.has_own_cas(),
    )
    translated = containerfile.translate(text, wanted.containerfile, given)
    for note in (*idle.values(), *translated.notes, *_without_effect(wanted, file)):
        request.progress(f"image {service.name}: {note}")
    return buildah.Recipe(
        service.name,
        wanted.source,
        wanted.containerfile,
        service.stage,
        wanted.bases,
        own_arguments,
        {},
        request.cache,
        translated,
        values,
        pinned,
        file.origin(service.stage),
        request.foreign,
    )


def _check_emulator(request: Request, stages: Sequence[parsing.Stage]) -> None:
    runs_programs = any(step.word == "RUN" for stage in stages for step in stage.instructions)
    if runs_programs and not request.check_mode and (lack := ability.without_emulator(request.foreign)):
        raise InvalidInput(lack)


def _check_platform(wanted: ImageSpec, layout: Layout) -> None:
    """buildah only warns of a base for another architecture, and gives the image that one."""
    config = layout.read_json(Descriptor.from_json(layout.manifest()["config"]).digest)
    found, target = image_platforms.named_in(config), wanted.architecture
    if found and not platforms.runs_on(found, target):
        raise InvalidInput(
            f"the image of {wanted.service.name} is for {printable(found)}, not {target}, so it was not pushed\n"
            f"  next:  in {wanted.containerfile}, give the last FROM a base for {target}, and no --platform; "
            "or set slipway_architecture"
        )


def _without_effect(wanted: ImageSpec, file: parsing.File) -> Iterator[str]:
    service, root = wanted.service, wanted.source.path
    declared = {name for stage in file.stages for name in stage.arguments}
    if service.commit_argument and service.commit_argument not in declared:
        yield f"{wanted.containerfile} does not use the commit; write ARG {service.commit_argument} below FROM"
    own, used = ignore.find(service.source.resolve(), service.containerfile), service.place.ignore_file
    if own and not (used and own.samefile(used)):
        name = f"{Path(service.containerfile).name}.dockerignore" if service.context else ".dockerignore"
        yield f"{own} has no effect; name it {name}, and begin its paths at {root}"


def _build(request: Request, wanted: ImageSpec, recipe: buildah.Recipe) -> Image:
    layers, origins = _base_layers(request, wanted)
    with _made(request, wanted, replace(recipe, base_layers=layers)) as made:
        return _publish(request, wanted, made, origins)


@contextmanager
def _made(request: Request, wanted: ImageSpec, recipe: buildah.Recipe) -> Iterator[Made]:
    name, say = wanted.service.name, request.progress
    with failure.on_full_disk(recipe.name, request.cache, request.environment):
        ability.require(request.cache)
        if recipe.pinned:
            fetch.ensure("buildah", request.cache, Ticker(say))
        with workspace(request.cache, request.environment, recipe.program) as folder:
            annotated = annotations_of(wanted)
            layout = buildah.build(recipe, folder, request.access, request.environment(), annotated, say)
            _check_platform(wanted, layout)
            say(Passing(f"image {name}: creating the SBOM"))
            syft, created = fetch.program("syft", request.cache, Ticker(say)), buildah.timestamp(wanted.source.epoch)
            yield layout, sbom.scan(Layout(folder / "raw"), name, str(layout.root.digest), created, request.cache, syft)


def _find(registry: Registry, wanted: ImageSpec) -> tuple[Manifest | None, str]:
    """Return the image with the wanted key and its tag, or None and the first free tag."""
    free, earlier_tags = "", [f"{wanted.source.tag}-{wanted.earlier_key[:8]}"] if wanted.earlier_key else []
    for tag in dict.fromkeys((*wanted.tags, *earlier_tags)):
        found = registry.find(wanted.service.repository, tag)
        if found is not None and _is_wanted(registry, found, wanted):
            return found, tag
        if found is None and not free and tag in wanted.tags:
            free = tag
    if not free:
        raise Conflict(f"the tags {' and '.join(wanted.tags)} of {wanted.service.repository} belong to other images; remove one", tags=list(wanted.tags))
    return None, free


def _is_wanted(registry: Registry, found: Manifest, wanted: ImageSpec) -> bool:
    """A key without an architecture may be that of any machine, so the image itself must tell."""
    key = found.annotations.get(names.INPUTS)
    if key != wanted.earlier_key:
        return key == wanted.key
    told = image_platforms.of_image(registry, wanted.service.repository, found)
    return any(platforms.runs_on(platform, wanted.architecture) for platform in told) if told else key == wanted.key


def _publish(request: Request, wanted: ImageSpec, made: Made, origins: Mapping[Digest, str] | None = None) -> Image:
    repository, registry = wanted.service.repository, request.registry
    (layout, document), root = made, made[0].root
    # Look again: another service may have taken the tag in the same repository.
    _, tag = _find(registry, wanted)
    request.progress(Passing(f"image {wanted.service.name}: pushing {tag}"))
    push_layout(registry, layout, repository, origins=_base_layers(request, wanted)[1] if origins is None else origins)
    attached = referrers.attach(registry, repository, root, referrers.Artifact(names.SPDX, document, sbom.MARK))
    # Write the tag last: others look for it, so everything that belongs to the image must exist.
    tagging.put(registry, repository, tag, layout.blob(root.digest).read_bytes(), root.media_type)
    return _image(request, wanted, tag, root.digest, str(attached.digest))


def _base_layers(request: Request, wanted: ImageSpec) -> tuple[dict[str, Descriptor], dict[Digest, str]]:
    """Return the layers of the bases in our registry by their ``diff_id``, and the repositories that contain them."""
    layers: dict[str, Descriptor] = {}
    origins: dict[Digest, str] = {}
    for name, text in wanted.bases.items():
        base = _pinned(name, text)
        if base.registry != request.registry.host:
            continue
        try:
            manifest = request.registry.manifest(base.repository, str(base.digest)).json
        except NotFound as error:
            raise NotFound(f"the base {name} is not in the registry: {error.message}", **error.facts) from error
        if "layers" not in manifest:
            continue  # an index: buildah selects the image for this machine, and its layers are packed again
        config = request.registry.config(base.repository, Descriptor.from_json(manifest["config"]))
        described = [Descriptor.from_json(layer) for layer in manifest["layers"]]
        layers |= dict(zip(read_json(config, f"the configuration of {name}")["rootfs"]["diff_ids"], described, strict=True))
        origins |= {layer.digest: base.repository for layer in described}
    return layers, origins


def annotations_of(wanted: ImageSpec) -> dict[str, str]:
    """Return the annotations of the image (OCI image specification 1.1, "Pre-Defined Annotation Keys")."""
    runtime = wanted.bases.get("RUNTIME_BASE", "")
    base = _pinned("RUNTIME_BASE", runtime) if runtime else None
    values = {
        names.TITLE: wanted.service.name,
        names.SOURCE: wanted.source.url,
        names.REVISION: wanted.revision,
        names.CREATED: buildah.timestamp(wanted.source.epoch),
        names.VERSION: wanted.source.tag,
        names.LICENSES: wanted.service.licenses,
        names.BASE_NAME: base.repository if base else "",
        names.BASE_DIGEST: str(base.digest) if base else "",
        names.INPUTS: wanted.key,
    }
    return {name: value for name, value in values.items() if value}


def _image(request: Request, wanted: ImageSpec, tag: str, digest: Digest | None, listed: str = "") -> Image:
    known = digest or UNKNOWN
    reference = Reference(request.registry.host, wanted.service.repository, digest=known)
    return Image(str(reference), tag, str(known), wanted.revision, wanted.source.dirty, listed, wanted.migration)


def request_from(
    params: Mapping[str, Any], cache: Path, environment: Callable[[], Mapping[str, str]], check_mode: bool, progress: Callable[[str], None]
) -> Request:
    """Convert the option values of ``image_build``."""
    host, ca_file, auth_file = registry_files(params["registry"], check_mode)
    services = [
        Service(
            name=s["name"],
            source=Path(s["source"]).absolute(),
            containerfile=source.containerfile(Path(s["source"]), s["containerfile"]),
            stage=s["target"] or "",
            repository=s["repository"] or s["name"],
            arguments=s["arguments"],
            licenses=s["licenses"] or "",
            migration_files=s.get("migration_files") or (),
            context=s.get("context") or "",
            secrets=s.get("secrets") or (),
            commit_argument=s.get("commit_argument") or "",
            smoke_stage=s.get("smoke_stage") or "",
        )
        for s in params["services"]
    ]
    profile = params["registry"]["aws_profile"] or ""
    registry = Registry.connect(host, ca_file, auth_file, aws_profile=profile, identity=tls.Identity.from_params(params["registry"]))
    is_given = ca_file or params["registry"].get("client_cert")
    access = buildah.Access(host, registry.certificates if is_given else None, auth_file, partial(ecr.credential, host, profile))
    return Request(
        services,
        params["bases"],
        registry,
        access,
        environment,
        cache,
        check_mode,
        progress,
        Path(params.get("project_dir") or "."),
        params.get("architecture") or "",
    )

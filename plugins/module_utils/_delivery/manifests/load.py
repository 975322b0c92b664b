# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read, render and judge the team's files of a service, in all variants."""

from __future__ import annotations

import posixpath
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from pathlib import Path

from ansible_collections.slipway.platform.plugins.module_utils._base.document.suggest import did_you_mean
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import DESCRIPTION, read_file
from ansible_collections.slipway.platform.plugins.module_utils._delivery.manifests import (
    addresses,
    credentials,
    files,
    omissions,
    parts,
    pods,
    rendering,
    secret_keys,
    secret_readers,
    selection,
    stored_objects,
)
from ansible_collections.slipway.platform.plugins.module_utils._delivery.manifests.dangers import EMPTY_LOOKUP
from ansible_collections.slipway.platform.plugins.module_utils._delivery.manifests.objects import NAMESPACE, Finding, Found, Refused, below, items
from ansible_collections.slipway.platform.plugins.module_utils._delivery.manifests.parts import Declared, Parts
from ansible_collections.slipway.platform.plugins.module_utils._delivery.manifests.rendering import Rendering
from ansible_collections.slipway.platform.plugins.module_utils._delivery.manifests.selection import Selection
from ansible_collections.slipway.platform.plugins.module_utils._delivery.manifests.setting import Setting, Source
from ansible_collections.slipway.platform.plugins.module_utils._delivery.manifests.tree import STORED, Tree


@dataclass(frozen=True)
class Loaded:
    """``variants``: complete and safe only if no finding refuses. The findings name their files in full."""

    variants: Mapping[str, Parts]
    findings: Sequence[Finding]


def load(setting: Setting, folder: Path, namespace: str, declared: Declared) -> Loaded:
    """Judge every variant, so that a mistake in the values for prod shows in the first environment."""
    if (content := stored_objects.content_in(folder)) is not None:
        stored = stored_objects.decode(content, namespace)
        renderings = {name: Rendering(stored.get(name, []), stored.get(name, [])) for name in setting.sources}
        return _judged(renderings, setting, namespace, declared, is_stored=True)
    tree = Tree(folder)
    results = {name: _tried(tree, source, setting, namespace, declared) for name, source in setting.sources.items()}
    rendered = [each for each in results.values() if isinstance(each, Rendering)]
    once = _hooks_that_run_once(rendered, setting) if tree.is_stored else []
    setting = replace(setting, omit=(*setting.omit, *(job.title for job in once)))
    loaded = _judged(results, setting, namespace, declared, tree.is_stored)
    left_out = (job.warning("is left out, since Helm runs it only once", job.omission) for job in once)
    found = [*loaded.findings, *dict.fromkeys(left_out)]
    found += () if tree.is_stored else credentials.in_files(declared.files)
    if len(rendered) == len(results):
        found += _idle_omissions(setting, rendered)
        found += files.unread_folders(tree, setting)
    return replace(loaded, findings=[replace(each, file=each.file and tree.shown(each.file)) for each in found])


def described(setting: Setting, folder: Path, declared: Declared) -> dict[str, bytes]:
    """Return the files that a service spec has for the manifests, by name.

    Raise ``InvalidInput`` for a credential or a missing secret, since nothing searches a stored spec for these.
    A service spec that is unpacked in the folder stays as it is, since its hash is signed.
    """
    if (content := stored_objects.content_in(folder)) is not None:
        return {stored_objects.FILE: content}
    tree = Tree(folder)
    if tree.is_stored:
        paths = filter(Path.is_file, (folder / STORED).rglob("*"))
        return {path.relative_to(folder).as_posix(): read_file(path, DESCRIPTION) for path in paths}
    variants = {}
    for name, source in setting.sources.items():
        rendered = _rendered(tree, source, setting, NAMESPACE, declared)
        selected = _selected(rendered, setting, declared)
        variants[name] = stored_objects.chosen(rendered, selected)
        findings = [*credentials.in_objects(variants[name], setting), *_of_secrets(rendered, selected, setting)]
        if refusals := [each for each in findings if each.refuses or each.danger]:
            raise Refused(*refusals)
    return {stored_objects.FILE: stored_objects.encode(variants)}


def _hooks_that_run_once(renderings: Sequence[Rendering], setting: Setting) -> list[Found]:
    """A stored service spec may have such a Job. Nobody can omit it there, and it must not stop a rollback."""
    jobs = [each for rendered in renderings for each in rendered.objects if selection.runs_once(each)]
    return [job for job in jobs if not setting.omits(job.kind, job.name)]


def _rendered(tree: Tree, source: Source, setting: Setting, namespace: str, declared: Declared) -> Rendering:
    rendered = rendering.render(tree, source, setting.release, namespace, declared.helm_tests)
    if tree.is_stored:
        return rendered
    objects, omitted = omissions.applied(rendered.objects, setting.omit)
    again, _ = omissions.applied(rendered.again, setting.omit)
    objects = credentials.without_replaced(objects, setting, declared.variables)
    again = credentials.without_replaced(again, setting, declared.variables)
    omitted |= {name for each in objects for name in _referred(each)}
    undelivered = _reserve_secrets(objects, setting, declared)
    _reserve_secrets(again, setting, declared)
    return replace(rendered, objects=objects, again=again, omitted=frozenset(omitted), undelivered=undelivered)


def _reserve_secrets(objects: Sequence[Found], setting: Setting, declared: Declared) -> list[Finding]:
    workloads = selection.with_pods(objects, setting, declared.helm_tests)
    return secret_readers.reserve(workloads, objects, setting, declared.variables, declared.files)


def _tried(tree: Tree, source: Source, setting: Setting, namespace: str, declared: Declared) -> Rendering | Refused:
    try:
        return _rendered(tree, source, setting, namespace, declared)
    except Refused as error:
        return error


def _selected(rendered: Rendering, setting: Setting, declared: Declared) -> Selection:
    return selection.select(rendered, setting, declared.variables, declared.routed, declared.helm_tests)


def _judged(
    results: Mapping[str, Rendering | Refused],
    setting: Setting,
    namespace: str,
    declared: Declared,
    is_stored: bool,
) -> Loaded:
    """``is_stored``: the objects are in the registry already, and a stricter search must not stop a rollback."""
    variants: dict[str, Parts] = {}
    seen: dict[Finding, list[str]] = {}
    for name, rendered in results.items():
        if isinstance(rendered, Refused):
            findings = list(rendered.findings)
        else:
            selected = _selected(rendered, setting, declared)
            assigned, faults = parts.assign(selected, setting, declared)
            variants |= {name: assigned} if assigned else {}
            findings = [*selected.findings, *faults, *_of_installation(rendered, selected, setting)]
            findings += _of_lookups(rendered, selected, setting)
            findings += addresses.check(selected, setting, declared, namespace) if assigned else []
            findings += () if is_stored else credentials.in_objects(stored_objects.chosen(rendered, selected), setting)
            findings += () if is_stored else _of_secrets(rendered, selected, setting)
        for finding in dict.fromkeys(findings):
            seen.setdefault(finding, []).append(name)
    return Loaded(_with_reserved(variants), [_with_variants(finding, names) for finding, names in seen.items()])


def _of_secrets(rendered: Rendering, selected: Selection, setting: Setting) -> list[Finding]:
    workloads = [*selected.kept, *selected.tests]
    reserved = secret_keys.reserved_in(workloads, (), setting)
    unknown = [finding for each in workloads for finding in secret_keys.unknown(each, setting, reserved)]
    return [*rendered.undelivered, *unknown]


def _with_reserved(variants: Mapping[str, Parts]) -> dict[str, Parts]:
    every = [workload for each in variants.values() for workload in each.with_pods]
    reserved = {name: secret_keys.reserved_in(each.with_pods, every, each.setting) for name, each in variants.items()}
    return {name: replace(each, reserved=reserved[name]) for name, each in variants.items()}


def _of_installation(rendered: Rendering, selected: Selection, setting: Setting) -> Iterator[Finding]:
    kept, others = ({each.title for each in found} for found in (selected.kept, selected.others))
    for each in (each for each in selected.kept if posixpath.normpath(each.file) in rendered.by_revision):
        finding = each.refusal("", "its template asks for .Release.Revision, which is 1 in each release", each.omission)
        yield replace(finding, refuses=each.kind == "Job")  # it may be meant to run only once
    for each in rendered.at_install:
        if each.title in kept:
            hint = "let its first steps run at each start, or as the migration"
            yield each.warning("differs when the chart is installed, but each release is an upgrade", hint)
        elif each.title not in others and not setting.omits(each.kind, each.name):
            hint = f"if the service needs it, remove its condition; otherwise {each.omission}"
            yield each.refusal("", "exists only when the chart is installed, so no release has it", hint)


def _of_lookups(rendered: Rendering, selected: Selection, setting: Setting) -> Iterator[Finding]:
    others = {each.title for each in selected.others}
    for each in rendered.by_lookup:
        if each.title not in others and not setting.omits(each.kind, each.name):
            message = "depends on `lookup`, which finds nothing, so each release would be like the first"
            runs_the_service = each.kind in pods.LASTING and pods.program(each, setting)
            omission = "" if runs_the_service or each.kind == "PersistentVolumeClaim" else f", or {each.omission}"
            warning = each.warning(message, f"decide by a value instead{omission}")
            yield replace(warning, danger=EMPTY_LOOKUP.name, waivable=(each.title,))


def _with_variants(finding: Finding, names: Sequence[str]) -> Finding:
    return finding if "" in names else replace(finding, message=f"{finding.message} (variant {', '.join(names)})")


def _idle_omissions(setting: Setting, renderings: Sequence[Rendering]) -> Iterator[Finding]:
    found = [one for each in renderings for one in (*each.objects, *each.at_install, *each.by_lookup)]
    known = {name for each in found for name in (each.kind, each.title, *_referred(each))}
    known |= {entry for each in renderings for entry in each.omitted}
    for name in (name for name in setting.omit if name not in known):
        if " " in name:
            message, hint = "matches no field that can be left out", "copy the entry from a refusal, or remove it"
        else:
            message, hint = "matches no object", did_you_mean(name, known) or "remove it"
        yield Finding("", "omit", f"{name} {message}", hint, refuses=False)


def _referred(found: Found) -> Iterator[str]:
    pod = pods.spec(found)
    secrets = [name for _, name in pods.secret_names(pod)]
    for container in pods.containers(pod):
        secrets += [str(below(each, "valueFrom", "secretKeyRef").get("name", "")) for each in items(container, "env")]
    for name in filter(None, secrets):
        yield from ("Secret", f"Secret/{name}")
    yield f"ServiceAccount/{pod.get('serviceAccountName', 'default')}"

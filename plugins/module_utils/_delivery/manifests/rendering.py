# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Turn the files of a chart, an overlay or plain manifests into objects."""

from __future__ import annotations

import json
import posixpath
import re
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace

from ansible_collections.slipway.platform.plugins.module_utils._base import yaml as _yaml
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import NOT_UTF_8, RENDERED, RENDERED_OBJECTS, NotText, decode
from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s.kinds import Object
from ansible_collections.slipway.platform.plugins.module_utils._delivery.manifests import (
    dependencies,
    files,
    helm,
    kustomization,
    lookups,
    objects,
    pods,
    restarts,
)
from ansible_collections.slipway.platform.plugins.module_utils._delivery.manifests.objects import NAMESPACE, Finding, Found, Refused
from ansible_collections.slipway.platform.plugins.module_utils._delivery.manifests.programs import Program
from ansible_collections.slipway.platform.plugins.module_utils._delivery.manifests.setting import Source, Tool
from ansible_collections.slipway.platform.plugins.module_utils._delivery.manifests.tree import Tree

_TEMPLATE = re.compile(r"^# Source: [^/\n]+/(.+)$", re.MULTILINE)
_ORIGIN = "config.kubernetes.io/origin"
_ORIGIN_PATH = re.compile(r"^(?:path|configuredIn): (.+)$", re.MULTILINE)
_CREATED_ONCE = ("PersistentVolumeClaim", "ServiceAccount")
"""A chart may leave these out once they exist. A release that has them again keeps them as they are."""


@dataclass(frozen=True)
class Rendering:
    """``again``: the objects of a second rendering, which must be the same.

    ``at_install``: those that a chart has only, or differently, when it is installed.
    ``omitted``: the entries of `omit` that have removed a field or a reference.
    ``by_revision``: see ``helm.Outputs``. ``undelivered``: the secrets that pods ask for in vain.
    ``by_lookup``: the objects that would come, go or differ if a `lookup` found something.
    """

    objects: list[Found]
    again: list[Found]
    warnings: tuple[Finding, ...] = ()
    at_install: tuple[Found, ...] = ()
    omitted: frozenset[str] = frozenset()
    by_revision: Sequence[str] = ()
    undelivered: Sequence[Finding] = ()
    by_lookup: Sequence[Found] = ()


def render(tree: Tree, source: Source, release: str, namespace: str, with_tests: bool = False) -> Rendering:
    """Raise ``Refused`` if the files can't be read or rendered. ``with_tests``: keep the hooks of ``helm test``."""
    contents = {path: tree.files[path] for path in files.take(tree, source)}
    if source.tool is Tool.KUSTOMIZE:
        found = _kustomize(tree, contents, source)
    elif source.tool is Tool.PLAIN:
        found = _plain(contents, is_strict=not tree.is_stored)
    else:
        chart = source.paths[0]
        placed = files.for_helm(tree, chart)
        contents |= {place: contents[path] for place, path in placed.items()}
        if not tree.is_stored:
            complete = dependencies.completed(contents, _charts(chart, placed))
            return _of_chart(helm.render(complete, source, release, with_tests), chart, namespace)
        found = _of_templates(helm.render_stored(contents, source, release, namespace, with_tests), chart, False)
    return Rendering(found, found)


def _in_utf_8(path: str, content: bytes, is_stored: bool) -> bytes:
    if is_stored:  # a stored service spec may hold UTF-16, and must open for a rollback
        encoding = json.detect_encoding(content)
        return content if encoding == "utf-8" else content.decode(encoding, "replace").encode()
    try:
        return decode(content, path).encode()
    except NotText as error:
        raise Refused(Finding(path, "", NOT_UTF_8, error.remedy, error.line)) from None


def _plain(contents: Mapping[str, bytes], is_strict: bool) -> list[Found]:
    recoded = {path: _in_utf_8(path, content, is_stored=not is_strict) for path, content in contents.items()}
    texts = {path: content.decode(errors="replace") for path, content in recoded.items()}
    pieces = [(piece, path, line) for path, text in texts.items() for line, piece in objects.documents(text)]
    return _parsed(pieces, is_strict)


def _parsed(pieces: Sequence[tuple[str, str, int]], is_strict: bool) -> list[Found]:
    """``is_strict``: refuse a document that has swallowed another. A stored service spec was verified with that."""
    found: list[Found] = []
    faults: list[Finding] = []
    for text, file, line in pieces:
        try:
            found += objects.parse(text, file, line)
            faults += objects.lacks_separator(text, file, line) if is_strict else ()
        except Refused as error:
            faults += error.findings
        if len(found) + len(faults) > RENDERED_OBJECTS.most:
            raise Refused(Finding(file, "", f"there are more than {RENDERED_OBJECTS.most} objects", RENDERED.advice))
    if faults:
        raise Refused(*faults)
    return found


def _charts(chart: str, placed: Mapping[str, str]) -> list[str]:
    """Return the place of a chart, and those of its dependencies from other folders."""
    moved = [place for place, path in placed.items() if place != path and place.endswith("/Chart.yaml")]
    return [chart, *map(posixpath.dirname, moved)]


def _of_chart(outputs: helm.Outputs, chart: str, namespace: str) -> Rendering:
    texts = (text.replace(NAMESPACE, namespace) for text in (outputs.first, outputs.again, outputs.at_install))
    first, again, installed = (_of_templates(text, chart, is_strict=True) for text in texts)
    steady, steady_again = restarts.removed(first, again)
    usual = list(map(restarts.essence, steady))
    at_install = tuple(each for each in installed if restarts.essence(each) not in usual)
    findings, by_lookup = list(outputs.findings), []
    # An object with a random name, such as a Helm test, would seem to come and go.
    titles = {each.title for each in steady_again}
    random = {(each.file, each.kind) for each in steady if each.title not in titles}
    for outcome in outputs.if_found:
        try:
            differing = _differing(steady, _if_found(outcome, chart, namespace))
        except Refused as error:
            findings.append(lookups.undecided(outcome.file, error.findings[0].message))
        else:
            by_lookup += [each for each in differing if (each.file, each.kind) not in random]
    rendered = Rendering(steady, steady_again, tuple(findings), at_install, by_revision=outputs.by_revision)
    return replace(rendered, by_lookup=by_lookup)


def _if_found(outcome: lookups.Outcome, chart: str, namespace: str) -> list[Found]:
    if outcome.failure:
        raise Refused(Finding(outcome.file, "", outcome.failure, ""))
    return _of_templates(outcome.output.replace(NAMESPACE, namespace), chart, is_strict=False)


def _differing(usual: Sequence[Found], others: Sequence[Found]) -> list[Found]:
    autoscalers = [each for each in usual if each.kind == "HorizontalPodAutoscaler"]

    def essence(found: Found) -> Object:
        body = restarts.essence(found)
        if any(pods.belongs(autoscaler, found) for autoscaler in autoscalers) and objects.below(body, "spec"):
            body["spec"].pop("replicas", None)  # a release keeps the autoscaler's number, too
        return body

    of_usual, of_others = (list(map(essence, each)) for each in (usual, others))
    gone = [each for each, body in zip(usual, of_usual, strict=True) if body not in of_others]
    gone = [each for each in gone if each.kind not in _CREATED_ONCE]
    return [*gone, *(each for each, body in zip(others, of_others, strict=True) if body not in of_usual)]


def _of_templates(output: str, chart: str, is_strict: bool) -> list[Found]:
    pieces = []
    for _, piece in objects.documents(output):
        template = _TEMPLATE.search(piece)
        pieces.append((piece, posixpath.join(chart, template[1]) if template else chart, 1))
    return _parsed(pieces, is_strict)


def _kustomize(tree: Tree, contents: Mapping[str, bytes], source: Source) -> list[Found]:
    overlay = source.paths[0]
    checked = kustomization.take(tree, overlay)
    own = next(iter(checked))
    checked[own] = checked[own] | {"buildMetadata": ["originAnnotations"]}
    # Kustomize gets the values that were checked: its parser might read other ones from the same text.
    rewritten = {path: _yaml.portable(value).encode() for path, value in checked.items()}
    # Of a file in UTF-16, it would read only the first object.
    texts = [path for path in contents if path.endswith(files.ENDINGS)]
    manifests = {path: _in_utf_8(path, contents[path], tree.is_stored) for path in texts}
    output = Program("kustomize", {**contents, **manifests, **rewritten}, own).run(["build", f"./{overlay}"])
    found = _parsed([(piece, own, 1) for _, piece in objects.documents(output)], is_strict=False)
    return [_at_its_origin(each, overlay) for each in found]


def _at_its_origin(found: Found, overlay: str) -> Found:
    origin = _ORIGIN_PATH.search(str(found.annotations.get(_ORIGIN, "")))
    annotations = {key: value for key, value in found.annotations.items() if key != _ORIGIN}
    body = found.body | {"metadata": found.body["metadata"] | {"annotations": annotations}}
    return replace(found, body=body, file=posixpath.normpath(f"{overlay}/{origin[1]}") if origin else found.file)

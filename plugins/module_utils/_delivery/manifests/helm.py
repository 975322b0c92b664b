# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Render a chart once for all environments: without a cluster, and with a placeholder for the namespace."""

from __future__ import annotations

import posixpath
import re
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, replace

from ansible_collections.slipway.platform.plugins.module_utils._clients.k8s import kinds
from ansible_collections.slipway.platform.plugins.module_utils._delivery.manifests import actions, dependencies, lookups, values_schema
from ansible_collections.slipway.platform.plugins.module_utils._delivery.manifests.actions import Actions
from ansible_collections.slipway.platform.plugins.module_utils._delivery.manifests.dangers import UNCHECKED_VALUES
from ansible_collections.slipway.platform.plugins.module_utils._delivery.manifests.objects import NAMESPACE, Finding, Refused
from ansible_collections.slipway.platform.plugins.module_utils._delivery.manifests.programs import Program
from ansible_collections.slipway.platform.plugins.module_utils._delivery.manifests.setting import Source

_UPGRADE, _WITHOUT_SCHEMA = "--is-upgrade", "--skip-schema-validation"
_OTHER_NAMESPACE = "slipways-namespace"
_ZONES = ("Etc/GMT+12", "Etc/GMT-14")
"""These never have the same date, so two renderings differ if a chart writes it."""
_KINDS = ",".join(f"{kind.api_version}/{kind.kind}" for kind in kinds.BUILT_IN.values())
"""A cluster tells a chart of its kinds. Helm alone knows only their groups."""

_NOW = actions.function("now")
_STEP = re.compile(r"\bIs(Install|Upgrade)\b")  # also through a variable, or `with .Release`


@dataclass(frozen=True)
class Outputs:
    """``again``: of another time and namespace. ``at_install``: of an installation, if the chart tells that apart.

    ``by_revision``: the templates that decide by the release's number, which is always 1.
    ``if_found``: for each `lookup`, the output if it found something.
    """

    first: str
    again: str
    at_install: str = ""
    findings: Sequence[Finding] = ()
    by_revision: Sequence[str] = ()
    if_found: Sequence[lookups.Outcome] = ()


def render(complete: dependencies.Chart, source: Source, release: str, with_tests: bool) -> Outputs:
    """Render an upgrade, which is what each release but the first is. The outputs have ``NAMESPACE``."""
    chart, visible = source.paths[0], complete.unpacked
    helm = Program("helm", complete.files, chart)
    arguments = [*_arguments(source, release, with_tests), f"--kube-version={source.kubernetes}"]
    arguments += [f"--api-versions={_KINDS}", f"--namespace={source.namespace or NAMESPACE}"]
    written = actions.of(visible)
    findings = list(_of_templates(written, source))
    try:
        first, of_schema = _validated(helm, [*arguments, _UPGRADE], visible)
    except Refused as failed:
        # Many charts of databases fail an upgrade that can't look up the password of their installation.
        first, of_schema = _validated(helm, arguments, visible)
        findings += _of_failed_upgrade(written, chart, failed.findings[0])
        at_install = ""
    else:
        at_install = helm.run([*arguments, _WITHOUT_SCHEMA], _ZONES[0]) if actions.using(_STEP, written) else ""
        arguments.append(_UPGRADE)
    delay = 1.0 if actions.using(_NOW, written) else 0.0
    elsewhere = f"--namespace={source.namespace or _OTHER_NAMESPACE}"
    again = helm.run([*arguments, _WITHOUT_SCHEMA, elsewhere], _ZONES[1], delay)
    again = again.replace(_OTHER_NAMESPACE, NAMESPACE)
    by_revision = actions.deciding_by(".Release.Revision", written)
    if_found = list(lookups.outcomes(complete, chart, [*arguments, _WITHOUT_SCHEMA], _ZONES[0], first))
    return Outputs(first, again, at_install, [*findings, *of_schema], by_revision, if_found)


def render_stored(contents: Mapping[str, bytes], source: Source, release: str, namespace: str, with_tests: bool) -> str:
    """Render the chart of a service spec that has source files, as it was when that spec was verified."""
    arguments = [*_arguments(source, release, with_tests), "--kube-version=1.33.0", f"--namespace={namespace}"]
    return Program("helm", contents, source.paths[0]).run([*arguments, _UPGRADE, _WITHOUT_SCHEMA])


def _arguments(source: Source, release: str, with_tests: bool) -> list[str]:
    # The option takes a list in CSV, where a comma in a name would begin another path.
    values = ['--values="./{}"'.format(path.replace('"', '""')) for path in source.values]
    tests = [] if with_tests else ["--skip-tests"]
    return ["template", release, f"./{source.paths[0]}", "--include-crds", *tests, *values]


def _validated(helm: Program, arguments: Sequence[str], visible: Mapping[str, bytes]) -> tuple[str, list[Finding]]:
    """Values that the chart's schema refuses are a danger, which a team may waive."""
    findings = list(values_schema.unusable(visible))
    if not findings:
        try:
            return helm.run(arguments, _ZONES[0]), []
        except Refused as error:
            findings = list(error.findings)
    output = helm.run([*arguments, _WITHOUT_SCHEMA], _ZONES[0])  # raises any other error again
    name = posixpath.basename(posixpath.normpath(helm.file))
    unchecked = (replace(each, hint=each.hint or "correct the values", refuses=False) for each in findings)
    return output, [replace(each, danger=UNCHECKED_VALUES.name, waivable=(name,)) for each in unchecked]


def _own(written: Actions, chart: str) -> Actions:
    """A team can't correct the templates of a subchart, and mostly omits its objects."""
    folder = posixpath.normpath(f"{chart}/templates") + "/"
    return {path: each for path, each in written.items() if path.startswith(folder)}


def _of_templates(written: Actions, source: Source) -> Iterator[Finding]:
    for path in actions.using(actions.LOOKUP, _own(written, source.paths[0])):
        message = "`lookup` finds nothing, because the chart is rendered without a cluster"
        yield Finding(path, "", message, "set a value instead", refuses=False)
    deciding = () if source.namespace else actions.deciding_by(".Release.Namespace", written)
    for path in (path for path in deciding if ".tgz/" not in path):  # a published chart knows no team's namespaces
        message = "decides by the name of the namespace, but one rendering serves all environments"
        hint = "write the name that it expects as `namespace` in score.yaml, below `manifests` and under `variants`"
        yield Finding(path, "", message, hint)


def _of_failed_upgrade(written: Actions, chart: str, failure: Finding) -> Iterator[Finding]:
    for path in actions.using(_STEP, _own(written, chart)):
        message = f"would take each release for an installation, because as an upgrade, {failure.message}"
        yield Finding(path, "", message, failure.hint or "correct the chart")

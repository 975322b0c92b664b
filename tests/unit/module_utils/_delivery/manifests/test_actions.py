# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A chart that compares its namespace is found, however the value gets there. One that only writes it is not."""

from __future__ import annotations

import itertools

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._delivery.manifests import actions

HELPERS = """
{{ define "ns" }}{{ default .Release.Namespace .Values.override | trunc 63 | trimSuffix "-" }}{{ end }}
{{ define "place" }}{{ include "ns" . }}{{ end }}
{{ define "name" }}{{ if contains .Chart.Name .Release.Name }}a{{ end }}{{ end }}
"""
WAYS = {
    "{{ USE }}": ".Release.Namespace",
    "{{ range .Values.a }}{{ USE }}{{ end }}": "$.Release.Namespace",
    "{{- $ns := .Release.Namespace }}{{ $copy := $ns }}{{ USE }}": "$copy",
    "{{- USE }}": '(include "place" .)',
}
USES = {
    'if eq X "prod"': True,
    'X | hasSuffix "-prod"': True,
    'if has X (list "a" "b")': True,
    'regexMatch "prod" X': True,
    'trimPrefix "team-" X': True,
    "index .Values.hosts X": True,
    "X | quote": False,
    'printf "db.%s.svc has eq" X': False,
    'index (lookup "v1" "Secret" X "db") "data"': False,
}


@pytest.mark.parametrize(("way", "use"), list(itertools.product(WAYS, USES)))
def test_only_a_comparison_counts(way, use):
    text = way.replace("USE", use.replace("X", WAYS[way])) + '{{ if eq (include "name" .) "a" }}{{ end }}'
    written = actions.of({"templates/_helpers.tpl": HELPERS.encode(), "templates/web.yaml": text.encode()})
    assert actions.deciding_by(".Release.Namespace", written) == ["templates/web.yaml"] * USES[use]

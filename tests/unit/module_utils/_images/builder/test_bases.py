# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The rule that tells which bases a Containerfile uses."""

from __future__ import annotations

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._images.builder import bases
from support.building import write

BUILD, RUNTIME = BOTH = ["BUILD_BASE", "RUNTIME_BASE"]
DECLARED = "ARG BUILD_BASE\nARG RUNTIME_BASE\n"
CASES = {
    "scratch": ("FROM golang:1.26 AS build\nFROM scratch\nCOPY --from=build /app /app\n", []),
    "only declared": (DECLARED + "FROM scratch\n", []),
    "only declared, with defaults": ("ARG BUILD_BASE=a RUNTIME_BASE=b\nFROM scratch\n", []),
    "comments": ("# FROM $BUILD_BASE\nFROM scratch\nCOPY a \\\n  # $RUNTIME_BASE\n  /a\n", []),
    "longer names": ("FROM $MY_BUILD_BASE\nFROM ${RUNTIME_BASE_2}\n", []),
    "both": (DECLARED + "FROM ${BUILD_BASE} AS build\nFROM $RUNTIME_BASE\nCOPY --from=build /a /a\n", BOTH),
    "one of two": (DECLARED + "from --platform=$BUILDPLATFORM $BUILD_BASE\n", [BUILD]),
    "a default": ("ARG RUNTIME_BASE=python\nFROM ${RUNTIME_BASE:-python}\n", [RUNTIME]),
    "another argument": (DECLARED + 'ARG BASE="${RUNTIME_BASE}"\nFROM $BASE\n', [RUNTIME]),
    "copied from": (DECLARED + "FROM scratch\nCOPY --from=${RUNTIME_BASE} /etc/ssl /etc/ssl\n", [RUNTIME]),
    "mounted": (DECLARED + "FROM golang\nRUN --mount=from=$BUILD_BASE,target=/b make\n", [BUILD]),
    "a variable of steps": ("FROM golang\nARG BUILD_BASE\nRUN ./build.sh\n", [BUILD]),
    "a heredoc": ("FROM golang\nRUN <<END\n# $BUILD_BASE\nEND\n", [BUILD]),
    "continued": (DECLARED + "FROM \\\n# why\n  ${RUNTIME_\\\nBASE}\n", [RUNTIME]),
    "another escape": ("\ufeff# escape=`\r\nFROM `\r\n  $RUNTIME_BASE\r\n", [RUNTIME]),
    "a stage that is not needed": (DECLARED + "FROM $BUILD_BASE AS test\nFROM scratch\n", [BUILD]),
    "invalid": ("FROM scratch\nRUN <<END\n", BOTH),
}


@pytest.mark.parametrize(("text", "expected"), CASES.values(), ids=CASES)
def test_a_base_is_used_if_an_instruction_names_it(tmp_path, text, expected):
    write(tmp_path, {"Containerfile": text})
    assert bases.used(tmp_path / "Containerfile", BOTH, {}) == expected


def test_an_argument_of_the_service_replaces_a_base_or_names_one(tmp_path):
    write(tmp_path, {"Containerfile": DECLARED + "FROM $RUNTIME_BASE\n"})
    assert bases.used(tmp_path / "Containerfile", BOTH, {RUNTIME: "python:3.13", "LEVEL": 1}) == []
    assert bases.used(tmp_path / "Containerfile", BOTH, {RUNTIME: "$BUILD_BASE"}) == [BUILD]


@pytest.mark.parametrize(
    ("services", "expected"),
    [
        ([{"source": "go"}], []),
        ([{"source": "~/go", "containerfile": None, "arguments": None}], []),
        ([{"source": "go", "containerfile": "docker/debug"}], [BUILD]),
        ([{"source": "python"}, {"source": "go"}], [RUNTIME]),
        ([{"source": "python", "arguments": {RUNTIME: "python:3.13"}}], []),
        ([{"source": "absent"}], BOTH),
    ],
)
def test_each_service_counts_with_the_file_that_its_build_reads(tmp_path, monkeypatch, services, expected):
    write(tmp_path / "go", {"Dockerfile": "FROM scratch\n", "docker/debug": "FROM $BUILD_BASE\n"})
    write(tmp_path / "python", {"Containerfile": "FROM $RUNTIME_BASE\n", "Dockerfile": "FROM scratch\n"})
    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv("HOME", str(tmp_path))
    assert bases.used_by_any(services, BOTH) == expected

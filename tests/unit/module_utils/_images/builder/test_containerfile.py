# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

import json
import posixpath
import random
import re
import subprocess

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._images.builder.containerfile import Given, foundation, translate
from support.tree import CHECKOUT

PLAIN = """\
# syntax=docker/dockerfile:1
ARG BASE
FROM ${BASE} AS build
RUN apt-get update \\
    # a comment inside
    && echo $((1 << 2)) \\
    && true
COPY . /app
"""


def ran(text: str) -> str:
    """Run the command of the last RUN, which has to be a list, and return its output."""
    line = next(line for line in reversed(text.splitlines()) if line.startswith("RUN"))
    return subprocess.run(json.loads(line[line.index("[") :]), capture_output=True, text=True, check=True).stdout


@pytest.mark.parametrize("text", [PLAIN, PLAIN.replace("\n", "\r\n"), "from scratch\ncopy a /b", ""])
def test_a_file_without_new_syntax_stays_as_it_is(text: str) -> None:
    assert translate(text, "Dockerfile").text == text


def test_a_script_is_one_argument() -> None:
    text = "FROM base\nRUN --mount=type=cache,target=/c <<EOF\nset -e\necho \"one\" $((1+1))\n\techo 'two \\ three'\nEOF\nRUN true\n"
    found = translate(text, "Dockerfile").text
    assert found.splitlines()[1].startswith('RUN --mount=type=cache,target=/c ["/bin/sh", "-c", "set -e')
    assert ran(found.removesuffix("RUN true\n")) == "one 2\ntwo \\ three\n"


def test_a_command_reads_its_heredoc() -> None:
    assert ran(translate("FROM base\nRUN cat <<-EOF | tr a-z A-Z\n\tword\n\tEOF\n", "Dockerfile").text) == "WORD\n"


def test_a_script_may_name_its_program() -> None:
    assert ran(translate("FROM base\nRUN <<EOF\n#!/usr/bin/env python3\nprint(6 * 7)\nEOF\n", "Dockerfile").text) == "42\n"


def test_the_shell_of_the_stage_runs_the_script() -> None:
    found = translate('FROM a\nSHELL ["/bin/bash", "-ec"]\nRUN <<E\necho $BASH_VERSION\nE\nFROM b\nRUN <<E\ntrue\nE\n', "Dockerfile")
    assert found.shell
    assert [json.loads(line[4:])[0] for line in found.text.splitlines() if line.startswith("RUN")] == ["/bin/bash", "/bin/sh"]


def test_files_of_heredocs_get_a_build_context() -> None:
    found = translate("FROM base\nCOPY --link --chmod=600 <<a.conf <<'b.conf' /etc/app/\nkey = 1\na.conf\nkey = $2\nb.conf\n", "Dockerfile")
    assert found.text == "FROM base\nCOPY --from=slipway-heredocs --chmod=600 2/a.conf 2/b.conf /etc/app/\n"
    assert found.files == {"2/a.conf": "key = 1\n", "2/b.conf": "key = $2\n"}


def test_link_is_left_out() -> None:
    assert translate("FROM base\nCOPY --link --from=x a /link --link\n", "D").text == "FROM base\nCOPY --from=x a /link --link\n"


@pytest.mark.parametrize(
    ("text", "message"),
    [
        ("FROM a\n\nRUN <<EOF\ntrue\n", "Dockerfile:3: the heredoc EOF has no end"),
        ("FROM a\nCOPY <<EOF /x\n$HOME\nEOF\n", "Dockerfile:2: .* does not replace the variables in the heredoc EOF; write <<'EOF'"),
        ("FROM a\nCOPY <<EOF b /x\nEOF\n", "Dockerfile:2: .* together with other files"),
        ("FROM a\nSHELL /bin/bash\n", "Dockerfile:2: SHELL takes a list"),
    ],
)
def test_what_has_no_equivalent_is_refused_with_its_line(text: str, message: str) -> None:
    with pytest.raises(InvalidInput, match=message):
        translate(text, "Dockerfile")


@pytest.mark.parametrize(
    ("numbers", "line"),
    [
        ((1, 1, 3), 3),
        ((1, 2, 3), 4),
        ((1, 3, 3), 8),
        ((2, 3, 3), 16),
        ((2, 2, 4), 11),
        ((2, 4, 4), 16),
        ((3, 1, 1), 0),
        ((1, 1, 0), 0),
    ],
)
def test_a_step_of_buildah_has_a_line(numbers: tuple[int, int, int], line: int) -> None:
    assert translate(PLAIN + PLAIN.replace("ARG BASE", ""), "D").line_of(*numbers) == line


PINNED = "registry/base@sha256:" + "a" * 64
STAGED = """\
ARG BASE
FROM build AS packages
RUN install
FROM ${BASE} AS runtime
# settings
ENV A=1
COPY --chown=1 --from=packages /lib /lib
FROM runtime AS service
COPY . /app
"""


def test_the_stage_below_the_image_can_be_replaced() -> None:
    found = foundation(STAGED, "", {"BASE": PINNED})
    assert found is not None
    assert (found.base, found.sources) == (PINNED, ("packages",))
    assert found.replaced_by("0123") == "ARG BASE\nFROM build AS packages\nRUN install\nFROM 0123 AS runtime\nFROM runtime AS service\nCOPY . /app\n"
    assert foundation(STAGED + "FROM scratch\n", "service", {"BASE": PINNED}) is not None


@pytest.mark.parametrize(
    ("old", "new"),
    [
        *(("ENV A=1", line) for line in ("COPY a /a", "ADD a /a", "RUN date", "ARG A", "ONBUILD COPY a /a", "COPY --from=golang:1 /a /a")),
        ("--from=packages", "--from=0"),
        ("--from=packages", "--from=service"),
        ("FROM ${BASE}", "FROM python:3"),
        ("FROM ${BASE}", "FROM ${OTHER}"),
        ("FROM ${BASE}", "FROM packages"),
        ("FROM ${BASE}", "FROM --platform=$P ${BASE}"),
        ("AS service", "AS Packages"),
        ("FROM runtime", "FROM scratch"),
    ],
)
def test_a_stage_with_other_inputs_is_built_each_time(old: str, new: str) -> None:
    assert foundation(STAGED.replace(old, new), "", {"BASE": PINNED}) is None


def test_the_inputs_of_a_stage_have_the_values_that_it_can_use() -> None:
    def inputs(head: str = "", **arguments: str) -> dict[str, str]:
        found = foundation(head + STAGED.replace("A=1", "A=$HTTP_PROXY$B"), "", {"BASE": PINNED})
        assert found is not None
        return found.inputs(arguments)

    found = [inputs(), inputs(VERSION="1"), inputs(HTTP_PROXY="a"), inputs(HTTP_PROXY="b"), inputs("ARG B=1\n")]
    assert [found.index(each) for each in found] == [0, 0, 2, 3, 4]


@pytest.mark.parametrize("sample", ["hello", "herald", "notes", "tally"])
def test_the_samples_copy_their_packages_once(sample: str) -> None:
    text = (CHECKOUT / "examples" / sample / "Containerfile").read_text()
    found = foundation(translate(text, sample).text, "", {"RUNTIME_BASE": PINNED})
    assert found is not None
    assert found.sources == ("packages",)


def test_a_relative_target_lies_below_the_working_directory() -> None:
    choose = random.Random(79).choice
    for _ in range(200):
        text, wanted = "ARG D=/d\nFROM base AS s\n", "/of/base"
        for step in [choose(["/app", "sub", "..", "$D", '"${D}/e"', "FROM s AS s", "FROM base AS s"]) for _ in range(choose(range(5)))]:
            text += f"{step}\n" if step.startswith("FROM") else f"ARG D\nWORKDIR {step}\n"
            path = {"$D": "/d", '"${D}/e"': "/d/e", "FROM s AS s": ".", "FROM base AS s": "/of/base"}.get(step, step)
            wanted = posixpath.normpath(posixpath.join(wanted, path))
        target = choose(["a", "./a/b", "../a", "/a", "."])
        text += f"RUN --mount=type={choose(['bind', 'cache', 'tmpfs', 'secret,id=pip'])},{choose(['target', 'dst', 'destination'])}={target} true\n"
        found = re.findall(r'(?:target|dst|destination)=([^\s,"]+)', translate(text, "D").placed(lambda _, known=wanted: known).text)  # type: ignore[misc]
        assert [posixpath.normpath(each) for each in found] == [posixpath.normpath(posixpath.join(wanted, target))], text


@pytest.mark.parametrize(
    ("step", "name", "first"),
    [
        ("COPY --parents a/b /", "COPY --parents", 40),
        ("ADD --chown=1 \\\n  --exclude=*.md . /", "--exclude", 38),
        ("COPY --chmod=u+x a /", "--chmod with letters", 0),
        ("ADD --checksum=sha256:0 https://example.org/a /", "ADD --checksum", 33),
        ("ADD https://example.org/a.git#v1 /", "ADD of a git repository", 38),
        ("ADD --keep-git-dir=true a /", "ADD --keep-git-dir", 0),
        ("ADD --unpack=false a.tar /", "ADD --unpack", 0),
        ("run --network=none true", "RUN --network=none", 30),
        ("RUN --security=insecure true", "RUN --security=insecure", 0),
        ("RUN --device=gpu true", "RUN --device", 0),
        ("RUN --mount=type=ssh,required true", "no SSH agent", 0),
        ("RUN --mount=type=secret,id=a,required=true true", "no secret a", 0),
        ("ENV A=${B-c}", "${NAME-word}", 0),
        ("ARG A=${B:?c}", "${NAME:?word}", 30),
        ('WORKDIR "/${B%.*}"', "patterns in variables", 37),
        ("CPOY a /", "CPOY is no instruction; did you mean COPY?", 0),
    ],
)
def test_syntax_that_buildah_lacks_is_refused_by_name(step: str, name: str, first: int) -> None:
    text = f"FROM base\nRUN echo ${{A#v}} --network=none\nENV B='${{A-b}}'\n{step}\n"
    with pytest.raises(InvalidInput, match=f"^D:4: [^\n]*{re.escape(name)}[^\n]*$"):
        translate(text, "D", Given(version=lambda: (1, first - 1 if first else 99)))
    if first:
        assert translate(text, "D", Given(version=lambda: (1, first))).text == text

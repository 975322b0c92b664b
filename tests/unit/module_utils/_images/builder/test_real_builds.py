# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Dockerfiles give the results that Docker's reference describes, with the machine's buildah."""

from __future__ import annotations

import json
from collections.abc import Iterator
from pathlib import Path

import pytest
from support.building import Builder, builder, write

FILES = {"a.txt": "A", "sub/b.txt": "B"}
LOCKED = "--mount=type=cache,target=/c,sharing=locked --mount=type=cache,target=/d,sharing=locked"


@pytest.fixture(scope="module")
def real(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Builder]:
    with builder(tmp_path_factory.mktemp("builder")) as found:
        yield found


ROWS = {
    "relative targets": (
        "RUN --mount=type=cache,target=c --mount=source=a.txt,dst=a cat /home/base/a > /1\n"
        "WORKDIR $HOME/my app\nRUN --mount=type=bind,source=sub,target=./s cat '/root/my app/s/b.txt' > /2\n"
        "WORKDIR /app\nARG T=t\nRUN --mount=type=bind,source=a.txt,target=$T \\\n  <<EOF\ncat /app/t > /3\nEOF\n",
        {"/1": "A", "/2": "B", "/3": "A"},
    ),
    "locked caches": (f"RUN {LOCKED} echo 1 > /1\nRUN {LOCKED} --mount=type=cache,target=/e,sharing=private echo 2 > /2\n", {"/1": "1\n", "/2": "2\n"}),
}


@pytest.mark.parametrize("row", ROWS)
def test_a_row_of_the_reference(real: Builder, tmp_path: Path, row: str) -> None:
    text, wanted = ROWS[row]
    found = real.build(write(tmp_path, {**FILES, "Dockerfile": f"FROM base\n{text}"}))
    assert {name: found.files.get(name) for name in wanted} == wanted


def test_the_cache_hides_no_change_of_a_mounted_file_or_an_argument(real: Builder, tmp_path: Path) -> None:
    mounting = "RUN --mount=source=a.txt,target=/a   cat /a > /1"
    stages = f"FROM base AS one\nCOPY sub /\nFROM base AS two\nRUN --mount=from=one,target=/m cat /m/b.txt > /2\nFROM base\n{mounting}\n"
    write(tmp_path, {"Dockerfile": f"{stages}COPY --from=two /2 /2\nARG V\nENV VERSION=v$V\n"})
    for a, b, version in ("111", "221", "222"):
        found = real.build(write(tmp_path, {"a.txt": a, "sub/b.txt": b, "other": version}), {"V": version})
        assert (found.files["/1"], found.files["/2"], found.config["config"]["Env"][-1]) == (a, b, f"VERSION=v{version}")
    assert "slipway" not in json.dumps(found.config) + "".join(line for line in real.said if "STEP" in line)
    assert mounting.removeprefix("RUN") in json.dumps(found.config["history"])

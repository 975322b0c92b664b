# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Dockerfiles give the results that Docker's reference describes, with the machine's buildah."""

from __future__ import annotations

import json
import subprocess
from collections.abc import Iterator
from pathlib import Path

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import CommandFailed, InvalidInput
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


TOKEN = "npm_4b825dc642cb6eb9"


def test_a_secret_reaches_its_steps_and_nothing_else(real: Builder, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("SLIPWAY_BUILD_SECRET_NPM_TOKEN", TOKEN)
    monkeypatch.setenv("SLIPWAY_BUILD_SECRET_NPMRC_FILE", str(write(tmp_path, {"rc": "a=b"}) / "rc"))
    variable = "RUN --mount=type=secret,id=npm-token,env=T"
    steps = f"""FROM base
WORKDIR /app
RUN --mount=type=secret,target=.npmrc,required cp /app/.npmrc /1
{variable} ["sh", "-c", "echo ${{#T}} > /2"]
{variable} <<EOF
echo ${{#T}} > /3
EOF
USER node
{variable} test ${{#T}} = 20
"""
    folder, names = write(tmp_path / "shop", {"Dockerfile": steps}), [".npmrc", "npm-token"]
    found = real.build(folder, secrets=names)
    assert [found.files[name] for name in ("/1", "/2", "/3")] == ["a=b", "20\n", "20\n"]
    assert TOKEN not in repr([found, real.said, real.fake.manifests])
    monkeypatch.delenv("SLIPWAY_BUILD_SECRET_NPM_TOKEN")
    assert real.build(folder, secrets=names).image == found.image


def test_a_step_can_neither_show_nor_keep_a_secret(real: Builder, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("SLIPWAY_BUILD_SECRET_T", TOKEN)
    step, pushed = "FROM base\nRUN --mount=type=secret,id=t", real.fake.count("PUT")
    with pytest.raises(CommandFailed, match=r"is \*\*\*") as caught:
        real.build(write(tmp_path, {"Dockerfile": f"{step} echo is $(cat /run/secrets/t); exit 1\n"}), secrets=["t"])
    assert TOKEN not in repr([caught.value, caught.value.facts])
    with pytest.raises(InvalidInput, match="contains the value of the build secret t, so it was not pushed"):
        real.build(write(tmp_path, {"Dockerfile": f"{step} cp /run/secrets/t /kept\n"}), secrets=["t"])
    assert real.fake.count("PUT") == pushed


def test_a_service_of_a_monorepo_gets_its_files_and_its_commit(real: Builder, tmp_path: Path) -> None:
    steps = "FROM base\nCOPY apps/web/page shared /app/\nARG SHA\nENV SHA=$SHA\n"
    write(tmp_path, {"apps/web/Dockerfile": steps, "apps/web/page": "P", "lib/x": "X"})
    (tmp_path / "shared").symlink_to("lib")
    for words in ("init -q", "add .", "-c user.name=n -c user.email=e@x commit -q -m one"):
        subprocess.run(["git", "-C", tmp_path, *words.split()], check=True)
    found = real.build(tmp_path / "apps/web", context="../..", commit_argument="SHA")
    assert (found.files["/app/page"], found.files["/app/x"]) == ("P", "X")
    assert found.config["config"]["Env"][-1] == "SHA=" + subprocess.check_output(["git", "-C", tmp_path, "rev-parse", "HEAD"], text=True).strip()

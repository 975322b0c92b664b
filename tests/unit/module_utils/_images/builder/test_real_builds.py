# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Dockerfiles give the results that Docker's reference describes, with the machine's buildah."""

from __future__ import annotations

import json
import re
import shutil
import subprocess
from collections.abc import Iterator
from dataclasses import replace
from pathlib import Path

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._base import build_cache
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import CommandFailed, InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._base.ticker import Ticker
from ansible_collections.slipway.platform.plugins.module_utils._clients.downloads import fetch
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.credentials import Credential, config_json
from ansible_collections.slipway.platform.plugins.module_utils._images.builder import machine
from support.building import Builder, builder, write
from support.registry import FakeRegistry, Fault, serve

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
    "other mounts and flags": (
        "RUN --network=host --security=sandbox --mount=type=tmpfs,target=/t,size=1m --mount=type=ssh --mount=target=/m,rw echo 1 > /m/a.txt\n"
        "RUN --network=default --mount=target=/m cp /m/a.txt /1\nCOPY --link --chmod=600 --chown=node a.txt /2\n",
        {"/1": "A", "/2": "A"},
    ),
    "patterns": (
        'COPY .npmrc* /\nCOPY a.txt yarn.lock* /1/\nADD ["s?b/*.txt", "/2 2/"]\nCOPY ../a.txt /3\n',
        {"/1/a.txt": "A", "/2 2/b.txt": "B", "/3": "A"},
    ),
    "stages": (
        "FROM --platform=$BUILDPLATFORM base AS On-Linux\nARG A=1 B=2\nFROM on-$TARGETOS AS Two\nARG TARGETOS\nRUN echo $A$TARGETOS > /1\n"
        "FROM scratch AS unused\nRUN --device=a true\nFROM base\nCOPY --from=two /1 /1\n",
        {"/1": "1linux\n"},
    ),
    "variables": (
        """ARG V=v\nENV A="it's" B='$V' C=\\$V D="${N:-$V}${V:+ x}"\nENV E a b\nRUN echo $A $B $C \\\n\n# a comment\n  $D $E > /1\n""",
        {"/1": "it's $V $V v x a b\n"},
    ),
    "settings": (
        "HEALTHCHECK --interval=5s --start-interval=1s CMD true\nLABEL a=b\nMAINTAINER m\nEXPOSE 80/udp\nSTOPSIGNAL SIGINT\nONBUILD RUN true\n"
        'CMD a\nENTRYPOINT ["b"]\nSHELL ["/bin/sh", "-ec"]\nCOPY a.txt /v/\nVOLUME /v\nRUN echo $- > /v/1',
        {"/v/1": "e\n"},
    ),
    "a step that replaces the certificates": (
        "COPY a.txt /etc/ssl/certs/\nRUN echo new > /new && cp /new /etc/ssl/certs/ca-certificates.crt\n",
        {"/etc/ssl/certs/ca-certificates.crt": "new\n"},
    ),
    "equal layers": ("COPY a.txt /1\nCOPY a.txt /1\nCOPY a.txt /2\n", {"/1": "A", "/2": "A"}),
    "locked caches": (
        f"RUN {LOCKED} echo 1 > /1\nRUN {LOCKED} --mount=type=cache,target=/e,sharing=private echo 2 > /2\n",
        {"/1": "1\n", "/2": "2\n"},
    ),
}


@pytest.mark.parametrize("row", ROWS)
def test_a_row_of_the_reference(real: Builder, tmp_path: Path, row: str) -> None:
    text, wanted = ROWS[row]
    found = real.build(write(tmp_path, {**FILES, "Dockerfile": f"FROM base\n{text}"}))
    assert {name: found.files.get(name) for name in wanted} == wanted


@pytest.mark.skipif(not fetch.available("buildah"), reason="no buildah is pinned for this architecture")
def test_newer_syntax_gets_the_pinned_buildah(real: Builder, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("SLIPWAY_BUILD_SECRET_T", "T")
    cached = fetch.ensure("buildah", build_cache.cache_dir(), Ticker(real.said.append)).path
    shutil.copytree(cached.parent, fetch.place("buildah", real.cache).parent, dirs_exist_ok=True)
    steps = (
        "FROM base\nCOPY --parents */b.txt /1/\nCOPY --exclude=sub . /2/\nARG V=v1.2\nENV N=${V#v}\n"
        "RUN --network=none --mount=source=a.txt,target=a --mount=type=secret,id=t,env=T echo $N $T $(cat a) > /3\n"
    )
    found = real.build(write(tmp_path, {**FILES, "Dockerfile": steps}), secrets=["t"])
    assert [found.files.get(name) for name in ("/1/sub/b.txt", "/2/a.txt", "/2/sub/b.txt", "/3")] == ["B", "A", None, "1.2 T A\n"]


def test_a_file_of_windows_builds(real: Builder, tmp_path: Path) -> None:
    text = "\ufeff# syntax=docker/dockerfile:1\r\n# escape=`\r\nfrom base\r\nrun --mount=source=a.txt,target=a `\r\n  cp /home/base/a /1\r\n"
    assert real.build(write(tmp_path, {**FILES, "Dockerfile": text})).files["/1"] == "A"


def test_the_cache_hides_no_change_of_a_mounted_file_or_an_argument(real: Builder, tmp_path: Path) -> None:
    mounting = "RUN --mount=source=a.txt,target=/a   cat /a > /1"
    stages = f"FROM base AS one\nCOPY sub /\nFROM base AS two\nRUN --mount=from=one,target=/m cat /m/b.txt > /2\nFROM base\n{mounting}\n"
    write(tmp_path, {"Dockerfile": f"{stages}COPY --from=two /2 /2\nARG V\nENV VERSION=v$V\n"})
    for a, b, version in ("111", "221", "222"):
        found = real.build(write(tmp_path, {"a.txt": a, "sub/b.txt": b, "other": version}), {"V": version})
        assert (found.files["/1"], found.files["/2"], found.config["config"]["Env"][-1]) == (a, b, f"VERSION=v{version}")
    assert "slipway" not in json.dumps(found.config) + "".join(line for line in real.said if "STEP" in line)
    assert mounting.removeprefix("RUN") in json.dumps(found.config["history"])


def test_the_history_has_no_checksum_that_depends_on_the_machine(real: Builder, tmp_path: Path) -> None:
    steps = "FROM base\nCOPY a.txt /1\nCOPY --chown=node sub /2\nADD a.txt sub/b.txt /3/\n"
    history = real.build(write(tmp_path, {**FILES, "Dockerfile": steps})).config["history"]
    copies = [step["created_by"] for step in history if re.search("COPY|ADD", step.get("created_by", ""))]
    assert len(copies) == 3
    assert [copy for copy in copies if re.search("[0-9a-f]{64}", copy)] == []


def test_steps_trust_the_authorities_of_the_machine_and_the_image_does_not_show_it(
    real: Builder,
    tmp_path: Path,
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    monkeypatch.setenv("SSL_CERT_FILE", str(write(tmp_path, {"ca.pem": "ours"}) / "ca.pem"))
    steps = "FROM base\nENV CURL_CA_BUNDLE=/own\nRUN cat $NODE_EXTRA_CA_CERTS > /1; echo $CURL_CA_BUNDLE > /2\n"
    found = real.build(write(tmp_path / "shop", {"Dockerfile": steps}))
    assert (found.files["/1"], found.files["/2"]) == ("ours", "/own\n")
    steps = "FROM base\nRUN echo 1 \\\n# a comment\n  > /1\nRUN --mount=target=m <<EOF\necho 2 > /2\nEOF\n"
    steps += 'RUN ["cp", "/1", "/3"]\nUSER node\nRUN --mount=type=tmpfs,target=/t   echo\n'
    trusting = real.build(write(tmp_path / "shop", {"Dockerfile": steps}))
    real.fake.tagged.pop(("shop", trusting.image.tag))
    monkeypatch.setattr(machine, "has_own_cas", lambda: False)
    assert real.build(tmp_path / "shop").config == trusting.config


def test_all_commits_share_the_layers_of_a_public_base(real: Builder, tmp_path: Path) -> None:
    write(tmp_path, {"Dockerfile": "ARG B=base\nFROM $B AS one\nCOPY Dockerfile /\nFROM one\nENV A=1\n"})
    base = json.loads(real.fake.manifests["library/base", real.fake.tagged["library/base", "latest"]][1])
    wanted = json.loads(real.fake.blobs["library/base", base["config"]["digest"]])["rootfs"]["diff_ids"]
    assert real.build(tmp_path).config["rootfs"]["diff_ids"][:-1] == wanted


TOKEN = "npm_4b825dc642cb6eb9"


def test_a_secret_reaches_its_steps_and_nothing_else(
    real: Builder,
    tmp_path: Path,
    monkeypatch: pytest.MonkeyPatch,
) -> None:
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


def test_a_step_can_neither_show_nor_keep_a_secret(
    real: Builder,
    tmp_path: Path,
    monkeypatch: pytest.MonkeyPatch,
) -> None:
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


@pytest.mark.parametrize(
    ("steps", "status", "cause", "repair"),
    [
        (
            "FROM node:0",
            0,
            "the registry or its mirror has no image docker.io/library/node:0",
            "correct the name or the tag",
        ),
        ("FROM limited", 429, "docker.io limits the rate of pulls", "podman login docker.io.*registries.conf"),
        ("FROM private", 401, "docker.io refuses docker.io/library/private:latest", "podman login docker.io"),
        ("FROM down", 503, "docker.io gives no usable answer", "registries.conf"),
        ("COPY --from=tool:1 /a /a", 403, "docker.io refuses docker.io/library/tool:1", "podman login"),
        ("COPY --from=frist /a /a", 0, "no earlier stage is named frist", "correct the name"),
        ("COPY --from=first /a /a", 0, "the stage or image of --from has no /a", "from its root"),
        ("COPY $HOME /a", 0, "root is not in the build context", "correct the path"),
    ],
)
def test_a_failure_has_its_line_its_cause_and_its_repair(
    real: Builder,
    tmp_path: Path,
    steps: str,
    status: int,
    cause: str,
    repair: str,
) -> None:
    body = b'{"errors": [{"code": "TOOMANYREQUESTS"}]}' if status == 429 else b""
    real.fake.faults = [Fault("GET", "library/(?!base).*/manifests", status, {"Retry-After": "0"}, 99, body=body)] if status else []
    with pytest.raises(CommandFailed) as caught:
        real.build(write(tmp_path, {"Dockerfile": f"FROM base AS first\n\nFROM base\n{steps}\n"}))
    first, *_, last = caught.value.message.split("\n")
    assert f"(Dockerfile, line 4): {cause}" in first
    assert re.match(f"  next:  .*{repair}", last)


def test_a_login_of_podman_counts_beside_the_credentials_of_our_registry(
    tmp_path: Path,
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    monkeypatch.setenv("XDG_RUNTIME_DIR", str(tmp_path))
    with builder(tmp_path) as own, serve(FakeRegistry(users={"me": "word"}, auth="basic")) as private:
        replace(own, fake=private).publish("base")
        with Path(own.environment["CONTAINERS_REGISTRIES_CONF"]).open("a") as settings:
            settings.write(f'[[registry]]\nlocation = "{private.host}"\ninsecure = true\n')
        write(tmp_path, {"shop/Dockerfile": f"FROM {private.host}/base\nENV A=1\n", "ours.json": '{"auths": {}}'})
        own.auth_file = tmp_path / "ours.json"
        with pytest.raises(CommandFailed, match=f"podman login {private.host}$"):
            own.build(tmp_path / "shop")
        write(tmp_path, {"containers/auth.json": config_json({private.host: Credential("me", "word")})})
        assert "A=1" in own.build(tmp_path / "shop").config["config"]["Env"]


def test_a_full_disk_is_named_and_its_repair_makes_room(tmp_path: Path) -> None:
    small = tmp_path / "small"
    small.mkdir()
    if subprocess.run(["mount", "-t", "tmpfs", "-o", "size=10m", "tmpfs", small], capture_output=True, check=False).returncode:
        pytest.skip("can't mount a small disk")
    try:
        with builder(tmp_path, small) as own:
            folder = write(tmp_path / "shop", {"Dockerfile": "FROM base\nCOPY big /\n", "big": "a" * 2_500_000})
            own.build(folder)
            with pytest.raises(CommandFailed, match=rf"line 2\): the disk of {small}/.* is too full") as caught:
                own.build(write(folder, {"big": "b" * 3_000_000}))
            subprocess.run(caught.value.message.rpartition("builds: ")[2], shell=True, check=True, capture_output=True)
            own.build(folder)
    finally:
        subprocess.run(["umount", "--recursive", small], check=True)

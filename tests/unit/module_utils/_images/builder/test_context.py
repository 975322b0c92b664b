# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Services that share a build context, and the secrets of builds."""

from __future__ import annotations

import base64
import random
import subprocess
from collections.abc import Iterator
from dataclasses import replace
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._clients.http.transport import Pool, trust
from ansible_collections.slipway.platform.plugins.module_utils._clients.oci.registry import Registry
from ansible_collections.slipway.platform.plugins.module_utils._images.builder import buildah, secrets, services
from support.building import write
from support.registry import FakeRegistry, serve

FILES = {
    "Dockerfile": (
        'ARG APP\nFROM scratch AS tools\nCOPY docs /\nFROM scratch AS deps\nRUN --mount=source=lock,target=/l true\nCOPY ["packages/*/package.json", "/"]\n'
        "FROM scratch\nARG APP\nCOPY --from=deps / /\nCOPY ./apps/${APP}/ /app\n"
    ),
    "apps/api/Dockerfile": "FROM scratch\nCOPY . /\n",
    "apps/api/Dockerfile.dockerignore": "*\n!apps/api\n!packages/db\n",
    "apps/api/Other": "ARG BASE\nFROM $BASE\n",
    ".dockerignore": "**/*.md\n",
}
CONCERNS = {
    "lock": {"web"},
    "docs/page": set(),
    "apps/web/a b.js": {"web"},
    "apps/web/notes.md": set(),
    "apps/website/x": set(),
    "apps/api/sql/1.md": {"api"},
    "packages/db/package.json": {"web", "api"},
    "packages/db/sql/1": {"api"},
    "packages/ui/package.json": {"web"},
    "packages/ui/x": set(),
}


@pytest.fixture
def fake() -> Iterator[FakeRegistry]:
    with serve() as running:
        yield running


def commit(folder: Path) -> str:
    for words in ("init -q", "add -A", "-c user.name=n -c user.email=e@x commit -q -m next", "rev-parse HEAD"):
        said = subprocess.run(["git", "-C", folder, *words.split()], check=True, capture_output=True, text=True).stdout
    return said.strip()


def request(fake: FakeRegistry, root: Path, said: list[str] | None = None, **web: Any) -> services.Request:
    both = [
        replace(
            services.Service("web", root / "apps/web", "../../Dockerfile", "", "web", {"APP": "web"}, "", context="../.."),
            **web,
        ),
        services.Service("api", root / "apps/api", "Dockerfile", "", "api", {}, "", context="../.."),
    ]
    registry = Registry(fake.host, Pool(lambda: trust(None)), scheme="http", sleep=lambda _: None)
    progress = (said if said is not None else []).append
    return services.Request(
        both,
        {},
        registry,
        buildah.Access(fake.host, None, None),
        dict,
        root.parent / "cache",
        True,
        progress,
        root,
    )


@pytest.fixture
def root(tmp_path: Path) -> Path:
    found = write(tmp_path / "project", FILES | dict.fromkeys([*CONCERNS, "apps/web/main.js"], "0"))
    commit(found)
    return found


@pytest.mark.slow
def test_a_change_concerns_only_the_services_that_read_the_file(fake: FakeRegistry, root: Path) -> None:
    def specs() -> dict[str, services.ImageSpec]:
        asked = request(fake, root)
        return {each.name: services._inspect(asked, each) for each in asked.services}

    chance, before = random.Random(79), specs()
    for step, name in enumerate(chance.sample([*CONCERNS] * 2, 2 * len(CONCERNS))):
        if (root / name).exists() and chance.random() < 0.6:
            (root / name).unlink()
        else:
            write(root, {name: f"step {step}"})
        assert {service for service, each in specs().items() if each.source.dirty} == CONCERNS[name], name
        revision, after = commit(root), specs()
        assert {service for service in after if after[service].key != before[service].key} == CONCERNS[name], name
        assert {service for service in after if after[service].tags[0] == f"sha-{revision[:12]}"} == CONCERNS[name], name
        before = after


def test_a_migration_names_files_from_the_folder_of_its_service(fake: FakeRegistry, root: Path) -> None:
    def digest(*patterns: str) -> str:
        asked = request(fake, root, migration_files=patterns, commit_argument="SHA")
        return services._inspect(asked, asked.services[0]).migration

    found = [digest("*.js", "../../lock")]
    for name in ("packages/ui/package.json", "lock", "apps/web/main.js"):
        write(root, {name: "1"})
        found.append(digest("*.js", "../../lock"))
    assert [found.index(each) for each in found] == [0, 0, 2, 3]
    with pytest.raises(InvalidInput, match=r"matches \.\./\.\./docs; .* and that \.\./\.\./Dockerfile copies"):
        digest("../../docs")


@pytest.mark.parametrize(
    ("options", "message"),
    [
        (
            {"context": "../../.."},
            r"web: the context \.\./\.\./\.\. is .*, which is outside of the project; write \.\./\.\. at most",
        ),
        ({"containerfile": "../api/Other"}, "web: apps/api/Other:2: the argument BASE has no value"),
        ({"stage": "last"}, "Dockerfile has no stage last"),
        ({"context": "../api"}, "is not above"),
        ({"context": ".."}, "Dockerfile is outside of the context"),
        ({"commit_argument": "APP"}, "APP is for the commit, but has a value already"),
        (
            {"secrets": ["a", "b.c"]},
            "web: the build secret a has no value; .*\nweb: the build secret b.c .* SLIPWAY_BUILD_SECRET_B_C_FILE",
        ),
    ],
)
def test_a_mistake_stops_all_builds(fake: FakeRegistry, root: Path, options: dict[str, Any], message: str) -> None:
    asked = request(fake, root, **options)
    with pytest.raises(InvalidInput, match=message):
        services.ensure(replace(asked, services=asked.services[::-1], check_mode=False))
    assert not asked.cache.exists()


def test_settings_without_effect_are_named(fake: FakeRegistry, root: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("SLIPWAY_BUILD_SECRET_A", "value")
    write(root, {"apps/web/.dockerignore": "x", "Dockerfile": "FROM scratch\nRUN --mount=type=secret,id=b true\n"})
    said: list[str] = []
    services.ensure(request(fake, root, said, secrets=["a"], commit_argument="SHA"))
    for words in ("Dockerfile:2: the build has no secret b", "does not use the secret a", "write ARG SHA", "web/.dockerignore has no effect"):
        assert words in "\n".join(said)


@pytest.mark.parametrize(
    ("names", "environ", "message"),
    [
        (["a"], {"A": ""}, "has no value"),
        (["a"], {"A": "hidden", "A_FILE": "hidden"}, "has two values"),
        (["a"], {"A_FILE": "hidden"}, "can't be read .*No such file"),
        (["a"], {"A_FILE": "/dev/null"}, "is empty"),
        (["a-b", "a.b"], {"A_B": "hidden"}, "shares the variable"),
        (["a", "a_file"], {"A": "hidden"}, "shares the variable"),
        (["a,src=b"], {}, "is no name"),
    ],
)
def test_a_secret_without_one_value_is_refused(names: list[str], environ: dict[str, str], message: str) -> None:
    with pytest.raises(InvalidInput, match=message) as caught:
        secrets.read(names, {f"SLIPWAY_BUILD_SECRET_{name}": value for name, value in environ.items()})
    assert "hidden" not in caught.value.message


@pytest.mark.parametrize(
    "form",
    ["{}", "{}\r\n", "//host/:_authToken={}\nx=y", "<password>{}</password>", "https://me:{}@host", "machine h password {}"],
)
def test_output_lacks_the_token_of_a_file(form: str) -> None:
    chance = random.Random(form)
    for _ in range(50):
        token = "".join(chance.choices("abcXYZ019_-+!.*", k=chance.randint(8, 40)))
        value = form.format(token).encode()
        masked = secrets.masking({"a": value})
        assert masked(f"401 for {token}") == "401 for ***"
        assert masked(base64.b64encode(value).decode()[:76]) == "***"


@pytest.mark.parametrize(
    ("step", "context", "message"),
    [
        ("COPY main.js mian.js /", "", "mian.js is not in the build context .*; did you mean `main.js`"),
        (
            "COPY ../../lock /",
            "",
            "lock is not in the build context .*; it is in .*project, so name that folder in metadata.slipway.build.context",
        ),
        (
            "COPY main.js /",
            "../..",
            "main.js is not in the build context .*; paths begin at the context, so write apps/web/main.js",
        ),
        (
            "RUN --mount=source=apps/web/notes.md,target=/n true",
            "../..",
            ".*dockerignore leaves out apps/web/notes.md; add the line !apps/web/notes.md",
        ),
        (
            "ADD target/*.jar /",
            "",
            "the build does not get target/a.jar, since git .*; commit it, or create it in a stage",
        ),
        ("COPY .git /g", "../..", "a build gets no .git; take the commit from"),
        ("COPY empty /", "", "the folder empty is empty"),
    ],
)
def test_a_missing_file_is_named_with_its_cause_before_the_build(
    fake: FakeRegistry,
    root: Path,
    step: str,
    context: str,
    message: str,
) -> None:
    text = f"FROM scratch AS unused\nCOPY absent /\nFROM scratch\n{step}\n"
    write(root / "apps/web", {"Dockerfile": text, ".gitignore": "target", "target/a.jar": ""})
    (root / "apps/web/empty").mkdir()
    with pytest.raises(InvalidInput, match=f"^web: (apps/web/)?Dockerfile:4: {message}[^\n]*$"):
        services.ensure(request(fake, root, containerfile="Dockerfile", context=context))

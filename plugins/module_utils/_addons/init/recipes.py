# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Write a Containerfile for a folder that has none: one recipe for each language."""

from __future__ import annotations

import json
import posixpath
import re
from collections.abc import Callable, Mapping
from dataclasses import dataclass, field

from ansible_collections.slipway.platform.plugins.module_utils._addons.init import commands, prisma
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.draft import CONTAINER, TARGET_PORT, Draft
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.folder import joined
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.source import Source
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import wrong_at
from ansible_collections.slipway.platform.plugins.module_utils._base.limits import APPLICATION, read_json

VERSIONS = {"Python": ("3.11", "3.12", "3.13", "3.14"), "Node": ("22", "24"), "Go": ("1.26",), "Java": ("21", "25")}
"""The current versions. An application gets the oldest that is not below its own, or else the last."""
_IMAGES = {
    "python": "docker.io/library/python:{}-slim",
    "node": "docker.io/library/node:{}-slim",
    "go": "docker.io/library/golang:{}",
    "small": "docker.io/library/alpine:3.23",
    "maven": "docker.io/library/maven:3.9-eclipse-temurin-{}",
    "gradle": "docker.io/library/gradle:9-jdk{}",
    "jdk": "docker.io/library/eclipse-temurin:{}-jdk",
    "jre": "docker.io/library/eclipse-temurin:{}-jre",
    "nginx": "docker.io/nginxinc/nginx-unprivileged:1.30-alpine",
}
_EXPORTS = {
    "uv.lock": ("'uv<1'", "uv export --frozen --no-dev --no-emit-project"),
    "poetry.lock": ("'poetry<3' 'poetry-plugin-export<2'", "poetry export"),
    "Pipfile.lock": ("'pipenv<2028'", "pipenv requirements --hash"),
    # Pipenv reads the standard lock file of any tool. `pip install -r pylock.toml` is experimental.
    "pylock.toml": ("'pipenv>=2027,<2028'", "pipenv requirements --hash"),
}
_SITES = {
    "react-scripts|@docusaurus/core": "build",
    "gatsby": "public",
    "@11ty/eleventy": "_site",
    "vite|astro|parcel|@vue/cli-service|webpack-dev-server|browser-sync": "dist",
}
"""The folder into which each tool builds a static site."""
_PREVIEW = re.compile(r"(?:vite|react-scripts|astro|docusaurus|gatsby|eleventy|parcel|vue-cli-service|webpack)\b")
_MAINS = ("server.js", "index.js", "app.js", "main.js", "server.mjs", "index.mjs")
_SERVERS = {
    "@sveltejs/adapter-node": ["node", "build"],
    "@astrojs/node": ["env", "HOST=0.0.0.0", "node", "dist/server/entry.mjs"],
    "nuxt": ["node", ".output/server/index.mjs"],
    "next": ["next", "start"],
}
"""The server that each framework builds. It listens at $PORT."""
_NEEDS_CGO = r'(?m)"(?:github\.com/mattn/go-sqlite3|gorm\.io/driver/sqlite|[\w./]+/gorm/dialects/sqlite)"|^import "C"'
PORT = 8080
_PIP = "RUN --mount=type=secret,id=pip,target=/etc/pip.conf pip install --no-cache-dir"
_PACKAGES = _PIP.replace(" pip install", " SOURCE_DATE_EPOCH=315532800 pip install")
"""With that variable, Python checks bytecode by content. The times of files change after the build."""
_IGNORED = "**/.env\n**/.env.*\n.git\n.venv\nvenv\n**/__pycache__\n**/node_modules\nscore.yaml\n"
_UNLOCKED = "has no lock file, so each build may get other packages"


@dataclass
class _Recipe:
    """``start``: the program. ``serves``: the base image brings it, with its user and its port."""

    lines: list[str]
    start: list[str] = field(default_factory=list)
    serves: bool = False


def write(draft: Draft, port: int, has_command: bool) -> str:
    """Add the files to the draft, and return the Containerfile; "" if the language has no recipe."""
    if draft.source.language not in _RECIPES or draft.folder != draft.source.below:
        return ""
    recipe = _RECIPES[draft.source.language](draft, port)
    lines = ["# Written by `./slipway init`, and yours from now on.", *recipe.lines]
    if not recipe.serves:
        lines += [f"ENV HOME=/tmp PORT={port}", "USER 65532:65532", f"EXPOSE {port}"]
    if recipe.start and not has_command:
        lines.append(f"CMD {json.dumps(recipe.start)}")
    elif not recipe.serves and not has_command:
        draft.ask(
            "",
            "the program",
            "init can't tell how it starts",
            'CMD ["PROGRAM", "ARGUMENT"] in the Containerfile',
        )
    is_told = "PORT" in draft.source.asks_for or draft.source.needs("spring.boot|gunicorn")
    is_told = is_told or recipe.start in _SERVERS.values()
    if not (is_told or recipe.serves or has_command or commands.port(recipe.start)):
        draft.guess(TARGET_PORT, "the port", f"no command names it; the program must listen at $PORT, which is {port}")
    if not draft.source.first(".containerignore", ".dockerignore"):
        draft.files[joined(draft.folder, ".containerignore")] = _IGNORED
    text = draft.files[joined(draft.folder, "Containerfile")] = "\n".join(lines) + "\n"
    return text


def _version(draft: Draft, named: str, pattern: str) -> str:
    """``named``: the text in which the application names its version."""
    language, found = draft.source.language, re.compile(pattern).search(named)
    if not found or found[1] in VERSIONS[language]:
        return found[1] if found else VERSIONS[language][-1]
    newer = [each for each in VERSIONS[language] if _numbers(each) > _numbers(found[1])]
    if newer:
        why = f"is old, so the image has {newer[0]}"
        draft.note(draft.name, f"{language} {found[1]}", why, "another version after FROM in the Containerfile")
    return newer[0] if newer else found[1]


def _numbers(version: str) -> list[int]:
    return [int(each) for each in version.split(".")]


def _python_version(draft: Draft) -> str:
    source = draft.source
    if file := source.first(".python-version", "runtime.txt", "Pipfile"):
        return _version(draft, source.text(file), r"(?:\A|python-|python_version = \")(3\.[0-9]{1,2})")
    lock = source.text("pylock.toml")
    header = lock.partition("[[packages]]")[0]  # each package may name its own versions
    return _version(draft, header, r"requires-python = \"(?:>=|==|~=) ?(3\.[0-9]{1,2})")


def _python(draft: Draft, port: int) -> _Recipe:
    source = draft.source
    base = _IMAGES["python"].format(_python_version(draft))
    if source.needs("psycopg2(?!-binary)|mysqlclient|uwsgi"):
        base = base.removesuffix("-slim")  # these need a compiler
    lines = [f"FROM {base}", "WORKDIR /app"]
    if lock := source.first(*_EXPORTS):
        tool, export = _EXPORTS[lock]
        before = [f"FROM {base} AS lock", f"{_PIP} {tool}", "WORKDIR /app", "COPY . ."]
        lines = [*before, f"RUN {export} > /requirements.txt", "", *lines]
        lines += ["COPY --from=lock /requirements.txt /", f"{_PACKAGES} -r /requirements.txt", "COPY . ."]
    elif lock := source.first("requirements.lock", "requirements.txt"):
        text = source.text(lock)
        lines += ["COPY . ." if re.search(r"(?m)^(?:-[rce]|\.)", text) else f"COPY {lock} .", f"{_PACKAGES} -r {lock}"]
        lines += [] if "COPY . ." in lines else ["COPY . ."]
        if any("==" not in line and "@" not in line for line in re.findall(r"(?m)^\w.*", text)):
            draft.ask("", lock, "leaves versions open, so each build may get others", f"pip freeze > {lock}")
    else:
        lines += ["COPY . .", *([f"{_PACKAGES} ."] if source.first("pyproject.toml") else [])]
        if open_list := source.first("pyproject.toml", "Pipfile"):
            advice = "run `uv lock` or `pipenv lock`, remove Containerfile and score.yaml, and repeat init"
            draft.ask("", open_list, _UNLOCKED, advice)
    lines.append("ENV PYTHONUNBUFFERED=1 PYTHONPATH=/app" + (":/app/src" if source.first("src") else ""))
    lines += _django_settings(draft)
    lines += _static_files(draft) if source.first("manage.py") and source.needs("whitenoise") else []
    return _Recipe(lines, _python_start(source, port))


def _static_files(draft: Draft) -> list[str]:
    """Collecting replaces a committed manifest, and the sources of its files may not be in the repository."""
    line = "RUN SECRET_KEY=build python manage.py collectstatic --noinput"
    manifests = [joined(draft.source.below, file) for file in draft.source.by_name.get("staticfiles.json", [])]
    if manifest := next(filter(draft.project.folder.is_shipped, manifests), ""):
        why = "shows that the static files are collected already, so the build takes them as they are"
        draft.note("", manifest, why, f"to collect them anew, {line} in the Containerfile")
    return [] if manifest else [line]


def _django_settings(draft: Draft) -> list[str]:
    """Name the settings if manage.py has no default. Neither the build nor the program would start."""
    source, variable = draft.source, "DJANGO_SETTINGS_MODULE"
    if not source.first("manage.py") or variable in source.text("manage.py") or not source.needs("django"):
        return []
    ends = ("settings/production.py", "settings/prod.py", "settings.py", "settings/base.py")
    files = [file for end in ends for file in source.files if re.fullmatch(rf"(?:\w+/)+{re.escape(end)}", file)]
    module = files[0].removesuffix(".py").replace("/", ".") if files else ""
    why = f"has no default, so the Containerfile guesses {module}" if module else "has no default"
    draft.ask("", variable, why, f"ENV {variable}=MODULE in the Containerfile, with the settings for production")
    return [f"ENV {variable}={module}"] if module else []


def _python_start(source: Source, port: int) -> list[str]:
    made = re.compile(r"(?m)^(\w+)(?:: ?\w+)? ?= ?(?:\w+\.)?(get_wsgi_application|Flask|create_app|FastAPI|Starlette)\(")
    found = [(name, each) for name, text in source.code.items() if name.endswith(".py") and (each := made.search(text))]
    for name, each in found[:1]:
        file = name.removeprefix("src/").removesuffix(".py").removesuffix("/__init__")
        module = f"{file.replace('/', '.')}:{each[1]}"
        if each[2] in ("FastAPI", "Starlette"):
            return ["uvicorn", module, "--host=0.0.0.0", f"--port={port}", "--forwarded-allow-ips=*"]
        if source.needs("gunicorn"):
            return ["gunicorn", f"--bind=:{port}", "--forwarded-allow-ips=*", module]
        if source.needs("waitress"):
            return ["waitress-serve", f"--port={port}", module]
        if each[2] != "get_wsgi_application":
            return ["flask", f"--app={module}", "run", "--no-debug", "--host=0.0.0.0", f"--port={port}"]
        return ["python", "manage.py", "runserver", "--noreload", f"0.0.0.0:{port}"]
    if source.needs("streamlit") and (page := source.file_with(r"(?m)^import streamlit")):
        page = source.first("streamlit_app.py", "app.py", "main.py", "Home.py") or page
        return ["streamlit", "run", page, f"--server.port={port}", "--server.headless=true"]
    return ["python", main] if (main := source.first("main.py", "app.py", "server.py")) else []


def _node(draft: Draft, _port: int) -> _Recipe:
    source, own, file = draft.source, draft.source.scripts(), joined(draft.source.below, "package.json")
    with wrong_at(file):  # the build would fail, and all that follows would be a guess
        read_json(source.folder.text(file), "the file", APPLICATION)
    named = source.text(source.first(".nvmrc", ".node-version")) or str(source.package().get("engines", ""))
    base = _IMAGES["node"].format(_version(draft, named, r"(?:\Av?|'node': '[~^]?)([0-9]{2})\b"))
    if prisma.read(source):
        base = base.removesuffix("-slim")  # its engines need OpenSSL
    is_berry = "__metadata:" in source.text("yarn.lock") or source.first(".yarnrc.yml")
    immutable = "--immutable" if is_berry else "--frozen-lockfile"
    tool, install = {
        "pnpm-lock.yaml": ("pnpm", "corepack enable && pnpm install --frozen-lockfile"),
        "yarn.lock": ("yarn", f"corepack enable && yarn install {immutable}"),
        "": ("npm", "npm install"),
    }.get(source.first("package-lock.json", "npm-shrinkwrap.json", "pnpm-lock.yaml", "yarn.lock"), ("npm", "npm ci"))
    if install == "npm install":
        draft.ask("", "package.json", _UNLOCKED, "run `npm install`, commit its lock file, and write `RUN npm ci`")
    # An installation may run the package's own scripts, which need the source.
    plain = tool == "npm" and not own.keys() & {"postinstall", "prepare"} and "workspaces" not in source.package()
    plain = plain and not prisma.read(source)
    plain = plain and not source.first("npm-shrinkwrap.json", ".npmrc", "prisma") and '"file:' not in source.packages
    install += " --omit=dev" if plain and "build" not in own else ""
    lines = [
        "WORKDIR /app",
        *(["ENV YARN_NODE_LINKER=node-modules"] if is_berry and tool == "yarn" else []),  # Node finds no others
        *(["COPY package*.json ./", f"RUN {install}", "COPY . ."] if plain else ["COPY . .", f"RUN {install}"]),
    ]
    lines += prisma.build_steps(source, f"{own.get('postinstall')} {own.get('prebuild')} {own.get('build')}")
    lines += [f"RUN {tool} run build"] if "build" in own else []
    if "build" in own and (site := _site(draft, own)):
        why = f"the build seems to make a static site in {site}, so the Containerfile starts nginx and no program"
        draft.guess((*CONTAINER, "image"), "the image", why)
        return _nginx([f"FROM {base} AS build", *lines, ""], f"COPY --from=build /app/{site}")
    lines = [f"FROM {base}", *lines, "ENV NODE_ENV=production PATH=/app/node_modules/.bin:$PATH"]
    return _Recipe(lines, _node_start(draft, own))


def _has(source: Source, names: str) -> bool:
    """Tell whether package.json lists one of these packages. Words such as `next` are also in versions and texts."""
    lists = (source.package().get(key) for key in ("dependencies", "devDependencies"))
    return any(isinstance(each, dict) and not each.keys().isdisjoint(names.split("|")) for each in lists)


def _site(draft: Draft, own: Mapping[str, str]) -> str:
    """Return the folder of the built site, or "" if a program must serve."""
    source, start = draft.source, own.get("start", "")
    if _has(source, "@sveltejs/adapter-static"):
        return "build"
    if _has(source, "@sveltejs/kit") and not _has(source, "@sveltejs/adapter-node"):
        why = "has no adapter for a container"
        draft.ask("", "SvelteKit", why, "@sveltejs/adapter-node in package.json and in svelte.config.js")
    has_server = _has(source, "express|koa|fastify|hono|@hapi/hapi")
    only_shows = _PREVIEW.match(start) or (not has_server and _has(source, "browser-sync"))
    if _has(source, "|".join(["@sveltejs/kit", *_SERVERS])) or (start and not only_shows):
        return ""
    if has_server and source.first(*_MAINS):
        return ""
    return next((folder for tools, folder in _SITES.items() if source.needs(tools)), "")


def _node_start(draft: Draft, own: Mapping[str, str]) -> list[str]:
    source, start = draft.source, own.get("start:prod") or own.get("start", "")
    first, _, rest = start.partition(" && ")
    if rest and "build" in own and (first == own["build"] or re.fullmatch(r"(?:p?npm|yarn)(?: run)? build", first)):
        start = rest  # the image is built, and the container is read-only
    if start and ("prestart" in own or commands.has_password(draft, [start]) or re.search(r"['\"\n]", start)):
        return ["npm", "start"]
    if start and not _PREVIEW.match(start):
        return commands.of_line(start, "")
    built = [words for name, words in _SERVERS.items() if _has(source, name) and "build" in own]
    built += [_SERVERS["@sveltejs/adapter-node"]] if _has(source, "@sveltejs/kit") else []
    main = source.first(*_MAINS)
    return built[0] if built else ["node", main] if main else commands.of_line(start, "")


def _go(draft: Draft, _port: int) -> _Recipe:
    source = draft.source
    version = _version(draft, source.text("go.mod"), r"(?m)^go (1\.[0-9]{1,3})")
    folders = [posixpath.dirname(name) for name, text in source.code.items() if re.search(r"(?m)^package main\b", text)]
    mains = list(dict.fromkeys(each for each in folders if re.fullmatch(r"(?:cmd(?:/[\w-]+)?)?", each)))
    mains.sort(key=lambda each: (each != "", posixpath.basename(each) not in ("server", "web", "api", draft.name)))
    if "require" in source.text("go.mod") and not source.first("go.sum"):
        draft.ask(
            "",
            "go.mod",
            "has no go.sum, without which Go does not build",
            "run `go mod tidy`, and commit go.sum",
        )
    if file := source.file_with(_NEEDS_CGO):
        line = "CGO_ENABLED=1 go build -ldflags '-extldflags -static' -tags netgo,osusergo,timetzdata"
        draft.ask("", file, "needs cgo, but the Containerfile builds without it", line)
    packages = " ".join(f"./{each}".rstrip("/") for each in mains) or "./..."
    lines = [f"FROM {_IMAGES['go'].format(version)} AS build", "WORKDIR /src"]
    if not source.first("vendor") and "=> ." not in source.text("go.mod"):
        lines += ["COPY go.* ./", "RUN go mod download"]
    build = f"CGO_ENABLED=0 go build -trimpath -tags timetzdata -o /out/ {packages}"
    lines += ["COPY . .", f"RUN --mount=type=cache,target=/root/.cache/go-build {build}", ""]
    lines += [f"FROM {_IMAGES['small']}", "WORKDIR /app", "COPY --from=build /out/ bin/"]
    assets = ("templates", "views", "static", "public", "assets", "migrations")
    lines += [*(f"COPY {each} {each}" for each in assets if source.first(each)), "ENV PATH=/app/bin:$PATH"]
    return _Recipe(lines, [posixpath.basename(mains[0]) or module(source)] if mains else [])


def module(source: Source) -> str:
    """Return the name that Go gives to the program of a module."""
    found = re.search(r"(?m)^module \"?(?:\S*?/)??([\w.-]+)(?:/v[0-9]+)?\"?(?=\s|\Z)", source.text("go.mod"))
    return found[1] if found else ""


def _java(draft: Draft, port: int) -> _Recipe:
    named = r"(?:<java\.version>|<maven\.compiler\.(?:release|source)>|languageversion\.of\(|version_)([0-9]{2})\b"
    version = _version(draft, draft.source.packages, named)
    if draft.source.first("pom.xml"):
        base, build, out = "maven", "mvn --batch-mode --strict-checksums -DskipTests package", "target"
        cache = "/root/.m2/repository"
    else:
        base, tool = ("jdk", "sh gradlew") if draft.source.first("gradlew") else ("gradle", "gradle")
        build, out, cache = f"GRADLE_USER_HOME=/gradle {tool} --no-daemon assemble", "build/libs", "/gradle"
    if re.search(r"<version>(?:[\[(]|latest<|release<)|:[\w.]*\+[\"']", draft.source.packages):
        draft.ask("", "a dependency", "has a range of versions, so each build may get another", "a single version")
    lines = [f"FROM {_IMAGES[base].format(version)} AS build", "WORKDIR /app", "COPY . ."]
    lines += ["# The largest archive is the one with the dependencies."]
    lines.append(f"RUN --mount=type=cache,target={cache},sharing=locked \\")
    lines.append(f'    {build} && mkdir -p /out/{out} \\\n && jar="$(ls -S {out}/*.[jw]ar | head -n 1)"')
    lines[-1] += ' && cp "$jar" "/out/$jar" && ln -s "$jar" /out/app.jar'
    lines += ["", f"FROM {_IMAGES['jre'].format(version)}", "WORKDIR /app", "COPY --from=build /out/ ./"]
    lines += [f"ENV JDK_JAVA_OPTIONS=-XX:MaxRAMPercentage=60 SERVER_PORT={port} SERVER_FORWARD_HEADERS_STRATEGY=native"]
    return _Recipe(lines, ["java", "-jar", "app.jar"])


def _static(draft: Draft, _port: int) -> _Recipe:
    if below := posixpath.dirname(draft.source.first("index.html", "public/index.html", "site/index.html")):
        return _nginx([], f"COPY {below}")
    private = "RUN cd /site && rm -rf Containerfile score.yaml Procfile *compose.y*ml .[!w.]*"
    return _nginx([f"FROM {_IMAGES['small']} AS site", "COPY . /site", private, ""], "COPY --from=site /site")


def _nginx(before: list[str], copy: str) -> _Recipe:
    lines = [f"FROM {_IMAGES['nginx']}", f"{copy} /usr/share/nginx/html", "USER 101", f"EXPOSE {PORT}"]
    return _Recipe([*before, *lines], serves=True)


_RECIPES: Mapping[str, Callable[[Draft, int], _Recipe]] = {
    "Python": _python,
    "Node": _node,
    "Go": _go,
    "Java": _java,
    "static": _static,
}

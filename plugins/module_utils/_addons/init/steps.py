# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Follow a command through its wrappers and scripts, and tell the kind of each step."""

from __future__ import annotations

import posixpath
import re
import shlex
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace

from ansible_collections.slipway.platform.plugins.module_utils._addons.init import commands, evidence, images, programs, scripts, shell
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.draft import Draft
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.folder import Word, joined, place
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.programs import Kind

_SHELL = re.compile(r"(?:ba|a|da|z)?sh")
_INTERPRETER = re.compile(r"python[\d.]*|node|ruby|php|bun|deno|tsx|ts-node(?:-dev)?|babel-node|nodemon|java|dotnet")
_HAS_A_VALUE = ("-r", "--require", "--import", "--loader", "-d", "-W", "-X", "--watch", "-cp", "-classpath", "--ext")
_HAS_CODE = re.compile(r"-[ce]|-p|--(?:eval|print|exec)(?:=.*)?|-x|-", re.DOTALL)
_BEFORE_THE_FILE = re.compile(r"(?!-m\Z)[-$]|run\Z|watch\Z")
_A_PROGRAM = re.compile(r"(?!.*\.sh\Z|eval\Z)[\w./-]+")
_OF_A_PACKAGE = re.compile(r"(?:.*/)?(?:node_modules|vendor|\.?venv)/.*")
_ASSIGNMENT = re.compile(r"([A-Za-z_]\w*)\+?=.*", re.DOTALL)
_CHOOSES_NO_VERSION = re.compile(r"\w*(?:ENV|URL|PATH|MODULE|APP|OPTIONS)|(?:PYTHON|RUBY|MALLOC_)\w+|(?:PG|DB_)\w+")
"""Rails takes the version to go back to from a variable. So only these may stand before a known migration."""
_OF_NPM = re.compile(r"-s|--(?:silent|quiet|if-present|no-[\w-]+|loglevel=\w+)")
_SERVING = re.compile(r"(?:serve|server|start|web|http|api|worker|work|consume)(?: .*)?|run(?: [-.].*)?")
_LISTENS = re.compile(r"0\.0\.0\.0|--(?:bind|listen)\b")
_PACKAGE_MANAGERS = ("npm", "pnpm", "yarn", "bun")
_PASSING = re.compile(r"/dev/.+|/proc/\w+/fd/[0-9]+|.*\.(?:log|pid)")
_SETTINGS = re.compile(r"/(?:tmp|run|var/run|var/log|etc|usr/share/nginx)/.+|.*\.(?:conf|js|html|env|ini)")
"""Programs also keep their data as JSON, YAML or TOML. So such a file counts only by its folder."""
_DEEPEST, _MOST = 20, 2000


@dataclass(frozen=True)
class Step:
    """``line``: a line of the shell that runs this step alone; "" if it needs its script."""

    kind: Kind
    where: str
    words: Sequence[str]
    line: str = ""
    replaces_the_shell: bool = False

    @property
    def shown(self) -> str:
        return evidence.of(self.words) if self.words else ""


@dataclass(frozen=True)
class _Scope:
    """``folder``: the working directory. ``arguments``: those of the script, for "$@"."""

    where: str
    folder: str
    line: str = ""
    arguments: Sequence[str] = ()
    functions: frozenset[str] = frozenset()
    depth: int = 0
    is_nested: bool = False
    has_packages: bool = False


def of(draft: Draft, words: Sequence[str]) -> list[Step]:
    where = place(words[-1]) if words else ""
    return list(_Walk(draft).command(list(words), _Scope(where, draft.image.workdir)))


def reached(draft: Draft, words: Sequence[str]) -> list[Word]:
    """Return the command as a line, and each line of the scripts that it may run. Each has its place."""
    walk, line = _Walk(draft), Word(" ".join(words), place(words[-1]) if words else "")
    list(walk.command(list(words), _Scope(line.where, draft.image.workdir)))
    return [line, *walk.lines] if words else []


def of_start(draft: Draft) -> list[Word]:
    """Return the lines that the main container may run."""
    entry, arguments = commands.started(draft)
    return reached(draft, [*entry, *arguments])


def look_at_mode(lines: Sequence[str]) -> bool:
    """Tell whether the lines read a variable such as NODE_ENV."""
    return any(re.search(r"\$\{?[A-Z]+_ENV\b", line) for line in lines)


def doubts(steps: Sequence[Step], serves: bool) -> list[Step]:
    """Return the steps that are not known to be safe. ``serves``: a program may run that lasts, after all others."""
    acting = [step for step in steps if step.kind is not Kind.HARMLESS]

    def is_safe(step: Step) -> bool:
        is_the_program = step.kind is Kind.OWN and (step.replaces_the_shell or step is acting[-1])
        lasts = step.kind is Kind.SERVER or is_the_program
        return step.kind is Kind.MIGRATION or (serves and lasts)

    return [step for step in acting if not is_safe(step)]


def is_migration(draft: Draft, words: Sequence[str]) -> bool:
    """Tell whether a whole command is a known forward migration."""
    steps = of(draft, words)
    return any(step.kind is Kind.MIGRATION for step in steps) and not doubts(steps, serves=False)


@dataclass
class _Walk:
    draft: Draft
    visits: int = 0
    lines: list[Word] = field(default_factory=list)
    _scripts: dict[str, shell.Script] = field(default_factory=dict)

    def command(self, words: Sequence[str], scope: _Scope) -> Iterator[Step]:
        self.visits += 1
        if not words:
            return
        scope = replace(scope, depth=scope.depth + 1)
        if scope.depth > _DEEPEST or self.visits > _MOST:
            yield _step(Kind.UNKNOWN, words, scope)
        elif assignment := _ASSIGNMENT.fullmatch(words[0]):
            for step in self.command(words[1:], scope):
                is_steered = step.kind is Kind.MIGRATION and not _CHOOSES_NO_VERSION.fullmatch(assignment[1])
                yield replace(step, kind=Kind.UNKNOWN, words=words) if is_steered else step
        elif words[0] not in scope.functions:  # the commands of a function count where it is defined
            yield from self._program(words, scope)

    def _program(self, words: Sequence[str], scope: _Scope) -> Iterator[Step]:
        name = posixpath.basename(words[0])
        is_builtin = "/" not in words[0] and programs.kind(words) is Kind.HARMLESS
        if not is_builtin and not programs.LAUNCHERS.fullmatch(name) and (files := self._shell_files(words[0], scope)):
            yield from self._files(files, words[1:], scope)
        elif (known := programs.kind(words)) is not Kind.UNKNOWN:
            yield _step(Kind.UNKNOWN if self._at_risk(programs.replaced(words), scope) else known, words, scope)
        elif inner := programs.wrapped(words) or (words[1:] if self._is_of_the_base(name) else ()):
            yield from self._wrapped(inner, scope, is_exec=name == "exec")
        elif _SHELL.fullmatch(name) or words[0] in (".", "source"):
            yield from self._shell(words, scope)
        elif name in _PACKAGE_MANAGERS and not (name == "bun" and "." in words[-1]):
            yield from self._package(words, scope)
        elif name in ("make", "supervisord"):
            yield from self._listed(words, scope)
        elif _INTERPRETER.fullmatch(name):
            yield from self._interpreted(words, scope)
        else:
            yield _step(Kind.OWN if self._is_own(words, scope) else Kind.UNKNOWN, words, scope)

    def _wrapped(self, words: Sequence[str], scope: _Scope, is_exec: bool) -> Iterator[Step]:
        for step in self.command(words, scope):
            is_last = is_exec and step.words == words
            yield replace(step, replaces_the_shell=True) if is_last else step

    def _at_risk(self, written: Sequence[str], scope: _Scope) -> list[str]:
        return [file for file in written if not self._keeps_no_data(posixpath.normpath(file), scope.folder)]

    def _keeps_no_data(self, file: str, folder: str) -> bool:
        """On a volume, even settings may be the work of users."""
        path = joined("/", folder, file)
        volumes = [*self.draft.container.get("volumes", {}), *self.draft.image.volumes]
        may_last = any("$" in path or f"{path}/".startswith(f"{volume.rstrip('/')}/") for volume in volumes)
        return bool(_PASSING.fullmatch(file) or (_SETTINGS.fullmatch(file) and not may_last))

    def _is_of_the_base(self, name: str) -> bool:
        """The official images bring such a script, which only starts its arguments."""
        is_official = images.known(self.draft.image.base).kind in (images.BASE, images.PROXY)
        return name == "docker-entrypoint.sh" and is_official and name not in self.draft.image.steps

    def _shell_files(self, word: str, scope: _Scope) -> list[str]:
        files = scripts.files(self.draft, joined(scope.folder, word))
        return [file for file in files if scripts.is_of_a_shell(file, self.draft.source.text(file))]

    def _files(self, files: Sequence[str], arguments: Sequence[str], scope: _Scope) -> Iterator[Step]:
        for file in files:
            inner = replace(scope, where=joined(self.draft.source.below, file), arguments=arguments)
            self.lines += scripts.lines(self.draft.source.text(file), inner.where)
            yield from self._text(self.draft.source.text(file), inner, has_lines=True)

    def _text(self, text: str, scope: _Scope, has_lines: bool = False) -> Iterator[Step]:
        try:
            script = self._scripts[text] = self._scripts.get(text) or shell.read(text)
        except shell.Unreadable:
            yield Step(Kind.UNKNOWN, scope.where, ())
            return
        scope = replace(scope, functions=scope.functions | script.functions)
        for command in script.commands_for(scope.arguments):
            words = _filled(command.words, scope.arguments)
            is_nested = scope.is_nested or command.is_nested
            where = f"{scope.where}:{command.line}" if has_lines else scope.where
            line = command.text if words == command.words else shlex.join(words[words[:1] == ["exec"] :])
            own = replace(scope, where=where, line="" if is_nested else line, is_nested=is_nested)
            if files := self._at_risk(command.writes, scope):
                yield _step(Kind.UNKNOWN, [*words, *(word for file in files for word in (">", file))], own)
            else:
                yield from self.command(words, own)
            if words[:1] == ["cd"] and re.fullmatch(r"[\w./-]+", words[-1]):
                scope = replace(scope, folder=joined(scope.folder, words[-1]))

    def _shell(self, words: Sequence[str], scope: _Scope) -> Iterator[Step]:
        rest, has_code = list(words[1:]), False
        while rest and rest[0].startswith("-"):
            option = rest.pop(0)
            has_code |= bool(re.fullmatch(r"-[a-z]*c[a-z]*", option))
            rest = rest[1:] if re.fullmatch(r"-[a-z]*o", option) else rest
        if rest and has_code:  # Kubernetes turns $$ into $
            yield from self._text(rest[0].replace("$$(", "$("), replace(scope, arguments=rest[2:]))
        elif rest and rest[0].endswith("/bin/activate"):
            yield _step(Kind.HARMLESS, words, scope)
        elif rest and programs.LAUNCHERS.fullmatch(posixpath.basename(rest[0])):
            yield from self.command(rest, scope)
        elif rest and (files := scripts.files(self.draft, joined(scope.folder, rest[0]))):
            yield from self._files(files, rest[1:], scope)
        else:
            yield _step(Kind.UNKNOWN, words, scope)

    def _package(self, words: Sequence[str], scope: _Scope) -> Iterator[Step]:
        rest = [word for word in words[1:] if not _OF_NPM.fullmatch(word)]
        if rest[2:] and rest[0] in ("--prefix", "--cwd", "--dir", "-C"):
            rest, scope = rest[2:], replace(scope, folder=joined(scope.folder, rest[1]))
        name, *arguments = (rest[1:] if rest[:1] in (["run"], ["run-script"]) else rest) or ["install"]
        file, own = scripts.of_package(self.draft, scope.folder)
        is_npm = posixpath.basename(words[0]) == "npm"
        has_own_options = is_npm and arguments[:1] not in ([], ["--"])
        if name in own and not has_own_options:
            for hook, text in _with_hooks(own, name, arguments):
                self.lines.append(line := Word(text, f"the script {hook} of {file}"))
                yield from self._text(line, replace(scope, where=line.where, has_packages=True))
        elif name == "start" and file and not arguments:
            yield _step(Kind.OWN, words, scope)  # npm then runs server.js
        else:  # the others also start the program of a package
            yield _step(Kind.UNKNOWN if is_npm else programs.kind([name, *arguments]), words, scope)

    def _listed(self, words: Sequence[str], scope: _Scope) -> Iterator[Step]:
        is_make = words[0].endswith("make")
        lines = scripts.of_make(self.draft.source, words[1:]) if is_make else scripts.of_supervisor(self.draft.source)
        self.lines += lines
        if not lines:
            yield _step(Kind.UNKNOWN, words, scope)
        for line in lines:
            yield from self._text(line, replace(scope, where=line.where, is_nested=scope.is_nested or not is_make))

    def _interpreted(self, words: Sequence[str], scope: _Scope) -> Iterator[Step]:
        rest = list(words[1:])
        while rest and not _HAS_CODE.fullmatch(rest[0]) and _BEFORE_THE_FILE.match(rest[0]):
            is_code = rest[0] == "-r" and words[0].endswith("php")
            rest = [] if is_code else rest[2 if rest[0] in _HAS_A_VALUE else 1 :]
        is_module = rest[:1] == ["-m"]
        rest = rest[is_module:]
        if not rest or _HAS_CODE.fullmatch(rest[0]):
            kind = Kind.SERVER if words[0] == "nodemon" and not rest else Kind.UNKNOWN
        elif is_module and not self._has_module(rest[0]):
            kind = programs.kind(rest)
        elif programs.LAUNCHERS.fullmatch(posixpath.basename(rest[0])) or _OF_A_PACKAGE.fullmatch(rest[0]):
            kind = programs.kind([re.sub(r"/(?:cli|build/index)\.js\Z", "", rest[0]), *rest[1:]])
        else:
            kind = Kind.UNKNOWN if rest[0] == "ef" or _is_a_command(rest[1:]) else Kind.OWN
        yield _step(kind, words, scope)

    def _has_module(self, module: str) -> bool:
        path = module.replace(".", "/")
        names = [f"{start}{path}{end}" for start in ("", "src/") for end in (".py", "/__main__.py")]
        return any(file.endswith(f"/{name}") or file == name for file in self.draft.source.files for name in names)

    def _is_own(self, words: Sequence[str], scope: _Scope) -> bool:
        """A tool needs arguments to do harm. So a program with arguments must show that it is the application's."""
        draft, program, name = self.draft, words[0], posixpath.basename(words[0])
        is_written = re.search(rf"(?:>|<<\S+)\s*\S*{re.escape(name)}(?!\S)", draft.image.steps)
        if is_written or programs.LAUNCHERS.fullmatch(name) or not _A_PROGRAM.fullmatch(program):
            return False
        if _is_a_command(words[1:]):
            return False
        arguments = " ".join(words[1:])
        if not arguments or _SERVING.fullmatch(arguments) or _LISTENS.search(arguments) or not draft.source.below:
            return True
        is_beside = "/" in program and joined(scope.folder, program).startswith(draft.image.workdir.rstrip("/") + "/")
        is_installed = _OF_A_PACKAGE.fullmatch(program) or program.startswith(("/usr/", "/bin/", "/opt/"))
        return (is_beside and not is_installed) or self._is_built(name)

    def _is_built(self, name: str) -> bool:
        """A folder such as `prisma` is copied under the name of its tool."""
        draft = self.draft
        folders = [file for file in draft.source.files if f"/{name}/" in f"/{file}"]
        if name == draft.name or any(file.startswith(f"cmd/{name}/") for file in folders):
            return True
        made = re.compile(rf"(?m)(?:^COPY .*--from.*[ /]|-o \S*){re.escape(name)}(?!\S)")
        return not folders and bool(made.search(draft.image.steps))


def _is_a_command(arguments: Sequence[str]) -> bool:
    """A program that gets a command is an entry script. Nothing tells which steps it runs before that command."""
    if not arguments or _SERVING.fullmatch(" ".join(arguments)):
        return False
    name = posixpath.basename(arguments[0])
    starts_a_program = name in _PACKAGE_MANAGERS or _INTERPRETER.fullmatch(name) or programs.wrapped(arguments)
    return bool(starts_a_program) or programs.kind(arguments) is not Kind.UNKNOWN


def _with_hooks(own: Mapping[str, str], name: str, arguments: Sequence[str]) -> list[tuple[str, str]]:
    """Return the name and the text of a script of package.json, and of those before and after it."""
    texts = {**own, name: f"{own[name]} {shlex.join(word for word in arguments if word != '--')}"}
    return [(hook, texts[hook]) for hook in (f"pre{name}", name, f"post{name}") if hook in texts]


def _filled(words: Sequence[str], arguments: Sequence[str]) -> list[str]:
    filled: list[str] = []
    for word in words:
        filled += arguments if word in ("$@", "${@}", "$*") else [word]
    return filled


def _step(kind: Kind, words: Sequence[str], scope: _Scope) -> Step:
    """A script of package.json finds the programs of its packages, and so does npx."""
    needs_npx = scope.has_packages and scope.line and not scope.line.startswith("node ")
    if not needs_npx:
        return Step(kind, scope.where, words, scope.line)
    return Step(kind, scope.where, words, f"npx {scope.line}" if words and scope.line.startswith(words[0]) else "")

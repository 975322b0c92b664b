# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read a command line of ``./slipway``, and write the help."""

from __future__ import annotations

from collections.abc import Callable, Collection, Sequence
from dataclasses import dataclass, field

from ansible_collections.slipway.platform.plugins.module_utils._base.document.suggest import did_you_mean, nearest
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import VAULT_PASSWORD, InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._base.periods import seconds_in
from ansible_collections.slipway.platform.plugins.module_utils._base.verbs import GROUPS, INIT, SECRET, VERBS, Option, Verb

_ELSEWHERE = {
    "ssh": "shell",
    "bash": "shell",
    "sh": "shell",
    "console": "shell",
    "exec": "run",
    "ps": "status",
    "tail": "logs",
    "snapshot": "backup",
    "rewind": "restore",
    "fork": "clone",
    "site": "deploy",
    "up": "deploy",
    "apply": "deploy",
    "release": "deploy",
    "dev": "watch",
    "sync": "watch",
    "undo": "rollback",
    "down": "teardown",
    "destroy": "teardown",
    "certs": "certificates",
    "keygen": "key",
}
"""The words of other tools."""
_OPTIONS_ELSEWHERE = {"--tags": "--role", "--dry-run": "--check"}
_ALL = {**VERBS, "init": INIT}
_UNITS = {"SECONDS": 1, "DAYS": 86400}
_HELP = ("--help", "-h", "help")
_EXAMPLES = ("deploy", "status", "logs", "run", "psql", "secret", "verify", "restore", "rollback", "add-prod", "ship")
_OF_PROMOTIONS = ("ship", "promote", "waiting", "approve", "bypass")
_PROMOTED = {"local": "local-prod", "dev": "prod"}
"""The first environment of a project gets no promotions, so the examples of these verbs name its last."""


@dataclass(frozen=True)
class Line:
    """A command line. With ``help``, nothing else is to be done. A switch has the value "true"."""

    environment: str = ""
    verb: str = ""
    words: list[str] = field(default_factory=list)
    options: dict[str, str] = field(default_factory=dict)
    rest: list[str] = field(default_factory=list)
    help: str = ""
    notes: list[str] = field(default_factory=list)  # for the user

    @property
    def service(self) -> str:
        return self.words[0] if self.words else ""

    def number(self, option: str, least: int) -> int | None:
        text = self.options.get(option)
        if text is not None and not (text.isascii() and text.isdecimal() and len(text) < 10 and int(text) >= least):
            raise InvalidInput(f"--{option} is `{text}`: write a whole number, at least {least}")
        return None if text is None else int(text)


def read(argv: Sequence[str], environments: Collection[str], services: Callable[[str], Sequence[str]] = lambda _: ()) -> Line:
    """Raise ``InvalidInput`` with the word that was probably meant. ``services``: those of an environment, for the examples of the help."""
    environment, verb = (*argv, "", "")[:2]
    shown = environment if environment in environments else "local" if "local" in environments else min(environments, default="local")
    if environment == "init" and (environment not in environments or verb not in VERBS):
        return _arguments(Line("", "init"), list(argv[1:]))
    if verb == "init" and environment not in _HELP:
        raise InvalidInput("init takes no environment: ./slipway init FOLDER")
    line = _read(argv, environment, verb, environments, shown)
    return Line(help=line.help.replace("{service}", next(iter(services(shown)), "SERVICE"))) if line.help else line


def _read(argv: Sequence[str], environment: str, verb: str, environments: Collection[str], shown: str) -> Line:
    if not argv or environment in _HELP or (environment in environments and verb in ("", *_HELP)):
        named = [word for word in argv[1:] if word in _ALL]
        return Line(help=_verb_help(named[0], shown) if named else _help(environments, shown))
    if environment not in environments:
        if environment == "toolbox":  # ./slipway takes that word itself, if the project has the files
            raise InvalidInput(f"this project has no .devcontainer/toolbox; to add it: ./slipway {shown} upgrade")
        if environment in VERBS and verb in _HELP:
            return Line(help=_verb_help(environment, shown))
        if environment in VERBS:
            raise InvalidInput(f"name the environment first: ./slipway {verb if verb in environments else shown} {environment}")
        raise InvalidInput(f"there is no environment `{environment}`; {did_you_mean(environment, environments) or 'inventories/ has none'}")
    if verb not in VERBS:
        raise InvalidInput(f"there is no verb `{verb}`; {did_you_mean(_ELSEWHERE.get(verb, verb), VERBS)}")
    if list(argv[2:]) == ["help"] and not VERBS[verb].rest:  # and no version, image or key of that name
        return Line(help=_verb_help(verb, environment))
    return _arguments(Line(environment, verb), list(argv[2:]))


def _instead_of(line: Line, flag: str, following: str) -> str:
    """Return the advice for an option that the verb lacks."""
    if "vault" in flag:
        return VAULT_PASSWORD
    if near := _meant(_ALL[line.verb], flag, following):
        return f"did you mean `{near}`?"
    return f"write {_usage(line.verb, line.environment)}"


def _arguments(line: Line, left: list[str]) -> Line:
    verb = _ALL[line.verb]
    flags = {flag: name for name, option in verb.options.items() for flag in (f"--{name}", f"-{option.short}") if flag != "-"}
    while left and left[0] != "--":
        flag, equals, value = left[0].partition("=")
        if flag in _HELP[:2]:
            return Line(help=_verb_help(line.verb, line.environment))
        if flag in flags:
            left.pop(0)
            _take_option(line, flag, flags[flag], value if equals else None, left)
        elif flag.startswith("-") and not verb.foreign:
            advice = _instead_of(line, flag, "".join(left[1:2]))
            raise InvalidInput(f"{line.verb} has no option `{flag}`; {advice}")
        elif len(line.words) < verb.most and not flag.startswith("-"):
            line.words.append(left.pop(0))
        else:
            break
    line.rest.extend(left[1:] if left[:1] == ["--"] else left)
    if line.rest and not verb.rest:  # without the word: it could be a secret
        raise InvalidInput(f"{line.verb} got too many words; write {_usage(line.verb, line.environment)}")
    return line


def _take_option(line: Line, flag: str, name: str, given: str | None, left: list[str]) -> None:
    """Add an option to the line. ``given``: the text after its `=`; without it, the value is taken from ``left``."""
    option = _ALL[line.verb].options[name]
    value = _value(flag, option, given, left)
    _check_value(f"--{name}", option, value)
    if line.options.get(name, value) != value and not option.is_list:
        if name in ("signer", "service"):
            raise InvalidInput(f"{line.verb} got --{name} twice: run the command once for each")
        line.notes.append(f"{line.verb} got --{name} twice: `{value}` counts, and `{line.options[name]}` does not")
    # An image may follow, or the folder of init.
    if option.is_list and line.environment and left and not left[0].startswith("-") and "/" not in left[0]:
        raise InvalidInput(f"{flag} takes one word: join its items with commas, as in {flag} a,b")
    line.options[name] = f"{line.options[name]},{value}" if option.is_list and name in line.options else value


def _check_value(flag: str, option: Option, value: str) -> None:
    if option.choices and value not in option.choices:
        raise InvalidInput(f"{flag} does not know `{value}`; {did_you_mean(value, option.choices)}")
    if (unit := _UNITS.get(option.value)) and not (value.isascii() and value.isdecimal()):
        count, rest = divmod(seconds_in(value) or 0, unit)
        spelling = f"{flag} {count}" if count and not rest else "a whole number, without a unit"
        raise InvalidInput(f"{flag} is `{value}`, but takes a number of {option.value.lower()}: write {spelling}")


def _meant(verb: Verb, flag: str, following: str) -> str | None:
    """Return the option for a typo, for that of another tool, or for the `-e name=value` that a playbook's message asks for."""
    if flag == "-e":
        variable = following.partition("=")[0]
        return next((f"--{name}" for play in verb.plays for name, sets in verb.variables(play).items() if sets == variable), None)
    return nearest(_OPTIONS_ELSEWHERE.get(flag, flag), [f"--{name}" for name in verb.options])


def _value(flag: str, option: Option, given: str | None, left: list[str]) -> str:
    if not option.value:
        if given is not None:
            raise InvalidInput(f"{flag} takes no value")
        return "true"
    if given is None and left and not left[0].startswith("--"):
        given = left.pop(0)
    if not given:
        raise InvalidInput(f"{flag} needs a value: {flag} {option.value}")
    return given


def _usage(name: str, environment: str) -> str:
    verb = _ALL[name]
    return " ".join(filter(None, ["./slipway", environment, name, "[OPTION...]" if verb.options else "", verb.usage]))


def _table(rows: Sequence[tuple[str, str]]) -> list[str]:
    width = max((len(left) for left, _ in rows), default=0)
    return [f"  {left:{width}}  {right}" for left, right in rows]


def _help(environments: Collection[str], shown: str) -> str:
    rows = dict(zip(VERBS, _table([(f"{name} {verb.usage}".strip(), verb.help) for name, verb in VERBS.items()]), strict=True))
    verbs = [line for title, group in GROUPS.items() for line in ("", f"{title}:", *(rows[name] for name in group))]
    lacks_prod = shown == "local" and _PROMOTED[shown] not in environments
    examples = [_examples(name, shown)[0] for name in _EXAMPLES if name != "add-prod" or lacks_prod]
    notes = ["You can omit SERVICE if the environment has only one."]
    notes += ["In an environment with a policy, data changes require confirmation and are recorded."]
    head = ["Usage: ./slipway ENVIRONMENT VERB ...", "", f"Environments: {', '.join(sorted(environments))}"]
    head += ["", "Get started (no environment needed):", *_table([(f"./slipway init {INIT.usage}", INIT.help)])]
    notes += [f"Show a verb's options: ./slipway {shown} logs --help"]
    notes += ['Enable tab completion: eval "$(./slipway completion bash)", or zsh']
    notes += ["Run a command in a container with Slipway's dependencies: ./slipway toolbox --help"]
    notes += ["Show the installed version: ./slipway --version"]
    return "\n".join([*head, *verbs, "", "Examples:", *examples, "", *notes])


def _examples(name: str, environment: str) -> list[str]:
    fitting = _PROMOTED.get(environment, environment) if name in _OF_PROMOTIONS else environment
    return [f"  ./slipway {fitting} ".rstrip() + f" {each}" for each in _ALL[name].examples]


def _verb_help(name: str, environment: str) -> str:
    verb, environment = _ALL[name], environment if name in VERBS else ""
    rows = [((f"-{each.short}, " if each.short else "    ") + f"--{option} {each.value}".strip(), each.help) for option, each in verb.options.items()]
    examples = _examples(name, environment)
    options = ["", "Options:", *_table(rows)] if rows else []
    usages = (
        [f"./slipway {environment} secret {each} [OPTION...] {usage}" for each, usage in SECRET.items()] if name == "secret" else [_usage(name, environment)]
    )
    return "\n".join(["Usage: " + "\n       ".join(usages), "", f"{verb.help[0].upper()}{verb.help[1:]}.", *options, "", "Examples:", *examples])

# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The detector of credentials, for ``envFile``, the audit, GitOps files and ``init``. It returns no part of one.

A text has a credential by its form, or by the name of a setting with a literal value. Only a value that is a
reference as a whole is none, because a generated password can begin like anything.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Mapping, Sequence
from enum import IntEnum
from functools import lru_cache
from itertools import pairwise


class Level(IntEnum):
    """PERHAPS: the name fits a credential and a harmless setting alike, and the value does not decide."""

    NO = 0
    PERHAPS = 1
    NAMED = 2


def _words(text: str) -> frozenset[str]:
    return frozenset(text.split())


# -- forms

_PLACEHOLDER = (
    r"\$\([A-Za-z_][\w.-]*\)|\$\((?:<|[a-z][\w-]+ )[^\n]{1,200}\)|\$\$?\{[A-Za-z_][\w.\[\]/-]*(?::?[-?=]?)\}"
    r"|\$\{[A-Za-z_]\w*:?\?[\w ]*\}|\$\{(?:env|file|vault|sm|secrets?):[^\s}]{1,200}\}|\$__\w+\{[^\s}]{1,200}\}"
    r"|\$[A-Z_][A-Z0-9_]+(?![^@\s\"';&$:/\\])|\$?\{\{[^\n]{1,200}?\}\}|[#%]?\{[a-zA-Z_.]{3,60}\}|<%=[^\n]{1,200}?%>"
    r"|<(?:[a-z _-]{3,60}|[A-Z _-]{3,60}|path:[^\s>]+)>|%(?:\(\w+\))?s(?![^@\s\"';&])|%[A-Z_]{3,}%|\*{3,}"
    r"|%%[a-z]+\w*%%|#\{ENV[^\n}]{1,200}\}|#\{[\w.]{3,60}\}#|SECRET\[[\w./-]+\]|<\|[a-z_]+\|>"
    r"|<[A-Za-z]{2,20}(?: [A-Za-z]{1,20}){1,9}>|%env\([\w:]{1,100}\)%"
)
"""Such as $(DB_PASSWORD), which Kubernetes fills in from a Secret."""
_LITERAL = rf"(?!{_PLACEHOLDER}|\$\{{\w+:)"
_PARAMETER = r"(?i:password|pwd|(?:\w{1,100}[_-])?(?:token|secret)|api[_-]?key|sig|x-amz-signature)"
SHAPES = {
    "a password in a URL": re.compile(
        rf"://[^\s/:@\"']*:{_LITERAL}(?!\d+[,;/])(?:[^\s/\"']+|[\w+/=]{{8,200}})@(?!sha256:)",
    ),
    "a token in a URL": re.compile(  # but the key in an address of Sentry is public
        r"://(?=[\w.-]{20,200}@)(?=[\w.-]*\d)[\w.-]*?[A-Za-z\d]{20}[\w.-]*+@(?![\w.:/-]{1,200}/\d+\b)",
    ),
    "a credential in the parameters of a URL": re.compile(
        rf"://[^\s?;\"']{{1,500}}+[?;](?:[^\s&;]{{0,500}}+[&;]){{0,50}}?{_PARAMETER}={_LITERAL}[^\s&;\"']+",
    ),
    "a password in a connection string": re.compile(  # of .NET, libpq, Go's driver for MySQL, and Oracle
        r"(?:\w; ?(?:Password|Pwd|PWD|AccountKey|SharedAccessKey)"
        rf"|\b(?:host|user|dbname)=[\w.-]+ (?:\w+=\S+ )*password)=(?![\"']?(?:{_PLACEHOLDER}))[^\s;]+"
        rf"|\w:{_LITERAL}[^\s:]+@(?:tcp|unix)\(|\b(?:oracle:\w+:|sqlplus (?:-\w+ )*)\w+/{_LITERAL}[^\s@]+@",
    ),
    "a private key": re.compile(
        r"-----BEGIN [A-Z ]*PRIVATE KEY[A-Z ]*-----(?:\s|\\n)+[\w+/][^-]*|AGE-SECRET-KEY-1[0-9A-Z]{50,}"
        # In base64, "PRIVATE KEY--" has three spellings.
        r"|(?<![\w+/])[\w+/]{12,}?(?:UFJJVkFURSBLRVktL|BSSVZBVEUgS0VZLS|QUklWQVRFIEtFWS0t)[\w+/=]*",
    ),
    "an access token": re.compile(
        r"\b(?:gh[pousr]_|github_pat_|glpat-|gldt-|xox[abp]-|[sr]k_live_|hvs\.|sk-(?:ant|proj)-|dckr_pat_)[\w-]{16,}"
        r"|\b(?:sk-|npm_|hf_|whsec_|shpat_|dop_v1_|glsa_|gsk_)[A-Za-z\d]{32,}|\bpypi-Ag[\w-]{50,}"
        r"|\bSG\.[\w-]{22}\.[\w-]{30,}|\bBearer [\w.~+/=-]{20,}",
    ),
    "a webhook with its token": re.compile(
        r"hooks\.slack\.com/(?:services|workflows|triggers)/[\w/]{20,}|discord(?:app)?\.com/api/webhooks/\d+/[\w-]{20,}"
        r"|webhook\.office\.com/webhookb2/[\w@/-]{40,}|api\.telegram\.org/bot\d+:[\w-]{20,}",
    ),
}


def shape(text: str) -> str:
    """Return the kind of credential that a text contains by its form, or ""."""
    return next((kind for kind, pattern in SHAPES.items() if pattern.search(text)), "")


# -- names

_WORD = re.compile(r"[A-Z]?[a-z]+|[A-Z]+(?![a-z])|\d+")
_PASSWORD = re.compile(
    r"\w*(?:passwords?|passwd|passphrase|passcode)|(?:db|require|store|key|admin|root|user|smtp|ssh|bind)?(?:pass|pwd?)"
    r"|masterauth|psk|pin|mnemonic|psw|pswd|pasword|passwort|kennwort|senha|contrasena",
)
_SECRET = re.compile(
    r"\w*(?:secret|(?<!tik)token)|(?:api|secret|access|private|master|license|auth|app)key|authorization",
)
_VAGUE = _words("key salt pepper")
_RARELY = _words("keys secrets tokens auth credential credentials creds cookie headers jwt pat")
_SECRET_KEYS = _words(
    "api secret access private encryption encrypt signing master license licence auth app hmac jwt account crypto",
)
_OTHER_KEYS = _words(
    """partition sort foreign cache topology label annotation idempotency object group shard tag index message row
    range lookup kms time log dedup election lock""",
)
_OTHER_KEYS_IF_SHORT = _words("primary secondary routing hash")
"""Such a key is a column or a topic, or the credential of Azure, PagerDuty or a cookie."""
_OFTEN_OTHER_KEYS = _words("password user username project ssh host gpg")
_OTHER_TOKENS = _words("csrf xsrf page next continuation cancel eos bos pad unk stop")
_PUBLIC = _words("public pub publishable")
_PUBLIC_KEYS = _words("site recaptchasite")
_NAMES_AN_OBJECT = _words("pull tls cert certificate ca k kubernetes kube")
_SWITCHED = _words("no skip ask use allow enable disable show hide is has")
_COUNTED = _words("max min num per chunk context input output total")
_VARIANT = _words(
    "prod production stage staging dev development test qa local live old new previous current next primary "
    "secondary base b hash value plain encoded hex raw main default backup readonly replica sandbox",
)
_ABOUT = _words(
    "file files filename path dir directory location url uri endpoint port address name names ref id ids length len "
    "size ttl timeout lifetime lifespan age seconds minutes hours days ms expiry expiration expires expire validity "
    "duration interval period enabled enable disabled required algorithm alg type header prefix suffix method "
    "policy rounds count limit min max attempts issuer audience scope scopes mode format field param parameter "
    "claim attribute column table template subject label selector namespace region arn version versions stdin "
    "command cmd var pattern regex strength complexity encoder hasher encryption reset rotation strategy class "
    "mount alias authentication secure prompt hint text title yaml yml json xml toml ini conf cfg properties sh py "
    "js sql html algo encoding help",
)
"""The end of the name of a setting about a credential."""
_ABOUT_OR_OF = _words("user username login server host provider store manager backend engine source domain env broker")
"""Such an end may as well name the owner of a credential."""

# -- values

_SWITCH = re.compile(r"(?i)true|false|yes|no|on|off|none|null|nil|enabled?|disabled?|required|optional|[01]|\W{0,3}")
_AMOUNT = re.compile(r"-?\d{1,7}(?:\.\d+)?(?:ms|[smhdkKM])?")
_REFERENCE = re.compile(
    rf"(?:(?:Bearer|Basic|[Tt]oken) )?(?:(?:{_PLACEHOLDER})[:/_-]?)+|\$[a-z][\w-]*(?:[.:][a-z][\w-]*){{2,}}"
    r"|(?:vault|ssm|secretsmanager|file|env|classpath|secret|bao|exec):[\w/.$>{-][\w/.#${}@:-]*|os\.environ/\w+"
    r"|arn:aws[\w-]*:\S+|projects/[\w-]+/secrets/\S+|[a-z][a-z0-9+]+://[^\s@]+|@Microsoft\.KeyVault\(.*\)"
    r"|ENC[(\[].*[)\]]|\{cipher\}\S+|[\w-]+@azurekeyvault|__[A-Z_]+__",
)
"""A placeholder, a place in a store of secrets, or an encrypted value."""
_DEFAULT = re.compile(r"\$\{[A-Za-z_][\w.]*(?::[-=]?|-)(.+)\}")
_PATH = re.compile(
    r"(?:\.{1,2}|~)?(?:/[a-z.][a-z0-9_.-]*)+/?|/(?:etc|run|var|mnt|opt|home|usr|tmp|app|vault|secrets?|bindings)/\S+"
    r"|[\w./-]+\.(?:crt|key|pem|json|txt|p12|jks|pub|ya?ml)",
)
_PUBLISHED = re.compile(r"-----BEGIN (?:CERTIFICATE|(?:\w+ )?PUBLIC KEY)[^-]*-----[^-]*-----END [A-Z ]+-----(?:\\n)?")
_PLACE = re.compile(r"[a-z][a-z\d_.-]*(?:[/:][a-z\d_.-]+){2,}|[a-z\d-]+-(?:tls|certs?)")
"""The key of an object in a bucket or a cache, or the name of a Secret with a certificate."""
_LOGIN = re.compile(r"[\w.@-]+:(?!\d{1,5}\Z)[^\s:/]{4,}|neo4j/\S+")
_IDENTIFIER = re.compile(r"(?=.{,24}\Z)[a-z][a-z\d]{,7}(?:[_.-][a-z\d]{1,8})+")
"""Such as the name of a model, which changes between letters and digits as often as a password."""
_GENERATED = "a1B2" * 3
_PIECE = re.compile(r"[A-Z]?[a-z]+|[A-Z]+|\d+|[^A-Za-z\d\s_.:/-]")


def _is_random(value: str) -> bool:
    """Tell a generated value from words: it changes between kinds of characters often, or never."""
    sizes = [len(piece) for piece in _PIECE.findall(value)]
    return sum(sizes) >= 8 and " " not in value and (sum(sizes) < 3 * len(sizes) or max(sizes) >= 16)


def _has_a_key(value: str) -> bool:
    """Tell whether a part of a value is as long as a generated key, and looks like one."""
    return any(_is_random(each) and re.search(r"\d", each) for each in re.findall(r"[A-Za-z\d+]{20,}", value))


def suspected(name: str, value: str | None) -> bool:
    """Tell whether a setting may have a credential, however weak. For a reader that must copy none."""
    if value is not None and _SWITCH.fullmatch(value):
        return False
    parts = _parts(name)
    may_be_about_one = value and parts and _ABOUT_OR_OF & {*parts[2]}
    return bool(named(name, value or "") or (not may_be_about_one and named(name, _GENERATED)))


def named(name: str, value: str) -> Level:
    """Judge a setting by its name and its whole value."""
    if not (parts := _parts(name)):
        return Level.NO
    value = value.strip()
    value = default[1] if (default := _DEFAULT.fullmatch(value)) and not _REFERENCE.fullmatch(value) else value
    harmless = any(form.fullmatch(value) for form in (_SWITCH, _REFERENCE, _PATH, _PUBLISHED))
    return Level.NO if harmless or _names_another(*parts[:2], value) else _level(*parts, value)


def _names_another(before: Sequence[str], word: str, value: str) -> bool:
    """Tell whether the value of a key or a secret is a place, or the fingerprint of a public key."""
    if word == "key" and {"gpg", "pgp"} & {*before} and re.fullmatch(r"[\dA-F]{40}", value):
        return True
    vague = word in ("key", "secret") and not _SECRET_KEYS & {*before[-1:]}
    return vague and bool(_PLACE.fullmatch(value)) and not _has_a_key(value)


@lru_cache(maxsize=4096)
def _parts(name: str) -> tuple[Sequence[str], str, Sequence[str]] | None:
    """Split a name at its last word that can mean a credential. Leave out the ends that name a variant."""
    words = [word.lower() for word in _WORD.findall(name) if not word.isdigit()]
    at = max((at for at, word in enumerate(words) if _is_telling(word)), default=None)
    if at is None or _is_harmless(words[:at], words[at]):
        return None
    return words[:at], words[at], [word for word in words[at + 1 :] if word not in _VARIANT]


def _is_harmless(before: Sequence[str], word: str) -> bool:
    """A key or token can be public, but a password of a public site is not."""
    if word.endswith(("key", "keys", "token")):
        return bool(_PUBLIC & {*before} or (word == "key" and _PUBLIC_KEYS & {*before[-1:]}))
    return "existing" in before


def _is_telling(word: str) -> bool:
    return bool(word in _VAGUE or word in _RARELY or _PASSWORD.fullmatch(word) or _SECRET.fullmatch(word))


def _level(before: Sequence[str], word: str, after: Sequence[str], value: str) -> Level:
    last = "".join(before[-1:])
    if (word, *after) == ("secret", "id"):  # the password of a role in Vault, or the name of a secret in AWS
        return Level.NAMED if _is_random(value) and "/" not in value else Level.NO
    if _ABOUT & {*after} or (after and word in _RARELY) or (word == "key" and last in _OTHER_KEYS):
        return Level.NO
    if _needs_a_key(before, word):
        return Level.NAMED if _has_a_key(value) and "'" not in value else Level.NO  # 'sha256-...' is a policy's hash
    if _AMOUNT.fullmatch(value) and (_COUNTED & {*before} or (after and not _PASSWORD.fullmatch(word))):
        return Level.NO
    return Level.NAMED if _is_convincing(word, after, value) else _of_words(before, word, after)


def _is_convincing(word: str, after: Sequence[str], value: str) -> bool:
    """Tell whether a value is generated, or a name with a password."""
    generated = _is_random(value) and not (after and _IDENTIFIER.fullmatch(value))
    return generated or bool(word in _RARELY and _LOGIN.fullmatch(value))


def _needs_a_key(before: Sequence[str], word: str) -> bool:
    """Tell whether a name says so little that only a long generated value counts."""
    is_other = word == "key" and bool(_OTHER_KEYS_IF_SHORT & {*before[-1:]}) and "encryption" not in before
    return is_other or word in ("headers", "jwt", "pat")


def _of_words(before: Sequence[str], word: str, after: Sequence[str]) -> Level:
    """Judge a name whose value does not look generated."""
    last = "".join(before[-1:])
    if (last, word, *after) in (("erlang", "cookie"), ("webhook", "secret")):
        return Level.NAMED
    if word in _RARELY or _SWITCHED & {*before[:1], last} or _ABOUT_OR_OF & {*after}:
        return Level.NO
    if last in {"secret": _NAMES_AN_OBJECT, "key": _OFTEN_OTHER_KEYS, "token": _OTHER_TOKENS}.get(word, ()):
        return Level.NO
    if after:
        return Level.PERHAPS if _PASSWORD.fullmatch(word) or word == "secret" or last in _SECRET_KEYS else Level.NO
    if word in _VAGUE and last not in _SECRET_KEYS:
        return Level.PERHAPS if before else Level.NO
    return Level.NAMED


# -- settings in files and commands

_NAME = r"(?P<name>[A-Za-z_][\w.-]{0,100})"
_QUOTED = r"(?:\"(?P<double>(?:[^\"\\\n]|\\.){0,400})\"|'(?P<single>[^'\n]{0,400})')(?![^\s,;)}\]/>\"])"
_VALUE = rf"(?={_QUOTED}|(?P<bare>[\"']?(?:{_PLACEHOLDER})\S{{0,400}}|\S{{1,400}}))"
_SETTINGS = tuple(
    re.compile(pattern, re.MULTILINE)
    for pattern in (
        rf"(?<![\w.${{/-])(?<!://)(?:-D|--?|\$|(?<!\$)\{{)?{_NAME}(?! :'\w+')\\?[\"']?\]?[ \t]*(?:=>|:=|[:=])"
        rf"(?!= |~[\"']|:\w+\()[ \t]*(?:[|>][-+\d]{{0,2}}\n\s*)?{_VALUE}",
        rf"(?<!\S)--?(?=[\w-]{{4}}){_NAME}[ \t]+(?![-|&<>\\]){_VALUE}",
        rf"<{_NAME}(?: [^<>]{{0,200}})?>\s*(?:<!\[CDATA\[)?(?P<double>[^<\n]{{1,400}}?)(?:\]\]>)?\s*</",
        rf"\b(?:name|key)[\"']?(?:=|: ?|>)[\"']?{_NAME}[\"']?(?:</name>)?,?\s*[<\"']?value[\"']?(?:=|: ?){_VALUE}",
        rf"\b(?:name|key)(?:=[\"']|>){_NAME}(?:[\"']>|</name>\s*<value>)(?P<double>[^<\n]{{1,400}})<",
        rf"\bdefine\(\s*[\"']{_NAME}[\"'],\s*{_VALUE}",
        rf"^[ \t]*(?P<name>requirepass|masterauth|password|rootpw|bindpw)[ \t]+(?![=:])(?=\S+[ \t]*$){_VALUE}",
    )
)
"""Assignments; options; elements of XML; pairs of name and value, twice; constants of PHP; lines as in redis.conf."""
_PASSWORDS = tuple(
    re.compile(pattern)
    for pattern in (
        r"(?i:\b(?:user|role)\b[^;]{1,200}\bpassword|\bidentified (?:with \w+ )?by) '(?P<single>[^'\n]{1,400})'",
        rf"\b(?:mysql|mariadb)[\w-]*(?: [^\n|;&]{{0,200}}?)? -p{_VALUE}",
        rf"\b(?:redis|valkey)-cli(?: [^\n|;&]{{0,200}}?)? -a {_VALUE}",
        rf"\b(?:sshpass|mongo(?:sh|dump|restore)?|cqlsh|cypher-shell|\w+ login)(?: [^\n|;&]{{0,200}}?)? -p {_VALUE}",
        rf"\b(?:sqlcmd|mosquitto_[ps]ub)(?: [^\n|;&]{{0,200}}?)? -P {_VALUE}",
        rf"\bldap(?:search|add|modify|whoami)(?: [^\n|;&]{{0,200}}?)? -w {_VALUE}",
        rf"\bmc (?:alias set|config host add)(?: [^\s|;&]+){{3}} {_VALUE}",
        rf"\brabbitmqctl (?:add_user|change_password) [^\s|;&]+ {_VALUE}",
        rf"\b(?:machine \S+|default)\s+login \S+\s+password {_VALUE}",
        rf"\b(?:sentinel auth-pass \S+ |stats auth [\w.-]+:|insecure-password |user \S+ on(?: \S+){{0,9}}? >){_VALUE}",
        r"\bAuthorization\W{1,4}Basic (?P<double>[\w+/]{8,400}=*)",
        r"\A[\w.-]+:(?P<double>[^\s/]{1,400})@[\w.-]+:\d{1,5}\Z",
        r"[?&](?:key|code|auth)=(?P<double>[\w-]{30,400})",
        r"\bcurl(?: [^\n|;&]{0,200}?)? (?:-u|--user) [\"']?[\w.@-]+:(?P<bare>[^\s\"']{1,400})",
    )
)
"""Statements of SQL, the arguments and files of well-known programs, a header, and addresses with a login or a key."""
_BY_FILE = {
    (".conf", ".cfg", ".cnf", "Caddyfile"): re.compile(
        r"^[ \t]*(?P<name>(?i:[\w.-]*(?:[_.-]passw(?:or)?d|secret|token|(?:api|access)_?key)))"
        rf"[ \t]+(?![=:])(?=\S+[ \t]*$){_VALUE}",
        re.MULTILINE,
    ),
    ("userlist.txt",): re.compile(r'^"[^"\n]+"[ \t]+"(?P<double>[^\n]{1,400})"', re.MULTILINE),
    ("pgpass",): re.compile(r"^(?:[^:\s#]+:){4}(?P<double>[^\n]{1,400})", re.MULTILINE),
}
"""By the end of a file's name: lines as Fluent Bit has them, and the passwords of PgBouncer and libpq."""
_PROGRAMS = (".py", ".js", ".mjs", ".ts", ".rb", ".go", ".java", ".lua", ".php", ".alloy", ".river", ".tf")
"""In source code, only a value in quotes is a literal."""
_CODE = re.compile(
    r"[a-z_]+(?:\.[A-Za-z_]+)+(?:[(\[].*|\.[A-Z_]+)|[A-Za-z_]{3,}[(\[](?:[\"'].*|[a-z_]*[)\]])|`[a-z]+|![a-z]+|!ENV"
    r"|[{\[](?:[\"'].*|[a-z][A-Za-z_-]+[:,\]].*)|[*&][a-z_-]+|[a-z_\d]{3,}\([a-z_]{3,}[,)][,;]?",
)
"""A call, a nested structure, or a tag or an alias of YAML."""
_NO_LITERAL = re.compile(
    r"\$(?:[a-z_]+|\d)|\$\{(?:![a-zA-Z_]{3}|\w{3,}(?:[#%/\[]|:-\$)).*\}|\$\([a-z_]{3,}\b.*"
    r"|(?:Bearer|Basic)(?: \$[a-z_]+)?",
)
"""A variable or a command of a script."""
_SENTENCE = re.compile(r"[^\W\d_a-z][^\W\d_A-Z]+(?: (?:[^\W\d_]|[',-])+)+[.:!?]?")
_END = re.compile(r"[,;&](?=[\"']|\w+=)|[,;\"']+\Z")
_COMMENT = re.compile(r"(?:^|\s)(?:#|//|--) |\b(?:echo|printf) [\"'][A-Z][a-z]+ [a-z ]*\Z")
"""The beginning of a comment, or of a message for people."""


def _inside(file: str, text: str) -> Iterator[Level]:
    """Files have many keys and tokens of other kinds, so a doubt does not count here."""
    settings = list(_settings(file, text))
    # Beside sentences about passwords, a word such as "Passwort" is the label of a form.
    has_labels = any(_SENTENCE.fullmatch(value) for _, value, _ in settings)
    for name, value, at in settings:
        is_label = _SENTENCE.fullmatch(value) or (has_labels and value.isalpha() and value.istitle())
        if not is_label and named(name, value) is Level.NAMED:
            line = text[max(0, at - 200) : at].rpartition("\n")[2]
            if _is_random(value) or not _COMMENT.search(line):
                yield Level.NAMED


def _settings(file: str, text: str) -> Iterator[tuple[str, str, int]]:
    """Yield the name, the literal value and the position of each setting whose name can mean a credential."""
    own = (pattern for ends, pattern in _BY_FILE.items() if file.endswith(ends))
    for found in (found for pattern in (*_SETTINGS, *_PASSWORDS, *own) for found in pattern.finditer(text)):
        name = found.groupdict().get("name") or "password"
        if _parts(name) and name.lower() != "key" and (value := _literal(file, found.groupdict())):
            yield name, value, found.start()


def _literal(file: str, parts: Mapping[str, str | None]) -> str:
    """Return the value of a setting without the syntax around it, or "" if it is code."""
    value = parts.get("double") or parts.get("single") or ""
    if (bare := parts.get("bare")) and not file.endswith(_PROGRAMS) and not _CODE.fullmatch(bare):
        value = bare.lstrip("\"'")
        head = _END.split(value)[0]
        head = head[:-1] if head.endswith("}") and head.count("}") > head.count("{") else head
        value = head if re.search(r"\w", head) or re.match(r"[,;&]\w{2,}=", value) else value
    return "" if _NO_LITERAL.fullmatch(value) else value


def in_text(name: str, text: str) -> Level:
    """Judge a variable or a file: by its own name, and by the settings in it."""
    if name == "nsswitch.conf" or (_REFERENCE.fullmatch(text) and "?" not in text):  # the file has `passwd: files`
        return Level.NO
    return _highest([named(name, text), *_inside(name, text)])


def in_command(words: Sequence[str]) -> Level:
    """Judge the arguments of a program. Each is a whole value, whatever characters it has."""
    pairs = [(option, value) for option, value in pairwise(words) if re.fullmatch(r"--?[\w.-]{4,}", option)]
    pairs = [(option, value) for option, value in pairs if not re.fullmatch(r"--?[a-z][a-z.-]*(?:=.*)?", value)]
    pairs += [(found[1], found[2]) for word in words if (found := re.fullmatch(r"(--?[\w.-]+)=(.*)", word))]
    return _highest([*(named(option, value) for option, value in pairs), *_inside("", " ".join(words))])


def _highest(levels: Iterable[Level]) -> Level:
    return max(levels, default=Level.NO)

# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find the reason that a server gives for a refusal, and make it safe to show: a short line without credentials and control characters.

Registries, token servers, proxies and storage services each have their own form: JSON, a web page, XML, plain text, a header or the status line.
"""

from __future__ import annotations

import html
import re
import zlib
from collections.abc import Iterable, Iterator
from http.client import responses
from typing import Any
from urllib.parse import parse_qsl, quote, quote_plus, urlsplit

from ansible_collections.slipway.platform.plugins.module_utils._base.limits import read_json
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import printable
from ansible_collections.slipway.platform.plugins.module_utils._clients.http.messages import Response

LONGEST = 600  # characters of a reason
_SEARCHED = 1 << 18  # characters of a body; pages have long styles before their text
_KEPT = 4000  # characters in which credentials are looked for; far more than are shown, so that a cut does not hide one from the search
_MOST_ENTRIES = 3
_TELLING = re.compile(r"code|err|message|msg|detail|description|reason|title|cause", re.IGNORECASE)
_PRIVATE = re.compile("token|passw(?:or)?d|secret|signature|credential|authorization|cookie|api[_-]?key", re.IGNORECASE)
_HEADER = re.compile(r"warning|x-.*(?:error|reason|message).*")
_INVISIBLE = re.compile(r"<(script|style|svg)\b.*?(?:</\1\s*>|\Z)|<!--.*?(?:-->|\Z)", re.IGNORECASE | re.DOTALL)
_CREDENTIAL = re.compile(
    rf"""(?P<before>\b(?:Basic|Bearer)\ )(?=[a-z]*[0-9A-Z=])[\w.~+/=-]{{12,}}       # the value of a header, but not "Basic authentication"
    |(?P<name>(?i:{_PRIVATE.pattern})(?:=|["']\s*:\s*["']))[^\s&"',;]+              # a field of a form or of JSON
    |(?<=//)[^/\s@]+(?=@)                                                           # the user in a URL
    |(?<=\w\?)[\w.-]+=\S+                                                           # the query of a URL, which may be signed
    |\beyJ[\w-]+\.[\w.-]+                                                           # a JSON Web Token
    |(?<![A-Za-z0-9+])(?=[A-Z0-9+]*[a-z])(?=[a-z0-9+]*[A-Z])(?=[A-Za-z+]*[0-9])[A-Za-z0-9+]{{28,}}  # a long random word""",
    re.VERBOSE,
)


def given(response: Response, secrets: Iterable[str] = ()) -> str:
    """Return the server's reason, or "". ``secrets``: the credentials that it may have received, because some servers repeat the request."""
    hidden = [*secrets, *(value for _, value in parse_qsl(urlsplit(response.url).query) if len(value) >= 16 and ":" not in value)]
    phrase = "" if response.phrase.lower() in responses.get(response.status, "").lower() else response.phrase
    texts: list[str] = []
    for text in (_in_body(response, hidden), phrase, *_in_headers(response)):
        if not any(text in earlier for earlier in texts):
            texts.append(text)
    return safe("; ".join(filter(None, texts)), hidden)


def safe(text: str, secrets: Iterable[str] = ()) -> str:
    """Return foreign text as a short line, without these secrets and without anything that looks like a credential."""
    line = " ".join(_without(text, secrets).split())[:_KEPT]
    line = printable(_CREDENTIAL.sub(lambda match: f"{match['before'] or match['name'] or ''}***", line))
    return line if len(line) <= LONGEST else f"{line[: LONGEST - 3]}..."


def _without(text: str, secrets: Iterable[str]) -> str:
    forms = {form for secret in secrets if secret for form in (secret, quote(secret, safe="", errors="replace"), quote_plus(secret, errors="replace"))}
    for form in sorted(forms, key=len, reverse=True):
        # A short password may be part of an ordinary word.
        text = text.replace(form, "***") if len(form) >= 8 else re.sub(rf"(?<!\w){re.escape(form)}(?!\w)", "***", text)
    return text


def _in_body(response: Response, secrets: Iterable[str]) -> str:
    """Return the reason in the body. The body of a success may be a credential, so only a page and the fields of an error count there."""
    text, refused = _text(response).strip(), response.status >= 300
    try:
        return _in_json(read_json(text, "the answer"), refused)
    except ValueError:
        if text.startswith("<") or "html" in response.header("content-type"):
            return _in_markup(_without(text[:_SEARCHED], secrets))
        return text if refused else ""


def _text(response: Response) -> str:
    """Decode the body. Return "" if it is no text."""
    body = response.body
    named = re.search(r"charset=\"?([\w-]+)", response.header("content-type"), re.IGNORECASE)
    try:
        if body.startswith(b"\x1f\x8b") or response.header("content-encoding") == "deflate":
            body = zlib.decompressobj(zlib.MAX_WBITS | 32).decompress(body, _SEARCHED)
        text = body.decode(named[1] if named else "utf-8", "replace")
    except zlib.error:
        return ""
    except (LookupError, ValueError):
        text = body.decode(errors="replace")
    return "" if 4 * (text.count("\ufffd") + text.count("\0")) > len(text) else text.removeprefix("\ufeff")


def _in_json(value: Any, whole: bool) -> str:
    """Join the texts in JSON. Take only the fields of an error if there are any; ``whole``: otherwise take all."""
    if isinstance(value, list):
        texts = dict.fromkeys(filter(None, (_in_json(one, whole) for one in value)))
        return "; ".join(list(texts)[:_MOST_ENTRIES])
    if isinstance(value, dict):
        fields = {key: one for key, one in value.items() if not _PRIVATE.search(key)}
        telling = [text for key, one in fields.items() if _TELLING.search(key) and (text := _in_json(one, True))]
        return " ".join(dict.fromkeys(telling or filter(None, (_in_json(one, whole) for one in fields.values()))))
    return value if whole and isinstance(value, str) else ""


def _in_markup(page: str) -> str:
    """Return the text of a web page. Of an error in XML, return only the elements that explain it: S3 repeats the signature in other elements."""
    page = _INVISIBLE.sub(" ", page.replace("<![CDATA[", "").replace("]]>", ""))
    is_xml = not re.search(r"<(?:html|body|title)\b", page, re.IGNORECASE)
    parts = re.findall(r"<[\w:]{0,40}(?:code|message|details?|reason|description)>([^<]*)", page, re.IGNORECASE) if is_xml else []
    # A navigation bar before the heading would fill the line.
    parts = parts or re.split(r"<[^<>]*>", re.sub(r"(?is)\A((?>.*?</title>)).*?(?=<h1\b)", r"\1", page, count=1) if len(page) > _KEPT else page)
    return " ".join(dict.fromkeys(filter(None, (html.unescape(part).strip() for part in parts))))


def _in_headers(response: Response) -> Iterator[str]:
    """Yield the error of a challenge (RFC 6750 section 3), and the headers in which proxies and storage services explain a refusal."""
    for challenge in response.headers.get("www-authenticate", ()):
        yield " ".join(quoted or plain for quoted, plain in re.findall(r'\berror(?:_description)?=(?:"([^"]*)"|([^\s,]+))', challenge))
    yield from (value for name, values in response.headers.items() if _HEADER.fullmatch(name) for value in values)

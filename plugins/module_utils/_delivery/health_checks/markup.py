# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read an HTML page as a browser does: what it needs, the links that are safe to follow, and its login form. Pure."""

from __future__ import annotations

import codecs
import re
from dataclasses import dataclass
from functools import cached_property
from typing import TYPE_CHECKING
from urllib.parse import unquote

from ansible_collections.slipway.platform.plugins.module_utils._clients.http.response import Response
from ansible_collections.slipway.platform.plugins.module_utils._delivery.health_checks.pages import HTML, Role

if TYPE_CHECKING:
    from turbohtml import Document as Tree
    from turbohtml import Element

# Words of a logout or a deletion, also within a name such as deleteUser or wp-logout.php.
_HAS_EFFECT = re.compile(
    r"(?i)(log|sign)[\W_]*(me[\W_]*)?(out|off)|end[\W_]*session|delete|destroy|remove|erase|purge|trash|wipe|discard"
    r"|revoke|unsubscribe|deactivate|(?<![a-z])(del|rm|drop|clear|reset|cancel)(?![a-z])"
    r"|abmeld|l(ö|oe)sch|d[ée]connex|supprim|cerrar[\W_]*sesi|eliminar|borrar"
)
_OF_SCRIPTS = re.compile(r"\A(on|hx-|download)|method|confirm|remote")
_SCRIPT_TYPES = ("", "module", "text/javascript", "application/javascript")
_LABELS = ("class", "id", "alt", "title", "aria-label")
_PASSWORD = "input[type=password i]"
_TYPED_PASSWORD = f"{_PASSWORD}[name]"
"""A field without a name is sent to nobody. Some forms have one to mislead a browser's autofill."""
_NAME = "input[name]:is(:not([type]), [type=text i], [type=email i], [type=tel i]):not([hidden], [tabindex='-1'])"
_SUBMIT = "input[type=submit i], button:is(:not([type]), [type=submit i])"
_AT_ONCE = 1
"""The longest delay, in seconds, with which a refresh counts as a redirect."""


@dataclass(frozen=True)
class Reference:
    """``integrity``: the digests of which its content must have one. ``is_module``: it is a JavaScript module."""

    role: Role
    address: str
    integrity: str = ""
    is_module: bool = False


@dataclass(frozen=True)
class LoginForm:
    """``fields``: all that it sends as it stands. ``username`` and ``password``: the names of these two fields.

    ``is_posted``: False if only a script can send it.
    """

    action: str
    is_posted: bool
    fields: tuple[tuple[str, str], ...]
    username: str
    password: str
    wants_email: bool


class Document:
    """``url``: that of the page."""

    def __init__(self, response: Response, url: str = "") -> None:
        self._response, self._url = response, url

    @cached_property
    def _tree(self) -> Tree:
        import turbohtml  # only runs that ask a service pay for the import

        try:
            tree = turbohtml.parse(self._response.body, encoding=self._response.charset, scripting=True)
        except LookupError:  # browsers ignore a character set that they don't know
            tree = turbohtml.parse(self._response.body, scripting=True)
        tree.remove("template")
        _gather_fields(tree)
        return tree

    @cached_property
    def base(self) -> str:
        return self._tree.base_url(self._url)

    @cached_property
    def codec(self) -> str:
        """The character set of the queries and forms that the page sends."""
        try:
            name = codecs.lookup(self._tree.encoding or "").name
        except LookupError:
            return "utf-8"
        return "utf-8" if name.startswith("utf-16") else name

    @property
    def text(self) -> str:
        return " ".join(self._tree.text.split())

    @property
    def asks_password(self) -> bool:
        return self._tree.select_one(_PASSWORD) is not None

    @property
    def refresh(self) -> str:
        """The address to which the page sends its reader at once; empty if it does not."""
        seconds, address = self._tree.meta_refresh(self.base) or (0, "")
        return address if seconds <= _AT_ONCE and address != self.base else ""

    def meta(self, name: str) -> str:
        elements = self._tree.select(f"meta:is([name={name} i], [http-equiv={name} i])")
        return ",".join(_value(element, "content") for element in elements)

    def references(self) -> list[Reference]:
        assets = filter(None, map(_asset, self._tree.select("link, script, img")))
        links = [] if forbids_following(self.meta("robots")) else self._safe_links()
        return [*(asset for asset in assets if asset.address), *(Reference(Role.LINK, link) for link in links)]

    @cached_property
    def login_form(self) -> LoginForm | None:
        """The first form with a single password field. One with more makes an account or changes a password."""
        forms = [form for form in self._tree.select("form") if len(_passwords(form)) == 1]
        forms.sort(key=lambda form: bool(form.select("input[autocomplete=new-password i]")))
        return _login_form(forms[0]) if forms else None

    def _safe_links(self) -> list[str]:
        """A page may link to an address twice. If either looks unsafe, neither is followed."""
        links = [(_value(link, "href"), link) for link in self._tree.select("a[href]")]
        unsafe = {address for address, link in links if _is_unsafe(address, link)}
        return [address for address, _ in links if address and address not in unsafe]


def has_text(response: Response, text: str) -> bool | None:
    """Look for a text in the bytes of a response, and in what a reader of its page sees. See ``Response.has``."""
    is_in_bytes = response.has(text)
    if is_in_bytes or response.media_type not in HTML:
        return is_in_bytes
    return " ".join(text.split()) in Document(response).text or is_in_bytes


def may_have_effect(text: str) -> bool:
    """Tell whether an address or the text of a link looks like a logout or a deletion."""
    return bool(_HAS_EFFECT.search(unquote(text)))


def forbids_following(robots: str) -> bool:
    return bool({"nofollow", "none"} & set(re.split(r"[\s,:]+", robots.lower())))


def _value(element: Element, attribute: str) -> str:
    return (element.attr(attribute) or "").strip()


def _is_unsafe(address: str, link: Element) -> bool:
    is_scripted = any(_OF_SCRIPTS.search(name) for name in link.attrs)
    is_marked = "nofollow" in _value(link, "rel").lower().split()
    labels = [_value(element, name) for element in (link, *link.select("*")) for name in _LABELS]
    return is_scripted or is_marked or may_have_effect(" ".join([address, *link.strings, *labels]))


def _asset(element: Element) -> Reference | None:
    if element.tag == "img":
        return Reference(Role.IMAGE, _value(element, "src"))
    integrity = _value(element, "integrity")
    if element.tag == "script":
        kind = _value(element, "type").lower()
        is_run = kind in _SCRIPT_TYPES and "nomodule" not in element.attrs
        return Reference(Role.SCRIPT, _value(element, "src"), integrity, kind == "module") if is_run else None
    relations = _value(element, "rel").lower().split()
    if "stylesheet" in relations and "disabled" not in element.attrs:
        return Reference(Role.STYLE, _value(element, "href"), integrity)
    if "modulepreload" in relations:
        return Reference(Role.SCRIPT, _value(element, "href"), integrity, is_module=True)
    return None


def _gather_fields(tree: Tree) -> None:
    """Move each field that names its form into that form."""
    fields = tree.select(":is(input, select, textarea, button)[form]")
    forms = {_value(form, "id"): form for form in tree.select("form[id]")} if fields else {}
    for field in fields:
        form = forms.get(_value(field, "form"))
        if form is not None and field.closest("form") != form:
            form.append(field.extract())


def _passwords(form: Element) -> list[Element]:
    return form.select(_TYPED_PASSWORD) or form.select(_PASSWORD)


def _login_form(form: Element) -> LoginForm:
    """A user presses the button below the password. A form around the whole page has others, such as for a search."""
    fields = form.form_data()
    controls = form.select(f"{_NAME}, {_PASSWORD}, {_SUBMIT}")
    place = controls.index(_passwords(form)[0])
    buttons = [control for control in (*controls[place:], *controls[:place]) if control.matches(_SUBMIT)]
    button = buttons[0] if buttons else None
    if button is not None and _value(button, "name"):
        fields.append((_value(button, "name"), _value(button, "value")))
    names = [control for control in controls[:place] if control.matches(_NAME)]
    marked = [field for field in names if {"username", "email"} & set(_value(field, "autocomplete").split())]
    username = next(reversed(marked or names), None)
    password = _value(controls[place], "name")
    return LoginForm(
        action=_of_submission(form, button, "action"),
        is_posted=_of_submission(form, button, "method").lower() == "post" and bool(password),
        fields=tuple(fields),
        username="" if username is None else _value(username, "name"),
        password=password,
        wants_email=username is not None and _value(username, "type").lower() == "email",
    )


def _of_submission(form: Element, button: Element | None, attribute: str) -> str:
    """A button's formaction and formmethod override the attributes of its form."""
    overriding = "" if button is None else _value(button, f"form{attribute}")
    return overriding or _value(form, attribute)

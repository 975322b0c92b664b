# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Render a page as one file of HTML. All texts are escaped, because most of them come from servers and logs."""

from __future__ import annotations

import base64
import hashlib
from collections.abc import Callable, Mapping
from dataclasses import dataclass
from datetime import UTC, datetime
from pathlib import Path
from typing import Any

import jinja2
from ansible_collections.slipway.platform.plugins.module_utils._base import files, periods
from ansible_collections.slipway.platform.plugins.module_utils._base.errors import InvalidInput
from ansible_collections.slipway.platform.plugins.module_utils._base.terminal import printable
from markupsafe import Markup

TEMPLATES = Path(__file__).parent / "templates"


@dataclass(frozen=True)
class Headline:
    """``tone``: the colour of the page, ``good``, ``change``, ``bad`` or ``plan``."""

    text: str
    tone: str
    icon: str


def duration(seconds: float) -> str:
    """Keep the tenths of short times, since most tasks take less than a second."""
    return f"{seconds:.1f} s" if seconds < 9.95 else periods.duration(round(seconds))


def moment(value: datetime | str) -> str:
    """Format a time, which may be a text in RFC 3339. Return other texts unchanged."""
    try:
        time = datetime.fromisoformat(value) if isinstance(value, str) else value
    except ValueError:
        return str(value)
    return f"{time.astimezone(UTC):%-d %b %Y, %H:%M} UTC"


def count(number: int, noun: str) -> str:
    return f"{number:,} {noun}{'' if number == 1 else 's'}"


def is_web(url: str) -> bool:
    """Return whether a page may link to this address. Others, such as ``javascript:``, could run a program."""
    return url.startswith(("https://", "http://"))


def _visible(value: Any) -> Any:
    """Show control characters, which could hide a part of a text or change its direction."""
    return printable(value, lines=True) if isinstance(value, str) and not isinstance(value, Markup) else value


def render(template: Path, sizes: Mapping[str, str], filters: Mapping[str, Callable[..., Any]], **values: Any) -> str:
    """``sizes``: variables of the style. They stand in it, since the page allows no style but the one with its hash."""
    environment = jinja2.Environment(
        loader=jinja2.FileSystemLoader([template.parent, TEMPLATES]),
        autoescape=True,
        undefined=jinja2.StrictUndefined,
        trim_blocks=True,
        lstrip_blocks=True,
        finalize=_visible,
    )
    environment.filters |= {"duration": duration, "moment": moment, "count": count, **filters}
    environment.tests["web_address"] = is_web
    variables = "".join(f" --{name}: {value};" for name, value in sizes.items())
    style = (TEMPLATES / "page.css").read_text() + ":root {" + variables + " }\n"
    digest = base64.b64encode(hashlib.sha256(style.encode()).digest()).decode()
    return environment.get_template(template.name).render(style=Markup(style), style_hash=f"sha256-{digest}", **values)


def write(path: Path, page: str) -> None:
    """Write a page where the user wants it. Never replace anything but a file."""
    target = path.expanduser().resolve()
    if target.exists() and not target.is_file():
        raise InvalidInput(f"it is {'a folder' if target.is_dir() else 'no regular file'}; name a file, such as -e report=run.html")
    files.make_private_folder(target.parent)
    files.write(target, page)

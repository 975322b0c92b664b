# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tell passwords from other values, and remember them, so that none is copied from another place either."""

from __future__ import annotations

import re
from dataclasses import dataclass, field
from urllib.parse import unquote

from ansible_collections.slipway.platform.plugins.module_utils._base import detector

_IN_URL = re.compile(r"://[^\s/:@]*:(?P<password>[^\s]+)@|://(?P<token>[\w.~-]{16,})@")
_SETTING = re.compile(r"([A-Za-z][\w.-]{0,80})[\"']?\s?[=:]\s?[\"']?(?![/$<{%])([^\s\"';&,]+)")
_PATH = re.compile(
    r"(?:\.{1,2}|/(?:run|etc|var|mnt|opt|home|usr|app|vault|secrets?|certs?|keys?|config))/[\w./-]+"
    r"|[\w./-]*/[\w-]+\.(?:pem|key|crt|json|txt|p12|jks)",
)
_WEAK = re.compile(r".{1,5}|[a-z]{1,8}")  # such a text may be a part of another by chance

MARK = re.compile("\ue000(\\w+)\ue001")
"""Stands for a variable whose value is a password or unknown. So the value is never in a text."""


def mark(name: str) -> str:
    return f"\ue000{name}\ue001"


def unmarked(text: str) -> str:
    return MARK.sub(r"${\1}", text)


def is_path(value: str) -> bool:
    """Tell the place of a file from a password that begins with a slash."""
    return bool(_PATH.fullmatch(value))


def is_named(name: str, value: str = "?") -> bool:
    """Tell whether a variable may hold a password by its name. "?" is a value that is not known."""
    return not is_path(value) and detector.suspected(name, None if value == "?" else value)


@dataclass
class Passwords:
    """``known``: a variable's name by each password. ``public``: words that are no secret, such as names."""

    known: dict[str, str] = field(default_factory=dict, repr=False)
    public: set[str] = field(default_factory=lambda: {"postgres", "mysql", "redis", "root", "password", "secret"})

    def learn(self, name: str, value: str) -> None:
        found = [value] if is_named(name, value) else [each for match in _IN_URL.findall(value) for each in match]
        for each in found:
            if each and not MARK.search(each) and "$" not in each[:1]:
                self.known |= dict.fromkeys((each, unquote(each)), name if each == value else "PASSWORD")

    def pattern(self) -> re.Pattern[str]:
        """Return an expression that finds each known password."""
        values = sorted(self.known.keys() - self.public, key=lambda each: (-len(each), each))
        alone = r"(?<![\w./]){}(?![\w./])"
        parts = [alone.format(re.escape(each)) if _WEAK.fullmatch(each) else re.escape(each) for each in values]
        return re.compile("|".join(parts) or "(?!)")

    def are_in(self, text: str) -> bool:
        """Tell whether a text has a known password, or one by its form. A mark is none."""
        text = MARK.sub("${X}", text)
        by_name = any(is_named(name, value) for name, value in _SETTING.findall(text))
        in_url = any("$" not in (password or token)[0] for password, token in _IN_URL.findall(text))
        return by_name or in_url or bool(detector.shape(text) or self.pattern().search(text))

# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Fill in the variables of a compose file. Source: the Compose specification, "Interpolation".

The shell is never asked, because the result must not depend on the machine. A password or unknown value gets a mark.
"""

from __future__ import annotations

import re
from collections.abc import Mapping

from ansible_collections.slipway.platform.plugins.module_utils._addons.init import passwords
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.folder import Folder, Word
from ansible_collections.slipway.platform.plugins.module_utils._addons.init.passwords import Passwords, mark
from ansible_collections.slipway.platform.plugins.module_utils._base.document import dotenv
from ansible_collections.slipway.platform.plugins.module_utils._base.document.problems import Problem, refuse

_WITHOUT_DEFAULT = re.compile(r"\$\$|\$([A-Za-z_]\w*)|\$\{([A-Za-z_]\w*)(?::?\?[^{}]*)?\}", re.ASCII)
_REFERENCE = re.compile(r"\$\{?([A-Za-z_]\w*)(?::?-([^{}]*))?", re.ASCII)


def filled(text: str, values: Mapping[str, str], hidden: Passwords, quote: str = "") -> str:
    """Raise ``dotenv.Mistake`` for a reference that is none."""
    if quote == "'":
        return dotenv.expanded(quote, text, {}, ())
    known = dict(values)
    for name, default in _REFERENCE.findall(text):
        hidden.learn(name, default)
        if passwords.is_named(name, values.get(name) or default or "?"):
            known[name] = mark(name)
    text = _WITHOUT_DEFAULT.sub(lambda at: at[0] if (at[1] or at[2]) in (None, *known) else mark(at[1] or at[2]), text)
    return dotenv.expanded(quote, text, known, ())


def variables(folder: Folder, file: str, hidden: Passwords) -> dict[str, str]:
    """Read a file such as .env."""
    found, values = dotenv.Read(), dict[str, str]()
    for line, name, quote, written in dotenv.lines(folder.text(file), file, found):
        hidden.learn(name, written)
        try:
            value = written if passwords.is_named(name, written) else filled(written, values, hidden, quote)
        except dotenv.Mistake as mistake:
            raise refuse([Problem(file, line, 1, name, *mistake.args)]) from None
        hidden.learn(name, value)
        values[Word(name, f"{file}:{line}")] = value
    if found.problems:
        raise refuse(found.problems)
    return values


def example(folder: Folder, file: str) -> str:
    """Return the file that a team copies to make this one, or ""."""
    below, _, name = file.rpartition("/")
    kinds = ("example", "sample", "template", "dist")
    after = [f"{start}{gap}{{}}" for start in (name, name.removeprefix(".")) for gap in ".-_"]
    forms = (form.replace("{}", kind) for kind in kinds for form in (*after, f".{{}}{name}", f"{{}}{name}"))
    return folder.first(below, *forms)

# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Name the Python package that an import lacks, with the command that installs it. Pure."""

from __future__ import annotations

_ON_PYPI = {
    "botocore": "boto3",
    "dateutil": "python-dateutil",
    "websocket": "websocket-client",
    "yaml": "PyYAML",
}
_OF_SOURCES = {"kubernetes": "kubernetes", "cluster": "kubernetes", "aws": "boto3"}  # these bring all the rest


def advice(error: ImportError, source: str = "") -> str:
    """Return the problem and its fix; "" if the import of the collection's own code failed, which is a bug."""
    module = (error.name or "").partition(".")[0]
    if module in ("", "ansible_collections"):
        return ""
    package = _ON_PYPI.get(module, module)
    if isinstance(error, ModuleNotFoundError) and error.name == module:
        command = f"pip install {_OF_SOURCES.get(source, package)}"
        return f"the Python package {package} is missing on the controller; install it with: {command}"
    command = f"pip install --upgrade {package}"
    return f"the Python package {package} is missing or too old on the controller; install it with: {command}"

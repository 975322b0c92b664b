# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""JSON Schema validation with regular expressions of ECMA-262, as the standard requires, instead of Python's."""

from __future__ import annotations

import importlib
import re
from collections.abc import Iterator, Mapping
from functools import cache
from typing import Any

from ansible_collections.slipway.platform.plugins.module_utils._base.errors import Missing

# A `$` that is neither escaped nor in a character class.
_END = re.compile(r"(\\.|\[(?:\\.|[^\]\\])*\])|\$", re.DOTALL)


def deviations(value: Any, schema: Mapping[str, Any], draft: str = "Draft202012Validator") -> Iterator[Any]:
    """Return the errors (``jsonschema.ValidationError``) of a value. ``draft`` applies if the schema does not name its own."""
    try:
        jsonschema: Any = importlib.import_module("jsonschema")
    except ImportError as error:
        raise Missing("the Python package jsonschema is not installed; install it with: pip install -r requirements.txt", package="jsonschema") from error
    known = jsonschema.validators.validator_for(schema, default=getattr(jsonschema, draft))
    errors: Iterator[Any] = _with_patterns(jsonschema, known)(schema).iter_errors(value)
    return errors


@cache
def _with_patterns(jsonschema: Any, known: Any) -> Any:
    def pattern(validator: Any, rule: str, instance: Any, _schema: Any) -> Iterator[Any]:
        if validator.is_type(instance, "string") and not _expression(rule).search(instance):
            yield jsonschema.ValidationError(f"{instance!r} does not match {rule!r}")

    return jsonschema.validators.extend(known, {"pattern": pattern})


@cache
def _expression(rule: str) -> re.Pattern[str]:
    """Compile an ECMA-262 pattern: `$` matches only at the end, not before a final line feed, and `\\d` and `\\w` are ASCII."""
    return re.compile(_END.sub(lambda found: found[1] or r"\Z", rule), re.ASCII)

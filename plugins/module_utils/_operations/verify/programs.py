# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Scripts for the shell of BusyBox, which the checks bring into pods. Values reach them as arguments, never as code."""

from __future__ import annotations

import shlex
from collections.abc import Sequence

# nc gives it the connection as its input and output. Arguments: the greeting in printf's escapes, and seconds.
_TALK = """[ "$0" ] || { echo "answer connected" >&2; exit; }
printf "$0"
IFS= read -r -n 1 -t "$1" first || { echo "no answer" >&2; exit; }
IFS= read -r -n 63 -t 0.2 rest
printf 'answer %s' "$first$rest" >&2
"""
CONNECT = f"""talk={shlex.quote(_TALK)}
try() {{
  read -r began _ </proc/uptime
  said=$(busybox nc -w "$5" "$2" "$3" -e busybox sh -c "$talk" "$4" "$5" 2>&1 </dev/null | busybox tr -cd ' -~')
  read -r ended _ </proc/uptime
  printf '%s %s %s %s\\n' "$1" "$began" "$ended" "$said"
}}
while [ $# -gt 0 ]; do
  try "$1" "$2" "$3" "$4" "$5" &
  shift 5
done
wait
"""
"""Tries all servers at the same time. Five arguments for each: a number, host, port, greeting and whole seconds.

Prints a line for each: the number, the times of begin and end, and ``answer TEXT`` or an error.
"""

# A shell hands on no variable with a name such as db.password, so they are read from /proc.
_DIGEST = """IFS= read -r _slipway_salt
_slipway_value() {
  if [ "$1" = file ]; then
    _slipway cat "$2"
    return
  fi
  while IFS= read -r -d '' _slipway_entry; do
    case $_slipway_entry in "$2="*) printf %s "${_slipway_entry#"$2="}"; return ;; esac
  done </proc/$$/environ
  return 1
}
while [ $# -gt 0 ]; do
  if _slipway_value "$1" "$2" >/dev/null 2>&1; then
    { printf %s "$_slipway_salt"; _slipway_value "$1" "$2"; } | _slipway sha256sum
  else
    echo none
  fi
  shift 2
done
"""

IDLE = ("busybox", "sleep", "3600")


def shell(script: str, *arguments: str) -> list[str]:
    return ["busybox", "sh", "-c", script, "slipway", *arguments]


def escaped(data: bytes) -> str:
    """Write bytes for printf, because no argument can have a zero."""
    return "".join(f"\\{byte:03o}" for byte in data)


def listen(port: int, word: str) -> list[str]:
    """Return a command that answers every connection with the word."""
    answer = ["busybox", "sh", "-c", 'echo "$0"; read -r -t 1 _', word]
    return ["busybox", "nc", "-ll", "-p", str(port), "-e", *answer]


def digest(busybox: Sequence[str], places: Sequence[tuple[str, str]]) -> list[str]:
    """Return a command that prints, for each ``file`` or ``variable``, the SHA-256 of salt and value, or ``none``.

    The salt is the first line of its input, because the API server's audit log contains arguments.
    """
    script = f'_slipway() {{ {shlex.join(busybox)} "$@"; }}\n{_DIGEST}'
    return [*busybox, "sh", "-c", script, "slipway", *(word for place in places for word in place)]

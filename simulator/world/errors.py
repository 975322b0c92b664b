# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Errors of the real services behind the simulated AWS."""

from __future__ import annotations


class WorldError(Exception):
    """An operation on a real service failed. The message names the operation, the place and the reason, and never holds a secret."""

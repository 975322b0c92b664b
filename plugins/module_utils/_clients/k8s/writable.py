# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The writable folders of a service's pod."""

from __future__ import annotations

TEMPORARY_VOLUME, TEMPORARY_SIZE, VOLUME_PREFIX = "tmp", "64Mi", "writable-"
OF_THE_SYSTEM = ("/proc", "/sys")

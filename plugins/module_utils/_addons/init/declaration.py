# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The verb ``init``."""

from __future__ import annotations

from ansible_collections.slipway.platform.plugins.module_utils._base.feature import Feature

FEATURE = Feature(verbs={"init": f"{__package__}.verb"})

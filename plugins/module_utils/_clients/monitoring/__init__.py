# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Ask for the metrics, logs and traces of an environment, in Slipway's own stores or in those of a team."""

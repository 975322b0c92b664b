# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read a Gateway that a team runs itself, and tell whether an environment's routes can attach to it."""

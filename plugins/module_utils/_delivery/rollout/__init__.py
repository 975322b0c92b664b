# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Replace the version of a service step by step, and roll the new one back if its users get worse answers."""

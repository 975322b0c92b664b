# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read command lines, and show runs to people. Code belongs here if only a terminal or a page needs it."""

# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tell the Helm releases of the role charts from those of others, and unlock those that an interrupted Helm left behind."""

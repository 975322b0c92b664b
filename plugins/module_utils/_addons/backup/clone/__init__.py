# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Copy the live data of another environment beside that of this one, and mask it. The data streams through the controller, and no secret goes with it."""

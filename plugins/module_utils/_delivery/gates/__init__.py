# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Gates: decide whether a digest may go to an environment now. Each answers yes, no or not yet, with a reason. Pure: nothing here reads or waits."""

# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Delete the remains of an environment in an order that leaves no orphans, and check that nothing is left."""

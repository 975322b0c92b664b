# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The daily commands of ``./slipway``. ``logs`` must start within a second, so slow packages are imported only inside the functions that need them."""

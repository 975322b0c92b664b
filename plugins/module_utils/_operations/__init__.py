# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Look after an environment that runs: observe, verify, back up, sleep, price and audit it. Code belongs here if it
works on released services and changes no release.
"""

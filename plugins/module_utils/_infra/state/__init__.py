# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Share an environment between machines: find its cluster, cache its files, and let one run change it at a time."""

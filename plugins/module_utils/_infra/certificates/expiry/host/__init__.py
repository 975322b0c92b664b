# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read files on a managed host. This code runs there, so it and its imports need only Python 3.8, without packages."""

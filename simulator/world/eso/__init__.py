# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Parts of external_secrets.py: parse the objects, check access, read the values, and build the Secrets."""

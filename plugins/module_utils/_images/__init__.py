# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Build, copy, sign and store container images. Code belongs here if it needs a registry but no cluster."""

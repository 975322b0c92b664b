# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Take a service from its score.yaml to its users. Code belongs here if it renders, releases, rolls out, promotes or
admits a version.
"""

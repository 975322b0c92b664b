# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Give all other folders their errors, files, time, documents and limits. Code belongs here if it knows no feature
and no other system.
"""

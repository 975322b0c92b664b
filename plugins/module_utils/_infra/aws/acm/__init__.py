# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Certificate Manager (ACM): certificates that ACM issues and renews (issued), and certificates imported from files (imported)."""

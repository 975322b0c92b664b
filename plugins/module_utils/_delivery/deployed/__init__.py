# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decide which images and service specs may serve: a promoted environment keeps what was promoted, and a rejected image gains no users."""

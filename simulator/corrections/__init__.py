# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Corrections of moto's services where they differ from AWS. Each is a class, registered in backends.py."""

# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Turn the canary or blue/green rollouts of a tree into Flagger's objects, and pass running services to Flagger and back."""

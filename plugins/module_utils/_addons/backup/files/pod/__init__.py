# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The program of the pods that save and restore. A ConfigMap carries it there, so it imports only Python's library and the files in ``manifests.SHIPPED``."""

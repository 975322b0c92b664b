# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read and validate ``score.yaml``, the only file that a team writes for a service, and render it into Kubernetes manifests."""

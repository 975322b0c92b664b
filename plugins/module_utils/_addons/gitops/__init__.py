# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Write the manifests of an environment as files, for GitOps with Flux or Argo CD, and tell how far the cluster has come."""

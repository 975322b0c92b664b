# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Speak the protocols of other systems: HTTP, Kubernetes, AWS, OCI, Vault, monitoring, podman and apt. Code belongs
here if several features use it to reach such a system.
"""

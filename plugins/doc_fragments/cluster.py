# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

_OF_KUBECONFIG = r"""
requirements:
  - kubernetes >= 35.0.0
options:
  kubeconfig:
    description:
      - Path of a kubeconfig, several paths joined by colons, or its content as a dictionary. A module that supports
        check mode before a first run also takes a file that does not exist yet.
      - The variables C(K8S_AUTH_KUBECONFIG), C(K8S_AUTH_HOST) and so on fill the options of the cluster, except in
        Slipway's own roles. Then C(KUBECONFIG) counts, then C(~/.kube/config), and then the account of the pod in which Ansible runs.
    type: path
  context: {description: Context of the kubeconfig. The default is its current one., type: str, default: ""}
"""
_OF_SERVER = r"""
  host: {description: "URL of the API server, in place of the kubeconfig's.", type: str}
  api_key: {description: Token for the API server., type: str}
  ca_cert: {description: File with the CA of the API server., type: path, aliases: [ssl_ca_cert]}
  client_cert: {description: File with a client certificate., type: path, aliases: [cert_file]}
  client_key: {description: File with the key of O(client_cert)., type: path, aliases: [key_file]}
  validate_certs: {description: Whether to verify the API server's certificate., type: bool, aliases: [verify_ssl]}
  proxy: {description: URL of a proxy for the API server., type: str}
"""


class ModuleDocFragment:
    """The ways to name a cluster, as in kubernetes.core; the code is in module_utils/_clients/k8s/named.py.

    ``KUBECONFIG`` is for a module in which ``host`` or ``client_cert`` has a meaning of its own.
    """

    KUBECONFIG: str = _OF_KUBECONFIG
    DOCUMENTATION: str = _OF_KUBECONFIG + _OF_SERVER

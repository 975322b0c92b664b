# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Code: plugins/module_utils/_infra/certificates/local_ca/task.py

from __future__ import annotations

DOCUMENTATION = r"""
module: local_ca
short_description: Manage a local certificate authority and the certificates it signs
version_added: 0.1.0
author: Slipway maintainers (@slipway)
description:
  - Keeps a small certificate authority (ECDSA P-256) and the certificates signed by it as files in a folder.
  - Issues a certificate again, with a new key, when a third of its lifetime or less is left, when its names, usages or lifetime differ from the options, when
    its files do not match each other, or when other users could read its key.
  - The CA may sign for private names only (name constraint), so trusting it in a browser puts no other site at risk.
    Names without a dot are permitted
    automatically; every other name must be private or below an entry of O(permitted). The set of permitted names can grow but never shrinks.
  - A renewed CA keeps its key and name, so older copies of C(ca.crt) still verify the names that they permit.
options:
  path:
    description:
      - Folder for C(ca.crt), C(ca.key), C(<name>.crt) and C(<name>.key). It is created with mode 0700; keys have mode 0600.
      - Several tasks may use the same folder, even at the same time.
    type: path
    required: true
  certificates:
    description: Certificates to issue. Files of certificates that are not listed are left alone.
    type: list
    elements: dict
    default: []
    suboptions:
      name:
        description: Base name of the files, and common name of the subject.
        type: str
        required: true
      dns:
        description: Host names; C(*.) may replace the first label.
        type: list
        elements: str
        default: []
      ip:
        description: IP addresses.
        type: list
        elements: str
        default: []
      days:
        description: Lifetime in days. Fractions are allowed, for example in tests of the renewal. A certificate never
          outlives the CA.
        type: float
        default: 90
      usages:
        description: Purposes of the certificate.
        type: list
        elements: str
        choices: [server, client]
        default: [server]
  common_name:
    description:
      - Prefix of the CA's name, used when the CA is created. Eight hex digits of its key are appended, so that two CAs
        can be told
        apart.
    type: str
    default: Slipway local CA
  days:
    description: Lifetime of the CA in days.
    type: int
    default: 3650
  permitted:
    description:
      - Domains, host names and networks that the CA may sign for, in addition to the private ones, which are
        C(localhost), C(test), C(internal),
        C(svc), C(cluster.local), loopback and the private networks of RFC 1918 and RFC 4193.
    type: list
    elements: str
    default: []
  renew:
    description:
      - V(due) renews certificates that have a third of their lifetime left or less; V(all) renews every listed
        certificate. The CA itself is only
        renewed when due.
    type: str
    choices: [due, all]
    default: due
  rotation:
    description:
      - Step of the replacement of the CA. Both CAs are trusted for a while, so that no client rejects a server.
      - V(begin) creates the new CA and adds it to RV(ca_file). When all clients have read that file again, V(switch)
        makes the new CA sign, and
        every listed certificate is issued again. When all servers use their new certificate, V(end) removes the old CA
        from RV(ca_file).
      - Repeating a completed step changes nothing, so after an interrupted run you can repeat the three steps in order.
    type: str
    choices: ["", begin, switch, end]
    default: ""
requirements:
  - cryptography >= 46
extends_documentation_fragment: [slipway.platform.controller]
attributes:
  check_mode:
    support: full
    description: Reports which certificates would be issued and why, and writes nothing.
  diff_mode:
    support: full
    description: Shows names, dates and serial numbers, never keys.
"""

EXAMPLES = r"""
- name: Issue certificates for the registry and the gateway
  slipway.platform.local_ca:
    path: "{{ slipway_state_dir }}/tls"
    certificates:
      - name: registry
        dns: [localhost, slipway-local-registry]
        ip: [127.0.0.1]
      - name: gateway
        dns: [hello.localhost, "*.localhost"]
"""

RETURN = r"""
ca_file:
  description: Path of the CA's certificate, which clients must trust.
  type: str
  returned: success
authority:
  description: The certificate authority, with the same keys as an entry of RV(certificates).
  type: dict
  returned: success
certificates:
  description: The certificates, in the order of the option.
  type: list
  elements: dict
  returned: success
  contains:
    name: {description: Name of the certificate., type: str}
    certificate_file: {description: Path of the certificate., type: str}
    key_file: {description: Path of the private key (0600)., type: str}
    action: {description: "unchanged, issued or renewed.", type: str}
    reason: {description: Reason why it was issued or renewed; empty if unchanged., type: str}
    not_before: {description: 'Start of validity, ISO 8601 in UTC.', type: str}
    not_after: {description: 'End of validity, ISO 8601 in UTC.', type: str}
    serial: {description: 'Serial number, hex; empty in check mode for a certificate that would be issued.', type: str}
    sha256: {description: 'Fingerprint, hex; changes whenever the certificate does.', type: str}
    dns: {description: Host names., type: list, elements: str}
    ip: {description: IP addresses., type: list, elements: str}
    usages: {description: 'Usages, which are server and client.', type: list, elements: str}
    permitted: {description: Names and networks that the CA may sign for; empty for other certificates., type: list, elements: str}
"""

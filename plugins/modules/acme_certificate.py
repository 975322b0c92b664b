# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Code: plugins/module_utils/_infra/certificates/acme/task.py

from __future__ import annotations

DOCUMENTATION = r"""
module: acme_certificate
short_description: Manage certificates from a CA that supports ACME
version_added: 0.1.0
author: Slipway maintainers (@slipway)
description:
  - Creates an account with the CA (RFC 8555) and orders certificates from it. Works with Let's Encrypt and with private CAs (step-ca, pebble, ...).
  - Orders a certificate with a new key (ECDSA P-256) if it does not exist, its requested names or CA changed, its files do not match each other, or it is due
    for renewal.
  - The renewal date comes from the CA's renewal information (RFC 9773). If the CA provides none, a certificate is due when a third of its lifetime is left.
    When a sixth is left, it is due in any case.
  - Does not contact the CA if no certificate needs to be ordered and the renewal information is recent.
  - Keeps the existing files until the CA has issued a certificate for the right key and names. The next run resumes an interrupted order.
  - An interrupted run can leave a challenge file or a TXT record behind. Neither is secret, and you can delete them.
  - Retries when a busy CA (429, 503) asks for it, if O(timeout) allows that. Otherwise the error message says when to try again.
  - The module runs on the controller and keeps the files there.
options:
  path:
    description:
      - Directory for C(<name>.crt) (0644, the chain as the CA returns it) and C(<name>.key) (0600), with the same file names as M(slipway.platform.local_ca).
        Both modules can use the same directory.
      - Accounts and pending orders are kept in its subdirectory C(acme), separately for each ACME directory.
    type: path
    required: true
  certificates:
    description: Certificates to manage. With an empty list, the module only manages the account. Files of certificates that are not listed are left unchanged.
    type: list
    elements: dict
    default: []
    suboptions:
      name:
        description: Base name of the certificate files.
        type: str
        required: true
      dns:
        description: Host names in the certificate. Wildcards (C(*.) as the first label) require the C(dns-01) challenge.
        type: list
        elements: str
        default: []
      ip:
        description: IP addresses in the certificate, if the CA supports them (RFC 8738).
        type: list
        elements: str
        default: []
  directory:
    description:
      - "CA to use: V(letsencrypt), V(letsencrypt-staging), or the URL of an ACME directory."
      - Test with V(letsencrypt-staging) first. It has generous rate limits, and no client trusts its certificates.
    type: str
    required: true
  terms_agreed:
    description: Whether you agree to the CA's terms of service. If the CA has any, it creates an account only if you agree.
    type: bool
    default: false
  contact:
    description: Email addresses, or other URLs, at which the CA can contact you.
    type: list
    elements: str
    default: []
  account_key_file:
    description: Key of an existing account (PEM, ECDSA P-256, mode 0600). If omitted, the module creates a key and keeps it.
    type: path
  external_account:
    description: External account binding, for a CA that creates accounts only for its existing customers. It is used once, when the account is created.
    type: dict
    suboptions:
      kid:
        description: Key identifier from the CA.
        type: str
        required: true
      hmac_key_file:
        description: File with the HMAC key, in base64url as provided by the CA.
        type: path
        required: true
  challenge:
    description:
      - Method that proves to the CA that you control the names.
      - With V(http-01) and neither O(challenge.listen) nor O(challenge.webroot), your own web server must answer the challenges. For each name, it must serve
        C(<token>.<thumbprint>) over HTTP on port 80 at the path C(/.well-known/acme-challenge/<token>). The thumbprint is RV(account.thumbprint).
    type: dict
    suboptions:
      type:
        description: V(http-01) uses an HTTP response, V(dns-01) uses a TXT record.
        type: str
        choices: [http-01, dns-01]
        default: http-01
      listen:
        description: Address and port on the controller at which the module itself answers V(http-01) challenges during validation, such as V(:80).
        type: str
        default: ""
      webroot:
        description: >-
          Directory on the controller that a web server serves for the names. The module creates files below C(.well-known/acme-challenge) and removes them
          after validation.
        type: path
      hook:
        description:
          - Program with arguments that manages the TXT record. The module appends C(present) or C(withdraw), the name of the record, and its values.
          - C(present) must return only when the name servers have the record with all values. C(withdraw) must remove these values.
        type: list
        elements: str
        default: []
      route53:
        description: Create the TXT record in Route 53. The module finds the zone itself, and keeps existing values of the record.
        type: dict
        suboptions:
          region:
            description:
              - Region for the API connection. Route 53 is global within an AWS partition.
              - The default is C(AWS_REGION), C(AWS_DEFAULT_REGION), or that of the profile.
            type: str
          profile:
            description: AWS configuration profile. Without it or O(access_key), boto3 finds the credentials.
            type: str
            default: ""
          endpoint_url:
            description: Endpoint URL for all AWS services, instead of the AWS default.
            type: str
            default: ""
          endpoint_urls:
            description: Endpoint URLs for single services, by boto3 service name.
            type: dict
            default: {}
          attempts:
            description: Maximum number of attempts for a call that AWS throttles or does not answer.
            type: int
            default: 8
      settle:
        description: Additional time to wait after the record is written, in seconds, for name servers that update slowly.
        type: float
        default: 0
  ca_file:
    description: CA certificates (PEM) that verify the TLS connection to the ACME directory, in addition to those of the machine.
    type: path
  profile:
    description: Certificate profile of the CA, such as V(shortlived) for Let's Encrypt. If empty, the CA chooses.
    type: str
    default: ""
  renew:
    description: V(due) orders only certificates that are due. V(all) orders every listed certificate; mind the rate limits of public CAs.
    type: str
    choices: [due, all]
    default: due
  timeout:
    description: Timeout for each certificate, in seconds.
    type: int
    default: 300
requirements:
  - cryptography >= 46
  - boto3 >= 1.40, for Route 53
extends_documentation_fragment: [slipway.platform.aws.keys, slipway.platform.controller]
attributes:
  check_mode:
    support: full
    description: Reports which certificates would be ordered and why. Reads renewal information, but writes and orders nothing.
  diff_mode:
    support: full
    description: Shows names, dates and serial numbers, never keys.
"""

EXAMPLES = r"""
- name: Order a Let's Encrypt certificate, validated by the web server on this machine
  slipway.platform.acme_certificate:
    path: /etc/slipway/tls
    directory: letsencrypt
    terms_agreed: true
    contact: [ops@example.com]
    certificates:
      - {name: www, dns: [example.com, www.example.com]}
    challenge: {webroot: /var/www/html}

- name: Order a wildcard certificate, validated by records in Route 53
  slipway.platform.acme_certificate:
    path: /etc/slipway/tls
    directory: letsencrypt
    terms_agreed: true
    certificates:
      - {name: apps, dns: [apps.example.com, "*.apps.example.com"]}
    challenge: {type: dns-01, route53: {region: eu-central-1}}
"""

RETURN = r"""
account:
  description: ACME account that orders the certificates.
  type: dict
  returned: success
  contains:
    directory: {description: URL of the CA's directory., type: str}
    uri: {description: Account URL at the CA; empty if check mode would create the account., type: str}
    thumbprint: {description: Value after the token in the response to http-01 challenges. It is not secret., type: str}
    key_file: {description: File with the account key., type: str}
certificates:
  description: Certificates in the order in which they were requested.
  type: list
  elements: dict
  returned: success
  contains:
    name: {description: Name of the certificate., type: str}
    certificate_file: {description: Path to the certificate and its chain., type: str}
    key_file: {description: Path to the private key (0600)., type: str}
    action: {description: "unchanged, issued or renewed.", type: str}
    reason: {description: "Reason for the order, as text; empty if unchanged.", type: str}
    not_before: {description: "Start of validity, ISO 8601 in UTC; empty if check mode would order the certificate.", type: str}
    not_after: {description: "Expiry time, ISO 8601 in UTC; empty if check mode would order the certificate.", type: str}
    serial: {description: Serial number in hexadecimal; empty if check mode would order the certificate., type: str}
    sha256: {description: SHA-256 fingerprint in hexadecimal; empty if check mode would order the certificate., type: str}
    dns: {description: Host names in the certificate., type: list, elements: str}
    ip: {description: IP addresses in the certificate., type: list, elements: str}
"""

# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Code: plugins/module_utils/_infra/aws/acm/task.py

from __future__ import annotations

DOCUMENTATION = r"""
module: acm_certificate
short_description: Manage a certificate in ACM, either issued by ACM or imported
version_added: 0.1.0
author: Slipway maintainers (@slipway)
description:
  - With O(domain), AWS Certificate Manager (ACM) issues a public certificate. The module creates the DNS records that validate the names in a Route 53 zone,
    and waits until the certificate is issued, showing the current status. ACM renews the certificate automatically as long as these records exist and the
    certificate is in use.
  - An issued certificate is identified by its domain, all its names, its key algorithm, and the tags C(slipway:environment) and C(slipway:name) if O(tags)
    has them. If several match, the module prefers one that is in use, then one that is issued, then the newest. If two are in use, the task fails and lists
    their ARNs.
  - The names and key algorithm of a certificate cannot change. If they differ, the module requests another certificate. RV(superseded) lists the ARNs of the
    earlier ones, which you can delete once nothing uses them.
  - With O(name) or O(arn), O(certificate_file) and O(key_file), the module imports a certificate that you already have. It imports again under the same ARN
    when the certificate or its chain changes, so load balancers, CloudFront and other services use the new certificate without any change to them. After an
    import, the module waits until ACM returns the new certificate. It never overwrites a certificate that ACM issued.
  - The module runs on the controller and reads the files there.
options:
  domain:
    description: First name of a certificate that ACM issues, such as V(shop.example.com). At most 64 characters.
    type: str
    default: ""
  alternative_names:
    description: More names for the certificate, such as V(*.shop.example.com). Only with O(domain).
    type: list
    elements: str
    default: []
  hostnames:
    description:
      - All host names of a load balancer, instead of O(domain). The module divides them among certificates of 10 names,
        which is ACM's default quota. Give the listener RV(arn) as its default certificate, and RV(other_arns).
      - A name keeps its certificate in use until its next one is in use, too. A certificate with only names of more
        than 64 characters gets C(acm.<zone>) as its first name.
      - Needs O(zone) or O(zone_id), and C(slipway:name) in O(tags). Takes the other options of O(domain).
      - With O(state=absent), deletes the certificates with these tags that have one of the names. With the tag
        C(slipway:environment), also those with other names in the zone.
    type: list
    elements: str
    default: []
  existing:
    description: >-
      ARNs of certificates that others manage. The module only checks that they are issued and cover O(hostnames),
      and returns them as RV(arn) and RV(other_arns). V(absent) never deletes them.
    type: list
    elements: str
    version_added: 0.1.0
  superseded_kept:
    description:
      - Number of unused certificates to keep, for O(hostnames). If omitted, all stay.
      - A run that requests a certificate deletes the older ones that have the same C(slipway:name) and
        C(slipway:environment). Their validation records stay.
    type: int
  key_algorithm:
    description: Key algorithm of the certificate. Defaults to RSA_2048. Only with O(domain).
    type: str
    choices: [RSA_2048, RSA_3072, RSA_4096, EC_prime256v1, EC_secp384r1, EC_secp521r1]
  transparency_logging:
    description: >-
      Whether to record the certificate in public certificate transparency logs. Browsers do not trust certificates that are not logged. If omitted, new
      certificates are logged and existing ones are left unchanged. Only with O(domain).
    type: bool
  zone:
    description: >-
      Name of the public Route 53 zone in which to create the validation records. Only with O(domain). If you set neither this option nor O(zone_id), run the
      task with O(wait=false) first, and create the records in RV(validation_records) wherever the names are served.
    type: str
    default: ""
  zone_id:
    description: ID of the Route 53 zone. Use this instead of O(zone) if several zones have the same name.
    type: str
    default: ""
  name:
    description: Name of an imported certificate, stored in its tag C(Name). If no certificate has this name, a new one is imported with this tag.
    type: str
    default: ""
  arn:
    description: ARN of an imported certificate, instead of O(name). With O(state=present), the task fails if it does not exist.
    type: str
    default: ""
  certificate_file:
    description: File with the certificate to import, followed by its chain, in PEM format.
    type: path
  key_file:
    description: >-
      File with the private key of the certificate, RSA or ECDSA, in PEM format and unencrypted. Other users of the machine must not be able to read it (mode
      0600).
    type: path
  state:
    description:
      - With V(absent), the certificate is deleted. If it is still in use, the task fails and lists the resources that use it.
      - With O(domain), V(absent) deletes all certificates with this domain and these tags. If O(zone) is set, their validation records are deleted too,
        unless another certificate in this region has the same name. Omit O(zone) if a certificate in another region needs the records.
    type: str
    choices: [present, absent]
    default: present
  wait:
    description: Whether to wait until the certificate is issued. The module always waits for an import, which takes about a second.
    type: bool
    default: true
  timeout:
    description: Maximum time to wait until the certificate is issued, in seconds.
    type: int
    default: 1800
  tags:
    description: >-
      Tags to set on the certificate. Other tags are kept, except those whose key begins with C(slipway:), which are removed. C(slipway:environment) and
      C(slipway:name) also identify the certificate if several have the same domain or name. If no tags are given, those of an imported certificate are left
      unchanged.
    type: dict
    default: {}
extends_documentation_fragment:
  - slipway.platform.aws
  - slipway.platform.aws.tags
  - slipway.platform.controller
attributes:
  check_mode:
    description: >-
      Only reads. The ARN of a certificate that would be requested or imported is V((known after apply\)). The validation records of a certificate that would
      be requested are not known.
    support: full
  diff_mode:
    description: >-
      Shows names, key algorithm, status, tags and missing validation records, or the serial number and chain of an imported certificate. Private keys are
      never shown.
    support: full
seealso:
  - module: slipway.platform.acme_certificate
  - module: slipway.platform.certificate_expiry_info
"""

EXAMPLES = r"""
- name: Request a certificate for the shop
  slipway.platform.acm_certificate:
    region: eu-central-1
    domain: shop.example.com
    alternative_names: ["*.shop.example.com"]
    zone: example.com
    tags:
      slipway:environment: prod
      slipway:name: shop
  register: certificate

- name: Import the renewed certificate for the load balancer
  slipway.platform.acm_certificate:
    region: eu-central-1
    name: partners
    certificate_file: "{{ slipway_state_dir }}/tls/gateway.crt"
    key_file: "{{ slipway_state_dir }}/tls/gateway.key"
"""

RETURN = r"""
arn:
  description: >-
    ARN of the certificate, for use by a load balancer. V((known after apply\)) for a certificate that check mode would create; empty after a deletion.
  returned: success
  type: str
other_arns:
  description: With O(hostnames), the ARNs of the certificates besides the default one.
  returned: success
  type: list
  elements: str
domain:
  description: First name of the certificate.
  returned: success
  type: str
status:
  description: Status of the certificate in ACM. V(ISSUED) after waiting, and for imported certificates.
  returned: success
  type: str
serial:
  description: Serial number of an imported certificate, in hexadecimal. Empty for certificates that ACM issues.
  returned: success
  type: str
not_after:
  description: Expiry time, ISO 8601 in UTC. Empty until the certificate is issued.
  returned: success
  type: str
in_use_by:
  description: ARNs of the resources that use the certificate.
  returned: success
  type: list
  elements: str
validation_records:
  description: DNS records that validate the names of a certificate issued by ACM, each with C(name), C(type) and C(value).
  returned: success
  type: list
  elements: dict
superseded:
  description: ARNs of other certificates that ACM issued for this domain and these tags.
  returned: success
  type: list
  elements: str
before:
  description: Compared properties before the change, by domain, name or ARN.
  returned: success
  type: dict
after:
  description: Compared properties after the change, or as they would be in check mode.
  returned: success
  type: dict
actions:
  description: Changes that were made, or would be made in check mode.
  returned: success
  type: list
  elements: str
"""

# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Code: plugins/module_utils/_addons/scan/task.py

from __future__ import annotations

DOCUMENTATION = r"""
module: image_scan
short_description: Scan images for known vulnerabilities, and sign the results
version_added: 0.1.0
author: Slipway maintainers (@slipway)
description:
  - Matches the SBOM of each image against grype's database, and prints the findings with the most urgent first. An image without an SBOM of Slipway gets one.
  - The verdict is V(unknown) if the image can't be read, its SBOM is empty, or the database is missing, older than 5 days, or lacks the image's distribution
    or one of its ecosystems.
  - Signs the attestation C(scanned) at each digest in O(registries), unless this key has signed the same result within
    12 hours.
  - Without O(signer), nothing is written to a registry.
  - Findings and unknown results never fail the module. It fails for wrong options, and if a result can't be signed.
options:
  kubeconfig:
    description:
      - Scan the images of this cluster's pods, Deployments, StatefulSets, DaemonSets and CronJobs. It takes the forms
        that M(slipway.platform.k8s_apply) takes.
      - No cluster is scanned unless the task sets this or O(context).
    type: path
  namespaces:
    description: Namespaces to read. Without any, all are read.
    type: list
    elements: str
    default: []
  services_namespace:
    description: Namespace of the services. The table shows all urgent findings of its images.
    type: str
    default: ""
  images:
    description: Further images, as C(registry/repository@digest) or with a tag. They count as images of services.
    type: list
    elements: str
    default: []
  database:
    description:
      - URL of a mirror of grype's databases, or the path of a database or its archive.
      - If it is empty, the variable E(SLIPWAY_SCAN_DATABASE) applies, or else Anchore's server. Put a URL with a password into that variable.
    type: str
    default: ""
  sample:
    description:
      - Use a sample of a few advisories if the database can't be downloaded, and no current one is kept. Its server then has five seconds to answer.
      - The tables, the reports and the signed attestation say so. Only a policy that names the sample accepts such a
        result.
    type: bool
    default: false
  builds:
    description: The result C(builds) of M(slipway.platform.score_info). The files of a service tell the line that brings a package into its image.
    type: list
    elements: dict
    default: []
  project_dir:
    description: Base folder for O(database), and for the files in the reports.
    type: path
    default: .
  registries:
    description: Registries, as C(host) or C(host/folder), whose images get the signed result and their SBOM. Others are only read.
    type: list
    elements: str
    default: []
  path:
    description: Folder for the reports C(scan.json) and C(scan.sarif).
    type: path
requirements:
  - cryptography >= 46
extends_documentation_fragment:
  - slipway.platform.cluster.kubeconfig
  - slipway.platform.signer.optional
  - slipway.platform.registry_access
  - slipway.platform.controller
attributes:
  check_mode:
    support: full
    description: Scans and prints the tables, but signs nothing and writes no report. The programs and the database go into the machine's cache.
  diff_mode:
    support: none
    description: The tables show the results.
seealso:
  - module: slipway.platform.promotion_statement
"""

EXAMPLES = r"""
- name: Scan all images of a cluster
  slipway.platform.image_scan:
    kubeconfig: /etc/slipway/kubeconfig
    path: reports

- name: Scan a candidate, and sign the result for the gate
  slipway.platform.image_scan:
    images: ["registry.example.com/shop/hello:v1.4.0-rc.1"]
    registries: [registry.example.com]
    signer:
      name: ci
      kms_key: alias/slipway-ci
"""

RETURN = r"""
time:
  description: Start of the scan (RFC 3339).
  type: str
  returned: success
database:
  description: Time at which the database was built (RFC 3339). It is empty if there is no database.
  type: str
  returned: success
sample:
  description: Whether the sample database made the results.
  type: bool
  returned: success
images:
  description: Result for each image.
  type: list
  elements: dict
  returned: success
  contains:
    image: {description: Name of the image in the cluster or in O(images)., type: str}
    digest: {description: "Digest of the image, or empty if it is unknown.", type: str}
    used_by: {description: "Workloads, as namespace/kind/name.", type: list, elements: str}
    service: {description: Whether it is the image of a service., type: bool}
    verdict: {description: "clean, vulnerable or unknown.", type: str}
    reason: {description: "Cause of an unknown verdict, with the remedy.", type: str}
    coverage:
      description: The lists C(examined), with the distribution and ecosystems that were matched, and C(unexamined).
      type: dict
    findings:
      description:
        - Findings with id, aliases, severity, package, version, purl, fixed, exploited, epss, file and line.
        - An unknown image may have some, too.
        - C(within) names the Go programs that have the package.
      type: list
      elements: dict
    sbom: {description: "Digest of the SBOM; of several, that of their contents in a row.", type: str}
    signed: {description: Whether the registry has this result as a signed attestation., type: bool}
"""

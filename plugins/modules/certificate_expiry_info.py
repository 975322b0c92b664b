# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Code: plugins/module_utils/_infra/certificates/expiry/task.py

from __future__ import annotations

DOCUMENTATION = r"""
module: certificate_expiry_info
short_description: Check certificates of any kind and report which ones need action
version_added: 0.1.0
author: Slipway maintainers (@slipway)
description:
  - Gives each certificate of servers, files, clusters and AWS the verdict V(ok), V(warning), V(unknown), V(critical) or
    V(expired). The task fails only for invalid options; your playbook decides by RV(verdict).
requirements:
  - On the controller, cryptography >= 46.
  - For O(kubernetes) and O(cluster), C(pip install kubernetes); for O(aws), C(pip install boto3).
  - With O(remote_src=true) or O(from_host=true), only the Python that Ansible needs on the host. Windows is not
    supported.
notes:
  - C(docs/operate/certificates.md) is the guide.
  - A certificate that cannot be reached or read is V(unknown), never V(ok). The module still reports all others.
  - The module reads the certificates of an endpoint even if the handshake or verification fails, and then verifies them
    offline.
  - An endpoint or file that is listed twice gets one row, with the worst verdict. Entries for one endpoint are first
    combined unless they contradict each other, or differ in C(verify) or C(all_keys). Laxer thresholds hold only if
    each entry has them.
  - Thresholds for a file's own path are an exception to those of a pattern, and those of a longer pattern to a shorter
    one. Thresholds and passwords can be in different entries.
  - Only O(content) takes the text of a certificate or key. In any other option, the task refuses it without quoting it.
  - Each problem has a code. The following lists give the least urgent verdict that each code can have.
  - >-
    Codes of V(expired): C(expired).
  - >-
    Codes of V(critical): C(expires_soon), C(not_yet_valid), C(never_valid), C(wrong_name), C(self_signed), C(unknown_root), C(missing_intermediate),
    C(invalid_chain), C(wrong_key), C(revoked), C(starttls_injected).
  - >-
    Codes of V(unknown): C(unresolved), C(refused), C(unreachable), C(timeout), C(reset), C(not_tls), C(handshake_failed), C(starttls_refused),
    C(proxy_refused), C(unavailable) if the certificate was not reached; C(no_certificate), C(missing), C(unreadable), C(damaged), C(password_needed),
    C(wrong_password), C(forbidden), C(unsupported), C(incomplete) if it was not read.
  - >-
    Codes of V(warning): C(renewal_due), C(renewal_failed), C(expired_in_chain), C(expires_in_chain), C(legacy_protocol), C(weak_signature), C(weak_key),
    C(revocation_unknown), C(other_keys_unknown), C(partial_chain), C(wrong_issuer).
  - >-
    Codes of V(ok): C(root_sent), C(unordered_chain), C(clock_skew), C(client_certificate_wanted), C(no_server_name), C(default_certificate),
    C(legacy_encryption), C(not_renewable), C(renewal_unknown).
  - C(self_signed), C(unknown_root) and C(missing_intermediate) depend on the certificates that the server sent. If it sends only its own, from a CA that is
    not trusted, the code is C(missing_intermediate), because nobody can tell offline whether that CA is an intermediate.
  - C(partial_chain) means that a trusted certificate is not a root. That is enough for curl and Go, but not for OpenSSL's defaults. Add the root to
    O(ca_file).
  - C(invalid_chain) includes a chain of more than 100 KiB, which OpenSSL's clients refuse. It also includes CAs with the same name and no key identifiers, of
    which OpenSSL tries only the first, although browsers and Go may find a path.
  - C(wrong_issuer) means that a CA beside a stored certificate has only the issuer's name, and that the real issuer is missing. Within a chain, the code is
    C(invalid_chain).
  - C(legacy_protocol) stands for TLS 1.0 and 1.1, only CCM or Camellia ciphers, small Diffie-Hellman groups, or no secure renegotiation. The certificates are
    still judged.
  - C(other_keys_unknown) means that a server did not answer the questions about other types of keys.
    With O(from_host=true), it may also mean that the host needs cryptography to read an answer in TLS 1.3.
  - C(default_certificate) means that a server sent another host's certificate for a type of key that it lacks, as Kubernetes' API server does. That chain
    gets no row, unless it names the host, or shares a name, the issuer or the type of key with the certificate that current clients get.
  - C(unsupported) includes a signature of an unknown kind. Names and dates are read even from certificates that strict libraries reject. Old roots may lack
    C(basicConstraints) if they have version 1, C(keyUsage) alone, or Netscape's certificate type.
  - C(wrong_key) means that a private key does not belong to its certificate. The module compares keys in the same file, key store or kubeconfig, and the
    C(key_file) of an entry. It also compares keys with a matching name in the same Secret or among O(files), such as C(tls.crt) and C(tls.key), C(web.pem)
    and C(web-key.pem), or C(fullchain.pem) and C(privkey.pem). It opens no other key files.
  - The fact C(private_key) is V(fits), V(does not fit), or V(not compared) for a missing password, JCEKS, or the old encryption of PEM. In a Secret of the
    type C(kubernetes.io/tls), an empty C(tls.key) has the code C(damaged).
  - Two cases are at most a V(warning). The first is an expired issuer in a server's file, if there is a path without it. The second is a CA in a list that
    expires while another one is still valid, as in lists of public roots; a certificate that it signed is still V(expired).
  - Each output file is replaced atomically, with mode 0644, and its folder must exist. Its modification time shows the last run.
  - Output files are on the controller. If several hosts of a run write the same one, it gets the rows of all, with a
    warning, and C(--limit) is refused. O(registered) writes it once.
options:
  endpoints:
    description:
      - TLS servers, each as V(host), V(host:port), V([2001:db8::1]:443), or as a mapping. Each address that the host resolves to gets its own row.
        A server is asked for each type of key, in TLS 1.3 and 1.2, and each further chain gets a row with the labels C(key_type) and C(protocol).
      - "Keys of the mapping: C(host), required; C(port) (default 443); C(server_name), sent by SNI and verified (default is the host); C(addresses), to
        connect to instead of the addresses that the host resolves to; C(client_certificate) and C(client_key), PEM files."
      - C(starttls) is the STARTTLS protocol, V(smtp), V(imap), V(pop3), V(ftp), V(ldap), V(postgres), V(mysql), V(xmpp), V(xmpp-server) or V(none). The
        default depends on the port, if it is a well-known port of these protocols.
      - C(proxy) is the C(host:port) of an HTTP proxy, or V(none). The default comes from the environment variables C(https_proxy) and C(no_proxy), for
        endpoints that use TLS from the start and have no C(addresses).
      - C(ehlo_name) is the name with which to greet an SMTP server. The default is the client's address, and after a refusal its host name.
      - C(all_keys=false) checks only the chain that a current client gets, with a single connection.
      - MySQL and MariaDB block a host after too many unfinished connections. So they always get a single one, which
        ends with a login of the user C(slipway-certificate-check) without a password. Their log may show its refusal.
        On a port from 1024 on, their greeting overrides C(starttls).
      - C(from_host), C(verify) and C(thresholds) override the options of these names for this endpoint.
    type: list
    elements: raw
    default: []
  from_host:
    description:
      - V(true) probes O(endpoints) from the task's host, or from that of C(delegate_to). That host resolves the names,
        and has the files C(client_certificate) and C(client_key). It uses a proxy only if the endpoint names one.
      - The controller still verifies the chains, with its own roots and O(ca_file).
      - Rows have names like C(web1:127.0.0.1:8443), and the label C(inventory_hostname). The endpoints of a host that
        can't be reached are V(unknown), and the task does not fail.
      - V(false) probes from the controller. So does a task that says neither, but a task for another host then refuses
        a loopback address.
    type: bool
    version_added: 0.1.0
  files:
    description:
      - Certificate files, each as a path or a mapping. A path may be a glob (C(/etc/ssl/*.pem), C(**) for subdirectories). PEM, DER, PKCS#12, JKS, JCEKS,
        CRLs and kubeconfigs are recognised by their content.
      - "Keys of the mapping: C(path); C(password_file), a file with the password of a key store; C(password_variable), an environment variable on the
        controller with that password; C(key_file), a private key to compare with the certificate; C(thresholds), which override O(thresholds) for these files."
      - C(optional=true) lets a path be absent, or a pattern find no certificate. The entry is then listed in
        RV(excluded), and is otherwise V(unknown).
      - A pattern passes over sockets, devices, binary files of other kinds, and files of more than 32 MiB, unless their
        name ends like that of a store, such as C(.pem).
      - Traefik's C(acme.json) is recognised, too. Its keys are not compared. Its rows are named by their
        domains, as in C(acme.json#shop.example.com). It is V(unknown) if it is empty, or lacks a domain's certificate.
      - Each chain gets a row, and so do each certificate in a list of roots and each revocation list. A revocation list has the label C(content=crl), and
        ends at its next update, after which servers that use it refuse all clients.
      - Text must be UTF-8. PEM is also found in JSON, YAML and C(.env) files with escaped line ends.
        PKCS#7 may be labelled C(PKCS7), C(CMS) or
        C(CERTIFICATE). A DER file may hold several certificates. A kubeconfig needs no C(kind), and its relative paths start at its folder.
      - Files are on the controller, unless O(remote_src=true). Paths may have C(~) and C($VARIABLE). On the controller,
        a relative path starts at the current folder, else at the role or playbook, or their C(files).
      - Files that ansible-vault has encrypted are opened with the run's vault passwords, and are V(unknown) without.
      - PKCS#12 may be encrypted with AES, triple DES, RC2 or RC4. Only its first key is compared.
        It is V(unknown) without its password, or if cryptography refuses one of its certificates.
      - Files that a kubelet has stopped using are skipped, unless you name them without a pattern. These are replaced certificates with a date in their
        names, and C(kubelet.crt) or C(kubelet-server-current.pem), whichever its configuration rules out.
    type: list
    elements: raw
    default: []
  remote_src:
    description:
      - V(true) reads O(files) on the task's host, through its connection and with C(become). So it does with their
        C(key_file) and C(password_file). It moves no other source, and no output file.
      - V(false) reads O(files) on the controller, as C(delegate_to=localhost) does. If a task for another host says
        neither, it reads the controller's files, and their verdict is V(unknown) at best.
      - Rows have names like C(web1:/etc/ssl/site.pem), and the label C(inventory_hostname). A host that can't be
        reached is V(unknown), and the task does not fail.
      - Private keys in PEM, DER and kubeconfigs stay on the host. Only RSA and ECDSA keys without a password are
        compared with their certificates. PKCS#12, JKS, JCEKS and files of ansible-vault go to the controller's memory
        as they are, with their C(password_file).
    type: bool
    version_added: 0.1.0
  content:
    description:
      - Certificates from variables, as a text or a list of texts and mappings. A text is PEM, a kubeconfig, or base64
        of DER or PKCS#12.
      - "Keys of the mapping: C(text), required; C(name), for the row; C(password_file) on the controller,
        C(password_variable) and C(thresholds), as in O(files)."
    type: raw
    version_added: 0.1.0
  registered:
    description:
      - Results that hosts have registered from this module. Their rows join this task's table, verdict and output
        files, with the verdicts that they have. The task fails if O(thresholds) or O(now) would give them others.
      - If several hosts have checked the same address or file, the latest check counts.
      - A host whose task failed or did not run is V(unknown). A host that skipped it is listed in RV(excluded).
    type: dict
    version_added: 0.1.0
    suboptions:
      variable:
        description: Name of the variable, as written after C(register).
        type: str
        required: true
      hosts:
        description: Hosts that should have the variable. The default is all hosts of the play, also failed ones
          and those that C(--limit) leaves out.
        type: list
        elements: str
  kubernetes:
    description:
      - Certificates in the Kubernetes API.
      - The password of a key store is taken from the same Secret, from keys with C(pass) in their names. A locked key store beside a readable C(tls.crt) is
        skipped, because cert-manager puts the same certificate into both.
      - Empty values are skipped, except for C(tls.crt) in a Secret of the type C(kubernetes.io/tls).
    type: list
    elements: dict
    default: []
    suboptions:
      <<: &named_cluster
        kubeconfig:
          description:
            - Path of a kubeconfig, or several paths joined by colons.
            - The defaults are those of M(slipway.platform.k8s_apply), such as C(~/.kube/config).
          type: path
        context: {description: "Context in the kubeconfig. If empty, the current context.", type: str, default: ""}
        host: {description: "URL of the API server, in place of the kubeconfig's.", type: str}
        api_key: {description: Token for the API server., type: str}
        ca_cert: {description: File with the CA of the API server., type: path}
        client_cert: {description: File with a client certificate., type: path}
        client_key: {description: File with the key of the client certificate., type: path}
        validate_certs: {description: Whether to verify the API server's certificate., type: bool}
        proxy: {description: URL of a proxy for the API server., type: str}
      namespaces:
        description: Namespaces to check. If empty, all. A namespace without read access is reported as V(unknown).
        type: list
        elements: str
        default: []
      keys:
        description: >-
          Shell patterns for keys in Secrets and ConfigMaps that may contain certificates. Secrets of type C(kubernetes.io/tls) are always read. A pattern for
          C(ca.crt) also selects the revocation list C(ca.crl).
        type: list
        elements: str
        default: ["*.crt", "*.cer", "*.pem", "*ca-bundle*", "*.p12", "*.pfx", "*.jks"]
      label_selector:
        description: Label selector for Secrets and ConfigMaps.
        type: str
        default: ""
      secrets:
        description: Whether to check Secrets.
        type: bool
        default: true
      config_maps:
        description: Whether to check ConfigMaps.
        type: bool
        default: true
      ca_bundles:
        description: Whether to check the C(caBundle) of admission webhooks, API services and CRD conversion webhooks.
        type: bool
        default: true
      signing_requests:
        description: Whether to check certificates issued through certificate signing requests.
        type: bool
        default: true
      page_size:
        description: Number of objects per API request.
        type: int
        default: 250
      thresholds:
        description: Thresholds for these certificates. They override O(thresholds).
        type: dict
        suboptions: &thresholds
          warning:
            description: Threshold for V(warning), when the certificate should be renewed.
            type: dict
            suboptions: &threshold
              fraction:
                description: Remaining fraction of the lifetime, from 0 to 1.
                type: float
              days:
                description: Remaining days.
                type: float
          critical:
            description: Threshold for V(critical), when renewal is overdue.
            type: dict
            suboptions: *threshold
  cluster:
    description: >-
      Certificates that a cluster itself uses: those of the kubeconfig, API servers, kubelets and etcd (read over TLS at the node addresses), and the CAs that
      the cluster trusts. For nodes with readable file systems, also all certificates that kubeadm and the kubelet store there.
    type: list
    elements: dict
    default: []
    suboptions:
      <<: *named_cluster
      nodes:
        description: >-
          Whether to connect to the nodes and check the certificates that they serve. Set this to V(false) if the controller cannot reach them, for example in
          private subnets.
        type: bool
        default: true
      node_roots:
        description:
          - Paths on this machine to the root file systems of nodes. Use V(/) if this machine is a node, and C(/proc/<pid>/root) for a node that runs as a
            container.
          - V(/) is skipped if this machine is not a node of the cluster.
        type: list
        elements: path
        default: [/]
      kind:
        description: Name of the embedded cluster (M(slipway.platform.kind_cluster)), if this is one. All certificates stored on its nodes are then checked.
        type: str
        default: ""
      thresholds:
        description: Thresholds for these certificates. They override O(thresholds).
        type: dict
        suboptions: *thresholds
  aws:
    description: Certificates in AWS. Requires the Python package C(boto3) on the controller.
    type: list
    elements: dict
    default: []
    suboptions:
      region:
        description: AWS region. The default is O(region).
        type: str
      profile:
        description: AWS configuration profile. The default is O(profile).
        type: str
        default: ""
      endpoint_url:
        description: Alternative endpoint URL of the AWS API. The default is O(endpoint_url).
        type: str
        default: ""
      services:
        description: AWS services to check.
        type: list
        elements: str
        choices: [acm, iam, rds]
        default: [acm, iam, rds]
      thresholds:
        description: Thresholds for these certificates. They override O(thresholds).
        type: dict
        suboptions: *thresholds
  region:
    description: Region for the entries of O(aws). The default is C(AWS_REGION), C(AWS_DEFAULT_REGION), or that of the profile.
    type: str
    default: ""
    aliases: [aws_region]
  profile:
    description: Profile for the entries of O(aws). Without it or O(access_key), boto3 finds the credentials.
    type: str
    default: ""
    aliases: [aws_profile]
  endpoint_url:
    description: Endpoint URL for the entries of O(aws).
    type: str
    default: ""
    aliases: [aws_endpoint_url]
  endpoint_urls:
    description: Endpoint URLs for single services of O(aws), by boto3 service name.
    type: dict
    default: {}
  attempts:
    description:
      - Not used, because O(timeout) limits each source.
      - The option exists for C(module_defaults) of the group C(slipway.platform.aws).
    type: int
    default: 8
  own:
    description: Certificates that this collection created for an environment.
    type: list
    elements: dict
    default: []
    suboptions:
      path:
        description: State directory of the environment, C(.slipway/<environment>).
        type: path
        required: true
      thresholds:
        description: Thresholds for these certificates. They override O(thresholds).
        type: dict
        suboptions: *thresholds
  exclude:
    description:
      - Shell patterns for rows to leave out, in all sources. RV(excluded) lists these rows.
      - A pattern may match the name of a row, a host, C(namespace/name) of a Kubernetes object, a file, or a folder above a file. A path need not be
        complete, so V(archive) and V(*.old.pem) apply in every folder. C(*) also matches slashes.
      - A pattern that matches a host of the inventory leaves out no rows of other hosts. For a folder with a host's
        name, add a slash.
    type: list
    elements: str
    default: []
    version_added: 0.1.0
  thresholds:
    description:
      - Remaining lifetime at which a certificate becomes V(warning) or V(critical). If both a fraction and a number of days apply, the shorter time counts.
        This gives sensible results for certificates valid for six days and for ten years.
      - "Omitted values default to C({warning: {fraction: 0.333, days: 30}, critical: {fraction: 0.167, days: 14}}). The exact fractions are a third and a
        sixth."
      - If you write days and no fraction, only the days count. The task's fraction also applies to an entry's days.
      - A threshold is reached in exactly the second C(renew_at). A certificate is valid up to and including the second of its C(not_after). Times are in UTC.
        If only the end is known, as in IAM and RDS, the thresholds in days apply.
    type: dict
    suboptions: *thresholds
  verify:
    description: Whether to verify the names and the trust chain of endpoints. If V(false), only dates are checked.
    type: bool
    default: true
  ca_file:
    description: Root certificates (PEM) that clients trust, in addition to O(system_roots).
    type: path
  more_ca_files:
    description: Further files with root certificates (PEM) by which certificates are verified. Requests to an issuer do not use them.
    type: list
    elements: path
    default: []
  system_roots:
    description: Whether clients trust the root certificates of the controller.
    type: bool
    default: true
  renewal_information:
    description: Whether to ask the issuer for its renewal window through ACME Renewal Information (RFC 9773). The window replaces the warning threshold.
    type: bool
    default: false
  acme_directory:
    description: URL of the ACME directory that O(renewal_information) uses.
    type: str
  revocation:
    description: >-
      Whether to check for revocation through OCSP and CRLs. An issuer that offers neither is not a problem. If an issuer does not answer, the verdict is
      V(warning).
    type: bool
    default: false
  clock_skew:
    description: Number of seconds by which the start of validity may lie in the future, to allow for differing clocks.
    type: int
    default: 300
  now:
    description: Time to use for the verdicts, such as C(2026-12-01T10:00:00Z), to preview a future date. Defaults to the current time.
    type: str
  concurrency:
    description: Number of endpoints to probe at the same time. Endpoints that are slow to answer do not block others.
    type: int
    default: 64
  connect_timeout:
    description: Connection timeout, in seconds.
    type: float
    default: 5.0
  timeout:
    description: Total timeout for each address, in seconds. It begins again for each question about other types of keys.
    type: float
    default: 15.0
  textfile:
    description:
      - Output file with metrics for the textfile collector of node_exporter. Its name must end in C(.prom).
      - C(x509_cert_not_after) and C(x509_cert_not_before) are seconds since 1970, and C(x509_cert_expired) and C(x509_cert_error) are 0 or 1. They have the
        labels C(source), C(name), C(position), and those of x509-certificate-exporter, which are C(subject_CN), C(issuer_CN), C(serial_number), C(filepath),
        C(filename), C(secret_namespace), C(secret_name), C(secret_key), C(configmap_*), C(cabundle_*), C(embedded_*).
      - C(probe_success) is 1 if clients accept the certificate. Its labels are C(target), C(address) and C(server_name), and for a further chain C(key_type)
        and C(protocol). C(probe_ssl_earliest_cert_expiry) is C(sent_not_after), and C(probe_ssl_last_chain_expiry_timestamp_seconds) is C(path_not_after).
      - C(slipway_certificate_verdict) is 0 for ok, 1 for warning, 2 for unknown, 3 for critical and 4 for expired, with the labels C(source), C(name) and
        those of the row. C(slipway_certificate_not_after_timestamp_seconds) is C(not_after), and C(slipway_certificate_renew_at_timestamp_seconds) is
        C(renew_at).
      - C(slipway_certificate_problem) is 1 for each problem, with the label C(code). C(slipway_certificates) counts the certificates by C(source) and
        C(verdict).
    type: path
  junit:
    description: Output file for a JUnit report, in which V(critical), V(expired) and V(unknown) are failures.
    type: path
  calendar:
    description:
      - Output file for a calendar of expiry dates (ICS).
      - Each event has an alarm at C(renew_at). A certificate on several addresses is one event, with a stable UID.
    type: path
  report:
    description:
      - Output file for the result as JSON, with RV(verdict), RV(summary), RV(excluded) and RV(certificates).
      - It leaves out the values that change in every run, RV(at) and C(remaining_seconds).
    type: path
  show:
    description: Whether to print a table on the terminal, most urgent certificates first.
    type: bool
    default: false
extends_documentation_fragment: [slipway.platform.aws.keys, slipway.platform.controller]
attributes:
  action:
    support: full
    description: Judges on the controller. With O(remote_src=true) or O(from_host=true), it first visits the task's
      host.
  become:
    support: partial
    description: Holds on the host, with O(remote_src=true) or O(from_host=true).
      Everything else runs as the user who started Ansible.
  delegation:
    support: partial
    description: With O(remote_src=true) or O(from_host=true), C(delegate_to) names the host to visit. Otherwise it may
      name only the controller.
  environment:
    support: partial
    description: Holds on the controller, as for all modules. It is not passed to the host, where others could read it.
  check_mode:
    support: full
    description: Checks everything as usual, but writes no files.
  diff_mode:
    support: none
    description: The output files are meant for programs, so their changes are not shown.
"""

EXAMPLES = r"""
- name: Check a server and a folder, and print a table
  slipway.platform.certificate_expiry_info:
    endpoints: [example.com]
    files: [/etc/ssl/certs/ISRG*.pem]
    show: true
  delegate_to: localhost

- name: Check the files and an inner port of each host
  slipway.platform.certificate_expiry_info:
    files: [/etc/letsencrypt/live/*/*.pem]
    remote_src: true
    endpoints:
      - {host: 127.0.0.1, port: 8443, server_name: shop.example.com, from_host: true}
    thresholds: {warning: {days: 21}}
  become: true
  register: on_host

- name: Write one table and one metrics file for all hosts
  slipway.platform.certificate_expiry_info:
    registered: {variable: on_host}
    textfile: /var/lib/node_exporter/hosts-certificates.prom
    show: true
  delegate_to: localhost
  run_once: true

- name: Check a certificate from a variable
  slipway.platform.certificate_expiry_info:
    content:
      - {name: shop, text: "{{ shop_certificate }}"}
  delegate_to: localhost

- name: Check servers, key stores, a cluster and AWS
  slipway.platform.certificate_expiry_info:
    endpoints:
      - example.com
      - mail.example.com:25
      - {host: 192.0.2.10, port: 8443, server_name: shop.example.com}
      - {host: db.example.com, port: 5432, thresholds: {warning: {days: 60}}}
    files:
      - /etc/ssl/private/*.pem
      - {path: /srv/app/keystore.p12, password_file: /run/secrets/keystore}
    kubernetes:
      - {kubeconfig: ~/.kube/config}
    aws:
      - {region: eu-central-1}
    ca_file: /etc/ssl/company-root.pem
    textfile: /var/lib/node_exporter/certificates.prom
    show: true
  delegate_to: localhost
  register: looked

- name: Fail if a certificate is urgent or unknown
  ansible.builtin.assert:
    that: looked.verdict in ['ok', 'warning']
    fail_msg: "{{ looked.certificates | rejectattr('verdict', 'in', ['ok', 'warning']) | map(attribute='reasons') | flatten | join('\n') }}"

- name: Preview the verdicts for the first of March
  slipway.platform.certificate_expiry_info:
    endpoints: [example.com]
    now: "2027-03-01T00:00:00Z"
    show: true
"""

RETURN = r"""
verdict:
  description: Most urgent verdict of all certificates, in the order V(expired), V(critical), V(unknown), V(warning), V(ok). V(unknown) if nothing was checked.
  returned: success
  type: str
  sample: warning
certificates:
  description: Results, most urgent first.
  returned: success
  type: list
  elements: dict
  contains:
    source:
      description: V(endpoint), V(file), V(content), V(kubernetes), V(cluster), V(aws) or V(own); V(host) for a host of
        O(registered) without a result.
      type: str
    name:
      description: Readable name of the source.
      type: str
    labels:
      description: Location of the certificate (address, server_name, path, namespace, object, key, region, arn and similar).
      type: dict
    verdict:
      description: V(expired), V(critical), V(unknown), V(warning) or V(ok).
      type: str
    codes:
      description: Problem codes for programs (C(expires_soon), C(wrong_name), C(timeout) and similar), most urgent first.
      type: list
    reasons:
      description: The same problems as text, in the same order.
      type: list
    not_after:
      description: Time at which the certificate stops working; null if nothing could be read.
      type: str
    path_not_after:
      description: Expiry time of the best path to a trusted root; null if no path is valid.
      type: str
    sent_not_after:
      description: Earliest expiry time among all certificates that the server sent or the file contains.
      type: str
    remaining_seconds:
      description: Remaining seconds until expiry; negative if expired.
      type: int
    lifetime_seconds:
      description: Total lifetime of the certificate that expires first; null if only its end is known.
      type: int
    renew_at:
      description: Time from which the verdict is no longer V(ok).
      type: str
    certificates:
      description: Certificates in the chain, leaf first, each with subject, issuer, serial, not_before, not_after, names, fingerprint, key and is_ca.
      type: list
    facts:
      description: Additional information from the source (protocol, private_key, in_use, renewal_eligibility, ocsp and similar).
      type: dict
  sample:
    - source: endpoint
      name: example.com:443
      labels: {address: 192.0.2.1, server_name: example.com}
      verdict: warning
      codes: [renewal_due]
      reasons: ["«CN=example.com» expires in 21 d 3 h, at 2026-12-22T13:00:00Z; renewal is due at 30 d or less"]
      not_after: "2026-12-22T13:00:00Z"
excluded:
  description: Names of the rows that O(exclude) left out, of optional O(files) without a certificate, and of the hosts
    of O(registered) that skipped their task. Also matches of a pattern that have no row but may be meant as stores,
    each with the reason in brackets.
  returned: success
  type: list
  elements: str
  sample: [/etc/letsencrypt/archive/shop/cert1.pem]
summary:
  description: Number of results by verdict, in total and for each source.
  returned: success
  type: dict
  sample:
    total: 1
    by_verdict: {expired: 0, critical: 0, unknown: 0, warning: 1, ok: 0}
    by_source: {endpoint: {expired: 0, critical: 0, unknown: 0, warning: 1, ok: 0}}
next_expiry:
  description: Next certificate to expire, without those already expired; null if there is none.
  returned: success
  type: dict
  sample: {source: endpoint, name: example.com:443, not_after: "2026-12-22T13:00:00Z", remaining_seconds: 1825200}
at:
  description: Time that the verdicts are based on.
  returned: success
  type: str
  sample: "2026-12-01T10:00:00Z"
seconds:
  description: Duration of the task, in seconds.
  returned: success
  type: float
  sample: 1.27
changed_files:
  description: Output files whose content changed, or would change in check mode. The task is C(changed) only if this list is not empty.
  returned: success
  type: list
  elements: str
  sample: [/var/lib/node_exporter/certificates.prom]
findings:
  description: >-
    Verdicts that need attention, in the same form from C(certificate_expiry_info), C(evidence), C(promotion_plan) and C(promotion_status), so that a
    playbook can put them into one list. Empty if all is well.
  type: list
  elements: dict
  returned: success
  contains:
    subject: {description: Object of the check., type: str}
    check: {description: Name of the check., type: str}
    verdict: {description: 'V(bad), V(not yet) (wait, or do something soon) or V(unknown).', type: str}
    reason: {description: Reason for the verdict., type: str}
    time: {description: 'Time of the check, RFC 3339 in UTC.', type: str}
"""

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.slipway.platform.plugins.module_utils._infra.certificates.expiry.host import probing, reading


def main() -> None:
    """Read files or probe endpoints on a host. The action plugin takes the documented options, and calls this."""
    arguments = {
        "files": {"type": "list", "elements": "raw", "default": []},
        "mask": {"type": "str", "no_log": True},
        "probes": {"type": "str"},
    }
    module = AnsibleModule(argument_spec=arguments, supports_check_mode=True)
    files, mask, probes = (module.params[name] for name in ("files", "mask", "probes"))
    module.exit_json(changed=False, answer=probing.answer(probes) if probes else reading.packed(files, mask))


if __name__ == "__main__":
    main()

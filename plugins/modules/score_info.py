# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Code: plugins/module_utils/_delivery/score/task.py

from __future__ import annotations

DOCUMENTATION = r"""
module: score_info
short_description: Validate the score.yaml files of services and return their requirements
version_added: 0.1.0
author:
  - Slipway maintainers (@slipway)
description:
  - Reads the C(score.yaml) of every service (Score specification C(score.dev/v1b1)), checks its syntax against a JSON schema and its meaning, and returns the
    properties and requirements of the services. It writes nothing, and contacts a cluster only for O(openshift).
  - In check mode, prints the next three times of each scheduled job.
  - Reports the problems of all files at once, each with file, line, column, key and a suggested correction.
  - Also fails if two services have the same name or address, or if a service calls one that is not in the list.
  - Warns about a route on the host of another service without a shared C(id), and fails if it passes a login.
  - Without O(resources), the module does not know the inventory. It then accepts resources of other types, services that are not in the list, and variables
    of the environment without a value.
options:
  domain:
    description: Parent domain for services that do not define a host name.
    type: str
    default: localhost
  openshift:
    description: Kubeconfig of an OpenShift cluster. If given, the domain of its router takes the place of O(domain).
    type: path
    version_added: 0.1.0
  login_secret:
    description: >-
      Name of the secret of the company's login for services. If it is empty, services that ask for a login are a mistake. Without it, the module does not
      know the inventory, and returns no secrets for them.
    type: str
  gateway:
    description: A team's own gateway, as C(found) of M(slipway.platform.gateway_info). A service that asks for more than it can do is a mistake.
    type: dict
    version_added: 0.1.0
  gateway_provider:
    description: The kind of gateway, as in C(ingress_provider). A redirect that it can't answer is a mistake.
    type: str
    version_added: 0.1.0
  warn:
    description: Whether to return the warnings about the files, and to refuse their dangers. Mistakes fail in any case.
    type: bool
    default: true
    version_added: 0.1.0
  restoring:
    description: Whether the run brings back what has run before, as a rollback does. Dangers that no waiver names then only warn.
    type: bool
    default: false
    version_added: 0.2.0
  origins:
    description: For each copy of a C(score.yaml), the source that it was made from. Warnings name that, since people edit it.
    type: dict
    default: {}
    version_added: 0.1.0
  policy:
    description: Give this if a policy guards the release. Open questions in a C(score.yaml) are then a mistake, and otherwise a warning.
    type: dict
    version_added: 0.1.0
    suboptions:
      kept:
        description: Names of the services that stay as they run, and so may have questions.
        type: list
        elements: str
        default: []
  reserved:
    description: Names that no service may take, each with a description of its owner.
    type: dict
    version_added: 0.1.0
    suboptions:
      hosts:
        description: Host names. A route that would get requests for one is a mistake.
        type: dict
        default: {}
      secrets:
        description: Names in the secret store.
        type: dict
        default: {}
requirements:
  - jsonschema >= 4.25
extends_documentation_fragment:
  - slipway.platform.score
  - slipway.platform.controller
"""

EXAMPLES = r"""
- name: Check the services of this environment
  slipway.platform.score_info:
    services: "{{ slipway_services }}"
    project_dir: "{{ slipway_project_dir }}"
    namespace: "{{ slipway_namespace }}"
  register: score

- name: Create the databases that the services need
  ansible.builtin.include_role:
    name: slipway.platform.postgres
  vars:
    postgres_databases: "{{ score.resources.postgres }}"
"""

RETURN = r"""
domain:
  description: Parent domain of the services.
  returned: success
  type: str
  sample: apps.example.com
  version_added: 0.1.0
services:
  description:
    - Properties of each service, by name. A service whose images are all given by digest has a build of V(null). C(requests) are the totals of a pod, in
      cores and bytes. C(needs) is a hash of its resources.
  returned: success
  type: dict
  sample:
    hello:
      name: hello
      file: /srv/hello/score.yaml
      source: /srv/hello
      build: {containerfile: Containerfile, target: null, tests: null, args: {}}
      containers: [web]
      ports: {http: {port: 80, target_port: 8080, protocol: TCP}}
      resources: {db: {type: postgres, class: null, id: null, params: {}}}
      routes: [{resource: public, host: hello.localhost, path: /, port: 80}]
      redirects:
        - {resource: www, host: www.hello.localhost, path: /, to_host: hello.localhost, to_path: "", status: 301}
      hosts: [hello.localhost, www.hello.localhost]
      dependencies: [herald]
      replicas: 2
      autoscales: true
      requests: {cpu: 0.05, memory: 67108864}
      processes: {worker: {replicas: 1, requests: {cpu: 0.05, memory: 67108864}}}
      cron: {tidy: {schedule: 0 3 * * *, time_zone: UTC, suspend: false, requests: {cpu: 0.05, memory: 67108864}}}
      needs: 9d4b7c0e1a2f3b58
      strategy: rolling
      guards: [smoke]
      migrates: true
      objectives: {availability: 99.9}
      verify: {breakReadiness: [touch, /tmp/unready], restoreReadiness: [rm, /tmp/unready]}
builds:
  description: Services whose image is built from source, in the input format of the image role.
  returned: success
  type: list
  elements: dict
  sample: [{name: hello, source: /srv/hello, containerfile: Containerfile, arguments: {}}]
images:
  description: Images that the services name by tag, in the input format of the image role. C(repository) is the place for a copy in another registry.
  returned: success
  type: list
  elements: dict
  sample: [{image: "docker.io/library/nginx:1.27", repository: docker.io/library/nginx, services: [shop]}]
images_by_digest:
  description: Images that the services name by digest, each with the C(services) that run it.
  returned: success
  type: list
  elements: dict
resources:
  description: Resources that the services need, by type (postgres, redis, secret), each in the input format of the role for that type.
  returned: success
  type: dict
  sample:
    postgres: [{service: hello, resource: db, namespace: hello}]
    redis: [{service: hello, resource: cache, namespace: hello}]
    secret: [{name: hello-session, deliver: {service: hello, resource: session, namespace: hello}}]
hosts:
  description: All host names that are routed to services, sorted.
  returned: success
  type: list
  elements: str
  sample: [hello.localhost]
route_limits:
  description: The values of C(timeoutSeconds), C(bodyLimit) and C(protocol) of routes, for C(ingress_routes) of the ingress role.
    V(0) stands for the gateway's own limit.
  returned: success
  type: list
  elements: dict
  version_added: 0.1.0
  sample: [{host: hello.localhost, path: /upload, seconds: 120, bytes: 104857600}]
warnings:
  description: Warnings about the files, such as a missing readiness probe or resources that can't be shared. Ansible shows them too.
  returned: success
  type: list
  elements: str
problems:
  description: Problems that were found, in reading order.
  returned: failure because of a C(score.yaml)
  type: list
  elements: dict
  sample:
    - {file: /srv/hello/score.yaml, line: 12, column: 5, path: containers.web.variabels, message: unknown key, hint: "did you mean `variables`?"}
"""

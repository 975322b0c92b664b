# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Code: plugins/module_utils/_data/servers/task.py

from __future__ import annotations

DOCUMENTATION = r"""
module: resource_server
short_description: Run a server in the cluster for each resource of a type, with a binding for its service
version_added: 0.1.0
author: Slipway maintainers (@slipway)
description:
  - Creates a binding in the secret store for each resource, with a password that is generated once. Then runs a server for each of them, which knows only its
    own user.
  - Only the services that name a resource can connect to its server. Pods run without privileges, on a read-only file system.
  - Removes the servers of resources that are no longer listed, unless the running, the pending or the previous revision of a release needs them. Their volumes
    are kept, and used again if the resource returns.
options:
  type:
    description: Type of the resources in C(score.yaml). It also names the port of the containers that services connect to.
    type: str
    required: true
  component:
    description: Value of the label C(app.kubernetes.io/component).
    type: str
    required: true
  namespace:
    description: Namespace of the servers, which contains nothing else.
    type: str
    required: true
  store_namespace:
    description: Namespace of the secret store.
    type: str
    default: slipway-secrets
  instances:
    description: Resources that need a server.
    type: list
    elements: dict
    required: true
    suboptions:
      service:
        description: Name of the service.
        type: str
        required: true
      resource:
        description: Name of the resource in the service's C(score.yaml).
        type: str
        required: true
      namespace:
        description: Namespace of the service.
        type: str
        required: true
      id:
        description: Resources with the same id use the same server. A resource that already has a server of its own keeps it.
        type: str
        default: ""
      origin:
        description: An earlier name of the service. The resource is named after it, so that a renamed service keeps its data.
        type: str
        default: ""
      resource_class:
        description: Name of an item of O(classes). If empty, the server has O(pod) and O(storage).
        type: str
        default: ""
        version_added: 0.1.0
  port:
    description: Port for the services.
    type: int
    required: true
  metrics_port:
    description: Port of the metrics, which a container must name C(metrics). If omitted, there are none.
    type: int
  scrape_namespaces:
    description: Namespaces whose pods may read the metrics.
    type: list
    elements: str
    default: []
  user:
    description: Numeric user and group of the pods.
    type: int
    required: true
  binding:
    description: The binding of each server. It always has the entries C(type), C(provider), C(host), C(port) and C(password).
    type: dict
    required: true
    suboptions:
      type:
        description: Type of the binding, as in the Service Binding specification.
        type: str
        required: true
      values:
        description: Further entries.
        type: dict
        default: {}
      named:
        description: Entries whose value is the name of service and resource, for example C(shop_db).
        type: list
        elements: str
        default: []
      separator:
        description: Character that replaces the hyphens in that name.
        type: str
        default: _
      compose:
        description: Entries composed of others, as in M(slipway.platform.secret_store).
        type: dict
        default: {}
  configuration:
    description: Files of the volume C(configuration), by name. All servers have the same.
    type: dict
    default: {}
  users:
    description: Files of the volume C(users), by name, composed of the entries of the server's binding. They tell the server its user and password.
    type: dict
    required: true
  pod:
    description: >-
      Specification of the pods (C(containers), C(volumes), C(terminationGracePeriodSeconds)). The containers can mount the volumes C(configuration), C(users)
      and, with O(storage), C(data). The module adds the security settings.
    type: dict
    required: true
  storage:
    description: Volume for the data of each server. If omitted, the servers keep nothing.
    type: dict
    suboptions:
      size:
        description: Size, for example V(2Gi).
        type: str
        required: true
      storage_class:
        description: StorageClass. If empty, it is the cluster's default.
        type: str
        default: ""
  classes:
    description: Other kinds of server. An instance that changes its class gets a new server with the same binding.
      If the old one keeps data, that needs the waiver C(class_change).
    type: list
    elements: dict
    default: []
    version_added: 0.1.0
    suboptions:
      name:
        description: Name of the class.
        type: str
        required: true
      pod:
        description: Replaces O(pod).
        type: dict
        required: true
      storage:
        description: Replaces O(storage).
        type: dict
        suboptions:
          size:
            description: Size, for example V(2Gi).
            type: str
            required: true
          storage_class:
            description: StorageClass. If empty, it is the cluster's default.
            type: str
            default: ""
  pull_secret_file:
    description: Docker C(config.json) with the credentials that the cluster uses for pulling the images.
    type: path
  wait:
    description: Whether to wait until the servers are ready.
    type: bool
    default: true
    version_added: 0.1.0
  timeout:
    description: Time limit for all servers to become ready, in seconds.
    type: int
    default: 300
extends_documentation_fragment: [slipway.platform.cluster, slipway.platform.patches, slipway.platform.controller]
attributes:
  check_mode:
    description: Only reads. The version of a binding that would be created is V(known-after-apply).
    support: full
  diff_mode:
    description: Shows names, types, versions and keys of secrets, and each changed object as YAML.
    support: full
"""

EXAMPLES = r"""
- name: Run a cache for each resource of type redis
  slipway.platform.resource_server:
    kubeconfig: .slipway/local/kubeconfig
    type: redis
    component: cache
    namespace: redis
    instances:
      - {service: hello, resource: cache, namespace: hello}
    port: 6379
    metrics_port: 9121
    user: 6379
    binding:
      type: redis
      values: {username: default}
    users: {users.acl: "user default on #${password|sha256} ~* &* +@all"}
    pod:
      containers:
        - name: redis
          image: localhost:5001/slipway/redis@sha256:0000000000000000000000000000000000000000000000000000000000000000
          args: [--aclfile, /etc/redis-users/users.acl]
          ports: [{name: redis, containerPort: 6379}]
          volumeMounts: [{name: users, mountPath: /etc/redis-users}]
"""

RETURN = r"""
bindings:
  description: >-
    The binding of each resource, with C(service), C(resource), C(namespace), C(secret), C(type), C(host) and C(version), and C(database) if it has a name
    inside its server.
  returned: success
  type: list
  elements: dict
  sample: [{service: hello, resource: cache, namespace: hello, secret: hello-cache, type: redis, host: hello-cache.redis.svc, version: 49fe7d948cc04d97}]
secrets:
  description: The secrets in the secret store, each with C(name), C(version) and C(action).
  returned: success
  type: list
  elements: dict
kept:
  description: Services that are no longer listed for a server, but keep it for a release.
  returned: success
  type: list
  elements: dict
  sample: [{namespace: hello, service: hello, secret: hello-cache}]
volumes:
  description: The claim of each server, for each service, with C(name), C(namespace), C(claim), C(service), C(resource), C(host), C(port) and C(database).
  returned: success
  type: list
  elements: dict
objects:
  description: All objects of the servers, each with C(kind), C(namespace), C(name) and C(action), as M(slipway.platform.k8s_apply) returns them.
  returned: success
  type: list
  elements: dict
warnings:
  description: Warnings about servers that stay apart although they have the same id, with the step that joins them. Ansible shows them too.
  returned: success
  type: list
  elements: str
"""

---
__redis_labels: {app.kubernetes.io/name: redis, app.kubernetes.io/component: cache}
__redis_port: 6379
__redis_exporter_port: 9121
__redis_uid: 6379

__redis_images:
  - name: redis
    repository: slipway/redis
    packages: [redis-server]
    remove: [usr/bin/redis-benchmark]
    users:
      - {name: redis, uid: "{{ __redis_uid }}"}
    config:
      user: "{{ __redis_uid }}:{{ __redis_uid }}"
      entrypoint: [/usr/bin/redis-server]
      exposed_ports: ["6379/tcp"]
      labels: {org.opencontainers.image.title: redis, org.opencontainers.image.licenses: BSD-3-Clause}
__redis_exporter_programs: [{name: exporter, package: github.com/oliver006/redis_exporter}]
__redis_exporter_symbols: {main.BuildVersion: "{version}"}
# Check mode compiles nothing, so there may be no program for the image yet.
__redis_exporter_images: "{{ [] if ansible_check_mode and __redis_compiled is changed else [__redis_exporter_image] }}"
__redis_exporter_image:
  name: redis-exporter
  repository: slipway/redis-exporter
  packages: [base-files]
  files:
    - {src: "{{ __redis_compiled.programs.exporter.path }}", dest: /usr/bin/redis_exporter, mode: "0755"}
  config:
    user: "{{ __redis_uid }}:{{ __redis_uid }}"
    entrypoint: [/usr/bin/redis_exporter]
    exposed_ports: ["9121/tcp"]
    labels: {org.opencontainers.image.title: redis-exporter, org.opencontainers.image.licenses: MIT}

__redis_binding:
  type: redis
  values: {username: default}
  compose: {uri: "redis://${username}:${password|urlencode}@${host}:${port}/0"}
# The server knows only a hash of the password. The probe and the exporter need no password, because their user can read the server's statistics only. A
# service has its own server, and may use all except administrative commands. Workers of RQ find their own address with CLIENT LIST.
__redis_users: |
  user default on #${password|sha256} ~* &* +@all -@admin -@dangerous +info +flushdb +flushall +swapdb +keys +sort +sort_ro +role +lastsave +client|list
  user probe on nopass resetkeys resetchannels -@all +ping +info
__redis_conf: "{{ lookup('slipway.platform.template', 'redis.conf.j2') }}"
__redis_pod: "{{ lookup('slipway.platform.template', 'pod.yml.j2') | from_yaml }}"
__redis_persistent_pod: "{{ lookup('slipway.platform.template', 'persistent.yml.j2') | from_yaml }}"
__redis_metrics: [{namespace: "{{ redis_namespace }}", service: metrics, port: "{{ __redis_exporter_port }}"}]

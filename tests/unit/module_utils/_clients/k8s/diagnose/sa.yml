---
# yamllint disable rule:line-length
# Seen on a cluster (Kubernetes 1.35, containerd 1.6), cut to what decides.
expect:
  object: Deployment apply-a/hello
  reason: ServiceAccountMissing
  message: 'its pods cannot be created: their ServiceAccount does not exist: pods "hello-7ff9bdbdd-" is forbidden: error looking up service account
    apply-a/missing: serviceaccount "missing" not found'
  container: ''
objects:
  - apiVersion: apps/v1
    kind: Deployment
    metadata:
      name: hello
      namespace: apply-a
      uid: 609bdf4e-0b6f-432b-baaf-5d7b9eef4515
      generation: 62
      creationTimestamp: '2026-11-21T12:50:46Z'
      annotations:
        deployment.kubernetes.io/revision: '62'
    spec:
      replicas: 1
    status:
      observedGeneration: 62
      replicas: 1
      readyReplicas: 1
      availableReplicas: 1
      unavailableReplicas: 1
      terminatingReplicas: 0
      conditions:
        - type: Available
          status: 'True'
          lastUpdateTime: '2026-11-21T13:02:40Z'
          lastTransitionTime: '2026-11-21T13:02:40Z'
          reason: MinimumReplicasAvailable
          message: Deployment has minimum availability.
        - type: Progressing
          status: 'True'
          lastUpdateTime: '2026-11-21T13:02:41Z'
          lastTransitionTime: '2026-11-21T12:50:46Z'
          reason: ReplicaSetUpdated
          message: ReplicaSet "hello-7ff9bdbdd" is progressing.
        - type: ReplicaFailure
          status: 'True'
          lastUpdateTime: '2026-11-21T13:02:41Z'
          lastTransitionTime: '2026-11-21T13:02:41Z'
          reason: FailedCreate
          message: 'pods "hello-7ff9bdbdd-" is forbidden: error looking up service account apply-a/missing: serviceaccount "missing" not found'
pods: []
replica_sets:
  - apiVersion: apps/v1
    kind: ReplicaSet
    metadata:
      name: hello-7ff9bdbdd
      namespace: apply-a
      uid: 7e7a06b3-6628-4057-bb9c-080bf9219ff1
      generation: 1
      creationTimestamp: '2026-11-21T13:02:41Z'
      annotations:
        deployment.kubernetes.io/desired-replicas: '1'
        deployment.kubernetes.io/max-replicas: '2'
        deployment.kubernetes.io/revision: '62'
      ownerReferences:
        - apiVersion: apps/v1
          kind: Deployment
          name: hello
          uid: 609bdf4e-0b6f-432b-baaf-5d7b9eef4515
          controller: true
          blockOwnerDeletion: true
    spec:
      replicas: 1
    status:
      replicas: 0
      terminatingReplicas: 0
      observedGeneration: 1
      conditions:
        - type: ReplicaFailure
          status: 'True'
          lastTransitionTime: '2026-11-21T13:02:41Z'
          reason: FailedCreate
          message: 'pods "hello-7ff9bdbdd-" is forbidden: error looking up service account apply-a/missing: serviceaccount "missing" not found'
  - apiVersion: apps/v1
    kind: ReplicaSet
    metadata:
      name: hello-58898fb67f
      namespace: apply-a
      uid: 4b53b553-951d-49d8-a7e8-e1dc3988b0a4
      generation: 4
      creationTimestamp: '2026-11-21T13:01:08Z'
      annotations:
        deployment.kubernetes.io/desired-replicas: '2'
        deployment.kubernetes.io/max-replicas: '3'
        deployment.kubernetes.io/revision: '44'
      ownerReferences:
        - apiVersion: apps/v1
          kind: Deployment
          name: hello
          uid: 609bdf4e-0b6f-432b-baaf-5d7b9eef4515
          controller: true
          blockOwnerDeletion: true
    spec:
      replicas: 0
    status:
      replicas: 0
      terminatingReplicas: 0
      observedGeneration: 4
events:
  - apiVersion: v1
    kind: Event
    metadata:
      name: hello-58898fb67f.18ea10fa3646b75a
      namespace: apply-a
    involvedObject:
      kind: ReplicaSet
      name: hello-58898fb67f
      uid: 4b53b553-951d-49d8-a7e8-e1dc3988b0a4
    reason: SuccessfulCreate
    message: 'Created pod: hello-58898fb67f-q6qt9'
    type: Normal
    count: 1
    firstTimestamp: '2026-11-21T13:01:08Z'
    lastTimestamp: '2026-11-21T13:01:08Z'
  - apiVersion: v1
    kind: Event
    metadata:
      name: hello-58898fb67f.18ea10fc0e7cfdae
      namespace: apply-a
    involvedObject:
      kind: ReplicaSet
      name: hello-58898fb67f
      uid: 4b53b553-951d-49d8-a7e8-e1dc3988b0a4
    reason: SuccessfulCreate
    message: 'Created pod: hello-58898fb67f-7v5ln'
    type: Normal
    count: 1
    firstTimestamp: '2026-11-21T13:01:16Z'
    lastTimestamp: '2026-11-21T13:01:16Z'
  - apiVersion: v1
    kind: Event
    metadata:
      name: hello-58898fb67f.18ea10fc1a29eb5f
      namespace: apply-a
    involvedObject:
      kind: ReplicaSet
      name: hello-58898fb67f
      uid: 4b53b553-951d-49d8-a7e8-e1dc3988b0a4
    reason: SuccessfulDelete
    message: 'Deleted pod: hello-58898fb67f-7v5ln'
    type: Normal
    count: 1
    firstTimestamp: '2026-11-21T13:01:16Z'
    lastTimestamp: '2026-11-21T13:01:16Z'
  - apiVersion: v1
    kind: Event
    metadata:
      name: hello-58898fb67f.18ea10fc64221d7a
      namespace: apply-a
    involvedObject:
      kind: ReplicaSet
      name: hello-58898fb67f
      uid: 4b53b553-951d-49d8-a7e8-e1dc3988b0a4
    reason: SuccessfulDelete
    message: 'Deleted pod: hello-58898fb67f-q6qt9'
    type: Normal
    count: 1
    firstTimestamp: '2026-11-21T13:01:17Z'
    lastTimestamp: '2026-11-21T13:01:17Z'
  - apiVersion: v1
    kind: Event
    metadata:
      name: hello-7ff9bdbdd.18ea110ff6d2be0d
      namespace: apply-a
    involvedObject:
      kind: ReplicaSet
      name: hello-7ff9bdbdd
      uid: 7e7a06b3-6628-4057-bb9c-080bf9219ff1
    reason: FailedCreate
    message: 'Error creating: pods "hello-7ff9bdbdd-" is forbidden: error looking up service account apply-a/missing: serviceaccount "missing"
      not found'
    type: Warning
    count: 11
    firstTimestamp: '2026-11-21T13:02:41Z'
    lastTimestamp: '2026-11-21T13:02:47Z'

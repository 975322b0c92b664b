---
# yamllint disable rule:line-length
# Seen on a cluster (Kubernetes 1.35, containerd 1.6), cut to what decides.
expect:
  object: Deployment apply-a/hello
  reason: QuotaExceeded
  message: 'its pods cannot be created: the namespace''s quota is used up: pods "hello-7c4658bdc8-gmffq" is forbidden: exceeded quota: q, requested:
    requests.memory=300Mi, used: requests.memory=32Mi, limited: requests.memory=200Mi'
  container: ''
objects:
  - apiVersion: apps/v1
    kind: Deployment
    metadata:
      name: hello
      namespace: apply-a
      uid: 609bdf4e-0b6f-432b-baaf-5d7b9eef4515
      generation: 56
      creationTimestamp: '2026-11-21T12:50:46Z'
      annotations:
        deployment.kubernetes.io/revision: '56'
    spec:
      replicas: 1
    status:
      observedGeneration: 56
      replicas: 1
      readyReplicas: 1
      availableReplicas: 1
      unavailableReplicas: 1
      terminatingReplicas: 0
      conditions:
        - type: Available
          status: 'True'
          lastUpdateTime: '2026-11-21T13:02:13Z'
          lastTransitionTime: '2026-11-21T13:02:13Z'
          reason: MinimumReplicasAvailable
          message: Deployment has minimum availability.
        - type: Progressing
          status: 'True'
          lastUpdateTime: '2026-11-21T13:02:14Z'
          lastTransitionTime: '2026-11-21T12:50:46Z'
          reason: ReplicaSetUpdated
          message: ReplicaSet "hello-7c4658bdc8" is progressing.
        - type: ReplicaFailure
          status: 'True'
          lastUpdateTime: '2026-11-21T13:02:14Z'
          lastTransitionTime: '2026-11-21T13:02:14Z'
          reason: FailedCreate
          message: 'pods "hello-7c4658bdc8-gmffq" is forbidden: exceeded quota: q, requested: requests.memory=300Mi, used: requests.memory=32Mi,
            limited: requests.memory=200Mi'
pods: []
replica_sets:
  - apiVersion: apps/v1
    kind: ReplicaSet
    metadata:
      name: hello-7c4658bdc8
      namespace: apply-a
      uid: de991a42-c006-4ca2-bcaf-54acdfe6cc83
      generation: 1
      creationTimestamp: '2026-11-21T13:02:14Z'
      annotations:
        deployment.kubernetes.io/desired-replicas: '1'
        deployment.kubernetes.io/max-replicas: '2'
        deployment.kubernetes.io/revision: '56'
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
          lastTransitionTime: '2026-11-21T13:02:14Z'
          reason: FailedCreate
          message: 'pods "hello-7c4658bdc8-gmffq" is forbidden: exceeded quota: q, requested: requests.memory=300Mi, used: requests.memory=32Mi,
            limited: requests.memory=200Mi'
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
      name: hello-7c4658bdc8.18ea1109a084c787
      namespace: apply-a
    involvedObject:
      kind: ReplicaSet
      name: hello-7c4658bdc8
      uid: de991a42-c006-4ca2-bcaf-54acdfe6cc83
    reason: FailedCreate
    message: 'Error creating: pods "hello-7c4658bdc8-gmffq" is forbidden: exceeded quota: q, requested: requests.memory=300Mi, used: requests.memory=32Mi,
      limited: requests.memory=200Mi'
    type: Warning
    count: 1
    firstTimestamp: '2026-11-21T13:02:14Z'
    lastTimestamp: '2026-11-21T13:02:14Z'
  - apiVersion: v1
    kind: Event
    metadata:
      name: hello-7c4658bdc8.18ea1109a15c7858
      namespace: apply-a
    involvedObject:
      kind: ReplicaSet
      name: hello-7c4658bdc8
      uid: de991a42-c006-4ca2-bcaf-54acdfe6cc83
    reason: FailedCreate
    message: 'Error creating: pods "hello-7c4658bdc8-js2kk" is forbidden: exceeded quota: q, requested: requests.memory=300Mi, used: requests.memory=32Mi,
      limited: requests.memory=200Mi'
    type: Warning
    count: 1
    firstTimestamp: '2026-11-21T13:02:14Z'
    lastTimestamp: '2026-11-21T13:02:14Z'
  - apiVersion: v1
    kind: Event
    metadata:
      name: hello-7c4658bdc8.18ea1109a204a40c
      namespace: apply-a
    involvedObject:
      kind: ReplicaSet
      name: hello-7c4658bdc8
      uid: de991a42-c006-4ca2-bcaf-54acdfe6cc83
    reason: FailedCreate
    message: 'Error creating: pods "hello-7c4658bdc8-c8lfb" is forbidden: exceeded quota: q, requested: requests.memory=300Mi, used: requests.memory=32Mi,
      limited: requests.memory=200Mi'
    type: Warning
    count: 1
    firstTimestamp: '2026-11-21T13:02:14Z'
    lastTimestamp: '2026-11-21T13:02:14Z'
  - apiVersion: v1
    kind: Event
    metadata:
      name: hello-7c4658bdc8.18ea1109a3921412
      namespace: apply-a
    involvedObject:
      kind: ReplicaSet
      name: hello-7c4658bdc8
      uid: de991a42-c006-4ca2-bcaf-54acdfe6cc83
    reason: FailedCreate
    message: 'Error creating: pods "hello-7c4658bdc8-mpsph" is forbidden: exceeded quota: q, requested: requests.memory=300Mi, used: requests.memory=32Mi,
      limited: requests.memory=200Mi'
    type: Warning
    count: 1
    firstTimestamp: '2026-11-21T13:02:14Z'
    lastTimestamp: '2026-11-21T13:02:14Z'
  - apiVersion: v1
    kind: Event
    metadata:
      name: hello-7c4658bdc8.18ea1109a699959b
      namespace: apply-a
    involvedObject:
      kind: ReplicaSet
      name: hello-7c4658bdc8
      uid: de991a42-c006-4ca2-bcaf-54acdfe6cc83
    reason: FailedCreate
    message: 'Error creating: pods "hello-7c4658bdc8-czzmz" is forbidden: exceeded quota: q, requested: requests.memory=300Mi, used: requests.memory=32Mi,
      limited: requests.memory=200Mi'
    type: Warning
    count: 1
    firstTimestamp: '2026-11-21T13:02:14Z'
    lastTimestamp: '2026-11-21T13:02:14Z'
  - apiVersion: v1
    kind: Event
    metadata:
      name: hello-7c4658bdc8.18ea1109ad9945a6
      namespace: apply-a
    involvedObject:
      kind: ReplicaSet
      name: hello-7c4658bdc8
      uid: de991a42-c006-4ca2-bcaf-54acdfe6cc83
    reason: FailedCreate
    message: 'Error creating: pods "hello-7c4658bdc8-xsxp5" is forbidden: exceeded quota: q, requested: requests.memory=300Mi, used: requests.memory=32Mi,
      limited: requests.memory=200Mi'
    type: Warning
    count: 1
    firstTimestamp: '2026-11-21T13:02:14Z'
    lastTimestamp: '2026-11-21T13:02:14Z'
  - apiVersion: v1
    kind: Event
    metadata:
      name: hello-7c4658bdc8.18ea1109b78e0a51
      namespace: apply-a
    involvedObject:
      kind: ReplicaSet
      name: hello-7c4658bdc8
      uid: de991a42-c006-4ca2-bcaf-54acdfe6cc83
    reason: FailedCreate
    message: 'Error creating: pods "hello-7c4658bdc8-xx7wp" is forbidden: exceeded quota: q, requested: requests.memory=300Mi, used: requests.memory=32Mi,
      limited: requests.memory=200Mi'
    type: Warning
    count: 1
    firstTimestamp: '2026-11-21T13:02:14Z'
    lastTimestamp: '2026-11-21T13:02:14Z'
  - apiVersion: v1
    kind: Event
    metadata:
      name: hello-7c4658bdc8.18ea1109cae48c7d
      namespace: apply-a
    involvedObject:
      kind: ReplicaSet
      name: hello-7c4658bdc8
      uid: de991a42-c006-4ca2-bcaf-54acdfe6cc83
    reason: FailedCreate
    message: 'Error creating: pods "hello-7c4658bdc8-t79df" is forbidden: exceeded quota: q, requested: requests.memory=300Mi, used: requests.memory=32Mi,
      limited: requests.memory=200Mi'
    type: Warning
    count: 1
    firstTimestamp: '2026-11-21T13:02:15Z'
    lastTimestamp: '2026-11-21T13:02:15Z'
  - apiVersion: v1
    kind: Event
    metadata:
      name: hello-7c4658bdc8.18ea1109f5b6c0b3
      namespace: apply-a
    involvedObject:
      kind: ReplicaSet
      name: hello-7c4658bdc8
      uid: de991a42-c006-4ca2-bcaf-54acdfe6cc83
    reason: FailedCreate
    message: 'Error creating: pods "hello-7c4658bdc8-xnwjr" is forbidden: exceeded quota: q, requested: requests.memory=300Mi, used: requests.memory=32Mi,
      limited: requests.memory=200Mi'
    type: Warning
    count: 1
    firstTimestamp: '2026-11-21T13:02:15Z'
    lastTimestamp: '2026-11-21T13:02:15Z'
  - apiVersion: v1
    kind: Event
    metadata:
      name: hello-7c4658bdc8.18ea110a4402b623
      namespace: apply-a
    involvedObject:
      kind: ReplicaSet
      name: hello-7c4658bdc8
      uid: de991a42-c006-4ca2-bcaf-54acdfe6cc83
    reason: FailedCreate
    message: '(combined from similar events): Error creating: pods "hello-7c4658bdc8-jmpkz" is forbidden: exceeded quota: q, requested: requests.memory=300Mi,
      used: requests.memory=16Mi, limited: requests.memory=200Mi'
    type: Warning
    count: 2
    firstTimestamp: '2026-11-21T13:02:17Z'
    lastTimestamp: '2026-11-21T13:02:19Z'

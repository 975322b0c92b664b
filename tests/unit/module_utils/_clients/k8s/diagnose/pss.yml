---
# yamllint disable rule:line-length
# Seen on a cluster (Kubernetes 1.35, containerd 1.6), cut to what decides.
expect:
  object: Deployment apply-a/hello
  reason: PodSecurityViolation
  message: 'its pods cannot be created: the namespace''s Pod Security level forbids them: pods "hello-6b4c559f99-lnp29" is forbidden: violates
    PodSecurity "restricted:latest": allowPrivilegeEscalation != false (container "app" must set securityContext.allowPrivilegeEscalation=false),
    unrestricted capabilities (container "app" must set securityContext.capabilities.drop=["ALL"]), runAsNonRoot != true (pod or container "app"
    must set securityContext.runAsNonRoot=true), seccompProfile (pod or container "app" must set securityContext.seccompProfile.type to "RuntimeDefault"
    or "Localhost")'
  container: ''
objects:
  - apiVersion: apps/v1
    kind: Deployment
    metadata:
      name: hello
      namespace: apply-a
      uid: 609bdf4e-0b6f-432b-baaf-5d7b9eef4515
      generation: 58
      creationTimestamp: '2026-11-21T12:50:46Z'
      annotations:
        deployment.kubernetes.io/revision: '58'
    spec:
      replicas: 1
    status:
      observedGeneration: 58
      replicas: 1
      readyReplicas: 1
      availableReplicas: 1
      unavailableReplicas: 1
      terminatingReplicas: 1
      conditions:
        - type: Available
          status: 'True'
          lastUpdateTime: '2026-11-21T13:02:22Z'
          lastTransitionTime: '2026-11-21T13:02:22Z'
          reason: MinimumReplicasAvailable
          message: Deployment has minimum availability.
        - type: Progressing
          status: 'True'
          lastUpdateTime: '2026-11-21T13:02:23Z'
          lastTransitionTime: '2026-11-21T12:50:46Z'
          reason: ReplicaSetUpdated
          message: ReplicaSet "hello-6b4c559f99" is progressing.
        - type: ReplicaFailure
          status: 'True'
          lastUpdateTime: '2026-11-21T13:02:23Z'
          lastTransitionTime: '2026-11-21T13:02:23Z'
          reason: FailedCreate
          message: 'pods "hello-6b4c559f99-lnp29" is forbidden: violates PodSecurity "restricted:latest": allowPrivilegeEscalation != false (container
            "app" must set securityContext.allowPrivilegeEscalation=false), unrestricted capabilities (container "app" must set securityContext.capabilities.drop=["ALL"]),
            runAsNonRoot != true (pod or container "app" must set securityContext.runAsNonRoot=true), seccompProfile (pod or container "app" must
            set securityContext.seccompProfile.type to "RuntimeDefault" or "Localhost")'
pods: []
replica_sets:
  - apiVersion: apps/v1
    kind: ReplicaSet
    metadata:
      name: hello-6b4c559f99
      namespace: apply-a
      uid: 6835c2df-b444-47e3-8ba0-b9893c7642ee
      generation: 1
      creationTimestamp: '2026-11-21T13:02:23Z'
      annotations:
        deployment.kubernetes.io/desired-replicas: '1'
        deployment.kubernetes.io/max-replicas: '2'
        deployment.kubernetes.io/revision: '58'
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
          lastTransitionTime: '2026-11-21T13:02:23Z'
          reason: FailedCreate
          message: 'pods "hello-6b4c559f99-lnp29" is forbidden: violates PodSecurity "restricted:latest": allowPrivilegeEscalation != false (container
            "app" must set securityContext.allowPrivilegeEscalation=false), unrestricted capabilities (container "app" must set securityContext.capabilities.drop=["ALL"]),
            runAsNonRoot != true (pod or container "app" must set securityContext.runAsNonRoot=true), seccompProfile (pod or container "app" must
            set securityContext.seccompProfile.type to "RuntimeDefault" or "Localhost")'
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
      name: hello-6b4c559f99.18ea110b9fe1c67d
      namespace: apply-a
    involvedObject:
      kind: ReplicaSet
      name: hello-6b4c559f99
      uid: 6835c2df-b444-47e3-8ba0-b9893c7642ee
    reason: FailedCreate
    message: 'Error creating: pods "hello-6b4c559f99-lnp29" is forbidden: violates PodSecurity "restricted:latest": allowPrivilegeEscalation !=
      false (container "app" must set securityContext.allowPrivilegeEscalation=false), unrestricted capabilities (container "app" must set securityContext.capabilities.drop=["ALL"]),
      runAsNonRoot != true (pod or container "app" must set securityContext.runAsNonRoot=true), seccompProfile (pod or container "app" must set
      securityContext.seccompProfile.type to "RuntimeDefault" or "Localhost")'
    type: Warning
    count: 1
    firstTimestamp: '2026-11-21T13:02:23Z'
    lastTimestamp: '2026-11-21T13:02:23Z'
  - apiVersion: v1
    kind: Event
    metadata:
      name: hello-6b4c559f99.18ea110ba0a7f88f
      namespace: apply-a
    involvedObject:
      kind: ReplicaSet
      name: hello-6b4c559f99
      uid: 6835c2df-b444-47e3-8ba0-b9893c7642ee
    reason: FailedCreate
    message: 'Error creating: pods "hello-6b4c559f99-j4cq2" is forbidden: violates PodSecurity "restricted:latest": allowPrivilegeEscalation !=
      false (container "app" must set securityContext.allowPrivilegeEscalation=false), unrestricted capabilities (container "app" must set securityContext.capabilities.drop=["ALL"]),
      runAsNonRoot != true (pod or container "app" must set securityContext.runAsNonRoot=true), seccompProfile (pod or container "app" must set
      securityContext.seccompProfile.type to "RuntimeDefault" or "Localhost")'
    type: Warning
    count: 1
    firstTimestamp: '2026-11-21T13:02:23Z'
    lastTimestamp: '2026-11-21T13:02:23Z'
  - apiVersion: v1
    kind: Event
    metadata:
      name: hello-6b4c559f99.18ea110ba107c9a7
      namespace: apply-a
    involvedObject:
      kind: ReplicaSet
      name: hello-6b4c559f99
      uid: 6835c2df-b444-47e3-8ba0-b9893c7642ee
    reason: FailedCreate
    message: 'Error creating: pods "hello-6b4c559f99-n2wlz" is forbidden: violates PodSecurity "restricted:latest": allowPrivilegeEscalation !=
      false (container "app" must set securityContext.allowPrivilegeEscalation=false), unrestricted capabilities (container "app" must set securityContext.capabilities.drop=["ALL"]),
      runAsNonRoot != true (pod or container "app" must set securityContext.runAsNonRoot=true), seccompProfile (pod or container "app" must set
      securityContext.seccompProfile.type to "RuntimeDefault" or "Localhost")'
    type: Warning
    count: 1
    firstTimestamp: '2026-11-21T13:02:23Z'
    lastTimestamp: '2026-11-21T13:02:23Z'
  - apiVersion: v1
    kind: Event
    metadata:
      name: hello-6b4c559f99.18ea110ba9ec4537
      namespace: apply-a
    involvedObject:
      kind: ReplicaSet
      name: hello-6b4c559f99
      uid: 6835c2df-b444-47e3-8ba0-b9893c7642ee
    reason: FailedCreate
    message: 'Error creating: pods "hello-6b4c559f99-28tx2" is forbidden: violates PodSecurity "restricted:latest": allowPrivilegeEscalation !=
      false (container "app" must set securityContext.allowPrivilegeEscalation=false), unrestricted capabilities (container "app" must set securityContext.capabilities.drop=["ALL"]),
      runAsNonRoot != true (pod or container "app" must set securityContext.runAsNonRoot=true), seccompProfile (pod or container "app" must set
      securityContext.seccompProfile.type to "RuntimeDefault" or "Localhost")'
    type: Warning
    count: 1
    firstTimestamp: '2026-11-21T13:02:23Z'
    lastTimestamp: '2026-11-21T13:02:23Z'
  - apiVersion: v1
    kind: Event
    metadata:
      name: hello-6b4c559f99.18ea110bae3e3f26
      namespace: apply-a
    involvedObject:
      kind: ReplicaSet
      name: hello-6b4c559f99
      uid: 6835c2df-b444-47e3-8ba0-b9893c7642ee
    reason: FailedCreate
    message: 'Error creating: pods "hello-6b4c559f99-gsgjz" is forbidden: violates PodSecurity "restricted:latest": allowPrivilegeEscalation !=
      false (container "app" must set securityContext.allowPrivilegeEscalation=false), unrestricted capabilities (container "app" must set securityContext.capabilities.drop=["ALL"]),
      runAsNonRoot != true (pod or container "app" must set securityContext.runAsNonRoot=true), seccompProfile (pod or container "app" must set
      securityContext.seccompProfile.type to "RuntimeDefault" or "Localhost")'
    type: Warning
    count: 1
    firstTimestamp: '2026-11-21T13:02:23Z'
    lastTimestamp: '2026-11-21T13:02:23Z'
  - apiVersion: v1
    kind: Event
    metadata:
      name: hello-6b4c559f99.18ea110bb4322444
      namespace: apply-a
    involvedObject:
      kind: ReplicaSet
      name: hello-6b4c559f99
      uid: 6835c2df-b444-47e3-8ba0-b9893c7642ee
    reason: FailedCreate
    message: 'Error creating: pods "hello-6b4c559f99-dhnp8" is forbidden: violates PodSecurity "restricted:latest": allowPrivilegeEscalation !=
      false (container "app" must set securityContext.allowPrivilegeEscalation=false), unrestricted capabilities (container "app" must set securityContext.capabilities.drop=["ALL"]),
      runAsNonRoot != true (pod or container "app" must set securityContext.runAsNonRoot=true), seccompProfile (pod or container "app" must set
      securityContext.seccompProfile.type to "RuntimeDefault" or "Localhost")'
    type: Warning
    count: 1
    firstTimestamp: '2026-11-21T13:02:23Z'
    lastTimestamp: '2026-11-21T13:02:23Z'
  - apiVersion: v1
    kind: Event
    metadata:
      name: hello-6b4c559f99.18ea110bbe18ad03
      namespace: apply-a
    involvedObject:
      kind: ReplicaSet
      name: hello-6b4c559f99
      uid: 6835c2df-b444-47e3-8ba0-b9893c7642ee
    reason: FailedCreate
    message: 'Error creating: pods "hello-6b4c559f99-lqgbm" is forbidden: violates PodSecurity "restricted:latest": allowPrivilegeEscalation !=
      false (container "app" must set securityContext.allowPrivilegeEscalation=false), unrestricted capabilities (container "app" must set securityContext.capabilities.drop=["ALL"]),
      runAsNonRoot != true (pod or container "app" must set securityContext.runAsNonRoot=true), seccompProfile (pod or container "app" must set
      securityContext.seccompProfile.type to "RuntimeDefault" or "Localhost")'
    type: Warning
    count: 1
    firstTimestamp: '2026-11-21T13:02:23Z'
    lastTimestamp: '2026-11-21T13:02:23Z'
  - apiVersion: v1
    kind: Event
    metadata:
      name: hello-6b4c559f99.18ea110bd17e1a21
      namespace: apply-a
    involvedObject:
      kind: ReplicaSet
      name: hello-6b4c559f99
      uid: 6835c2df-b444-47e3-8ba0-b9893c7642ee
    reason: FailedCreate
    message: 'Error creating: pods "hello-6b4c559f99-vfp9c" is forbidden: violates PodSecurity "restricted:latest": allowPrivilegeEscalation !=
      false (container "app" must set securityContext.allowPrivilegeEscalation=false), unrestricted capabilities (container "app" must set securityContext.capabilities.drop=["ALL"]),
      runAsNonRoot != true (pod or container "app" must set securityContext.runAsNonRoot=true), seccompProfile (pod or container "app" must set
      securityContext.seccompProfile.type to "RuntimeDefault" or "Localhost")'
    type: Warning
    count: 1
    firstTimestamp: '2026-11-21T13:02:23Z'
    lastTimestamp: '2026-11-21T13:02:23Z'

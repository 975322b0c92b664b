---
# yamllint disable rule:line-length
# Seen on a cluster (Kubernetes 1.35, containerd 1.6), cut to what decides.
expect:
  object: Pod apply-a/hello-7474ccf958-rfkvd
  reason: ImageRegistryUnreachable
  message: 'image registry.invalid/x:1 cannot be pulled: the node cannot reach the registry'
  container: app
objects:
  - apiVersion: apps/v1
    kind: Deployment
    metadata:
      name: hello
      namespace: apply-a
      uid: 609bdf4e-0b6f-432b-baaf-5d7b9eef4515
      generation: 42
      creationTimestamp: '2026-11-21T12:50:46Z'
      annotations:
        deployment.kubernetes.io/revision: '42'
    spec:
      replicas: 1
    status:
      observedGeneration: 42
      replicas: 2
      updatedReplicas: 1
      readyReplicas: 1
      availableReplicas: 1
      unavailableReplicas: 1
      terminatingReplicas: 0
      conditions:
        - type: Available
          status: 'True'
          lastUpdateTime: '2026-11-21T13:00:54Z'
          lastTransitionTime: '2026-11-21T13:00:54Z'
          reason: MinimumReplicasAvailable
          message: Deployment has minimum availability.
        - type: Progressing
          status: 'True'
          lastUpdateTime: '2026-11-21T13:00:55Z'
          lastTransitionTime: '2026-11-21T12:50:46Z'
          reason: ReplicaSetUpdated
          message: ReplicaSet "hello-7474ccf958" is progressing.
pods:
  - apiVersion: v1
    kind: Pod
    metadata:
      name: hello-7474ccf958-rfkvd
      namespace: apply-a
      uid: 27ad1c33-7ffb-4763-8f2d-eb1a6d55eea2
      generation: 1
      creationTimestamp: '2026-11-21T13:00:55Z'
      labels:
        app: hello
        pod-template-hash: 7474ccf958
        topology.kubernetes.io/zone: local-a
      ownerReferences:
        - kind: ReplicaSet
          name: hello-7474ccf958
          uid: 89add892-f3e2-4073-86f4-c8ff1935caca
    spec:
      containers:
        - name: app
          image: registry.invalid/x:1
          command:
            - httpd
            - -f
            - -p
            - '8080'
            - -h
            - /www
          ports:
            - name: http
              containerPort: 8080
              protocol: TCP
          resources:
            limits:
              memory: 32Mi
            requests:
              cpu: 10m
              memory: 16Mi
          readinessProbe:
            httpGet:
              path: /index.html
              port: http
              scheme: HTTP
            timeoutSeconds: 1
            periodSeconds: 1
            successThreshold: 1
            failureThreshold: 3
          imagePullPolicy: IfNotPresent
      restartPolicy: Always
      terminationGracePeriodSeconds: 1
      serviceAccountName: default
      securityContext: {}
    status:
      observedGeneration: 1
      phase: Pending
      conditions:
        - type: PodReadyToStartContainers
          status: 'True'
        - type: Initialized
          status: 'True'
        - type: Ready
          status: 'False'
          reason: ContainersNotReady
          message: 'containers with unready status: [app]'
        - type: ContainersReady
          status: 'False'
          reason: ContainersNotReady
          message: 'containers with unready status: [app]'
        - type: PodScheduled
          status: 'True'
      containerStatuses:
        - name: app
          state:
            waiting:
              reason: ErrImagePull
              message: 'failed to pull and unpack image "registry.invalid/x:1": failed to resolve reference "registry.invalid/x:1": failed to
                do request: Head "https://registry.invalid/v2/x/manifests/1": dial tcp: lookup registry.invalid on 10.89.0.1:53: no such host'
          lastState: {}
          ready: false
          restartCount: 0
          image: registry.invalid/x:1
          imageID: ''
          started: false
replica_sets:
  - apiVersion: apps/v1
    kind: ReplicaSet
    metadata:
      name: hello-7474ccf958
      namespace: apply-a
      uid: 89add892-f3e2-4073-86f4-c8ff1935caca
      generation: 1
      creationTimestamp: '2026-11-21T13:00:55Z'
      annotations:
        deployment.kubernetes.io/desired-replicas: '1'
        deployment.kubernetes.io/max-replicas: '2'
        deployment.kubernetes.io/revision: '42'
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
      replicas: 1
      fullyLabeledReplicas: 1
      terminatingReplicas: 0
      observedGeneration: 1
  - apiVersion: apps/v1
    kind: ReplicaSet
    metadata:
      name: hello-56c899b7d7
      namespace: apply-a
      uid: f018cbcf-6248-49fb-8f41-1b03002332b8
      generation: 4
      creationTimestamp: '2026-11-21T12:54:26Z'
      annotations:
        deployment.kubernetes.io/desired-replicas: '2'
        deployment.kubernetes.io/max-replicas: '3'
        deployment.kubernetes.io/revision: '34'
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
      name: hello-56c899b7d7.18ea109cc48bc0a2
      namespace: apply-a
    involvedObject:
      kind: ReplicaSet
      name: hello-56c899b7d7
      uid: f018cbcf-6248-49fb-8f41-1b03002332b8
    reason: SuccessfulCreate
    message: 'Created pod: hello-56c899b7d7-xzhrz'
    type: Normal
    count: 1
    firstTimestamp: '2026-11-21T12:54:26Z'
    lastTimestamp: '2026-11-21T12:54:26Z'
  - apiVersion: v1
    kind: Event
    metadata:
      name: hello-56c899b7d7.18ea109ec34dc701
      namespace: apply-a
    involvedObject:
      kind: ReplicaSet
      name: hello-56c899b7d7
      uid: f018cbcf-6248-49fb-8f41-1b03002332b8
    reason: SuccessfulCreate
    message: 'Created pod: hello-56c899b7d7-xzsrt'
    type: Normal
    count: 1
    firstTimestamp: '2026-11-21T12:54:35Z'
    lastTimestamp: '2026-11-21T12:54:35Z'
  - apiVersion: v1
    kind: Event
    metadata:
      name: hello-56c899b7d7.18ea109ec96814f6
      namespace: apply-a
    involvedObject:
      kind: ReplicaSet
      name: hello-56c899b7d7
      uid: f018cbcf-6248-49fb-8f41-1b03002332b8
    reason: SuccessfulDelete
    message: 'Deleted pod: hello-56c899b7d7-xzsrt'
    type: Normal
    count: 1
    firstTimestamp: '2026-11-21T12:54:35Z'
    lastTimestamp: '2026-11-21T12:54:35Z'
  - apiVersion: v1
    kind: Event
    metadata:
      name: hello-56c899b7d7.18ea109f32a8aa53
      namespace: apply-a
    involvedObject:
      kind: ReplicaSet
      name: hello-56c899b7d7
      uid: f018cbcf-6248-49fb-8f41-1b03002332b8
    reason: SuccessfulDelete
    message: 'Deleted pod: hello-56c899b7d7-xzhrz'
    type: Normal
    count: 1
    firstTimestamp: '2026-11-21T12:54:37Z'
    lastTimestamp: '2026-11-21T12:54:37Z'
  - apiVersion: v1
    kind: Event
    metadata:
      name: hello-7474ccf958-rfkvd.18ea10f73c098276
      namespace: apply-a
    involvedObject:
      kind: Pod
      name: hello-7474ccf958-rfkvd
      uid: 27ad1c33-7ffb-4763-8f2d-eb1a6d55eea2
    reason: Scheduled
    message: Successfully assigned apply-a/hello-7474ccf958-rfkvd to slipway-local-worker
    type: Normal
    count: 1
    firstTimestamp: '2026-11-21T13:00:55Z'
    lastTimestamp: '2026-11-21T13:00:55Z'
  - apiVersion: v1
    kind: Event
    metadata:
      name: hello-7474ccf958-rfkvd.18ea10f75c306a6d
      namespace: apply-a
    involvedObject:
      kind: Pod
      name: hello-7474ccf958-rfkvd
      uid: 27ad1c33-7ffb-4763-8f2d-eb1a6d55eea2
      fieldPath: spec.containers{app}
    reason: Pulling
    message: Pulling image "registry.invalid/x:1"
    type: Normal
    count: 1
    firstTimestamp: '2026-11-21T13:00:56Z'
    lastTimestamp: '2026-11-21T13:00:56Z'
  - apiVersion: v1
    kind: Event
    metadata:
      name: hello-7474ccf958-rfkvd.18ea10f75fc1cb59
      namespace: apply-a
    involvedObject:
      kind: Pod
      name: hello-7474ccf958-rfkvd
      uid: 27ad1c33-7ffb-4763-8f2d-eb1a6d55eea2
      fieldPath: spec.containers{app}
    reason: Failed
    message: 'Failed to pull image "registry.invalid/x:1": failed to pull and unpack image "registry.invalid/x:1": failed to resolve reference
      "registry.invalid/x:1": failed to do request: Head "https://registry.invalid/v2/x/manifests/1": dial tcp: lookup registry.invalid on 10.89.0.1:53:
      no such host'
    type: Warning
    count: 1
    firstTimestamp: '2026-11-21T13:00:56Z'
    lastTimestamp: '2026-11-21T13:00:56Z'
  - apiVersion: v1
    kind: Event
    metadata:
      name: hello-7474ccf958-rfkvd.18ea10f75fc38725
      namespace: apply-a
    involvedObject:
      kind: Pod
      name: hello-7474ccf958-rfkvd
      uid: 27ad1c33-7ffb-4763-8f2d-eb1a6d55eea2
      fieldPath: spec.containers{app}
    reason: Failed
    message: 'Error: ErrImagePull'
    type: Warning
    count: 1
    firstTimestamp: '2026-11-21T13:00:56Z'
    lastTimestamp: '2026-11-21T13:00:56Z'
  - apiVersion: v1
    kind: Event
    metadata:
      name: hello-7474ccf958-rfkvd.18ea10f7657c5570
      namespace: apply-a
    involvedObject:
      kind: Pod
      name: hello-7474ccf958-rfkvd
      uid: 27ad1c33-7ffb-4763-8f2d-eb1a6d55eea2
      fieldPath: spec.containers{app}
    reason: BackOff
    message: Back-off pulling image "registry.invalid/x:1"
    type: Normal
    count: 1
    firstTimestamp: '2026-11-21T13:00:56Z'
    lastTimestamp: '2026-11-21T13:00:56Z'
  - apiVersion: v1
    kind: Event
    metadata:
      name: hello-7474ccf958-rfkvd.18ea10f765804191
      namespace: apply-a
    involvedObject:
      kind: Pod
      name: hello-7474ccf958-rfkvd
      uid: 27ad1c33-7ffb-4763-8f2d-eb1a6d55eea2
      fieldPath: spec.containers{app}
    reason: Failed
    message: 'Error: ImagePullBackOff'
    type: Warning
    count: 1
    firstTimestamp: '2026-11-21T13:00:56Z'
    lastTimestamp: '2026-11-21T13:00:56Z'
  - apiVersion: v1
    kind: Event
    metadata:
      name: hello-7474ccf958.18ea10f73ac836c4
      namespace: apply-a
    involvedObject:
      kind: ReplicaSet
      name: hello-7474ccf958
      uid: 89add892-f3e2-4073-86f4-c8ff1935caca
    reason: SuccessfulCreate
    message: 'Created pod: hello-7474ccf958-rfkvd'
    type: Normal
    count: 1
    firstTimestamp: '2026-11-21T13:00:55Z'
    lastTimestamp: '2026-11-21T13:00:55Z'

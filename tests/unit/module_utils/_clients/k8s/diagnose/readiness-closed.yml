---
# yamllint disable rule:line-length
# Seen on a cluster (Kubernetes 1.35, containerd 1.6), cut to what decides.
expect:
  object: Pod apply-a/hello-685754d46d-rg224
  reason: ReadinessProbeFailing
  message: 'runs, but its readiness probe fails: Get "http://10.244.1.62:1234/nosuch": dial tcp 10.244.1.62:1234: connect: connection refused'
  container: app
objects:
  - apiVersion: apps/v1
    kind: Deployment
    metadata:
      name: hello
      namespace: apply-a
      uid: 609bdf4e-0b6f-432b-baaf-5d7b9eef4515
      generation: 68
      creationTimestamp: '2026-11-21T12:50:46Z'
      annotations:
        deployment.kubernetes.io/revision: '68'
    spec:
      replicas: 1
    status:
      observedGeneration: 68
      replicas: 2
      updatedReplicas: 1
      readyReplicas: 1
      availableReplicas: 1
      unavailableReplicas: 1
      terminatingReplicas: 0
      conditions:
        - type: Available
          status: 'True'
          lastUpdateTime: '2026-11-21T13:03:35Z'
          lastTransitionTime: '2026-11-21T13:03:35Z'
          reason: MinimumReplicasAvailable
          message: Deployment has minimum availability.
        - type: Progressing
          status: 'True'
          lastUpdateTime: '2026-11-21T13:03:36Z'
          lastTransitionTime: '2026-11-21T12:50:46Z'
          reason: ReplicaSetUpdated
          message: ReplicaSet "hello-685754d46d" is progressing.
pods:
  - apiVersion: v1
    kind: Pod
    metadata:
      name: hello-685754d46d-rg224
      namespace: apply-a
      uid: 77b5faea-d11f-4a54-9a99-088fc8fcab86
      generation: 1
      creationTimestamp: '2026-11-21T13:03:36Z'
      labels:
        app: hello
        pod-template-hash: 685754d46d
        topology.kubernetes.io/zone: local-a
      ownerReferences:
        - kind: ReplicaSet
          name: hello-685754d46d
          uid: 04dceea0-c182-4be6-aea9-72f121d7bdfd
    spec:
      containers:
        - name: app
          image: localhost/apply-test:1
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
              path: /nosuch
              port: 1234
              scheme: HTTP
            timeoutSeconds: 1
            periodSeconds: 1
            successThreshold: 1
            failureThreshold: 3
          startupProbe:
            exec:
              command:
                - 'true'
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
      phase: Running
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
            running:
              startedAt: '2026-11-21T13:03:37Z'
          lastState: {}
          ready: false
          restartCount: 0
          image: localhost/apply-test:1
          imageID: sha256:a2cd149a0f365c9f21c02af4ce090ba59367b220ee6370f74d69d296cf468604
          containerID: containerd://48bfeee4d3f2852c7a82f105fc65f72ef90d0996b2859d4cd739deca360a4d58
          started: true
replica_sets:
  - apiVersion: apps/v1
    kind: ReplicaSet
    metadata:
      name: hello-685754d46d
      namespace: apply-a
      uid: 04dceea0-c182-4be6-aea9-72f121d7bdfd
      generation: 1
      creationTimestamp: '2026-11-21T13:03:36Z'
      annotations:
        deployment.kubernetes.io/desired-replicas: '1'
        deployment.kubernetes.io/max-replicas: '2'
        deployment.kubernetes.io/revision: '68'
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
      name: hello-5f444954db
      namespace: apply-a
      uid: eda0a07e-c6bb-4637-840a-1db721fc1bce
      generation: 44
      creationTimestamp: '2026-11-21T12:52:56Z'
      annotations:
        deployment.kubernetes.io/desired-replicas: '1'
        deployment.kubernetes.io/max-replicas: '2'
        deployment.kubernetes.io/revision: '67'
        deployment.kubernetes.io/revision-history: 27,29,31,33,35,37,39,41,43,45,47,49,51,53,55,57,59,61,63,65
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
      readyReplicas: 1
      availableReplicas: 1
      terminatingReplicas: 0
      observedGeneration: 44
events:
  - apiVersion: v1
    kind: Event
    metadata:
      name: hello-5f444954db.18ea1087b0c79244
      namespace: apply-a
    involvedObject:
      kind: ReplicaSet
      name: hello-5f444954db
      uid: eda0a07e-c6bb-4637-840a-1db721fc1bce
    reason: SuccessfulCreate
    message: 'Created pod: hello-5f444954db-srrhj'
    type: Normal
    count: 1
    firstTimestamp: '2026-11-21T12:52:56Z'
    lastTimestamp: '2026-11-21T12:52:56Z'
  - apiVersion: v1
    kind: Event
    metadata:
      name: hello-5f444954db.18ea108831b2a7e2
      namespace: apply-a
    involvedObject:
      kind: ReplicaSet
      name: hello-5f444954db
      uid: eda0a07e-c6bb-4637-840a-1db721fc1bce
    reason: SuccessfulCreate
    message: 'Created pod: hello-5f444954db-kgfwl'
    type: Normal
    count: 1
    firstTimestamp: '2026-11-21T12:52:58Z'
    lastTimestamp: '2026-11-21T12:52:58Z'
  - apiVersion: v1
    kind: Event
    metadata:
      name: hello-5f444954db.18ea108ecf3415a9
      namespace: apply-a
    involvedObject:
      kind: ReplicaSet
      name: hello-5f444954db
      uid: eda0a07e-c6bb-4637-840a-1db721fc1bce
    reason: SuccessfulDelete
    message: 'Deleted pod: hello-5f444954db-srrhj'
    type: Normal
    count: 1
    firstTimestamp: '2026-11-21T12:53:27Z'
    lastTimestamp: '2026-11-21T12:53:27Z'
  - apiVersion: v1
    kind: Event
    metadata:
      name: hello-5f444954db.18ea10912da807c2
      namespace: apply-a
    involvedObject:
      kind: ReplicaSet
      name: hello-5f444954db
      uid: eda0a07e-c6bb-4637-840a-1db721fc1bce
    reason: SuccessfulCreate
    message: 'Created pod: hello-5f444954db-25p64'
    type: Normal
    count: 1
    firstTimestamp: '2026-11-21T12:53:37Z'
    lastTimestamp: '2026-11-21T12:53:37Z'
  - apiVersion: v1
    kind: Event
    metadata:
      name: hello-5f444954db.18ea1091d98e6316
      namespace: apply-a
    involvedObject:
      kind: ReplicaSet
      name: hello-5f444954db
      uid: eda0a07e-c6bb-4637-840a-1db721fc1bce
    reason: SuccessfulDelete
    message: 'Deleted pod: hello-5f444954db-25p64'
    type: Normal
    count: 1
    firstTimestamp: '2026-11-21T12:53:40Z'
    lastTimestamp: '2026-11-21T12:53:40Z'
  - apiVersion: v1
    kind: Event
    metadata:
      name: hello-5f444954db.18ea10952fa5e52c
      namespace: apply-a
    involvedObject:
      kind: ReplicaSet
      name: hello-5f444954db
      uid: eda0a07e-c6bb-4637-840a-1db721fc1bce
    reason: SuccessfulCreate
    message: 'Created pod: hello-5f444954db-pr8pj'
    type: Normal
    count: 1
    firstTimestamp: '2026-11-21T12:53:54Z'
    lastTimestamp: '2026-11-21T12:53:54Z'
  - apiVersion: v1
    kind: Event
    metadata:
      name: hello-5f444954db.18ea10968d5e5bdb
      namespace: apply-a
    involvedObject:
      kind: ReplicaSet
      name: hello-5f444954db
      uid: eda0a07e-c6bb-4637-840a-1db721fc1bce
    reason: SuccessfulDelete
    message: 'Deleted pod: hello-5f444954db-pr8pj'
    type: Normal
    count: 1
    firstTimestamp: '2026-11-21T12:54:00Z'
    lastTimestamp: '2026-11-21T12:54:00Z'
  - apiVersion: v1
    kind: Event
    metadata:
      name: hello-5f444954db.18ea109b1da70f0e
      namespace: apply-a
    involvedObject:
      kind: ReplicaSet
      name: hello-5f444954db
      uid: eda0a07e-c6bb-4637-840a-1db721fc1bce
    reason: SuccessfulCreate
    message: 'Created pod: hello-5f444954db-w87s8'
    type: Normal
    count: 1
    firstTimestamp: '2026-11-21T12:54:19Z'
    lastTimestamp: '2026-11-21T12:54:19Z'
  - apiVersion: v1
    kind: Event
    metadata:
      name: hello-5f444954db.18ea109cc1ee8c9c
      namespace: apply-a
    involvedObject:
      kind: ReplicaSet
      name: hello-5f444954db
      uid: eda0a07e-c6bb-4637-840a-1db721fc1bce
    reason: SuccessfulDelete
    message: 'Deleted pod: hello-5f444954db-w87s8'
    type: Normal
    count: 1
    firstTimestamp: '2026-11-21T12:54:26Z'
    lastTimestamp: '2026-11-21T12:54:26Z'
  - apiVersion: v1
    kind: Event
    metadata:
      name: hello-5f444954db.18ea109ec95584f5
      namespace: apply-a
    involvedObject:
      kind: ReplicaSet
      name: hello-5f444954db
      uid: eda0a07e-c6bb-4637-840a-1db721fc1bce
    reason: SuccessfulCreate
    message: 'Created pod: hello-5f444954db-vq447'
    type: Normal
    count: 1
    firstTimestamp: '2026-11-21T12:54:35Z'
    lastTimestamp: '2026-11-21T12:54:35Z'
  - apiVersion: v1
    kind: Event
    metadata:
      name: hello-5f444954db.18ea109f7a6a85be
      namespace: apply-a
    involvedObject:
      kind: ReplicaSet
      name: hello-5f444954db
      uid: eda0a07e-c6bb-4637-840a-1db721fc1bce
    reason: SuccessfulDelete
    message: 'Deleted pod: hello-5f444954db-vq447'
    type: Normal
    count: 1
    firstTimestamp: '2026-11-21T12:54:38Z'
    lastTimestamp: '2026-11-21T12:54:38Z'
  - apiVersion: v1
    kind: Event
    metadata:
      name: hello-5f444954db.18ea10a2d2da1502
      namespace: apply-a
    involvedObject:
      kind: ReplicaSet
      name: hello-5f444954db
      uid: eda0a07e-c6bb-4637-840a-1db721fc1bce
    reason: SuccessfulCreate
    message: 'Created pod: hello-5f444954db-ccl6s'
    type: Normal
    count: 1
    firstTimestamp: '2026-11-21T12:54:52Z'
    lastTimestamp: '2026-11-21T12:54:52Z'
  - apiVersion: v1
    kind: Event
    metadata:
      name: hello-5f444954db.18ea10f470b3f32c
      namespace: apply-a
    involvedObject:
      kind: ReplicaSet
      name: hello-5f444954db
      uid: eda0a07e-c6bb-4637-840a-1db721fc1bce
    reason: SuccessfulDelete
    message: 'Deleted pod: hello-5f444954db-kgfwl'
    type: Normal
    count: 1
    firstTimestamp: '2026-11-21T13:00:43Z'
    lastTimestamp: '2026-11-21T13:00:43Z'
  - apiVersion: v1
    kind: Event
    metadata:
      name: hello-5f444954db.18ea10f52672d32c
      namespace: apply-a
    involvedObject:
      kind: ReplicaSet
      name: hello-5f444954db
      uid: eda0a07e-c6bb-4637-840a-1db721fc1bce
    reason: SuccessfulCreate
    message: 'Created pod: hello-5f444954db-2m7d4'
    type: Normal
    count: 1
    firstTimestamp: '2026-11-21T13:00:46Z'
    lastTimestamp: '2026-11-21T13:00:46Z'
  - apiVersion: v1
    kind: Event
    metadata:
      name: hello-5f444954db.18ea10f5dd465a6a
      namespace: apply-a
    involvedObject:
      kind: ReplicaSet
      name: hello-5f444954db
      uid: eda0a07e-c6bb-4637-840a-1db721fc1bce
    reason: SuccessfulDelete
    message: 'Deleted pod: hello-5f444954db-2m7d4'
    type: Normal
    count: 1
    firstTimestamp: '2026-11-21T13:00:49Z'
    lastTimestamp: '2026-11-21T13:00:49Z'
  - apiVersion: v1
    kind: Event
    metadata:
      name: hello-5f444954db.18ea10f6d4c5abc4
      namespace: apply-a
    involvedObject:
      kind: ReplicaSet
      name: hello-5f444954db
      uid: eda0a07e-c6bb-4637-840a-1db721fc1bce
    reason: SuccessfulCreate
    message: 'Created pod: hello-5f444954db-ddkwk'
    type: Normal
    count: 1
    firstTimestamp: '2026-11-21T13:00:53Z'
    lastTimestamp: '2026-11-21T13:00:53Z'
  - apiVersion: v1
    kind: Event
    metadata:
      name: hello-5f444954db.18ea10f737eeb998
      namespace: apply-a
    involvedObject:
      kind: ReplicaSet
      name: hello-5f444954db
      uid: eda0a07e-c6bb-4637-840a-1db721fc1bce
    reason: SuccessfulDelete
    message: 'Deleted pod: hello-5f444954db-ddkwk'
    type: Normal
    count: 1
    firstTimestamp: '2026-11-21T13:00:55Z'
    lastTimestamp: '2026-11-21T13:00:55Z'
  - apiVersion: v1
    kind: Event
    metadata:
      name: hello-5f444954db.18ea10f970938983
      namespace: apply-a
    involvedObject:
      kind: ReplicaSet
      name: hello-5f444954db
      uid: eda0a07e-c6bb-4637-840a-1db721fc1bce
    reason: SuccessfulCreate
    message: '(combined from similar events): Created pod: hello-5f444954db-2fz6c'
    type: Normal
    count: 5
    firstTimestamp: '2026-11-21T13:01:04Z'
    lastTimestamp: '2026-11-21T13:01:46Z'
  - apiVersion: v1
    kind: Event
    metadata:
      name: hello-5f444954db.18ea10fa3351849b
      namespace: apply-a
    involvedObject:
      kind: ReplicaSet
      name: hello-5f444954db
      uid: eda0a07e-c6bb-4637-840a-1db721fc1bce
    reason: SuccessfulDelete
    message: 'Deleted pod: hello-5f444954db-2pqjd'
    type: Normal
    count: 1
    firstTimestamp: '2026-11-21T13:01:08Z'
    lastTimestamp: '2026-11-21T13:01:08Z'
  - apiVersion: v1
    kind: Event
    metadata:
      name: hello-5f444954db.18ea10fccf6ff9f0
      namespace: apply-a
    involvedObject:
      kind: ReplicaSet
      name: hello-5f444954db
      uid: eda0a07e-c6bb-4637-840a-1db721fc1bce
    reason: SuccessfulDelete
    message: '(combined from similar events): Deleted pod: hello-5f444954db-9x4rv'
    type: Normal
    count: 10
    firstTimestamp: '2026-11-21T13:01:19Z'
    lastTimestamp: '2026-11-21T13:03:05Z'
  - apiVersion: v1
    kind: Event
    metadata:
      name: hello-685754d46d-rg224.18ea111cbaa093fa
      namespace: apply-a
    involvedObject:
      kind: Pod
      name: hello-685754d46d-rg224
      uid: 77b5faea-d11f-4a54-9a99-088fc8fcab86
    reason: Scheduled
    message: Successfully assigned apply-a/hello-685754d46d-rg224 to slipway-local-worker
    type: Normal
    count: 1
    firstTimestamp: '2026-11-21T13:03:36Z'
    lastTimestamp: '2026-11-21T13:03:36Z'
  - apiVersion: v1
    kind: Event
    metadata:
      name: hello-685754d46d-rg224.18ea111cdb63ff9a
      namespace: apply-a
    involvedObject:
      kind: Pod
      name: hello-685754d46d-rg224
      uid: 77b5faea-d11f-4a54-9a99-088fc8fcab86
      fieldPath: spec.containers{app}
    reason: Pulled
    message: Container image "localhost/apply-test:1" already present on machine and can be accessed by the pod
    type: Normal
    count: 1
    firstTimestamp: '2026-11-21T13:03:37Z'
    lastTimestamp: '2026-11-21T13:03:37Z'
  - apiVersion: v1
    kind: Event
    metadata:
      name: hello-685754d46d-rg224.18ea111cdc4dc73b
      namespace: apply-a
    involvedObject:
      kind: Pod
      name: hello-685754d46d-rg224
      uid: 77b5faea-d11f-4a54-9a99-088fc8fcab86
      fieldPath: spec.containers{app}
    reason: Created
    message: Container created
    type: Normal
    count: 1
    firstTimestamp: '2026-11-21T13:03:37Z'
    lastTimestamp: '2026-11-21T13:03:37Z'
  - apiVersion: v1
    kind: Event
    metadata:
      name: hello-685754d46d-rg224.18ea111cec05330f
      namespace: apply-a
    involvedObject:
      kind: Pod
      name: hello-685754d46d-rg224
      uid: 77b5faea-d11f-4a54-9a99-088fc8fcab86
      fieldPath: spec.containers{app}
    reason: Started
    message: Container started
    type: Normal
    count: 1
    firstTimestamp: '2026-11-21T13:03:37Z'
    lastTimestamp: '2026-11-21T13:03:37Z'
  - apiVersion: v1
    kind: Event
    metadata:
      name: hello-685754d46d-rg224.18ea111d3fabe278
      namespace: apply-a
    involvedObject:
      kind: Pod
      name: hello-685754d46d-rg224
      uid: 77b5faea-d11f-4a54-9a99-088fc8fcab86
      fieldPath: spec.containers{app}
    reason: Unhealthy
    message: 'Readiness probe failed: Get "http://10.244.1.62:1234/nosuch": dial tcp 10.244.1.62:1234: connect: connection refused'
    type: Warning
    count: 12
    firstTimestamp: '2026-11-21T13:03:38Z'
    lastTimestamp: '2026-11-21T13:03:48Z'
  - apiVersion: v1
    kind: Event
    metadata:
      name: hello-685754d46d.18ea111cb9bcfd47
      namespace: apply-a
    involvedObject:
      kind: ReplicaSet
      name: hello-685754d46d
      uid: 04dceea0-c182-4be6-aea9-72f121d7bdfd
    reason: SuccessfulCreate
    message: 'Created pod: hello-685754d46d-rg224'
    type: Normal
    count: 1
    firstTimestamp: '2026-11-21T13:03:36Z'
    lastTimestamp: '2026-11-21T13:03:36Z'

---
# yamllint disable rule:line-length
# Seen on a cluster (Kubernetes 1.35, containerd 1.6), cut to what decides.
expect:
  object: Pod apply-a/hello-56c899b7d7-bpwhf
  reason: StartupProbeFailed
  message: 'was restarted once because its startup probe failed: HTTP probe failed with statuscode: 404'
  container: app
objects:
  - apiVersion: apps/v1
    kind: Deployment
    metadata:
      name: hello
      namespace: apply-a
      uid: 609bdf4e-0b6f-432b-baaf-5d7b9eef4515
      generation: 70
      creationTimestamp: '2026-11-21T12:50:46Z'
      annotations:
        deployment.kubernetes.io/revision: '70'
    spec:
      replicas: 1
    status:
      observedGeneration: 70
      replicas: 2
      updatedReplicas: 1
      readyReplicas: 1
      availableReplicas: 1
      unavailableReplicas: 1
      terminatingReplicas: 0
      conditions:
        - type: Available
          status: 'True'
          lastUpdateTime: '2026-11-21T13:03:51Z'
          lastTransitionTime: '2026-11-21T13:03:51Z'
          reason: MinimumReplicasAvailable
          message: Deployment has minimum availability.
        - type: Progressing
          status: 'True'
          lastUpdateTime: '2026-11-21T13:03:51Z'
          lastTransitionTime: '2026-11-21T12:50:46Z'
          reason: ReplicaSetUpdated
          message: ReplicaSet "hello-56c899b7d7" is progressing.
pods:
  - apiVersion: v1
    kind: Pod
    metadata:
      name: hello-56c899b7d7-bpwhf
      namespace: apply-a
      uid: fbbcbee6-6990-4cb3-be78-558e69419bd0
      generation: 1
      creationTimestamp: '2026-11-21T13:03:51Z'
      labels:
        app: hello
        pod-template-hash: 56c899b7d7
        topology.kubernetes.io/zone: local-a
      ownerReferences:
        - kind: ReplicaSet
          name: hello-56c899b7d7
          uid: 57674b25-d0b8-4c35-b307-8ce309f0ac3f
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
              path: /index.html
              port: http
              scheme: HTTP
            timeoutSeconds: 1
            periodSeconds: 1
            successThreshold: 1
            failureThreshold: 3
          startupProbe:
            httpGet:
              path: /nosuch
              port: http
              scheme: HTTP
            timeoutSeconds: 1
            periodSeconds: 1
            successThreshold: 1
            failureThreshold: 5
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
              startedAt: '2026-11-21T13:03:59Z'
          lastState:
            terminated:
              exitCode: 137
              reason: Error
              startedAt: '2026-11-21T13:03:52Z'
              finishedAt: '2026-11-21T13:03:59Z'
              containerID: containerd://c52daf6f58f2e0269b8620d800e868fa827ca4a845c3c1967d6f1b148d839afc
          ready: false
          restartCount: 1
          image: localhost/apply-test:1
          imageID: sha256:a2cd149a0f365c9f21c02af4ce090ba59367b220ee6370f74d69d296cf468604
          containerID: containerd://85d28b193e4bbb7a3c2721407e0c8a06036f291977bf421e873faf7107c66493
          started: false
replica_sets:
  - apiVersion: apps/v1
    kind: ReplicaSet
    metadata:
      name: hello-56c899b7d7
      namespace: apply-a
      uid: 57674b25-d0b8-4c35-b307-8ce309f0ac3f
      generation: 1
      creationTimestamp: '2026-11-21T13:03:51Z'
      annotations:
        deployment.kubernetes.io/desired-replicas: '1'
        deployment.kubernetes.io/max-replicas: '2'
        deployment.kubernetes.io/revision: '70'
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
      generation: 46
      creationTimestamp: '2026-11-21T12:52:56Z'
      annotations:
        deployment.kubernetes.io/desired-replicas: '1'
        deployment.kubernetes.io/max-replicas: '2'
        deployment.kubernetes.io/revision: '69'
        deployment.kubernetes.io/revision-history: 27,29,31,33,35,37,39,41,43,45,47,49,51,53,55,57,59,61,63,65,67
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
      observedGeneration: 46
events:
  - apiVersion: v1
    kind: Event
    metadata:
      name: hello-56c899b7d7-bpwhf.18ea11204db01c8d
      namespace: apply-a
    involvedObject:
      kind: Pod
      name: hello-56c899b7d7-bpwhf
      uid: fbbcbee6-6990-4cb3-be78-558e69419bd0
    reason: Scheduled
    message: Successfully assigned apply-a/hello-56c899b7d7-bpwhf to slipway-local-worker
    type: Normal
    count: 1
    firstTimestamp: '2026-11-21T13:03:51Z'
    lastTimestamp: '2026-11-21T13:03:51Z'
  - apiVersion: v1
    kind: Event
    metadata:
      name: hello-56c899b7d7-bpwhf.18ea11206a999018
      namespace: apply-a
    involvedObject:
      kind: Pod
      name: hello-56c899b7d7-bpwhf
      uid: fbbcbee6-6990-4cb3-be78-558e69419bd0
      fieldPath: spec.containers{app}
    reason: Pulled
    message: Container image "localhost/apply-test:1" already present on machine and can be accessed by the pod
    type: Normal
    count: 2
    firstTimestamp: '2026-11-21T13:03:52Z'
    lastTimestamp: '2026-11-21T13:03:59Z'
  - apiVersion: v1
    kind: Event
    metadata:
      name: hello-56c899b7d7-bpwhf.18ea11206e1028e1
      namespace: apply-a
    involvedObject:
      kind: Pod
      name: hello-56c899b7d7-bpwhf
      uid: fbbcbee6-6990-4cb3-be78-558e69419bd0
      fieldPath: spec.containers{app}
    reason: Created
    message: Container created
    type: Normal
    count: 2
    firstTimestamp: '2026-11-21T13:03:52Z'
    lastTimestamp: '2026-11-21T13:03:59Z'
  - apiVersion: v1
    kind: Event
    metadata:
      name: hello-56c899b7d7-bpwhf.18ea112077d0d269
      namespace: apply-a
    involvedObject:
      kind: Pod
      name: hello-56c899b7d7-bpwhf
      uid: fbbcbee6-6990-4cb3-be78-558e69419bd0
      fieldPath: spec.containers{app}
    reason: Started
    message: Container started
    type: Normal
    count: 2
    firstTimestamp: '2026-11-21T13:03:52Z'
    lastTimestamp: '2026-11-21T13:03:59Z'
  - apiVersion: v1
    kind: Event
    metadata:
      name: hello-56c899b7d7-bpwhf.18ea11209c759a30
      namespace: apply-a
    involvedObject:
      kind: Pod
      name: hello-56c899b7d7-bpwhf
      uid: fbbcbee6-6990-4cb3-be78-558e69419bd0
      fieldPath: spec.containers{app}
    reason: Unhealthy
    message: 'Startup probe failed: HTTP probe failed with statuscode: 404'
    type: Warning
    count: 6
    firstTimestamp: '2026-11-21T13:03:53Z'
    lastTimestamp: '2026-11-21T13:04:00Z'
  - apiVersion: v1
    kind: Event
    metadata:
      name: hello-56c899b7d7-bpwhf.18ea11218adcc79a
      namespace: apply-a
    involvedObject:
      kind: Pod
      name: hello-56c899b7d7-bpwhf
      uid: fbbcbee6-6990-4cb3-be78-558e69419bd0
      fieldPath: spec.containers{app}
    reason: Killing
    message: Container app failed startup probe, will be restarted
    type: Normal
    count: 1
    firstTimestamp: '2026-11-21T13:03:57Z'
    lastTimestamp: '2026-11-21T13:03:57Z'
  - apiVersion: v1
    kind: Event
    metadata:
      name: hello-56c899b7d7.18ea11204c9cc3ba
      namespace: apply-a
    involvedObject:
      kind: ReplicaSet
      name: hello-56c899b7d7
      uid: 57674b25-d0b8-4c35-b307-8ce309f0ac3f
    reason: SuccessfulCreate
    message: 'Created pod: hello-56c899b7d7-bpwhf'
    type: Normal
    count: 1
    firstTimestamp: '2026-11-21T13:03:51Z'
    lastTimestamp: '2026-11-21T13:03:51Z'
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

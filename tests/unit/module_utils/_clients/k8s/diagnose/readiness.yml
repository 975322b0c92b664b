---
# yamllint disable rule:line-length
# Seen on a cluster (Kubernetes 1.35, containerd 1.6), cut to what decides.
expect:
  object: Pod apply-a/hello-7478c6c67f-ngvhl
  reason: ReadinessProbeFailing
  message: 'runs, but its readiness probe fails: HTTP probe failed with statuscode: 404'
  container: app
objects:
  - apiVersion: apps/v1
    kind: Deployment
    metadata:
      name: hello
      namespace: apply-a
      uid: 609bdf4e-0b6f-432b-baaf-5d7b9eef4515
      generation: 66
      creationTimestamp: '2026-11-21T12:50:46Z'
      annotations:
        deployment.kubernetes.io/revision: '66'
    spec:
      replicas: 1
    status:
      observedGeneration: 66
      replicas: 2
      updatedReplicas: 1
      readyReplicas: 1
      availableReplicas: 1
      unavailableReplicas: 1
      terminatingReplicas: 0
      conditions:
        - type: Available
          status: 'True'
          lastUpdateTime: '2026-11-21T13:03:16Z'
          lastTransitionTime: '2026-11-21T13:03:16Z'
          reason: MinimumReplicasAvailable
          message: Deployment has minimum availability.
        - type: Progressing
          status: 'True'
          lastUpdateTime: '2026-11-21T13:03:17Z'
          lastTransitionTime: '2026-11-21T12:50:46Z'
          reason: ReplicaSetUpdated
          message: ReplicaSet "hello-7478c6c67f" is progressing.
pods:
  - apiVersion: v1
    kind: Pod
    metadata:
      name: hello-7478c6c67f-ngvhl
      namespace: apply-a
      uid: 5c819de0-a958-4d3b-af59-b01788376dea
      generation: 1
      creationTimestamp: '2026-11-21T13:03:17Z'
      labels:
        app: hello
        pod-template-hash: 7478c6c67f
        topology.kubernetes.io/zone: local-a
      ownerReferences:
        - kind: ReplicaSet
          name: hello-7478c6c67f
          uid: 2fa3782a-5cd4-43b0-a635-3b40396429e2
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
              startedAt: '2026-11-21T13:03:18Z'
          lastState: {}
          ready: false
          restartCount: 0
          image: localhost/apply-test:1
          imageID: sha256:a2cd149a0f365c9f21c02af4ce090ba59367b220ee6370f74d69d296cf468604
          containerID: containerd://f92ac8c7e20863dcfc74b59018468eef849f9a57be906c56214c03bb2b0345f9
          started: true
replica_sets:
  - apiVersion: apps/v1
    kind: ReplicaSet
    metadata:
      name: hello-7478c6c67f
      namespace: apply-a
      uid: 2fa3782a-5cd4-43b0-a635-3b40396429e2
      generation: 1
      creationTimestamp: '2026-11-21T13:03:17Z'
      annotations:
        deployment.kubernetes.io/desired-replicas: '1'
        deployment.kubernetes.io/max-replicas: '2'
        deployment.kubernetes.io/revision: '66'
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
      generation: 42
      creationTimestamp: '2026-11-21T12:52:56Z'
      annotations:
        deployment.kubernetes.io/desired-replicas: '1'
        deployment.kubernetes.io/max-replicas: '2'
        deployment.kubernetes.io/revision: '65'
        deployment.kubernetes.io/revision-history: 27,29,31,33,35,37,39,41,43,45,47,49,51,53,55,57,59,61,63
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
      observedGeneration: 42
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
      name: hello-7478c6c67f-ngvhl.18ea11185f94b53b
      namespace: apply-a
    involvedObject:
      kind: Pod
      name: hello-7478c6c67f-ngvhl
      uid: 5c819de0-a958-4d3b-af59-b01788376dea
    reason: Scheduled
    message: Successfully assigned apply-a/hello-7478c6c67f-ngvhl to slipway-local-worker
    type: Normal
    count: 1
    firstTimestamp: '2026-11-21T13:03:17Z'
    lastTimestamp: '2026-11-21T13:03:17Z'
  - apiVersion: v1
    kind: Event
    metadata:
      name: hello-7478c6c67f-ngvhl.18ea11188796884b
      namespace: apply-a
    involvedObject:
      kind: Pod
      name: hello-7478c6c67f-ngvhl
      uid: 5c819de0-a958-4d3b-af59-b01788376dea
      fieldPath: spec.containers{app}
    reason: Pulled
    message: Container image "localhost/apply-test:1" already present on machine and can be accessed by the pod
    type: Normal
    count: 1
    firstTimestamp: '2026-11-21T13:03:18Z'
    lastTimestamp: '2026-11-21T13:03:18Z'
  - apiVersion: v1
    kind: Event
    metadata:
      name: hello-7478c6c67f-ngvhl.18ea11188af8879f
      namespace: apply-a
    involvedObject:
      kind: Pod
      name: hello-7478c6c67f-ngvhl
      uid: 5c819de0-a958-4d3b-af59-b01788376dea
      fieldPath: spec.containers{app}
    reason: Created
    message: Container created
    type: Normal
    count: 1
    firstTimestamp: '2026-11-21T13:03:18Z'
    lastTimestamp: '2026-11-21T13:03:18Z'
  - apiVersion: v1
    kind: Event
    metadata:
      name: hello-7478c6c67f-ngvhl.18ea1118950e77f8
      namespace: apply-a
    involvedObject:
      kind: Pod
      name: hello-7478c6c67f-ngvhl
      uid: 5c819de0-a958-4d3b-af59-b01788376dea
      fieldPath: spec.containers{app}
    reason: Started
    message: Container started
    type: Normal
    count: 1
    firstTimestamp: '2026-11-21T13:03:18Z'
    lastTimestamp: '2026-11-21T13:03:18Z'
  - apiVersion: v1
    kind: Event
    metadata:
      name: hello-7478c6c67f-ngvhl.18ea1118c130c8d7
      namespace: apply-a
    involvedObject:
      kind: Pod
      name: hello-7478c6c67f-ngvhl
      uid: 5c819de0-a958-4d3b-af59-b01788376dea
      fieldPath: spec.containers{app}
    reason: Unhealthy
    message: 'Readiness probe failed: HTTP probe failed with statuscode: 404'
    type: Warning
    count: 12
    firstTimestamp: '2026-11-21T13:03:19Z'
    lastTimestamp: '2026-11-21T13:03:29Z'
  - apiVersion: v1
    kind: Event
    metadata:
      name: hello-7478c6c67f.18ea11185e8b90ff
      namespace: apply-a
    involvedObject:
      kind: ReplicaSet
      name: hello-7478c6c67f
      uid: 2fa3782a-5cd4-43b0-a635-3b40396429e2
    reason: SuccessfulCreate
    message: 'Created pod: hello-7478c6c67f-ngvhl'
    type: Normal
    count: 1
    firstTimestamp: '2026-11-21T13:03:17Z'
    lastTimestamp: '2026-11-21T13:03:17Z'

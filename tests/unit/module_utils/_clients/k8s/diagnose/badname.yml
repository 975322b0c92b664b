---
# yamllint disable rule:line-length
# Seen on a cluster (Kubernetes 1.35, containerd 1.6), cut to what decides.
expect:
  object: Pod apply-a/hello-69667fc5c6-p5nn6
  reason: InvalidImageName
  message: 'image UPPER/x y cannot be pulled: the reference is malformed'
  container: app
objects:
  - apiVersion: apps/v1
    kind: Deployment
    metadata:
      name: hello
      namespace: apply-a
      uid: 609bdf4e-0b6f-432b-baaf-5d7b9eef4515
      generation: 40
      creationTimestamp: '2026-11-21T12:50:46Z'
      annotations:
        deployment.kubernetes.io/revision: '40'
    spec:
      replicas: 1
    status:
      observedGeneration: 40
      replicas: 2
      updatedReplicas: 1
      readyReplicas: 1
      availableReplicas: 1
      unavailableReplicas: 1
      terminatingReplicas: 1
      conditions:
        - type: Available
          status: 'True'
          lastUpdateTime: '2026-11-21T13:00:47Z'
          lastTransitionTime: '2026-11-21T13:00:47Z'
          reason: MinimumReplicasAvailable
          message: Deployment has minimum availability.
        - type: Progressing
          status: 'True'
          lastUpdateTime: '2026-11-21T13:00:49Z'
          lastTransitionTime: '2026-11-21T12:50:46Z'
          reason: ReplicaSetUpdated
          message: ReplicaSet "hello-69667fc5c6" is progressing.
pods:
  - apiVersion: v1
    kind: Pod
    metadata:
      name: hello-69667fc5c6-p5nn6
      namespace: apply-a
      uid: 5bfc6cf0-938b-4050-a455-206579e4abf3
      generation: 1
      creationTimestamp: '2026-11-21T13:00:49Z'
      labels:
        app: hello
        pod-template-hash: 69667fc5c6
        topology.kubernetes.io/zone: local-a
      ownerReferences:
        - kind: ReplicaSet
          name: hello-69667fc5c6
          uid: b5455e0a-99f6-495c-8888-94dfe2251ddc
    spec:
      containers:
        - name: app
          image: UPPER/x y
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
              reason: InvalidImageName
              message: 'Failed to apply default image tag "UPPER/x y": couldn''t parse image name "UPPER/x y": invalid reference format'
          lastState: {}
          ready: false
          restartCount: 0
          image: UPPER/x y
          imageID: ''
          started: false
replica_sets:
  - apiVersion: apps/v1
    kind: ReplicaSet
    metadata:
      name: hello-69667fc5c6
      namespace: apply-a
      uid: b5455e0a-99f6-495c-8888-94dfe2251ddc
      generation: 1
      creationTimestamp: '2026-11-21T13:00:49Z'
      annotations:
        deployment.kubernetes.io/desired-replicas: '1'
        deployment.kubernetes.io/max-replicas: '2'
        deployment.kubernetes.io/revision: '40'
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
      name: hello-69667fc5c6-p5nn6.18ea10f5e12c9daa
      namespace: apply-a
    involvedObject:
      kind: Pod
      name: hello-69667fc5c6-p5nn6
      uid: 5bfc6cf0-938b-4050-a455-206579e4abf3
    reason: Scheduled
    message: Successfully assigned apply-a/hello-69667fc5c6-p5nn6 to slipway-local-worker
    type: Normal
    count: 1
    firstTimestamp: '2026-11-21T13:00:49Z'
    lastTimestamp: '2026-11-21T13:00:49Z'
  - apiVersion: v1
    kind: Event
    metadata:
      name: hello-69667fc5c6-p5nn6.18ea10f63e7e839a
      namespace: apply-a
    involvedObject:
      kind: Pod
      name: hello-69667fc5c6-p5nn6
      uid: 5bfc6cf0-938b-4050-a455-206579e4abf3
      fieldPath: spec.containers{app}
    reason: InspectFailed
    message: 'Failed to apply default image tag "UPPER/x y": couldn''t parse image name "UPPER/x y": invalid reference format'
    type: Warning
    count: 2
    firstTimestamp: '2026-11-21T13:00:51Z'
    lastTimestamp: '2026-11-21T13:00:52Z'
  - apiVersion: v1
    kind: Event
    metadata:
      name: hello-69667fc5c6-p5nn6.18ea10f63e80772c
      namespace: apply-a
    involvedObject:
      kind: Pod
      name: hello-69667fc5c6-p5nn6
      uid: 5bfc6cf0-938b-4050-a455-206579e4abf3
      fieldPath: spec.containers{app}
    reason: Failed
    message: 'Error: InvalidImageName'
    type: Warning
    count: 2
    firstTimestamp: '2026-11-21T13:00:51Z'
    lastTimestamp: '2026-11-21T13:00:52Z'
  - apiVersion: v1
    kind: Event
    metadata:
      name: hello-69667fc5c6.18ea10f5dfb07b90
      namespace: apply-a
    involvedObject:
      kind: ReplicaSet
      name: hello-69667fc5c6
      uid: b5455e0a-99f6-495c-8888-94dfe2251ddc
    reason: SuccessfulCreate
    message: 'Created pod: hello-69667fc5c6-p5nn6'
    type: Normal
    count: 1
    firstTimestamp: '2026-11-21T13:00:49Z'
    lastTimestamp: '2026-11-21T13:00:49Z'

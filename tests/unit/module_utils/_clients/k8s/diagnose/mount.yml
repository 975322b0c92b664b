---
# yamllint disable rule:line-length
# Seen on a cluster (Kubernetes 1.35, containerd 1.6), cut to what decides.
expect:
  object: Pod apply-a/hello-7685f76ff-scbpd
  reason: MountNotFound
  message: 'a volume cannot be mounted: MountVolume.SetUp failed for volume "v" : secret "missing" not found'
  container: ''
objects:
  - apiVersion: apps/v1
    kind: Deployment
    metadata:
      name: hello
      namespace: apply-a
      uid: 609bdf4e-0b6f-432b-baaf-5d7b9eef4515
      generation: 52
      creationTimestamp: '2026-11-21T12:50:46Z'
      annotations:
        deployment.kubernetes.io/revision: '52'
    spec:
      replicas: 1
    status:
      observedGeneration: 52
      replicas: 2
      updatedReplicas: 1
      readyReplicas: 1
      availableReplicas: 1
      unavailableReplicas: 1
      terminatingReplicas: 0
      conditions:
        - type: Available
          status: 'True'
          lastUpdateTime: '2026-11-21T13:01:49Z'
          lastTransitionTime: '2026-11-21T13:01:49Z'
          reason: MinimumReplicasAvailable
          message: Deployment has minimum availability.
        - type: Progressing
          status: 'True'
          lastUpdateTime: '2026-11-21T13:01:51Z'
          lastTransitionTime: '2026-11-21T12:50:46Z'
          reason: ReplicaSetUpdated
          message: ReplicaSet "hello-7685f76ff" is progressing.
pods:
  - apiVersion: v1
    kind: Pod
    metadata:
      name: hello-7685f76ff-scbpd
      namespace: apply-a
      uid: ab069766-e8fb-4433-8c03-fd58a26d6af9
      generation: 1
      creationTimestamp: '2026-11-21T13:01:51Z'
      labels:
        app: hello
        pod-template-hash: 7685f76ff
        topology.kubernetes.io/zone: local-a
      ownerReferences:
        - kind: ReplicaSet
          name: hello-7685f76ff
          uid: 8bbafcc8-d643-42a8-8947-376bfb5f177a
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
          status: 'False'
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
              reason: ContainerCreating
          lastState: {}
          ready: false
          restartCount: 0
          image: localhost/apply-test:1
          imageID: ''
          started: false
replica_sets:
  - apiVersion: apps/v1
    kind: ReplicaSet
    metadata:
      name: hello-7685f76ff
      namespace: apply-a
      uid: 8bbafcc8-d643-42a8-8947-376bfb5f177a
      generation: 1
      creationTimestamp: '2026-11-21T13:01:51Z'
      annotations:
        deployment.kubernetes.io/desired-replicas: '1'
        deployment.kubernetes.io/max-replicas: '2'
        deployment.kubernetes.io/revision: '52'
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
      name: hello-7685f76ff-scbpd.18ea11043ec05ae3
      namespace: apply-a
    involvedObject:
      kind: Pod
      name: hello-7685f76ff-scbpd
      uid: ab069766-e8fb-4433-8c03-fd58a26d6af9
    reason: Scheduled
    message: Successfully assigned apply-a/hello-7685f76ff-scbpd to slipway-local-worker
    type: Normal
    count: 1
    firstTimestamp: '2026-11-21T13:01:51Z'
    lastTimestamp: '2026-11-21T13:01:51Z'
  - apiVersion: v1
    kind: Event
    metadata:
      name: hello-7685f76ff-scbpd.18ea11044ed18b52
      namespace: apply-a
    involvedObject:
      kind: Pod
      name: hello-7685f76ff-scbpd
      uid: ab069766-e8fb-4433-8c03-fd58a26d6af9
    reason: FailedMount
    message: 'MountVolume.SetUp failed for volume "v" : secret "missing" not found'
    type: Warning
    count: 4
    firstTimestamp: '2026-11-21T13:01:51Z'
    lastTimestamp: '2026-11-21T13:01:55Z'
  - apiVersion: v1
    kind: Event
    metadata:
      name: hello-7685f76ff.18ea110437a46035
      namespace: apply-a
    involvedObject:
      kind: ReplicaSet
      name: hello-7685f76ff
      uid: 8bbafcc8-d643-42a8-8947-376bfb5f177a
    reason: SuccessfulCreate
    message: 'Created pod: hello-7685f76ff-scbpd'
    type: Normal
    count: 1
    firstTimestamp: '2026-11-21T13:01:51Z'
    lastTimestamp: '2026-11-21T13:01:51Z'

---
# yamllint disable rule:line-length
# Seen on a cluster (Kubernetes 1.35, containerd 1.6), cut to what decides.
expect:
  object: Pod apply-a/hello-7fc8d6bfb5-qvw45
  reason: CreateContainerConfigError
  message: 'cannot be configured: secret "missing" not found'
  container: app
objects:
  - apiVersion: apps/v1
    kind: Deployment
    metadata:
      name: hello
      namespace: apply-a
      uid: 609bdf4e-0b6f-432b-baaf-5d7b9eef4515
      generation: 50
      creationTimestamp: '2026-11-21T12:50:46Z'
      annotations:
        deployment.kubernetes.io/revision: '50'
    spec:
      replicas: 1
    status:
      observedGeneration: 50
      replicas: 2
      updatedReplicas: 1
      readyReplicas: 1
      availableReplicas: 1
      unavailableReplicas: 1
      terminatingReplicas: 0
      conditions:
        - type: Available
          status: 'True'
          lastUpdateTime: '2026-11-21T13:01:37Z'
          lastTransitionTime: '2026-11-21T13:01:37Z'
          reason: MinimumReplicasAvailable
          message: Deployment has minimum availability.
        - type: Progressing
          status: 'True'
          lastUpdateTime: '2026-11-21T13:01:39Z'
          lastTransitionTime: '2026-11-21T12:50:46Z'
          reason: ReplicaSetUpdated
          message: ReplicaSet "hello-7fc8d6bfb5" is progressing.
pods:
  - apiVersion: v1
    kind: Pod
    metadata:
      name: hello-7fc8d6bfb5-qvw45
      namespace: apply-a
      uid: 967f54fe-516c-4fa4-9516-1247fd99fc9b
      generation: 1
      creationTimestamp: '2026-11-21T13:01:39Z'
      labels:
        app: hello
        pod-template-hash: 7fc8d6bfb5
        topology.kubernetes.io/zone: local-a
      ownerReferences:
        - kind: ReplicaSet
          name: hello-7fc8d6bfb5
          uid: c45b05a8-b306-409d-a2bc-87e5c3062a08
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
          envFrom:
            - secretRef:
                name: missing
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
              reason: CreateContainerConfigError
              message: secret "missing" not found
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
      name: hello-7fc8d6bfb5
      namespace: apply-a
      uid: c45b05a8-b306-409d-a2bc-87e5c3062a08
      generation: 1
      creationTimestamp: '2026-11-21T13:01:39Z'
      annotations:
        deployment.kubernetes.io/desired-replicas: '1'
        deployment.kubernetes.io/max-replicas: '2'
        deployment.kubernetes.io/revision: '50'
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
      name: hello-7fc8d6bfb5-qvw45.18ea11016d525869
      namespace: apply-a
    involvedObject:
      kind: Pod
      name: hello-7fc8d6bfb5-qvw45
      uid: 967f54fe-516c-4fa4-9516-1247fd99fc9b
    reason: Scheduled
    message: Successfully assigned apply-a/hello-7fc8d6bfb5-qvw45 to slipway-local-worker
    type: Normal
    count: 1
    firstTimestamp: '2026-11-21T13:01:39Z'
    lastTimestamp: '2026-11-21T13:01:39Z'
  - apiVersion: v1
    kind: Event
    metadata:
      name: hello-7fc8d6bfb5-qvw45.18ea11018de9a3dd
      namespace: apply-a
    involvedObject:
      kind: Pod
      name: hello-7fc8d6bfb5-qvw45
      uid: 967f54fe-516c-4fa4-9516-1247fd99fc9b
      fieldPath: spec.containers{app}
    reason: Pulled
    message: Container image "localhost/apply-test:1" already present on machine and can be accessed by the pod
    type: Normal
    count: 2
    firstTimestamp: '2026-11-21T13:01:39Z'
    lastTimestamp: '2026-11-21T13:01:40Z'
  - apiVersion: v1
    kind: Event
    metadata:
      name: hello-7fc8d6bfb5-qvw45.18ea11018df0b393
      namespace: apply-a
    involvedObject:
      kind: Pod
      name: hello-7fc8d6bfb5-qvw45
      uid: 967f54fe-516c-4fa4-9516-1247fd99fc9b
      fieldPath: spec.containers{app}
    reason: Failed
    message: 'Error: secret "missing" not found'
    type: Warning
    count: 2
    firstTimestamp: '2026-11-21T13:01:39Z'
    lastTimestamp: '2026-11-21T13:01:40Z'
  - apiVersion: v1
    kind: Event
    metadata:
      name: hello-7fc8d6bfb5.18ea11016b825227
      namespace: apply-a
    involvedObject:
      kind: ReplicaSet
      name: hello-7fc8d6bfb5
      uid: c45b05a8-b306-409d-a2bc-87e5c3062a08
    reason: SuccessfulCreate
    message: 'Created pod: hello-7fc8d6bfb5-qvw45'
    type: Normal
    count: 1
    firstTimestamp: '2026-11-21T13:01:39Z'
    lastTimestamp: '2026-11-21T13:01:39Z'

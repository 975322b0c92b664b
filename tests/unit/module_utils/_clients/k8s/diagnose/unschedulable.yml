---
# yamllint disable rule:line-length
# Seen on a cluster (Kubernetes 1.35, containerd 1.6), cut to what decides.
expect:
  object: Pod apply-a/hello-7c889fb4cc-86fwt
  reason: Unschedulable
  message: 'no node can run it: 0/3 nodes are available: 1 node(s) had untolerated taint(s), 2 node(s) didn''t match Pod''s node affinity/selector.
    no new claims to deallocate, preemption: 0/3 nodes are available: 3 Preemption is not helpful for scheduling.'
  container: ''
objects:
  - apiVersion: apps/v1
    kind: Deployment
    metadata:
      name: hello
      namespace: apply-a
      uid: 609bdf4e-0b6f-432b-baaf-5d7b9eef4515
      generation: 54
      creationTimestamp: '2026-11-21T12:50:46Z'
      annotations:
        deployment.kubernetes.io/revision: '54'
    spec:
      replicas: 1
    status:
      observedGeneration: 54
      replicas: 2
      updatedReplicas: 1
      readyReplicas: 1
      availableReplicas: 1
      unavailableReplicas: 1
      terminatingReplicas: 0
      conditions:
        - type: Available
          status: 'True'
          lastUpdateTime: '2026-11-21T13:02:00Z'
          lastTransitionTime: '2026-11-21T13:02:00Z'
          reason: MinimumReplicasAvailable
          message: Deployment has minimum availability.
        - type: Progressing
          status: 'True'
          lastUpdateTime: '2026-11-21T13:02:02Z'
          lastTransitionTime: '2026-11-21T12:50:46Z'
          reason: ReplicaSetUpdated
          message: ReplicaSet "hello-7c889fb4cc" is progressing.
pods:
  - apiVersion: v1
    kind: Pod
    metadata:
      name: hello-7c889fb4cc-86fwt
      namespace: apply-a
      uid: dfd410d1-f728-4832-81fc-4f54e8ba0eed
      generation: 1
      creationTimestamp: '2026-11-21T13:02:02Z'
      labels:
        app: hello
        pod-template-hash: 7c889fb4cc
      ownerReferences:
        - kind: ReplicaSet
          name: hello-7c889fb4cc
          uid: 65cce990-87c4-4044-886d-84754ba606d7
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
      nodeSelector:
        'no': such
      serviceAccountName: default
      securityContext: {}
    status:
      phase: Pending
      conditions:
        - type: PodScheduled
          status: 'False'
          reason: Unschedulable
          message: '0/3 nodes are available: 1 node(s) had untolerated taint(s), 2 node(s) didn''t match Pod''s node affinity/selector. no new
            claims to deallocate, preemption: 0/3 nodes are available: 3 Preemption is not helpful for scheduling.'
replica_sets:
  - apiVersion: apps/v1
    kind: ReplicaSet
    metadata:
      name: hello-7c889fb4cc
      namespace: apply-a
      uid: 65cce990-87c4-4044-886d-84754ba606d7
      generation: 1
      creationTimestamp: '2026-11-21T13:02:02Z'
      annotations:
        deployment.kubernetes.io/desired-replicas: '1'
        deployment.kubernetes.io/max-replicas: '2'
        deployment.kubernetes.io/revision: '54'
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
      name: hello-7c889fb4cc-86fwt.18ea1106d4dc85db
      namespace: apply-a
    involvedObject:
      kind: Pod
      name: hello-7c889fb4cc-86fwt
      uid: dfd410d1-f728-4832-81fc-4f54e8ba0eed
    reason: FailedScheduling
    message: '0/3 nodes are available: 1 node(s) had untolerated taint(s), 2 node(s) didn''t match Pod''s node affinity/selector. no new claims
      to deallocate, preemption: 0/3 nodes are available: 3 Preemption is not helpful for scheduling.'
    type: Warning
    count: 1
    firstTimestamp: '2026-11-21T13:02:02Z'
    lastTimestamp: '2026-11-21T13:02:02Z'
  - apiVersion: v1
    kind: Event
    metadata:
      name: hello-7c889fb4cc.18ea1106d4c21b3b
      namespace: apply-a
    involvedObject:
      kind: ReplicaSet
      name: hello-7c889fb4cc
      uid: 65cce990-87c4-4044-886d-84754ba606d7
    reason: SuccessfulCreate
    message: 'Created pod: hello-7c889fb4cc-86fwt'
    type: Normal
    count: 1
    firstTimestamp: '2026-11-21T13:02:02Z'
    lastTimestamp: '2026-11-21T13:02:02Z'

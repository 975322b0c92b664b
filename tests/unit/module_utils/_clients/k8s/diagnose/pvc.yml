---
# yamllint disable rule:line-length
# Seen on a cluster (Kubernetes 1.35, containerd 1.6), cut to what decides.
expect:
  object: PersistentVolumeClaim apply-a/d
  reason: VolumeNotBound
  message: 'it has no volume: storageclass.storage.k8s.io "nosuch" not found'
  container: ''
objects:
  - apiVersion: v1
    kind: PersistentVolumeClaim
    metadata:
      name: d
      namespace: apply-a
      uid: d5f09ae1-eb1e-4ec6-aa3a-ea80771779e8
      creationTimestamp: '2026-11-21T12:53:26Z'
      finalizers:
        - kubernetes.io/pvc-protection
    spec:
      accessModes:
        - ReadWriteOnce
      resources:
        requests:
          storage: 1Gi
      storageClassName: nosuch
      volumeMode: Filesystem
    status:
      phase: Pending
  - apiVersion: apps/v1
    kind: Deployment
    metadata:
      name: hello
      namespace: apply-a
      uid: 609bdf4e-0b6f-432b-baaf-5d7b9eef4515
      generation: 64
      creationTimestamp: '2026-11-21T12:50:46Z'
      annotations:
        deployment.kubernetes.io/revision: '64'
    spec:
      replicas: 1
    status:
      observedGeneration: 64
      replicas: 2
      updatedReplicas: 1
      readyReplicas: 1
      availableReplicas: 1
      unavailableReplicas: 1
      terminatingReplicas: 0
      conditions:
        - type: Available
          status: 'True'
          lastUpdateTime: '2026-11-21T13:02:49Z'
          lastTransitionTime: '2026-11-21T13:02:49Z'
          reason: MinimumReplicasAvailable
          message: Deployment has minimum availability.
        - type: Progressing
          status: 'True'
          lastUpdateTime: '2026-11-21T13:03:05Z'
          lastTransitionTime: '2026-11-21T12:50:46Z'
          reason: ReplicaSetUpdated
          message: ReplicaSet "hello-5fc699c6d8" is progressing.
pods:
  - apiVersion: v1
    kind: Pod
    metadata:
      name: hello-5fc699c6d8-8gklw
      namespace: apply-a
      uid: 6b741cb7-3f79-427e-85f3-578bfe423c24
      generation: 1
      creationTimestamp: '2026-11-21T13:03:05Z'
      labels:
        app: hello
        pod-template-hash: 5fc699c6d8
      ownerReferences:
        - kind: ReplicaSet
          name: hello-5fc699c6d8
          uid: 43f36f0a-dde7-4187-82ce-f6bf9b92aa8a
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
      phase: Pending
      conditions:
        - type: PodScheduled
          status: 'False'
          reason: Unschedulable
          message: '0/3 nodes are available: pod has unbound immediate PersistentVolumeClaims. not found'
replica_sets:
  - apiVersion: apps/v1
    kind: ReplicaSet
    metadata:
      name: hello-5fc699c6d8
      namespace: apply-a
      uid: 43f36f0a-dde7-4187-82ce-f6bf9b92aa8a
      generation: 1
      creationTimestamp: '2026-11-21T13:03:05Z'
      annotations:
        deployment.kubernetes.io/desired-replicas: '1'
        deployment.kubernetes.io/max-replicas: '2'
        deployment.kubernetes.io/revision: '64'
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
      name: d.18ea108ecbeafd8f
      namespace: apply-a
    involvedObject:
      kind: PersistentVolumeClaim
      name: d
      uid: d5f09ae1-eb1e-4ec6-aa3a-ea80771779e8
    reason: ProvisioningFailed
    message: storageclass.storage.k8s.io "nosuch" not found
    type: Warning
    count: 26
    firstTimestamp: '2026-11-21T12:53:26Z'
    lastTimestamp: '2026-11-21T12:59:41Z'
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
      name: hello-5fc699c6d8-8gklw.18ea111583850d7a
      namespace: apply-a
    involvedObject:
      kind: Pod
      name: hello-5fc699c6d8-8gklw
      uid: 6b741cb7-3f79-427e-85f3-578bfe423c24
    reason: FailedScheduling
    message: '0/3 nodes are available: pod has unbound immediate PersistentVolumeClaims. not found'
    type: Warning
    count: 1
    firstTimestamp: '2026-11-21T13:03:05Z'
    lastTimestamp: '2026-11-21T13:03:05Z'
  - apiVersion: v1
    kind: Event
    metadata:
      name: hello-5fc699c6d8.18ea1115833c60d2
      namespace: apply-a
    involvedObject:
      kind: ReplicaSet
      name: hello-5fc699c6d8
      uid: 43f36f0a-dde7-4187-82ce-f6bf9b92aa8a
    reason: SuccessfulCreate
    message: 'Created pod: hello-5fc699c6d8-8gklw'
    type: Normal
    count: 1
    firstTimestamp: '2026-11-21T13:03:05Z'
    lastTimestamp: '2026-11-21T13:03:05Z'

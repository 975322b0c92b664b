# The volume provisioner. _kind/volumes.py applies this file to clusters with an earlier one.
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: volume-provisioner
  namespace: kube-system
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: slipway:volume-provisioner
rules:
  - apiGroups: [""]
    resources: [persistentvolumes]
    verbs: [get, list, watch, create, delete]
  - apiGroups: [""]
    resources: [persistentvolumeclaims]
    verbs: [list, watch]
  - apiGroups: [storage.k8s.io]
    resources: [storageclasses]
    verbs: [list, watch]
  - apiGroups: [""]
    resources: [events]
    verbs: [create, patch]
  # For a claim that names a snapshot. The cluster need not have these kinds.
  - apiGroups: [snapshot.storage.k8s.io]
    resources: [volumesnapshots, volumesnapshotcontents]
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: slipway:volume-provisioner
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: slipway:volume-provisioner
subjects:
  - kind: ServiceAccount
    name: volume-provisioner
    namespace: kube-system
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: volume-provisioner
  namespace: kube-system
  labels:
    app.kubernetes.io/name: volume-provisioner
    app.kubernetes.io/part-of: slipway
spec:
  replicas: 1
  strategy:
    type: Recreate
  selector:
    matchLabels:
      app.kubernetes.io/name: volume-provisioner
  template:
    metadata:
      labels:
        app.kubernetes.io/name: volume-provisioner
        app.kubernetes.io/part-of: slipway
    spec:
      serviceAccountName: volume-provisioner
      priorityClassName: system-cluster-critical
      terminationGracePeriodSeconds: 1
      nodeSelector:
        kubernetes.io/os: linux
        node-role.kubernetes.io/control-plane: ""
      tolerations:
        - key: node-role.kubernetes.io/control-plane
          operator: Exists
          effect: NoSchedule
      containers:
        - name: volume-provisioner
          image: slipway.platform/volume-provisioner
          imagePullPolicy: Never
          env:
            - name: VOLUMES_DIR
              value: /var/lib/slipway/volumes
            - name: GOMEMLIMIT
              value: 48MiB
          resources:
            requests:
              cpu: 10m
              memory: 48Mi
            limits:
              memory: 128Mi
          securityContext:
            readOnlyRootFilesystem: true
            allowPrivilegeEscalation: false
            capabilities:
              drop: [ALL]
              # A volume from a snapshot keeps the owners, permissions and capabilities of files.
              add: [CHOWN, DAC_OVERRIDE, FOWNER, FSETID, SETFCAP]
            seccompProfile:
              type: RuntimeDefault
          volumeMounts:
            - name: volumes
              mountPath: /var/lib/slipway/volumes
      volumes:
        - name: volumes
          hostPath:
            path: /var/lib/slipway/volumes
            type: Directory

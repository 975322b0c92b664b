# The pod network agent, one per node. kind applies this file (its default-cni.yaml) right after the control plane is up.
# Two phrases switch on what it fills in: would you kindly template this file (PodSubnet), and
# would you kindly patch this file (CONTROL_PLANE_ENDPOINT, so that the agent need not wait for kube-proxy).
# The build of the node image adds the tag of the agent's image. _kind/pod_network.py applies the same file to older clusters.
---
apiVersion: v1
kind: Namespace
metadata:
  name: pod-network
  labels:
    app.kubernetes.io/part-of: slipway
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: pod-network
  namespace: pod-network
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: slipway:pod-network
rules:
  - apiGroups: [""]
    resources: [nodes, pods, namespaces]
    verbs: [get, list, watch]
  - apiGroups: [networking.k8s.io]
    resources: [networkpolicies]
    verbs: [get, list, watch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: slipway:pod-network
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: slipway:pod-network
subjects:
  - kind: ServiceAccount
    name: pod-network
    namespace: pod-network
---
# In a ConfigMap per node, the agents tell each other the addresses of their pods.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: pod-network
  namespace: pod-network
rules:
  - apiGroups: [""]
    resources: [configmaps]
    verbs: [get, list, watch, create, patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: pod-network
  namespace: pod-network
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: pod-network
subjects:
  - kind: ServiceAccount
    name: pod-network
    namespace: pod-network
---
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: pod-network
  namespace: pod-network
  labels:
    app.kubernetes.io/name: pod-network
    app.kubernetes.io/part-of: slipway
spec:
  selector:
    matchLabels:
      app.kubernetes.io/name: pod-network
  # All at once: routes and rules stay in the kernel, and new pods wait.
  updateStrategy:
    rollingUpdate:
      maxUnavailable: 100%
  template:
    metadata:
      labels:
        app.kubernetes.io/name: pod-network
        app.kubernetes.io/part-of: slipway
    spec:
      serviceAccountName: pod-network
      hostNetwork: true
      dnsPolicy: Default
      priorityClassName: system-node-critical
      terminationGracePeriodSeconds: 1
      tolerations:
        - operator: Exists
      nodeSelector:
        kubernetes.io/os: linux
      containers:
        - name: pod-network
          image: slipway.platform/pod-network
          imagePullPolicy: Never
          env:
            - name: NODE_NAME
              valueFrom:
                fieldRef:
                  fieldPath: spec.nodeName
            - name: POD_SUBNET
              value: "{{ .PodSubnet }}"
            - name: NETWORK_POLICY
              value: enforced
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
              add: [NET_ADMIN, NET_RAW]
            seccompProfile:
              type: RuntimeDefault
          volumeMounts:
            - name: cni
              mountPath: /etc/cni/net.d
            - name: plugins
              mountPath: /opt/cni/bin
            - name: socket
              mountPath: /run/slipway
      volumes:
        - name: cni
          hostPath:
            path: /etc/cni/net.d
            type: DirectoryOrCreate
        - name: plugins
          hostPath:
            path: /opt/cni/bin
            type: DirectoryOrCreate
        - name: socket
          hostPath:
            path: /run/slipway
            type: DirectoryOrCreate

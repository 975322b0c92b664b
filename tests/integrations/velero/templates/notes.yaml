---
apiVersion: v1
kind: ConfigMap
metadata: {name: notes}
data: {text: installed}
---
apiVersion: v1
kind: Secret
metadata: {name: notes}
stringData: {password: planted-in-the-chart}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: notes}
spec:
  accessModes: [ReadWriteOnce]
  resources: {requests: {storage: 1Mi}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: notes}
spec:
  strategy: {rollingUpdate: {maxUnavailable: 1}} # so that Helm waits only for the claim
  selector: {matchLabels: {app: notes}}
  template:
    metadata: {labels: {app: notes}}
    spec:
      terminationGracePeriodSeconds: 0
      containers:
        - name: notes
          image: "{{ .Values.image }}"
          volumeMounts: [{name: data, mountPath: /data}]
      volumes: [{name: data, persistentVolumeClaim: {claimName: notes}}]

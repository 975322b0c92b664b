apiVersion: score.dev/v1b1

metadata:
  name: keeper
  slipway:
    build:
      containerfile: Containerfile

service:
  ports:
    http: {port: 80, targetPort: 8080}

containers:
  keeper:
    image: .
    variables:
      KEY: ${resources.key.value}
    volumes:
      /data: {source: "${resources.data}"}
    readinessProbe:
      httpGet: {path: /, port: 8080}

resources:
  data: {type: volume}
  key: {type: secret}

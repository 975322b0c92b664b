---
# The cluster alone: the tests install the stack, and write the service and the secret.
slipway_services: [{name: hello, source: examples/hello}] # not released
slipway_secrets: []
observability_provider: local

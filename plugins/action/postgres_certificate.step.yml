---
# The options of the private step in postgres_certificate.py.
description:
  - Waits until the certificate in the Secret has reached the server's pod, tells the server to reload its
    configuration, and verifies that it did.
  - Open connections stay open; new connections get the new certificate.
  - Update the Secret before you call this module, for example with M(slipway.platform.k8s_apply).
check_mode: Reports whether the server would have to load a new certificate.
extends_documentation_fragment: [slipway.platform.cluster.kubeconfig, slipway.platform.postgres_server]
options:
  cert_file:
    description: The certificate file (PEM) that the server should use, identical to the one in the Secret.
    type: path
    required: true
  timeout:
    description: Time limit until the server must use the certificate, in seconds.
    type: float
    default: 150.0

---
# The options of the private step in gateway_certificate_info.py.
description:
  - Fails unless the key belongs to the certificate, and that is valid today for all host names.
check_mode: Only reads.
options:
  files:
    description: The value of C(ingress_certificate_files).
    type: dict
    suboptions:
      certificate_file:
        description: The certificate and then its chain, in PEM.
        type: path
      key_file:
        description: Its key, in PEM and without a password.
        type: path
      ca_file:
        description: The CA that clients trust. The step does not read it.
        type: path
  acm:
    description: Certificates in ACM to check instead.
    type: dict
    suboptions:
      arns:
        description: The value of C(ingress_aws.certificates).
        type: list
        elements: str
        required: true
      region:
        description: Region of the load balancer.
        type: str
        required: true
      profile:
        description: Profile in the AWS configuration.
        type: str
        default: ""
  hostnames:
    description: Host names that the gateway serves.
    type: list
    elements: str
    required: true

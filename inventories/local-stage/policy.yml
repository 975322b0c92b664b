---
# The staging gates for a single machine (docs/deliver/policy.md). `./slipway local add-prod` creates the keys.
# yaml-language-server: $schema=../../docs/policy.schema.json
environment: local-stage
from: local

keys:
  ci: ~/.slipway/keys/local/ci.pub
  dev: ~/.slipway/keys/local/dev.pub
  stage: ~/.slipway/keys/local/stage.pub

versions:
  accept: [rc, release]

gates:
  upstream: {by: [dev]}
  verified: {by: [dev]}
  signatures: {by: [ci]}
  attestations:
    - {type: tested, by: [ci]}
    - {type: scanned, by: [ci, dev, stage], max_age: 7d, sample: true}   # also accept sample database scans

records: {by: [stage]}

---
# The production gates for a single machine, with no deployment windows and a short soak (docs/deliver/policy.md).
# `./slipway local add-prod` creates the keys.
# yaml-language-server: $schema=../../docs/policy.schema.json
environment: local-prod
from: local-stage

keys:
  ci: ~/.slipway/keys/local/ci.pub
  stage: ~/.slipway/keys/local/stage.pub
  prod: ~/.slipway/keys/local/prod.pub
  alice: ~/.slipway/keys/local/alice.pub
  bob: ~/.slipway/keys/local/bob.pub
  carol: ~/.slipway/keys/local/carol.pub

versions:
  accept: [release]

gates:
  upstream: {by: [stage]}
  verified: {by: [stage]}
  soak: 2m
  signatures: {by: [ci]}
  attestations:
    - {type: tested, by: [ci]}
    - {type: scanned, by: [ci, stage, prod], max_age: 7d, sample: true}   # also accept sample database scans
  restored: {by: [prod], max_age: 7d}
  tried: {by: [prod]}
  approvals: {quorum: 2, from: [alice, bob, carol], valid: 72h}

bypass: {from: [alice, carol], longest: 4h}
records: {by: [prod]}

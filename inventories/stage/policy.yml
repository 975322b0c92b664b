---
# Conditions for promotion to this environment (docs/deliver/policy.md). Public keys are in inventories/keys. Records
# refer to keys by the names below.
# yaml-language-server: $schema=../../docs/policy.schema.json
environment: stage
from: dev

keys:
  ci: ../keys/ci.pub            # signs images, and build, test and scan attestations
  dev: ../keys/dev.pub          # attests that an image was deployed, verified and scanned in dev
  stage: ../keys/stage.pub      # signs stage's promotion records, and scans of its running images

versions:
  accept: [rc, release]         # v1.4.0-rc.1, v1.4.0

gates:
  upstream: {by: [dev]}
  verified: {by: [dev]}
  signatures: {by: [ci]}
  attestations:
    - {type: tested, by: [ci]}
    # Blocks exploited vulnerabilities, and new fixable ones of high severity or above.
    - {type: scanned, by: [ci, dev, stage], max_age: 7d}
    # Slipway attaches an SBOM, but does not sign it. Enable this if your pipeline signs it:
    # - {type: sbom, by: [ci]}

records: {by: [stage]}

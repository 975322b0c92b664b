---
# Conditions for promotion to this environment (docs/deliver/policy.md). Public keys are in inventories/keys. Records
# refer to keys by the names below.
# yaml-language-server: $schema=../../docs/policy.schema.json
environment: prod
from: stage

keys:
  ci: ../keys/ci.pub            # signs images, and build, test and scan attestations
  stage: ../keys/stage.pub      # attests that an image was deployed, verified and scanned in stage
  prod: ../keys/prod.pub        # signs prod's promotion records, and scans of its running images
  alice: ../keys/alice.pub      # each approver has their own key
  bob: ../keys/bob.pub
  carol: ../keys/carol.pub

versions:
  accept: [release]             # v1.4.0, from the highest v1.4.0-rc.N that is verified, soaked and not rejected

gates:
  upstream: {by: [stage]}
  verified: {by: [stage]}
  soak: 24h
  signatures: {by: [ci]}
  attestations:
    - {type: tested, by: [ci]}
    # Blocks exploited vulnerabilities, and new fixable ones of high severity or above. Older ones get 30 days.
    - type: scanned
      by: [ci, stage, prod]
      max_age: 7d
      exceptions: []            # {id, package, owner, reason, expires}
    # Slipway attaches an SBOM, but does not sign it. Enable this if your pipeline signs it:
    # - {type: sbom, by: [ci]}
  # Requires a recent restore drill. Add rpo, files_rpo or rto to set limits on its results.
  restored: {by: [prod], max_age: 7d}
  # Migrations must pass on a copy of the production data. If the data is large, add `only: changed-schemas`.
  tried: {by: [prod]}
  approvals: {quorum: 2, from: [alice, bob, carol], valid: 72h}
  windows:
    zone: Europe/Berlin
    allow:
      - {name: office hours, days: [mon-thu], from: 09:00, to: 16:00}
      - {name: friday morning, days: [fri], from: 09:00, to: 12:00}
    deny:
      - {name: end of the year, rrule: "FREQ=YEARLY;BYMONTH=12;BYMONTHDAY=18", start: 2026-12-18T00:00, duration: 20d}
      - {name: closing of the books, rrule: "FREQ=MONTHLY;BYDAY=MO,TU,WE,TH,FR;BYSETPOS=-1", start: 2026-01-30T12:00, duration: 60h}

bypass: {from: [alice, carol], longest: 4h}
records: {by: [prod]}
rollback: {skip: [windows]}     # allow rollbacks to a recorded release at any time

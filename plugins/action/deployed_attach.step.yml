---
# The options of the private step in deployed_attach.py.
description:
  - A service spec is C(score.yaml), the files that it names, the folder C(observability), and the digests of the images
    that it names by tag.
  - It comes from the environment, which keeps it with each release, and not from the checkout. It is an OCI referrer,
    so a promotion copies it.
  - It counts only with a signed hash. For that, give C(releases) to M(slipway.platform.promotion_statement) and
    M(slipway.platform.promotion_record).
check_mode: Attaches nothing.
extends_documentation_fragment: [slipway.platform.deployed, slipway.platform.store]
options:
  images:
    description: The images, by digest, that get their service spec. Those that do not run are skipped.
    type: list
    elements: str
    required: true

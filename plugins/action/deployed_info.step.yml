---
# The options of the private step in deployed_info.py.
description:
  - In an environment that has received a promotion, returns the image of each service that runs, and the C(score.yaml)
    that was released with it.
  - For a promotion, it returns the service specs that the previous environment verified. For a rollback, it returns the
    services of the ledger's record.
  - If the cluster gives no answer, it warns and uses the records on this machine.
check_mode: Only reads, and fills the cache.
extends_documentation_fragment: [slipway.platform.deployed, slipway.platform.store]

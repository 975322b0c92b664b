---
profile: production
strict: true
offline: true
skip_list: []
warn_list: []
exclude_paths:
  - .ansible/
  - .slipway/
  - collections/ # the link inside leads back to the checkout
  - tests/fixtures/manifests/ # a team's chart and manifests
  - tests/golden/ # what the code under test prints
kinds: # the first that matches
  - vars: "playbooks/vars.yml"
  - vars: "molecule/*/vars.yml"
  - vars: "examples/project/molecule/*/settings.yml"
  - tasks: "playbooks/tasks/**/*.yml"
  - tasks: "molecule/shared/{begin,example,role,needs,results,type}.yml"
  - playbook: "playbooks/*.yml"
  - playbook: "molecule/*/{create,destroy,prepare,converge,verify,cleanup,check_mode,empty}.yml"

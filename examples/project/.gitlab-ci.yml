---
# A merge to the default branch goes to dev, the tag v1.4.0-rc.1 to stage, and the tag v1.4.0 to prod. "New pipeline" offers rollbacks.
# All steps are in scripts/deliver.
# The project needs settings, schedules and runners: https://example.org/slipway/platform/docs/deliver/pipelines.md
stages: [order, build, deliver]

# By default, a merge cancels each pipeline of its branch that has not begun: its commit would get no images, and its
# tag no promotion.
workflow:
  auto_cancel: {on_new_commit: none}

variables:
  SLIPWAY_ROLES: slipway-deliver # each environment has its role, such as slipway-deliver-dev
  REVISION: {value: "", description: Number of the revision to roll back to; empty for the previous one}

.runner:
  stage: deliver
  image: debian:12
  timeout: 3h # the token lasts as long; without a timeout, it lasts five minutes
  variables:
    GIT_DEPTH: 0 # the whole history: an image is named after the last commit that changed its service
    XDG_DATA_HOME: $CI_BUILDS_DIR/.data # layers of images need a volume, not the container's own file system

# AWS and Vault accept these tokens, so no credentials are stored. Each is good for one environment.
.deliver:
  extends: .runner
  id_tokens:
    ID_TOKEN: {aud: slipway-deliver-$ENVIRONMENT}
    VAULT_ID_TOKEN: {aud: slipway-vault-$ENVIRONMENT}

.merge:
  variables: {ENVIRONMENT: dev}
  rules:
    - if: $CI_PIPELINE_SOURCE == "push" && $CI_COMMIT_BRANCH == $CI_DEFAULT_BRANCH

.promote:
  extends: .deliver
  allow_failure: {exit_codes: [75]} # the promotion waits, and the schedule resumes it

.each_environment:
  extends: .deliver
  parallel:
    matrix:
      - ENVIRONMENT: [dev, stage, prod]

order:
  extends: [.deliver, .merge]
  stage: order
  script: scripts/deliver dev order
  artifacts: {paths: [slipway-images/order], expire_in: 1 day}

# Build steps and tests run here, so this job must get no token. It alone needs a privileged container.
build:
  extends: [.runner, .merge]
  stage: build
  script: scripts/deliver dev build
  artifacts: {paths: [slipway-images/built], expire_in: 1 day}

dev:
  extends: [.deliver, .merge]
  environment: dev
  resource_group: dev # a commit is verified before the next one is released
  dependencies: [build]
  script: scripts/deliver dev release
  artifacts: {when: always, paths: [scan.sarif]}

# No role trusts the pipeline of a tag, since its author chooses the commit. It only starts that of the default branch.
# Never give this job to the runners that take the jobs with a token.
tag:
  stage: deliver
  image: buildpack-deps:bookworm-curl # Debian 12 with curl
  rules:
    - if: $CI_PIPELINE_SOURCE != "schedule" && $CI_COMMIT_TAG =~ /^v[0-9]+\.[0-9]+\.[0-9]+(-rc\.[0-9]+)?$/
  script: scripts/forward-tag

stage:
  extends: .promote
  environment: stage
  variables: {ENVIRONMENT: stage}
  rules:
    - if: $CI_PIPELINE_SOURCE == "pipeline" && $CI_COMMIT_BRANCH == $CI_DEFAULT_BRANCH && $VERSION =~ /^v.*-rc\./
  script: scripts/deliver stage tag "$VERSION"

prod:
  extends: .promote
  environment: prod
  variables: {ENVIRONMENT: prod}
  rules:
    - if: $CI_PIPELINE_SOURCE == "pipeline" && $CI_COMMIT_BRANCH == $CI_DEFAULT_BRANCH && $VERSION =~ /^v[0-9.]+$/
      when: manual # the approval, by anyone who may merge; from Premium on, protect the environment to name people
  script: scripts/deliver prod tag "$VERSION"
  artifacts: # if approvals have to be signed, too: sign this plan, and the schedule goes on
    when: on_failure
    paths: [plan.json]

# This job names no environment, since prod's approvers would have to approve every run. It only resumes what the jobs above began.
schedule:
  extends: .each_environment
  rules:
    - if: $CI_PIPELINE_SOURCE == "schedule" && $CI_COMMIT_BRANCH == $CI_DEFAULT_BRANCH && $TASK != "drill"
  script: scripts/deliver "$ENVIRONMENT" schedule

# Create a daily schedule with the variable TASK=drill. List the environments that have backups. This job names no environment either.
drill:
  extends: .deliver
  parallel:
    matrix:
      - ENVIRONMENT: [prod]
  rules:
    - if: $CI_PIPELINE_SOURCE == "schedule" && $CI_COMMIT_BRANCH == $CI_DEFAULT_BRANCH && $TASK == "drill"
  script: scripts/deliver "$ENVIRONMENT" drill

# The daily schedule also scans what runs. This job fails if a service has a known exploited flaw, or can't be scanned.
scan:
  extends: .each_environment
  rules:
    - if: $CI_PIPELINE_SOURCE == "schedule" && $CI_COMMIT_BRANCH == $CI_DEFAULT_BRANCH && $TASK == "drill"
  script: scripts/deliver "$ENVIRONMENT" scan
  artifacts: {when: always, paths: [scan.sarif]}

rollback:
  extends: .each_environment
  environment: $ENVIRONMENT
  rules:
    - if: $CI_PIPELINE_SOURCE == "web" && $CI_COMMIT_BRANCH == $CI_DEFAULT_BRANCH
      when: manual
      allow_failure: true # the pipeline does not wait for the other two
  script: scripts/deliver "$ENVIRONMENT" rollback "$REVISION"

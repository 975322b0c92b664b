---
# A merge to main goes to dev, the tag v1.4.0-rc.1 to stage, and the tag v1.4.0 to prod. "Run workflow" rolls back. All steps are in scripts/deliver.
# Runners keep nothing, but must reach the clusters: https://example.org/slipway/platform/docs/deliver/pipelines.md
# The roles on AWS trust only this file, on this branch, so keep its name.
name: deliver
on:
  push:
    branches: [main]
  workflow_run: # a tag arrives through tag.yml
    workflows: [tag]
    types: [completed]
  schedule:
    - cron: 37 * * * * # GitHub delays or drops runs at the full hour
    - cron: 13 3 * * * # the drill and the scan; three jobs below know it by this text
  workflow_dispatch:
    inputs:
      environment: {description: Environment to roll back, type: choice, options: [dev, stage, prod], required: true}
      revision: {description: Number of the revision; empty for the previous one, type: string}

# AWS accepts the token of a job with id-token, so no credentials are stored.
permissions:
  contents: read

# A commit is verified before the next one is built.
# Without the queue, GitHub would drop commits that wait, and their tags would get no images.
concurrency:
  group: ${{ github.event_name == 'push' && 'dev' || github.run_id }}
  queue: max

env:
  SLIPWAY_ROLES: slipway-deliver # each environment has its role, such as slipway-deliver-dev

defaults:
  run:
    shell: sudo --preserve-env bash -e {0} # jobs install Debian packages

jobs:
  order:
    if: github.event_name == 'push'
    runs-on: ${{ vars.SLIPWAY_RUNNER || 'ubuntu-24.04' }}
    permissions: {contents: read, id-token: write}
    environment: {name: dev, deployment: false}
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with: {fetch-depth: 0, persist-credentials: false} # the whole history: an image is named after the last commit that changed its service
      - run: scripts/deliver dev order
      - uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        with: {name: slipway-order, path: slipway-images/order, overwrite: true, retention-days: 1}

  # Build steps and tests run here, so this job must get no token.
  build:
    needs: order
    runs-on: ${{ vars.SLIPWAY_RUNNER || 'ubuntu-24.04' }}
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with: {fetch-depth: 0, persist-credentials: false}
      - uses: actions/download-artifact@3e5f45b2cfb9172054b4087a40e8e0b5a5461e7c # v8.0.1
        with: {name: slipway-order, path: slipway-images/order}
      - run: scripts/deliver dev build
      - uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        with: {name: slipway-built, path: slipway-images/built, overwrite: true, retention-days: 1}

  dev:
    needs: build
    runs-on: ${{ vars.SLIPWAY_RUNNER || 'ubuntu-24.04' }}
    permissions: {contents: read, id-token: write}
    environment: dev
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with: {fetch-depth: 0, persist-credentials: false}
      - uses: actions/download-artifact@3e5f45b2cfb9172054b4087a40e8e0b5a5461e7c # v8.0.1
        with: {name: slipway-built, path: slipway-images/built}
      - run: scripts/deliver dev release
      - uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        if: always()
        with: {name: scan, path: scan.sarif, if-no-files-found: ignore, overwrite: true, retention-days: 14}
      - uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        if: always()
        with:
          name: waits-dev
          path: ${{ runner.temp }}/waits
          if-no-files-found: ignore
          overwrite: true
          retention-days: 1

  # The right to delete artifacts also starts workflows, such as a rollback of prod. So no other job has it.
  delete-artifacts:
    needs: dev
    if: always() && github.event_name == 'push'
    runs-on: ${{ vars.SLIPWAY_RUNNER || 'ubuntu-24.04' }}
    permissions: {contents: read, actions: write}
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with: {persist-credentials: false}
      - shell: bash
        run: scripts/delete-artifacts "$RESULT_OF_DEV"
        env:
          GITHUB_TOKEN: ${{ github.token }}
          RESULT_OF_DEV: ${{ needs.dev.result }}

  stage:
    if: >-
      github.event.workflow_run.event == 'push' && startsWith(github.event.workflow_run.head_branch, 'v')
      && contains(github.event.workflow_run.head_branch, '-rc.')
    runs-on: ${{ vars.SLIPWAY_RUNNER || 'ubuntu-24.04' }}
    permissions: {contents: read, id-token: write}
    environment: stage
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with: {fetch-depth: 0, persist-credentials: false}
      - run: scripts/deliver stage tag "$VERSION"
        env: # an expression in the command itself would be run as code
          VERSION: ${{ github.event.workflow_run.head_branch }}
      - uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        if: always()
        with:
          name: waits-stage
          path: ${{ runner.temp }}/waits
          if-no-files-found: ignore
          overwrite: true
          retention-days: 1

  prod:
    if: >-
      github.event.workflow_run.event == 'push' && startsWith(github.event.workflow_run.head_branch, 'v')
      && !contains(github.event.workflow_run.head_branch, '-rc.')
    runs-on: ${{ vars.SLIPWAY_RUNNER || 'ubuntu-24.04' }}
    permissions: {contents: read, id-token: write}
    # The approval: name the reviewers of this environment in the repository's settings. A private repository needs
    # the plan Enterprise for that. Without reviewers, this job starts at once, and only the gates hold it.
    environment: prod
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with: {fetch-depth: 0, persist-credentials: false}
      - run: scripts/deliver prod tag "$VERSION"
        env: # an expression in the command itself would be run as code
          VERSION: ${{ github.event.workflow_run.head_branch }}
      - uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        if: always() # if approvals have to be signed, too: sign this plan, and the schedule goes on
        with: {name: plan, path: plan.json, if-no-files-found: ignore, overwrite: true}
      - uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        if: always()
        with:
          name: waits-prod
          path: ${{ runner.temp }}/waits
          if-no-files-found: ignore
          overwrite: true
          retention-days: 1

  # This job installs nothing, and starts the others only where something waits. At night, it starts them everywhere.
  due:
    if: github.event_name == 'schedule'
    runs-on: ${{ vars.SLIPWAY_RUNNER || 'ubuntu-24.04' }}
    permissions: {contents: read, actions: read}
    outputs:
      environments: ${{ steps.due.outputs.environments }}
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with: {persist-credentials: false}
      - id: due
        shell: bash
        run: found="$(scripts/due "$WHICH")" && echo "environments=$found" >>"$GITHUB_OUTPUT"
        env:
          GITHUB_TOKEN: ${{ github.token }}
          WHICH: ${{ github.event.schedule == '13 3 * * *' && 'all' || '' }}

  # Schedules have environments without reviewers, who would have to approve every run. They begin no promotion.
  schedule:
    needs: due
    if: needs.due.outputs.environments != '[]'
    runs-on: ${{ vars.SLIPWAY_RUNNER || 'ubuntu-24.04' }}
    permissions: {contents: read, id-token: write}
    environment: {name: "${{ matrix.environment }}-schedule", deployment: false}
    strategy:
      fail-fast: false
      matrix: {environment: "${{ fromJSON(needs.due.outputs.environments) }}"}
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with: {fetch-depth: 0, persist-credentials: false}
      - run: scripts/deliver "$ENVIRONMENT" schedule
        env:
          ENVIRONMENT: ${{ matrix.environment }}
      - uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        if: always()
        with:
          name: waits-${{ matrix.environment }}
          path: ${{ runner.temp }}/waits
          if-no-files-found: ignore
          overwrite: true
          retention-days: 1

  # List the environments that have backups.
  drill:
    needs: due
    if: contains(needs.due.outputs.environments, 'prod') && github.event.schedule == '13 3 * * *'
    runs-on: ${{ vars.SLIPWAY_RUNNER || 'ubuntu-24.04' }}
    permissions: {contents: read, id-token: write}
    environment: {name: "${{ matrix.environment }}-schedule", deployment: false}
    strategy:
      fail-fast: false
      matrix: {environment: [prod]}
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with: {fetch-depth: 0, persist-credentials: false}
      - run: scripts/deliver "$ENVIRONMENT" drill
        env:
          ENVIRONMENT: ${{ matrix.environment }}

  # This job fails if a service has a known exploited flaw, or can't be scanned.
  scan:
    needs: due
    if: needs.due.outputs.environments != '[]' && github.event.schedule == '13 3 * * *'
    runs-on: ${{ vars.SLIPWAY_RUNNER || 'ubuntu-24.04' }}
    permissions: {contents: read, id-token: write}
    environment: {name: "${{ matrix.environment }}-schedule", deployment: false}
    strategy:
      fail-fast: false
      matrix: {environment: "${{ fromJSON(needs.due.outputs.environments) }}"}
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with: {persist-credentials: false}
      - run: scripts/deliver "$ENVIRONMENT" scan
        env:
          ENVIRONMENT: ${{ matrix.environment }}
      - uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        if: always()
        with:
          name: scan-${{ matrix.environment }}
          path: scan.sarif
          if-no-files-found: ignore
          overwrite: true
          retention-days: 14

  rollback:
    if: github.event_name == 'workflow_dispatch'
    runs-on: ${{ vars.SLIPWAY_RUNNER || 'ubuntu-24.04' }}
    permissions: {contents: read, id-token: write}
    environment: ${{ inputs.environment }}
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with: {persist-credentials: false}
      - run: scripts/deliver "$ENVIRONMENT" rollback "$REVISION"
        env: # an expression in the command itself would be run as code
          ENVIRONMENT: ${{ inputs.environment }}
          REVISION: ${{ inputs.revision }}

---
# The checks of this repository. Your project's pipeline is in examples/project.
name: test
on:
  push:
    branches: [main]
  pull_request:
  workflow_dispatch:
  workflow_call: # from release.yml

permissions:
  contents: read

# A new commit of a pull request replaces the run of the previous one.
concurrency:
  group: ${{ github.workflow }}-${{ github.event.pull_request.number || github.run_id }}
  cancel-in-progress: true

defaults:
  run:
    # Installing packages, building images and the embedded cluster need root.
    shell: sudo --preserve-env --set-home bash -e {0}

jobs:
  lint:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with: {fetch-depth: 0, persist-credentials: false}
      - run: git config --system --add safe.directory "$GITHUB_WORKSPACE" # the checkout is not root's
      - run: make lint

  unit:
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with: {fetch-depth: 0, persist-credentials: false}
      - run: git config --system --add safe.directory "$GITHUB_WORKSPACE"
      - run: make machine # some of the slow tests build images
      - run: make unit ARGS="--numprocesses=auto --dist=loadfile"

  molecule:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with: {fetch-depth: 0, persist-credentials: false}
      - run: git config --system --add safe.directory "$GITHUB_WORKSPACE"
      - run: make machine
      - run: . .venv/bin/activate && molecule test

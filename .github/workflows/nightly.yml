---
# Run every suite on one commit. tests/README.md explains the shards.
name: nightly
on:
  schedule:
    - cron: 17 1 * * *
  workflow_dispatch:

permissions:
  contents: read

jobs:
  shard:
    runs-on: ubuntu-24.04
    timeout-minutes: 180
    strategy:
      fail-fast: false
      matrix:
        shard: [1, 2, 3, 4, 5, 6, 7, 8, 9, 10]
    defaults:
      run:
        # Installing packages, building images and the embedded cluster need root.
        shell: sudo --preserve-env --set-home bash -e {0}
    env:
      SHARD: ${{ matrix.shard }}/${{ strategy.job-total }}
      ISTIO_CHARTS: /var/tmp/istio/source/manifests/charts
      ISTIO_IMAGES: /var/tmp/istio
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with: {fetch-depth: 0, persist-credentials: false}
      - run: git config --system --add safe.directory "$GITHUB_WORKSPACE" # the checkout is not root's
      - run: make machine
      - name: Download Istio, if this shard tests the mesh
        run: |
          plan=$(make test-all ARGS="--shard $SHARD --list")
          if [[ $plan == *neighbours-mesh* ]]; then tests/integrations/download-istio "$ISTIO_IMAGES"; fi
      - run: make test-all ARGS="--shard $SHARD"

  all-suites:
    # Without the condition, a failed shard would skip this job, and a skipped job counts as passed.
    if: always()
    needs: shard
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    steps:
      - name: Require that every shard has passed
        env:
          RESULT: ${{ needs.shard.result }}
        run: test "$RESULT" = success

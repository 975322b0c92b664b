---
# Publishes the collection on Ansible Galaxy when you push a tag such as v1.2.3. CONTRIBUTING.md has the steps.
name: release
on:
  push:
    tags: ["v*"]

permissions:
  contents: read

defaults:
  run:
    shell: bash

jobs:
  build:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with: {persist-credentials: false}
      - name: Check the tag and the project's address
        run: |
          version="$(sed -n 's/^version: //p' galaxy.yml)"
          if [ "$GITHUB_REF_NAME" != "v$version" ]; then
            echo "::error::The tag is $GITHUB_REF_NAME, but galaxy.yml has version $version. Use the tag v$version."
            exit 1
          fi
          address="$GITHUB_SERVER_URL/$GITHUB_REPOSITORY"
          if ! grep -qixF "repository: $address" galaxy.yml; then
            echo "::error::galaxy.yml names another repository. Run: python scripts/address.py $address"
            exit 1
          fi
      - name: Install Ansible
        run: |
          python3 -m venv "$RUNNER_TEMP/venv"
          "$RUNNER_TEMP/venv/bin/pip" install --require-hashes --requirement requirements.lock
          echo "$RUNNER_TEMP/venv/bin" >>"$GITHUB_PATH"
      - run: ansible-galaxy collection build --output-path "$RUNNER_TEMP/archive"
      - uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        with: {name: archive, path: "${{ runner.temp }}/archive", if-no-files-found: error}
      - name: Install the archive outside the checkout, and start a project with it
        working-directory: ${{ runner.temp }}
        run: |
          ansible-galaxy collection install archive/*.tar.gz
          ansible-playbook slipway.platform.new -i localhost, -e path=shop
          cd shop
          ansible-playbook site.yml -i local --syntax-check
      - name: Run Galaxy's importer
        working-directory: ${{ runner.temp }}
        run: |
          python3 -m venv importer
          importer/bin/pip install galaxy-importer==0.4.45
          # The job test runs ansible-lint, with the project's settings.
          printf '[galaxy-importer]\nRUN_ANSIBLE_LINT = False\n' >importer.cfg
          export GALAXY_IMPORTER_CONFIG=importer.cfg
          importer/bin/python -m galaxy_importer.main --fail-on-error archive/*.tar.gz

  test:
    needs: build
    uses: ./.github/workflows/test.yml

  publish:
    needs: [build, test]
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    environment: galaxy # holds the token, so that no other job can read it
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with: {persist-credentials: false}
      - name: Install Ansible
        run: |
          python3 -m venv "$RUNNER_TEMP/venv"
          "$RUNNER_TEMP/venv/bin/pip" install --require-hashes --requirement requirements.lock
          echo "$RUNNER_TEMP/venv/bin" >>"$GITHUB_PATH"
      - uses: actions/download-artifact@3e5f45b2cfb9172054b4087a40e8e0b5a5461e7c # v8.0.1
        with: {name: archive, path: "${{ runner.temp }}/archive"}
      - name: Publish the archive
        working-directory: ${{ runner.temp }}
        env: # ansible-galaxy reads the token from here, which keeps it out of argument lists
          ANSIBLE_GALAXY_SERVER_LIST: galaxy
          ANSIBLE_GALAXY_SERVER_GALAXY_URL: https://galaxy.ansible.com/
          ANSIBLE_GALAXY_SERVER_GALAXY_TOKEN: ${{ secrets.GALAXY_TOKEN }}
        run: |
          : "${ANSIBLE_GALAXY_SERVER_GALAXY_TOKEN:?add the secret GALAXY_TOKEN to the environment galaxy}"
          ansible-galaxy collection publish archive/*.tar.gz

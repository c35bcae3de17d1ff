# Runs the checks and the first two tiers of tests. See docs/internals/testing.md.
name: Test

on:
  pull_request:
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: test-${{ github.ref }}
  cancel-in-progress: true

jobs:
  test:
    name: Run the checks and tests
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    # The script installs Debian packages, and the tests create network namespaces, mounts and containers.
    container:
      image: node:22-bookworm
      options: --privileged --init --shm-size 2g
      volumes:
        - /var/lib/docker
    env:
      # The runner's own Docker engine cannot see this container's files, so the script must start another one.
      DOCKER_HOST: unix:///run/holdfast-docker.sock
    steps:
      - uses: actions/checkout@08c6903cd8c0fde910a37f88322edcfb5dd907a8 # v5.0.0
        with:
          persist-credentials: false
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - run: .ci/run

# What .ci/run does, for each push and pull request. See docs/internals/testing.md#workflows.
name: CI

on:
  push:
  pull_request:

permissions:
  contents: read

concurrency:
  group: ci-${{ github.ref }}
  cancel-in-progress: ${{ github.ref != 'refs/heads/main' }}

env:
  CLUSTER_LOCKED_RESTORE: "true"
  CLUSTER_ANALYZERS: "true"

defaults:
  run:
    shell: bash

jobs:
  test:
    # A branch of this repository has been tested by its push.
    if: github.event_name == 'push' || github.event.pull_request.head.repo.full_name != github.repository
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    container:
      # Debian 12 with git, ICU for the SDK, and Node.js for the style checks.
      image: node:26-bookworm
      # Tests create namespaces and mounts, and wait for orphaned processes to be reaped.
      options: --privileged --init
      # The checkout belongs to the runner's user, and the steps run as root.
      env:
        GIT_CONFIG_COUNT: 1
        GIT_CONFIG_KEY_0: safe.directory
        GIT_CONFIG_VALUE_0: "*"
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          # The style checks and the tests of past releases read the history.
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/setup-dotnet@a98b56852c35b8e3190ac28c8c2271da59106c68 # v6.0.0
        with:
          global-json-file: global.json
      - uses: mamba-org/setup-micromamba@d7c9bd84e824b79d2af72a2d4196c7f4300d3476 # v3.0.0
        with:
          init-shell: none
      - run: ./cluster test ci --prepare
      - run: ./cluster test
      - run: ./cluster test ci --shipped

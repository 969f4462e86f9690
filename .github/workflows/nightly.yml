# Each part of the full tier, and new seeds for the torture and the simulator. See docs/internals/testing.md#workflows.
name: Nightly

on:
  schedule:
    - cron: "23 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

env:
  CLUSTER_LOCKED_RESTORE: "true"

defaults:
  run:
    shell: bash

jobs:
  parts:
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    outputs:
      names: ${{ steps.list.outputs.names }}
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          fetch-depth: 0
          persist-credentials: false
      - id: list
        run: ./cluster test full --parts | jq -Rnr '"names=" + ([inputs] | tojson)' >>"$GITHUB_OUTPUT"

  full:
    needs: parts
    strategy:
      fail-fast: false
      matrix:
        part: ${{ fromJSON(needs.parts.outputs.names) }}
    runs-on: ubuntu-24.04
    # A part takes at most 45 minutes; installing and building come on top.
    timeout-minutes: 75
    # As in ci.yml, which gives the reasons.
    container:
      image: node:26-bookworm
      options: --privileged --init
      env:
        GIT_CONFIG_COUNT: 1
        GIT_CONFIG_KEY_0: safe.directory
        GIT_CONFIG_VALUE_0: "*"
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/setup-dotnet@a98b56852c35b8e3190ac28c8c2271da59106c68 # v6.0.0
        with:
          global-json-file: global.json
      - uses: mamba-org/setup-micromamba@d7c9bd84e824b79d2af72a2d4196c7f4300d3476 # v3.0.0
        with:
          init-shell: none
      - run: ./cluster test full --part "$PART"
        env:
          PART: ${{ matrix.part }}

  torture:
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    # As in ci.yml, which gives the reasons.
    container:
      image: node:26-bookworm
      options: --privileged --init
      env:
        GIT_CONFIG_COUNT: 1
        GIT_CONFIG_KEY_0: safe.directory
        GIT_CONFIG_VALUE_0: "*"
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/setup-dotnet@a98b56852c35b8e3190ac28c8c2271da59106c68 # v6.0.0
        with:
          global-json-file: global.json
      - run: ./cluster torture --minutes 60 --jobs 4 --seed "$((1000 + GITHUB_RUN_NUMBER))"

  instructions:
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    # The counts include OpenSSL and libc, so the budgets are for Debian 12.
    container:
      image: node:26-bookworm
      options: --privileged --init
      env:
        GIT_CONFIG_COUNT: 1
        GIT_CONFIG_KEY_0: safe.directory
        GIT_CONFIG_VALUE_0: "*"
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/setup-dotnet@a98b56852c35b8e3190ac28c8c2271da59106c68 # v6.0.0
        with:
          global-json-file: global.json
      - run: ./cluster bench locks --only instructions --check

  seeds:
    runs-on: ubuntu-24.04
    timeout-minutes: 180
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/setup-dotnet@a98b56852c35b8e3190ac28c8c2271da59106c68 # v6.0.0
        with:
          global-json-file: global.json
      # Each run has a range of a million seeds to itself, and a re-run repeats them.
      - run: ./cluster sim --seeds 5000 --from "$((10 ** 9 + GITHUB_RUN_NUMBER * 10 ** 6))"
      - run: ./cluster sim --locks --seeds 2000 --from "$((10 ** 9 + GITHUB_RUN_NUMBER * 10 ** 6))"
      - run: ./cluster sim --tolerance --seeds 2000 --from "$((10 ** 9 + GITHUB_RUN_NUMBER * 10 ** 6))"
      - run: ./cluster sim --tolerance --locks --seeds 500 --from "$((10 ** 9 + GITHUB_RUN_NUMBER * 10 ** 6))"
      - run: ./cluster sim --sessions --seeds 1000 --from "$((10 ** 9 + GITHUB_RUN_NUMBER * 10 ** 6))"
      - run: ./cluster sim --seeds 2000 --from "$((800000000 + GITHUB_RUN_NUMBER * 2000))"
      - run: ./cluster sim --seeds 2000 --every 2 --from "$((900000001 + GITHUB_RUN_NUMBER * 4000))"

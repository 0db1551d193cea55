# SPDX-License-Identifier: Apache-2.0
# Runs .ci/run for each change, and the simulator with fresh seeds each night.
name: CI

on:
  push:
    branches: [main]
  pull_request:
  schedule:
    - cron: "17 21 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  tests:
    if: github.event_name != 'schedule'
    runs-on: ubuntu-latest
    timeout-minutes: 90
    # Warnings are errors only on Debian 12. The tests of faults need mounts and network namespaces.
    container: &debian
      image: mambaorg/micromamba:2-debian12-slim
      options: --user root --privileged --init
    steps:
      # Without Git, the checkout would have no history, from which the tests build the last release.
      - &prepare
        run: |
          apt-get update
          apt-get install --yes --no-install-recommends ca-certificates git python3
          git config --system --add safe.directory "$GITHUB_WORKSPACE"
      - &checkout
        uses: actions/checkout@v7
        with:
          fetch-depth: 0
          persist-credentials: false
      - run: ops/toolchain --install
      - run: .ci/run

  fresh-seeds:
    if: github.event_name == 'schedule' || github.event_name == 'workflow_dispatch'
    runs-on: ubuntu-latest
    timeout-minutes: 90
    container: *debian
    steps:
      - *prepare
      - *checkout
      - run: ops/toolchain --install
      - run: ./ops/test simulator
      # These tests take their first seed from the clock, and print it.
      - run: ctest --test-dir build/simulator -R '^sim_long_' -j "$(nproc)" --verbose --no-tests=error
      - if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: faults
          path: /tmp/kezek-sim-*.faults

# The nightly tier, in parts, because a hosted job may take at most six hours.
name: nightly
on:
  schedule:
    - cron: "17 1 * * *"
  workflow_dispatch:
permissions:
  contents: read
jobs:
  test:
    runs-on: ubuntu-24.04
    strategy:
      fail-fast: false
      matrix:
        part:
          - -DskipITs
          - -Dtest=None -Dit.test=*ChaosIT
          - -Dtest=None -Dit.test=OperationsIT
          - -Dtest=None -Dit.test=*IT,!*ChaosIT,!OperationsIT
    steps:
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0 # the upgrade tests build the releases from the history
      - uses: actions/setup-java@v4
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      - uses: mamba-org/setup-micromamba@v2
      - run: |
          set -f
          sudo --preserve-env env "PATH=$PATH" .ci/run nightly -Dsurefire.failIfNoSpecifiedTests=false ${{ matrix.part }}

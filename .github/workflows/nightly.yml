# The nightly tier, with one job for each part of .ci/nightly.
name: nightly
on:
  schedule:
    - cron: "17 1 * * *"
  workflow_dispatch:
permissions:
  contents: read
jobs:
  plan:
    runs-on: ubuntu-24.04
    outputs:
      seed: ${{ steps.plan.outputs.seed }}
      parts: ${{ steps.plan.outputs.parts }}
    steps:
      - uses: actions/checkout@v4
      - id: plan
        run: |
          # Tests count up from the seed, so those of two nights lie a million apart.
          echo "seed=$(date --utc +%y%j%H%M%S)" >>"$GITHUB_OUTPUT"
          echo "parts=$(.ci/nightly 1 --list | cut -d : -f 1 | jq --raw-input . | jq --compact-output --slurp .)" >>"$GITHUB_OUTPUT"
  test:
    needs: plan
    runs-on: ubuntu-24.04
    strategy:
      fail-fast: false
      matrix:
        part: ${{ fromJSON(needs.plan.outputs.parts) }}
    steps:
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0 # the upgrade tests build the releases from the history
      - uses: ./.github/actions/tools
      - run: sudo --preserve-env env "PATH=$PATH" .ci/nightly ${{ needs.plan.outputs.seed }} ${{ matrix.part }}

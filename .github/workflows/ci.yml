name: CI
on:
  push:
    branches: [main]
  pull_request:
  workflow_call:
permissions:
  contents: read
jobs:
  checks:
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@v6
        with:
          fetch-depth: 0 # the check of upgrades builds the last release
          persist-credentials: false
      - uses: ./.github/actions/tools
      # The checks of faults and packages create namespaces and mount file systems.
      - run: sudo --preserve-env env "PATH=$PATH" .ci/run
      - if: failure()
        run: sudo chown -R "$USER" target/ci
      - if: failure()
        uses: actions/upload-artifact@v6
        with:
          name: logs
          path: target/ci

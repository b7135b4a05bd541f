name: ci

on:
  push:
    branches: [main]
  pull_request:
  # These two run all parts of the slow suites.
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  ci:
    runs-on: ubuntu-24.04
    # .ci/run ends by itself before this.
    timeout-minutes: 360
    steps:
      - uses: actions/checkout@v4
        with:
          # Earlier releases are built from the history, and recently changed checks always run.
          fetch-depth: 0
      - uses: actions/setup-node@v4
        with:
          node-version: 20
          cache: npm
      - uses: mamba-org/setup-micromamba@v2
      - name: Let root use the runner's checkout
        run: sudo git config --system --add safe.directory '*'
      # The steps with kubelets are left out: they need cgroup v1, which hosted runners lack.
      - name: Run the checks
        run: sudo --preserve-env env "PATH=$PATH" .ci/run
        env:
          CI_SKIP: shipped nodes kind
          CI_FULL: ${{ (github.event_name == 'schedule' || github.event_name == 'workflow_dispatch') && '1' || '' }}

  # On the runner's own Docker, kind, kubectl and Helm, with images from their registries.
  kind:
    if: github.event_name == 'schedule' || github.event_name == 'workflow_dispatch'
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-node@v4
        with:
          node-version: 20
          cache: npm
      - run: npm ci
      - run: npm run test:slow -- kind

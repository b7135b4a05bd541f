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
    timeout-minutes: ${{ (github.event_name == 'schedule' || github.event_name == 'workflow_dispatch') && 360 || 90 }}
    steps:
      - uses: actions/checkout@v7
        with:
          # Earlier releases are built from the history, and the recent changes choose the slow suites.
          fetch-depth: 0
      - uses: actions/setup-node@v7
        with:
          node-version: 26
          cache: npm
      - uses: mamba-org/setup-micromamba@v3
      - name: Let root use the runner's checkout
        run: sudo git config --system --add safe.directory '*'
      # Our own nodes need cgroup v1, which hosted runners lack. The jobs below use kind instead.
      - name: Run the checks
        run: sudo --preserve-env env "PATH=$PATH" .ci/run
        env:
          CI_SKIP: shipped nodes procedures kind
          CI_FULL: ${{ (github.event_name == 'schedule' || github.event_name == 'workflow_dispatch') && '1' || '' }}

  # The examples, combinations of features, takeovers and rollbacks, on real kubelets.
  shipped:
    runs-on: ubuntu-24.04
    timeout-minutes: ${{ (github.event_name == 'schedule' || github.event_name == 'workflow_dispatch') && 240 || 45 }}
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0
      - uses: actions/setup-node@v7
        with:
          node-version: 26
          cache: npm
      - uses: mamba-org/setup-micromamba@v3
      - run: npm ci
      - run: npm run kind:up
      - name: Route the runner to the Pods
        run: |
          kubectl get nodes --output='jsonpath={range .items[*]}{.spec.podCIDR} {.status.addresses[?(@.type=="InternalIP")].address}{"\n"}{end}' |
            while read -r pods node _; do sudo ip route add "$pods" via "$node"; done
      # Root is needed for the PID namespaces that end the suite's commands with it.
      - name: Run the checks
        run: |
          sudo git config --system --add safe.directory '*'
          sudo --preserve-env env "PATH=$PATH" "KUBECONFIG=$HOME/.kube/config" npm run test:slow -- kubernetes shipped
        env:
          CI_FULL: ${{ (github.event_name == 'schedule' || github.event_name == 'workflow_dispatch') && '1' || '' }}
      - name: Run the takeovers and rollbacks
        if: ${{ !cancelled() && (github.event_name == 'schedule' || github.event_name == 'workflow_dispatch') }}
        run: |
          sudo apt-get update && sudo apt-get install -y debian-archive-keyring
          sudo --preserve-env env "PATH=$PATH" "KUBECONFIG=$HOME/.kube/config" npm run test:slow -- kubernetes takeovers rollbacks

  # Arm and processors without AVX2 use an addon that we compile. The other jobs use the prebuilt one.
  compiled-addon:
    if: github.event_name == 'schedule' || github.event_name == 'workflow_dispatch'
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0
      - uses: actions/setup-node@v7
        with:
          node-version: 26
          cache: npm
      - uses: mamba-org/setup-micromamba@v3
      - run: sudo apt-get update && sudo apt-get install -y debian-archive-keyring libzstd-dev
      - run: sudo git config --system --add safe.directory '*'
      - run: npm ci && npm run build
      - run: bin/build-addon --portable
      - name: Require that the compiled addon is the one that loads
        working-directory: node_modules/@nxtedition/rocksdb
        run: node --print "require('node-gyp-build').path('.')" | grep /build/Release/
      - name: Fill disks
        run: sudo --preserve-env env "PATH=$PATH" npm run test:slow -- long cluster/full-disks cluster/large-store
      - name: Limit memory
        if: ${{ !cancelled() }}
        run: sudo --preserve-env env "PATH=$PATH" npm run test:slow -- memory

  # On the runner's own Docker, kind, kubectl and Helm, with images from their registries.
  kind:
    if: github.event_name == 'schedule' || github.event_name == 'workflow_dispatch'
    runs-on: ubuntu-24.04
    timeout-minutes: 150
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
          cache: npm
      - run: npm ci
      - run: npm run test:slow -- kind

# Every check is a script of the project, so a contributor can repeat it in a checkout.
name: CI

on:
  push:
  pull_request:
  schedule:
    - cron: '17 3 * * *'
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: ${{ github.event_name }}-${{ github.ref }}
  cancel-in-progress: true

env:
  # The upgrade tests build the previous release from the history. This makes them fail without it.
  QUORATE_REQUIRE_HISTORY: '1'

jobs:
  parts:
    if: github.event_name != 'schedule'
    runs-on: ubuntu-latest
    outputs:
      names: ${{ steps.list.outputs.names }}
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - id: list
        run: echo "names=$(.ci/run --list | jq -Rnc '[inputs | split(" ")[0]]')" >> "$GITHUB_OUTPUT"

  part:
    needs: parts
    strategy:
      fail-fast: false
      matrix:
        name: ${{ fromJSON(needs.parts.outputs.names) }}
    runs-on: ubuntu-latest
    # The tests use Debian's packages. Ubuntu has Chromium only as a snap.
    container:
      image: node:${{ contains(fromJSON('["quick", "cost", "install"]'), matrix.name) && 20 || 24 }}-bookworm
      options: --init --shm-size=1g
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0
          persist-credentials: false
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - name: Use the npm that package.json names
        run: npm install --global "$(node -p 'require("./package.json").packageManager')"
      - name: Install micromamba, with which the script gets PostgreSQL 18
        uses: mamba-org/setup-micromamba@v2
      - run: .ci/run ${{ matrix.name }}

  quick:
    if: github.event_name != 'schedule'
    strategy:
      fail-fast: false
      matrix:
        os: [ubuntu-latest, windows-latest, macos-latest]
        node: [22, 24, 26]
    runs-on: ${{ matrix.os }}
    # Windows and macOS are not supported platforms until they have passed here.
    continue-on-error: ${{ matrix.os != 'ubuntu-latest' }}
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-node@v5
        with:
          node-version: ${{ matrix.node }}
      - run: npm ci --ignore-scripts
      - run: npm test

  nightly:
    if: github.event_name == 'schedule' || github.event_name == 'workflow_dispatch'
    strategy:
      fail-fast: false
      matrix:
        command: ['.ci/run nightly', 'npm run verify', 'npm run test:network', 'npm run soak']
        include:
          - { command: 'npm run test:etcd -- packages/bench', packages: etcd-server }
          - { command: 'npm run test:install', packages: postgresql etcd-server etcd-client }
          - { command: 'npm run test:redis', packages: redis-server }
          - { command: 'npm run test:nats', packages: nats-server }
          - { command: 'npm run test:deploy', packages: prometheus }
    runs-on: ubuntu-latest
    timeout-minutes: 180
    env:
      # Otherwise the network tests would skip themselves on a host that refuses namespaces.
      QUORATE_REQUIRE_NAMESPACES: '1'
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/setup-node@v5
        with:
          node-version: 24
      - name: Use the npm that package.json names
        run: npm install --global "$(node -p 'require("./package.json").packageManager')"
      - name: Allow the user namespaces that the network tests create
        if: matrix.command == 'npm run test:network'
        run: sudo sysctl kernel.apparmor_restrict_unprivileged_userns=0
      - name: Install the programs that the tests need
        if: matrix.packages
        run: sudo apt-get update -qq && sudo apt-get install -qq --no-install-recommends ${{ matrix.packages }}
      - name: Put Docker's plugin docker-compose on the PATH
        if: matrix.command == 'npm run test:deploy'
        run: dirname "$(docker info --format '{{range .ClientInfo.Plugins}}{{if eq .Name "compose"}}{{.Path}}{{end}}{{end}}')" >> "$GITHUB_PATH"
      - run: npm ci --ignore-scripts
      - name: Install Chromium, which Ubuntu has only as a snap
        if: matrix.command == 'npm run test:install'
        run: |
          npx --no -- playwright-core install --with-deps --no-shell chromium
          echo "QUORATE_CHROMIUM=$(node -p 'require("playwright-core").chromium.executablePath()')" >> "$GITHUB_ENV"
      - run: ${{ matrix.command }}

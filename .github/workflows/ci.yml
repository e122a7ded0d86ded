# Each job prepares a Debian container and calls .ci/run, so that it can be repeated on any machine.
name: CI

on:
  push:
    branches: [main]
  pull_request:
  schedule:
    - cron: "17 2 * * *"

permissions:
  contents: read

jobs:
  check-as-user:
    if: github.event_name != 'schedule'
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    # Without privileges, the container allows no namespaces.
    container: ${{ matrix.image }}
    strategy:
      fail-fast: false
      matrix:
        include:
          - {image: "gcc:16", cc: gcc}
          - {image: "debian:12", cc: clang-22}
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends ca-certificates git make
      - if: matrix.cc != 'gcc'
        run: apt-get install -y --no-install-recommends clang-22 libclang-rt-22-dev
      - uses: actions/checkout@v7
      - run: make deps && make clean && useradd --create-home tester && chown -R tester .
      - run: runuser -u tester -- env CC=${{ matrix.cc }} .ci/run check

  suite:
    if: github.event_name != 'schedule'
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    container:
      image: debian:12
      options: --privileged # network, mount and process namespaces
    strategy:
      fail-fast: false
      matrix:
        job: [lint, check-histories, check-e2e, check-services, packages, check-fleet, check-libraries]
    steps:
      # Node.js needs libatomic1, and micromamba is unpacked with bzip2.
      - run: apt-get update && apt-get install -y --no-install-recommends bzip2 ca-certificates git libatomic1 make
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0 # the tests build released versions from the history
      - uses: actions/setup-node@v7 # Debian 12 has Node.js 18
        with:
          node-version: 26
      - uses: mamba-org/setup-micromamba@v3 # for the servers that Debian lacks
      - run: git config --global --add safe.directory "$PWD"
      - name: Allow the user namespaces of Chromium's sandbox, which Ubuntu restricts
        run: f=/proc/sys/kernel/apparmor_restrict_unprivileged_userns; [ ! -e "$f" ] || echo 0 >"$f"
      - run: .ci/run ${{ matrix.job }}

  # A library update reaches all probes at once, so it has to be noticed on the day that it is published.
  nightly:
    if: github.event_name == 'schedule'
    runs-on: ubuntu-24.04
    timeout-minutes: 360
    container:
      image: debian:12
      options: --privileged
    strategy:
      fail-fast: false
      matrix:
        part: [code, hosts, long, bounds]
    steps:
      - run: apt-get update && apt-get dist-upgrade -y && apt-get install -y --no-install-recommends bzip2 ca-certificates git libatomic1 make
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0
      - run: git config --global --add safe.directory "$PWD"
      - name: Allow the user namespaces of Chromium's sandbox, which Ubuntu restricts
        run: f=/proc/sys/kernel/apparmor_restrict_unprivileged_userns; [ ! -e "$f" ] || echo 0 >"$f"
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - uses: mamba-org/setup-micromamba@v3
      - run: PART=${{ matrix.part }} .ci/run check-all

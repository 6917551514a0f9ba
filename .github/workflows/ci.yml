name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

jobs:
  ci:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    # .ci/run installs Debian's packages, and its enclave tests create namespaces.
    container:
      image: debian:12
      options: --privileged --init
    steps:
      - name: Install the prerequisites
        run: |
          apt-get update
          apt-get install -y --no-install-recommends bzip2 ca-certificates curl git maven nodejs npm \
            openjdk-17-jdk-headless openssl procps unzip
      - uses: actions/checkout@v4
        with:
          # The upgrade tests build earlier releases from their commits.
          fetch-depth: 0
          persist-credentials: false
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - name: Run CI
        run: |
          git config --global --add safe.directory "$GITHUB_WORKSPACE"
          .ci/run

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
          apt-get install -y --no-install-recommends bzip2 ca-certificates curl git maven \
            openssl procps unzip
      - uses: actions/checkout@08c6903cd8c0fde910a37f88322edcfb5dd907a8 # v5.0.0
        with:
          # The upgrade tests build earlier releases from their commits.
          fetch-depth: 0
          persist-credentials: false
      - uses: mamba-org/setup-micromamba@d7c9bd84e824b79d2af72a2d4196c7f4300d3476 # v3.0.0
        with:
          init-shell: none
      - name: Install Maven, Node.js and Python
        run: |
          {
            .ci/maven
            .ci/conda nodejs 26
            .ci/conda python "$(cat .python-version)"
          } >> "$GITHUB_PATH"
      - name: Run CI
        run: |
          git config --global --add safe.directory "$GITHUB_WORKSPACE"
          .ci/run

  development-node:
    strategy:
      fail-fast: false
      matrix:
        os: [macos-latest, windows-latest]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 20
    defaults:
      run:
        shell: bash
    steps:
      - uses: actions/checkout@08c6903cd8c0fde910a37f88322edcfb5dd907a8 # v5.0.0
        with:
          persist-credentials: false
      - uses: actions/setup-java@dded0888837ed1f317902acf8a20df0ad188d165 # v5.0.0
        with:
          distribution: temurin
          java-version: 25
      - uses: actions/setup-python@e797f83bcb11b83ae66e0230d6156d7c80228e7c # v6.0.0
        with:
          python-version-file: .python-version
      - name: Build the command, and install the client
        run: |
          "$(.ci/maven)/mvn" --batch-mode --no-transfer-progress -Dmaven.test.skip=true -Dsolidity.skip=true -Dspotless.check.skip=true package
          python -m pip install --only-binary :all: "./clients/python[eth,registry]"
      - name: Run the README's example, with and without a data directory
        run: |
          awk '/^```/ { shown = /python/; next } shown' README.md > app.py
          java -XX:-UseBASE64Intrinsics -jar target/lib/nova-kms-command.jar dev -- python app.py
          java -XX:-UseBASE64Intrinsics -jar target/lib/nova-kms-command.jar dev --data data -- python app.py

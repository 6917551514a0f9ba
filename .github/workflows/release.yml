# Publishes a release for a tag such as v3.0.0. See docs/design/releases.md.
name: Release

on:
  push:
    tags: ["v*"]

permissions:
  contents: read

jobs:
  release:
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    permissions:
      contents: write
      id-token: write
      attestations: write
    steps:
      - uses: actions/checkout@08c6903cd8c0fde910a37f88322edcfb5dd907a8 # v5.0.0
        with:
          persist-credentials: false
      - uses: actions/setup-java@dded0888837ed1f317902acf8a20df0ad188d165 # v5.0.0
        with:
          distribution: temurin
          java-version: 25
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
      - name: Build twice, and compare
        run: .ci/release "$GITHUB_REF_NAME"
      - name: Record the images for the enclave
        env:
          GH_TOKEN: ${{ github.token }}
          CAPSULE_REPOSITORY: sparsity-xyz/nova-enclave-capsule
          CAPSULE_TAG: v1.8.1
        run: |
          if grep -qx 'ARG BASE_IMAGE=' server-config/enclave/Dockerfile; then
            server-config/enclave/pin.sh images
          fi
          if grep -qx 'CAPSULE_CLI_SHA256=' server-config/enclave/capsule.env; then
            name=capsule-cli-linux-x86_64-$CAPSULE_TAG
            gh release download "$CAPSULE_TAG" --repo "$CAPSULE_REPOSITORY" --pattern "$name.tar.gz" --dir "$RUNNER_TEMP"
            tar -xzf "$RUNNER_TEMP/$name.tar.gz" -C "$RUNNER_TEMP"
            gh attestation verify "$RUNNER_TEMP/$name/capsule-cli" --repo "$CAPSULE_REPOSITORY"
            PATH=$RUNNER_TEMP/$name:$PATH server-config/enclave/pin.sh capsule
          fi
          sed -n 's/^ARG \(B[A-Z]*_IMAGE=\)/\1/p' server-config/enclave/Dockerfile |
            cat - server-config/enclave/capsule.env > target/release/enclave-images.env
      - uses: actions/attest-build-provenance@977bb373ede98d70efdf65b84cb5f73e068dcc2a # v3
        id: provenance
        with:
          subject-path: target/release/*
      - name: Publish
        env:
          GH_TOKEN: ${{ github.token }}
          PROVENANCE: ${{ steps.provenance.outputs.bundle-path }}
        run: |
          cp "$PROVENANCE" target/release/provenance.sigstore.json
          gh release create "$GITHUB_REF_NAME" --verify-tag --notes-file target/release-notes.md target/release/*

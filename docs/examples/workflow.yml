# A GitHub workflow that tests an app in both modes. Leave out "capsule" if the app signs. Set the
# repository variables NOVA_KMS_URL and NOVA_KMS_SHA256 to the address and checksum of a release
# archive. The seed gives the same addresses in every run. It has not run on GitHub.
on: [push, pull_request]
jobs:
  test:
    runs-on: ubuntu-24.04
    strategy:
      matrix:
        via: [nodes, capsule]
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-java@v5
        with: { distribution: temurin, java-version: 25 }
      - uses: actions/setup-python@v6
        with: { python-version: "3.14" }
      - name: Install the nova-kms command
        working-directory: ${{ runner.temp }}
        env:
          URL: ${{ vars.NOVA_KMS_URL }}
          SHA256: ${{ vars.NOVA_KMS_SHA256 }}
        run: |
          curl --fail --location --output kms.zip "$URL"
          echo "$SHA256  kms.zip" | sha256sum --check
          unzip -q kms.zip
          realpath nova-kms-*/bin >> "$GITHUB_PATH"
      - run: pip install "$(echo "$RUNNER_TEMP"/nova-kms-*/clients/python/*.whl)[eth,registry]" -r requirements.txt
      - run: nova-kms dev --seed ci -- env NOVA_KMS_CLIENT_VIA=${{ matrix.via }} pytest

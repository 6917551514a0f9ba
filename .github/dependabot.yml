# After an update of a Maven plugin, a library or Payara Micro, run server-config/enclave/pin.sh jars.
version: 2
updates:
  - package-ecosystem: github-actions
    directory: /
    schedule: { interval: weekly }
  - package-ecosystem: maven
    directories: [/, /src/build, /clients/java, /clients/java/sample, /.ci/linters]
    schedule: { interval: weekly }
    groups:
      small-updates:
        update-types: [minor, patch]
  - package-ecosystem: npm
    directories: [/clients/typescript, /.ci/linters, /src/main/solidity, /src/test/recipes]
    schedule: { interval: weekly }
    groups:
      small-updates:
        update-types: [minor, patch]
  - package-ecosystem: pip
    directory: /clients/python
    schedule: { interval: weekly }

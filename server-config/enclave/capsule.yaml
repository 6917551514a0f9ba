# The manifest of one node for build.sh and capsule-cli run; docs/guide/enclave.md says how. It is in the image
# that is measured, and everybody can read it: no secret belongs here.
version: v1                       # the only one
name: nova-kms                    # of the enclave
target: nova-kms-enclave:latest   # the image that capsule-cli build makes: what runs on the host
sources:
  app: nova-kms:enclave           # the image of the Dockerfile beside this file
defaults:
  cpu_count: 2                    # the host keeps its first core for itself
  memory_mb: 4096                 # holds the unpacked image, too; JAVA_MAX_HEAP of the Dockerfile fits it
ingress:                          # ports of 127.0.0.1 in the enclave that the host can reach
  - listen_port: 8000             # the node in plain HTTP: HTTP_PORT. A front on the host ends the TLS
  - listen_port: 18001            # attestation for everybody, which the platform asks for
egress:                           # the only way out is a proxy, which Capsule announces to the node
  allow:
    - "**"                        # names of any kind, for peers and the providers in NODE_URL; no address is a name
  deny:
    - "*"                         # names without a dot: "host" and "localhost" are the host itself
    - "**.internal"               # names inside the provider's network
api:
  listen_port: 18000              # the node's keys: CAPSULE_API_URL
aux_api:
  listen_port: 18001
# Helios, a light client. It is unreliable on Base, and stops at Base's Everest and Ethereum's Glamsterdam fork, so
# never make it the only source. On an OP Stack chain it trusts the sequencer's key and one relay.
helios_rpc:
  enabled: false                  # true only if NODE_URL lists Helios
  chains:
    - name: L2-base-sepolia       # any name
      network_id: "84532"         # the chain's id, as text
      kind: opstack               # or ethereum
      network: base-sepolia       # as Helios calls it
      execution_rpc: https://sepolia.base.org
      consensus_rpc: https://base-sepolia.operationsolarstorm.org
      local_rpc_port: 18545       # http://127.0.0.1:18545 in NODE_URL
clock_sync:
  interval_secs: 60               # a node closes when its clock is 30 seconds off; the default is 300
# The journal, for capsule-cli run --mount journal=DIRECTORY. Delete it for an image with KMS_DATA_DIR=none. On the
# Nova platform, the portal reads the mount from the repository's manifest. An enclave that lacks a required
# mount does not start. Never set required to false: without the mount, the journal would be in memory.
storage:
  mounts:
    - name: journal
      mount_path: /mnt/journal    # KMS_DATA_DIR; it has to be below /mnt
      required: true
      size_mb: 4096               # three times what the store may hold, and 144 MiB more

# A node for an AWS Nitro enclave of nova-enclave-capsule, for linux-x86_64, built from a clone alone.
# docs/guide/enclave.md has the command, with the build arguments that are required.
#
# The settings are in the image, so they are measured with it, and everybody can read them: no secret may be
# among them, and none is needed.
#
# Both images must be named with their digests, as build arguments or in the next two lines, which pin.sh
# fills in. BASE_IMAGE is Debian. BUILD_IMAGE has Maven and the JDK from which the image's Java is made.
ARG BASE_IMAGE=
ARG BUILD_IMAGE=

FROM ${BUILD_IMAGE} AS build
ARG BASE_IMAGE
ARG BUILD_IMAGE
RUN for image in "${BASE_IMAGE}" "${BUILD_IMAGE}"; do \
    case "${image}" in *@sha256:*) ;; *) echo "'${image}' must name a digest: run server-config/enclave/pin.sh images" >&2; exit 1 ;; esac; \
  done
WORKDIR /build
COPY pom.xml ./
COPY .mvn .mvn
COPY src src
COPY server-config/tools server-config/tools
COPY server-config/enclave server-config/enclave
COPY server-config/payara server-config/payara
# Maven leaves out what seems to be of 1970, as all files are where they get the time 0. The WAR keeps the
# modes of files, which depend on the umask of the checkout.
RUN find . -exec touch {} + && chmod -R u=rwX,go=rX . && sh server-config/enclave/package.sh

# All that this image adds to its base, made so that others can make the same: docs/guide/enclave.md.
ARG PAYARA_MICRO_SHA256=dd32b43970a78f7bbadb2f1bd093dc9c15ae2ba54a99afe67d131993ece19688
RUN echo "${PAYARA_MICRO_SHA256}  target/server/payara-micro.jar" | sha256sum -c - \
  && sh server-config/enclave/assemble.sh /opt target/server/payara-micro.jar target/nova-kms.war

FROM ${BASE_IMAGE}
COPY --from=build /opt/java /opt/java
COPY --from=build /opt/nova-kms /opt/nova-kms
# Capsule's light client verifies its providers with this file, which Debian's image lacks. The authorities are
# those of BUILD_IMAGE's JDK. A base that has its own file keeps it.
RUN [ -s /etc/ssl/certs/ca-certificates.crt ] \
  || install -D -p -m 644 /opt/nova-kms/ca-certificates.crt /etc/ssl/certs/ca-certificates.crt

# Required: the cluster's contracts.
ARG NOVA_APP_REGISTRY_ADDRESS
ARG KMS_REGISTRY_ADDRESS
ARG KMS_APP_ID
# Required: three or more independent https providers of the chain, separated by commas. A majority must agree.
# They are public, with any API key in them.
ARG NODE_URL
# Required: how many blocks behind the newest one the node reads the chain.
ARG CHAIN_CONFIRMATIONS
# Required: who can give the master secret back, and how many of them it takes.
ARG KMS_CUSTODIANS
ARG KMS_CUSTODY_THRESHOLD
# Required: the wallets that may drain, back up, restore and reopen a node over HTTP. An enclave has no JMX.
ARG KMS_OPERATORS
# Required: /mnt/journal where capsule.yaml has that mount, or none to keep data only in memory.
ARG KMS_DATA_DIR
# prefer: also give the secret to nodes and custodians without hybrid keys; see docs/guide/post-quantum.md.
ARG KMS_POST_QUANTUM
# The wallets that may only read the status and download backups.
ARG KMS_BACKUP_OPERATORS
# observe: give the secret to any registered node, even outside an enclave.
ARG KMS_PEER_ATTESTATION
# Which other images may have the secret, or supply it; see docs/design/security.md.
ARG KMS_PEER_MEASUREMENTS
ARG KMS_PEER_SIGNER
ARG KMS_PEER_PREDECESSORS
ARG KMS_PEER_REFUSED
# The hash on the chain, once the cluster has a secret. Nodes then serve only it and its rotations.
ARG KMS_SECRET_ORIGIN
# strict: a node starts only with the strictest settings; docs/guide/verify.md has the steps.
ARG KMS_TRUST
# Unset: the front on the host. 192.0.2.0, which is nobody, where there is none.
ARG KMS_TRUSTED_PROXIES
# Fits a machine of 4 GiB that also holds this image, Capsule and a light client of the chain.
ARG JAVA_MAX_HEAP=2g
# true turns off Java's optimizing compiler: the node starts sooner and is smaller, but each request costs more.
ARG JAVA_QUICK_START=false
ENV NOVA_APP_REGISTRY_ADDRESS=${NOVA_APP_REGISTRY_ADDRESS} \
  KMS_REGISTRY_ADDRESS=${KMS_REGISTRY_ADDRESS} \
  KMS_APP_ID=${KMS_APP_ID} \
  NODE_URL=${NODE_URL} \
  CHAIN_CONFIRMATIONS=${CHAIN_CONFIRMATIONS} \
  KMS_CUSTODIANS=${KMS_CUSTODIANS} \
  KMS_CUSTODY_THRESHOLD=${KMS_CUSTODY_THRESHOLD} \
  KMS_POST_QUANTUM=${KMS_POST_QUANTUM} \
  KMS_OPERATORS=${KMS_OPERATORS} \
  KMS_BACKUP_OPERATORS=${KMS_BACKUP_OPERATORS} \
  KMS_PEER_ATTESTATION=${KMS_PEER_ATTESTATION} \
  KMS_PEER_MEASUREMENTS=${KMS_PEER_MEASUREMENTS} \
  KMS_PEER_SIGNER=${KMS_PEER_SIGNER} \
  KMS_PEER_PREDECESSORS=${KMS_PEER_PREDECESSORS} \
  KMS_PEER_REFUSED=${KMS_PEER_REFUSED} \
  KMS_SECRET_ORIGIN=${KMS_SECRET_ORIGIN} \
  KMS_TRUST=${KMS_TRUST} \
  KMS_DATA_DIR=${KMS_DATA_DIR} \
  KMS_TRUSTED_PROXIES=${KMS_TRUSTED_PROXIES} \
  JAVA_QUICK_START=${JAVA_QUICK_START} \
  JAVA_MAX_HEAP=${JAVA_MAX_HEAP}

# All nodes have the same image: whichever is first makes the secret, and the chain takes one.
ENV IN_ENCLAVE=true KMS_BOOTSTRAP=generate

# How long nodes keep serving keys and stored values while none of them can read the chain. A
# majority of hosts can delay a revocation by this long: see docs/guide/outage.md.
ENV KMS_CHAIN_GRACE_SECONDS=3600

# It opens warm: the first requests of apps would take many times as long as later ones.
ENV KMS_WARM_UP_SECONDS=10

# The ports of capsule.yaml: the way in, and the Capsule API.
ENV HTTP_PORT=8000 CAPSULE_API_URL=http://127.0.0.1:18000

ENV JAVA_HOME=/opt/java

# Add your own ENV lines above this check.
RUN /opt/nova-kms/server-config/enclave/check-settings.sh
RUN mkdir -p /var/lib/nova-kms
WORKDIR /var/lib/nova-kms
EXPOSE 8000
ENTRYPOINT ["/opt/nova-kms/server-config/enclave/limits.sh", "/opt/nova-kms/server-config/enclave/as-user.sh", "/opt/nova-kms/server-config/enclave/start.sh", "/opt/nova-kms/payara-micro.jar", "/opt/nova-kms/nova-kms.war"]

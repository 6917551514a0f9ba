package io.novakms.config;

import io.novakms.model.AddressBlock;
import io.novakms.model.AppId;
import io.novakms.model.Custodian;
import io.novakms.model.HybridPublicKey;
import io.novakms.model.Measurement;
import io.novakms.model.Pcr;
import io.novakms.model.Require;
import io.novakms.model.SecretHash;
import io.novakms.model.Wallet;
import io.novakms.model.WriteConcern;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Every setting of a node. Values that are secret print as {@code (hidden)}. {@link Settings} has
 * the defaults and the bounds, and {@link CrossChecks} the rules that involve several settings. An
 * injected instance has the values of the start; {@link LiveSettings} has the current values of the
 * live settings.
 *
 * @param inEnclave {@code IN_ENCLAVE}: whether this is production, inside a TEE
 * @param instanceUrl {@code NODE_INSTANCE_URL}: this node's own URL, else the registry's
 * @param dataDir {@code KMS_DATA_DIR}: the directory of what outlives the process; empty if it is
 *     {@code none}
 * @param chain how to reach the chain, and which contracts to trust
 * @param tee how to reach the TEE
 * @param secret where the master secret comes from
 * @param tick the heartbeat
 * @param egress how connections to peers and to the chain leave this machine
 * @param peers the other nodes
 * @param writes when a write is answered
 * @param sync replication
 * @param store limits of the key-value store
 * @param auth limits of callers
 * @param audit where audit events go
 * @param apps limits of whole apps
 * @param http limits of requests
 * @param metrics who may read the metrics
 * @param providerChoices what the operator accepts of the chain's providers
 * @param shared every setting that is neither secret nor local, by name, as a text that does not
 *     depend on its unit, order or spelling
 */
public record KmsConfig(
    boolean inEnclave,
    Optional<URI> instanceUrl,
    Optional<Path> dataDir,
    Chain chain,
    Tee tee,
    Secret secret,
    Tick tick,
    Egress egress,
    Peers peers,
    Writes writes,
    Sync sync,
    Store store,
    Auth auth,
    AuditDestinations audit,
    AppLimits apps,
    Http http,
    Metrics metrics,
    ProviderChoices providerChoices,
    Map<String, String> shared) {

  /** Checks that nothing meant for development is in an enclave. */
  public KmsConfig {
    shared = Map.copyOf(shared);
    Require.that(
        !inEnclave || tee.privateKey().isEmpty() && !auth.devIdentity(),
        "an enclave takes no private key and no development identity from outside");
  }

  /**
   * For how long this node may have been away and count as caught up by what its journal gives
   * back; empty where it never may: in an enclave the host can show it an old journal.
   */
  public Optional<Duration> longestAway() {
    return inEnclave ? Optional.empty() : Optional.of(store.tombstoneRetention());
  }

  /**
   * The chain.
   *
   * @param urls {@code NODE_URL} or {@code HELIOS_RPC_URL}: JSON-RPC over HTTP; of several
   *     providers a majority has to agree
   * @param appRegistry {@code NOVA_APP_REGISTRY_ADDRESS}
   * @param kmsRegistry {@code KMS_REGISTRY_ADDRESS}
   * @param kmsAppId {@code KMS_APP_ID}
   * @param confirmations {@code CHAIN_CONFIRMATIONS}: how many blocks behind the head to read
   * @param maxAge {@code CHAIN_MAX_AGE_SECONDS}: how old the newest block may be; zero where that
   *     does not matter
   * @param grace {@code KMS_CHAIN_GRACE_SECONDS}: how long after its last good reading the node may
   *     serve while no member reads the chain; zero if it closes when its lease ends
   * @param timeout {@code CHAIN_TIMEOUT_SECONDS}: of one HTTP request
   * @param maxBatch {@code CHAIN_MAX_BATCH_CALLS}: calls in one JSON-RPC batch; more go out as
   *     parallel batches
   * @param resubmitAfter {@code CHAIN_RESUBMIT_SECONDS}: how long a transaction may stay unmined
   *     before it is replaced by one with a higher fee
   * @param registryCacheTtl {@code REGISTRY_CACHE_TTL_SECONDS}: how long an app's permission is
   *     kept
   */
  public record Chain(
      List<URI> urls,
      Wallet appRegistry,
      Wallet kmsRegistry,
      AppId kmsAppId,
      int confirmations,
      Duration maxAge,
      Duration grace,
      Duration timeout,
      int maxBatch,
      Duration resubmitAfter,
      Duration registryCacheTtl) {
    /** Copies the list, and checks the app's id, which a command may have read from a file. */
    public Chain {
      urls = List.copyOf(urls);
      Require.that(!kmsAppId.equals(AppId.CLUSTER), "the KMS's app id must not be 0");
    }

    /** The contracts, and of the URLs no more than their servers: the rest often is a key. */
    @Override
    public String toString() {
      List<String> servers =
          urls.stream().map(URI::toString).map(Sensitivity.URL_WITH_KEY::show).toList();
      return "Chain[urls=%s, appRegistry=%s, kmsRegistry=%s, kmsAppId=%s]"
          .formatted(servers, appRegistry, kmsRegistry, kmsAppId);
    }
  }

  /**
   * The TEE.
   *
   * @param capsuleApiUrl {@code CAPSULE_API_URL}
   * @param privateKey {@code NODE_PRIVATE_KEY}: the wallet's key, outside an enclave only
   * @param keystore {@code KMS_KEYSTORE_FILE}: the PKCS#12 file, outside an enclave only
   * @param keystorePassword {@code KMS_KEYSTORE_PASSWORD}: of that file
   * @param timeout {@code TEE_TIMEOUT_SECONDS}: of one call
   */
  public record Tee(
      URI capsuleApiUrl,
      Optional<SensitiveText> privateKey,
      Path keystore,
      Optional<SensitiveText> keystorePassword,
      Duration timeout) {}

  /**
   * The master secret.
   *
   * @param seed {@code MASTER_SECRET_HEX}: 32 bytes in hex for each generation; refused in an
   *     enclave unless {@code KMS_ALLOW_SEED=true}
   * @param generate {@code KMS_BOOTSTRAP=generate}: make one where the chain shows none and no peer
   *     has one; with {@code wait}, the default, wait for another node to
   * @param custody who keeps shares of it
   * @param attestation which other nodes may have it, and give it
   * @param continuity whether an unrelated secret may replace it
   * @param requiresHybrid {@code KMS_POST_QUANTUM=require}: the node gives out neither the secret
   *     nor a share under P-384 alone
   */
  public record Secret(
      Optional<SensitiveText> seed,
      boolean generate,
      Custody custody,
      PeerAttestation attestation,
      Continuity continuity,
      boolean requiresHybrid) {}

  /**
   * The protection against an unrelated master secret, or an empty store, taking the place of the
   * cluster's.
   *
   * @param asks {@code KMS_NEW_SECRET=ask}: an unrelated secret needs an operator's consent
   * @param asksIfEmpty {@code KMS_EMPTY_START=ask}: a cluster that has lost all data needs a backup
   *     or an operator's consent
   * @param origin {@code KMS_SECRET_ORIGIN}: the hash of a secret that every allowed secret is or
   *     continues
   */
  public record Continuity(boolean asks, boolean asksIfEmpty, Optional<SecretHash> origin) {}

  /**
   * What another node has to prove of the program that it runs, before it gets the master secret or
   * gives it. A node of this node's own image is always allowed.
   *
   * @param required {@code KMS_PEER_ATTESTATION=require}: refuse who proves nothing; with {@code
   *     observe}, what is offered is checked, and nobody is refused
   * @param images {@code KMS_PEER_MEASUREMENTS}: further images that are allowed
   * @param signer {@code KMS_PEER_SIGNER}: PCR 8 of the images that are allowed by whoever signed
   *     them
   * @param root {@code KMS_ATTESTATION_ROOT}: the SHA-256 of the certificate that every proof has
   *     to end in, in hex; empty: that of AWS's enclaves
   * @param older the exceptions for older images
   * @param strict {@code KMS_TRUST=strict}
   */
  public record PeerAttestation(
      boolean required,
      List<Measurement> images,
      Optional<Pcr> signer,
      Optional<String> root,
      OlderImages older,
      boolean strict) {}

  /**
   * Who keeps shares of the master secret.
   *
   * @param custodians {@code KMS_CUSTODIANS}: each with a name and a key of its own; none where
   *     there is no custody
   * @param threshold {@code KMS_CUSTODY_THRESHOLD}: how many of them together make the secret; 0
   *     where there is no custody
   */
  public record Custody(List<Custodian> custodians, int threshold) {
    /** No custody. */
    public static final Custody NONE = new Custody(List.of(), 0);

    /** More than that is no group of people, but a mistake. */
    static final int MOST = 64;

    /** With one, each share would be the secret. */
    static final int LEAST = 2;

    /** Checks that names and keys differ, and that the threshold fits; copies the list. */
    public Custody {
      custodians = List.copyOf(custodians);
      Require.that(
          custodians.isEmpty() ? threshold == 0 : isGroup(custodians),
          "custodians must number " + LEAST + " to " + MOST + ", with names and keys that differ");
      Require.that(
          custodians.isEmpty() || threshold >= LEAST && threshold <= custodians.size(),
          "the threshold must be from " + LEAST + " to the number of custodians");
    }

    /** Whether there are custodians. */
    public boolean isOn() {
      return !custodians.isEmpty();
    }

    /** Returns the names of the custodians who have no hybrid key. */
    public List<String> withFormerKeys() {
      return custodians.stream()
          .filter(custodian -> custodian.hybridKey().isEmpty())
          .map(Custodian::name)
          .toList();
    }

    /** Whether {@code custodians} are neither too few nor too many, each different from others. */
    public static boolean isGroup(List<Custodian> custodians) {
      int count = custodians.size();
      List<HybridPublicKey> hybridKeys =
          custodians.stream().flatMap(custodian -> custodian.hybridKey().stream()).toList();
      return count >= LEAST
          && count <= MOST
          && custodians.stream().map(Custodian::name).distinct().count() == count
          && custodians.stream().map(Custodian::publicKey).distinct().count() == count
          && hybridKeys.stream().distinct().count() == hybridKeys.size();
    }
  }

  /**
   * The heartbeat.
   *
   * @param interval {@code KMS_NODE_TICK_SECONDS}
   * @param lease {@code KMS_GATE_LEASE_SECONDS}: how long the gate stays open without a tick that
   *     verified everything
   * @param timeout {@code KMS_NODE_TICK_TIMEOUT_SECONDS}: when a tick counts as hung and is given
   *     up
   */
  public record Tick(Duration interval, Duration lease, Duration timeout) {}

  /**
   * The other nodes.
   *
   * @param cacheTtl {@code PEER_CACHE_TTL_SECONDS}: how long a probe of a peer counts
   * @param allowPrivateAddresses {@code KMS_ALLOW_PRIVATE_PEERS}: whether a peer may have a
   *     loopback, link-local or private address
   * @param caCertificates {@code KMS_CA_FILE}: a PEM file of further authorities to trust, for the
   *     chain's providers, too
   * @param connectTimeout {@code PEER_CONNECT_TIMEOUT_SECONDS}
   * @param requestTimeout {@code PEER_REQUEST_TIMEOUT_SECONDS}: of one request as a whole
   */
  public record Peers(
      Duration cacheTtl,
      boolean allowPrivateAddresses,
      Optional<Path> caCertificates,
      Duration connectTimeout,
      Duration requestTimeout) {}

  /**
   * Writes of apps.
   *
   * @param concern {@code KMS_WRITE_CONCERN}: how many members hold it by then
   * @param timeout {@code KMS_WRITE_TIMEOUT_MS}: how long that is waited for
   * @param createOnly {@code KMS_CREATE_ONLY_KEYS}: the beginnings of keys that are written once
   *     ({@code wallet/eth/app/}); none where no key is
   */
  public record Writes(WriteConcern concern, Duration timeout, List<String> createOnly) {
    /** Whether a value under {@code key} is written once, and then only deleted. */
    public boolean isCreateOnly(String key) {
      return createOnly.stream().anyMatch(key::startsWith);
    }
  }

  /**
   * Replication.
   *
   * @param interval {@code SYNC_INTERVAL_SECONDS} or {@code DATA_SYNC_INTERVAL_SECONDS}
   * @param batchSize {@code SYNC_BATCH_SIZE}: records in one push
   * @param maxPayloadBytes {@code MAX_SYNC_PAYLOAD_BYTES}: of a body of {@code /sync}, both ways
   * @param openWithoutSnapshot {@code KMS_OPEN_WITHOUT_SNAPSHOT}: the operator's word that this
   *     node may open although no peer gave it a snapshot
   */
  public record Sync(
      Duration interval, int batchSize, long maxPayloadBytes, boolean openWithoutSnapshot) {}

  /**
   * The key-value store.
   *
   * @param maxAppBytes {@code MAX_APP_STORAGE_BYTES}: of one app's live values
   * @param maxStoreBytes {@code KMS_MAX_STORE_BYTES}: of all records within the quotas (half of
   *     what the heap has beyond 96 MiB)
   * @param maxHistoryBytes {@code KMS_MAX_HISTORY_BYTES}: of the history beyond the apps' quotas
   * @param maxValueBytes {@code MAX_KV_VALUE_SIZE_BYTES}: of one plain value
   * @param tombstoneRetention {@code TOMBSTONE_RETENTION_MS}
   * @param maxClockSkew {@code MAX_CLOCK_SKEW_MS}: how far in the future a peer's record may be
   */
  public record Store(
      long maxAppBytes,
      long maxStoreBytes,
      long maxHistoryBytes,
      int maxValueBytes,
      Duration tombstoneRetention,
      Duration maxClockSkew) {}

  /**
   * Callers.
   *
   * @param popTimeout {@code POP_TIMEOUT_SECONDS}: how long a nonce and a timestamp are valid
   * @param maxNonces {@code MAX_NONCES}: unused nonces kept
   * @param rateLimitPerMinute {@code RATE_LIMIT_PER_MINUTE}: requests of one client
   * @param nonceRateLimitPerMinute {@code NONCE_RATE_LIMIT_PER_MINUTE}: nonces for one client
   * @param publicRateLimitPerMinute {@code PUBLIC_RATE_LIMIT_PER_MINUTE}: looks of one client at
   *     what anyone may see
   * @param trustedProxies {@code KMS_TRUSTED_PROXIES}: addresses or CIDR blocks whose {@code
   *     X-Forwarded-For} is believed (none; in an enclave that of loopback, too)
   * @param devIdentity {@code KMS_DEV_IDENTITY}: whether {@code x-tee-wallet} alone identifies an
   *     app, outside an enclave only
   * @param plainAuditNames {@code KMS_AUDIT_NAMES=plain}: whether audit events have the names of
   *     apps' keys as they are, and not as hashes ({@code sha256} in an enclave, else {@code
   *     plain})
   * @param limitsPerWallet whether registered wallets have a rate limit of their own, which is the
   *     case unless the operator has set {@code RATE_LIMIT_PER_MINUTE}
   * @param operators {@code KMS_OPERATORS}: the wallets that may call the {@code /admin} routes
   * @param backupOperators {@code KMS_BACKUP_OPERATORS}: the wallets that may only read the status
   *     and download backups
   * @param auditRequired {@code KMS_AUDIT_REQUIRED}: whether a request is refused if its audit
   *     event cannot be written
   * @param auditSignatures {@code KMS_AUDIT_SIGNATURES}: whether the event of a signature names
   *     what was signed, and by which address
   */
  public record Auth(
      Duration popTimeout,
      int maxNonces,
      int rateLimitPerMinute,
      int nonceRateLimitPerMinute,
      int publicRateLimitPerMinute,
      List<AddressBlock> trustedProxies,
      boolean devIdentity,
      boolean plainAuditNames,
      boolean limitsPerWallet,
      List<Wallet> operators,
      List<Wallet> backupOperators,
      boolean auditRequired,
      boolean auditSignatures) {}

  /**
   * Requests.
   *
   * @param maxBodyBytes {@code MAX_REQUEST_BODY_BYTES}: of any body but that of {@code /sync}
   * @param console {@code KMS_CONSOLE}: whether {@code /console/} is served
   * @param warmUp {@code KMS_WARM_UP_SECONDS}: for how long after it began a warm-up may keep a
   *     ready node closed (10 s under the {@code prod} profile, else zero: not at all)
   * @param exchange how long a client may take, and what all requests together may hold
   */
  public record Http(int maxBodyBytes, boolean console, Duration warmUp, Exchange exchange) {
    private static final int HEX = 2;
    private static final int BASE64_GROUP = 4;
    private static final int BASE64_BYTES = 3;

    /** The longest key, 2048 bytes, and the rest of the JSON and of the envelope. */
    private static final int BESIDE_VALUE = 2_400;

    /**
     * How large a value may be, in plain, so that a request that writes it fits, whatever its key:
     * in Base64 it takes 4/3 of that, and in hex twice as much again. Characters of a key that JSON
     * escapes take more than is counted here.
     */
    public int largestValueBytes() {
      return Math.max(0, (maxBodyBytes / HEX - BESIDE_VALUE) / BASE64_GROUP * BASE64_BYTES);
    }

    /** How large the limit has to be for a value of {@code valueBytes}. */
    static long bodyBytesFor(long valueBytes) {
      long groups = (valueBytes + BASE64_BYTES - 1) / BASE64_BYTES;
      return HEX * (groups * BASE64_GROUP + BESIDE_VALUE);
    }
  }

  /**
   * Requests on their way in, and answers on their way out.
   *
   * @param bodyTimeout {@code KMS_BODY_TIMEOUT_SECONDS}: until a body has arrived
   * @param answerTimeout {@code KMS_ANSWER_TIMEOUT_SECONDS}: until an answer was taken
   * @param memoryBytes {@code KMS_REQUEST_MEMORY_BYTES}: what all requests under way hold together
   *     (a quarter of what the heap has beyond 96 MiB)
   */
  public record Exchange(Duration bodyTimeout, Duration answerTimeout, long memoryBytes) {
    /**
     * Returns the size limit for the keys of one page and the values of one batch, in bytes of
     * JSON: 1 MiB, or less if two such responses would exceed an app's share of the memory.
     */
    public int maxResponseBytes() {
      return (int) Math.min(1 << 20, memoryBytes / 64);
    }
  }

  /**
   * Who may read {@code /prometheus}.
   *
   * @param enabled {@code KMS_METRICS}: whether {@code /prometheus} is served at all
   * @param allowed {@code KMS_METRICS_ALLOW}: addresses or CIDR blocks that may, where no token is
   *     set (loopback; in an enclave none, and loopback never)
   * @param token {@code KMS_METRICS_TOKEN}: where it is set, only a caller that sends it may
   */
  public record Metrics(
      boolean enabled, List<AddressBlock> allowed, Optional<SensitiveText> token) {}
}

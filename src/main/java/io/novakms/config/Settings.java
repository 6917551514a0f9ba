package io.novakms.config;

import static io.novakms.config.Setting.optional;
import static io.novakms.config.Setting.packaged;
import static io.novakms.config.ValueType.BOOLEAN;
import static io.novakms.config.ValueType.bytes;
import static io.novakms.config.ValueType.either;
import static io.novakms.config.ValueType.millis;
import static io.novakms.config.ValueType.number;
import static io.novakms.config.ValueType.seconds;

import io.novakms.diagnostics.LogLevels;
import io.novakms.model.AddressBlock;
import io.novakms.model.AppId;
import io.novakms.model.Custodian;
import io.novakms.model.Measurement;
import io.novakms.model.Pcr;
import io.novakms.model.SecretHash;
import io.novakms.model.Wallet;
import io.novakms.model.WriteConcern;
import java.lang.reflect.Field;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The catalogue of every setting: the one source of names and bounds. Defaults are in {@link
 * PackagedDefaults}, except those that must not count as set. What each is for is in {@link
 * KmsConfig} and {@code docs/reference/settings.md}, which a test holds against the catalogue.
 */
final class Settings {
  private static final int MINUTE = 60;
  private static final int HOUR = 3_600;
  private static final int DAY = 86_400;
  private static final int MIB = 1 << 20;
  private static final long LEASE_TICKS = 3;
  private static final long TIMEOUT_TICKS = 2;
  private static final long LEAST_TIMEOUT = 20;

  // The node.

  static final Setting<Path> NODE_DIR =
      optional(NodeFile.DIRECTORY, ValueType.NODE_DIRECTORY).local();

  static final Setting<Boolean> IN_ENCLAVE = packaged("IN_ENCLAVE", BOOLEAN);

  static final Setting<URI> INSTANCE_URL =
      optional("NODE_INSTANCE_URL", ValueType.BASE_URL).local();

  static final Setting<Path> DATA_DIR =
      Setting.of("KMS_DATA_DIR", ValueType.DIRECTORY.orNone("to keep data only in memory")).local();

  static final Setting<Boolean> ALLOW_TMPFS = packaged("KMS_ALLOW_TMPFS", BOOLEAN).local();

  /** {@code DrainSwitch} acts on it, through {@link LiveSettings#drainText}. */
  static final Setting<Boolean> DRAIN = optional("KMS_DRAIN", BOOLEAN).local().live();

  static final Setting<LogLevels> LOG_LEVELS =
      optional("KMS_LOG_LEVELS", TypedLogLevels.TYPE).local().live();

  // The chain.

  static final Setting<List<URI>> CHAIN_URLS =
      Setting.of("NODE_URL", ValueType.HTTP_URLS)
          .alsoNamed("HELIOS_RPC_URL")
          .shownAs(Sensitivity.URLS_WITH_KEYS)
          .outsideEnclaveOrElse("http://127.0.0.1:18545");

  static final Setting<Boolean> ALLOW_SINGLE_PROVIDER =
      packaged("KMS_ALLOW_SINGLE_PROVIDER", BOOLEAN).local();

  static final Setting<Boolean> ALLOW_HTTP_PROVIDER =
      packaged("KMS_ALLOW_HTTP_PROVIDER", BOOLEAN).local();

  static final Setting<Wallet> APP_REGISTRY =
      Setting.of("NOVA_APP_REGISTRY_ADDRESS", ValueType.CONTRACT);

  static final Setting<Wallet> KMS_REGISTRY =
      Setting.of("KMS_REGISTRY_ADDRESS", ValueType.CONTRACT);

  static final Setting<AppId> KMS_APP_ID = Setting.of("KMS_APP_ID", ValueType.SERVED_APP);

  static final Setting<Integer> CONFIRMATIONS = packaged("CHAIN_CONFIRMATIONS", number(0, 1_000));

  static final Setting<Duration> CHAIN_MAX_AGE = packaged("CHAIN_MAX_AGE_SECONDS", seconds(0, DAY));

  static final Setting<Duration> CHAIN_GRACE = packaged("KMS_CHAIN_GRACE_SECONDS", seconds(0, DAY));

  static final Setting<Duration> CHAIN_TIMEOUT =
      packaged("CHAIN_TIMEOUT_SECONDS", seconds(1, MINUTE)).local();

  static final Setting<Integer> CHAIN_MAX_BATCH =
      packaged("CHAIN_MAX_BATCH_CALLS", number(1, 100_000)).local();

  static final Setting<Duration> RESUBMIT_AFTER =
      packaged("CHAIN_RESUBMIT_SECONDS", seconds(1, HOUR));

  static final Setting<Duration> REGISTRY_CACHE_TTL =
      packaged("REGISTRY_CACHE_TTL_SECONDS", seconds(1, HOUR));

  // The TEE.

  static final Setting<URI> CAPSULE_API_URL =
      packaged("CAPSULE_API_URL", ValueType.HTTP_URL).local();

  static final Setting<Duration> TEE_TIMEOUT = packaged("TEE_TIMEOUT_SECONDS", seconds(1, MINUTE));

  static final Setting<SensitiveText> PRIVATE_KEY =
      optional("NODE_PRIVATE_KEY", ValueType.SECP256K1_KEY).shownAs(Sensitivity.SECRET);

  static final Setting<Path> KEYSTORE =
      Setting.of("KMS_KEYSTORE_FILE", ValueType.FILE).orElse("nova-kms.p12").local();

  static final Setting<SensitiveText> KEYSTORE_PASSWORD =
      optional("KMS_KEYSTORE_PASSWORD", ValueType.PASSWORD.orNone("to do without"))
          .shownAs(Sensitivity.SECRET);

  // The master secret.

  static final Setting<SensitiveText> SEED =
      optional("MASTER_SECRET_HEX", ValueType.SEED).shownAs(Sensitivity.SECRET);

  static final Setting<Boolean> ALLOW_SEED = packaged("KMS_ALLOW_SEED", BOOLEAN);

  static final Setting<Boolean> GENERATE =
      packaged("KMS_BOOTSTRAP", either("wait", "generate")).local();

  static final Setting<Boolean> ASK_FOR_NEW_SECRET =
      packaged("KMS_NEW_SECRET", either("accept", "ask"));

  static final Setting<Boolean> ASK_FOR_EMPTY_START =
      packaged("KMS_EMPTY_START", either("accept", "ask"));

  static final Setting<SecretHash> SECRET_ORIGIN =
      optional("KMS_SECRET_ORIGIN", ValueType.SECRET_HASH);

  static final Setting<List<Custodian>> CUSTODIANS =
      optional("KMS_CUSTODIANS", ValueType.CUSTODIANS.orNone("to do without"));

  static final Setting<Integer> CUSTODY_THRESHOLD =
      optional("KMS_CUSTODY_THRESHOLD", number(KmsConfig.Custody.LEAST, KmsConfig.Custody.MOST));

  static final Setting<Boolean> POST_QUANTUM =
      packaged("KMS_POST_QUANTUM", either("prefer", "require"));

  static final Setting<Boolean> STRICT_TRUST = packaged("KMS_TRUST", either("default", "strict"));

  static final Setting<Boolean> PEER_ATTESTATION =
      Setting.of("KMS_PEER_ATTESTATION", either("observe", "require"))
          .derived(
              values -> values.find(IN_ENCLAVE).map(enclave -> enclave ? "require" : "observe"));

  static final Setting<List<Measurement>> PEER_MEASUREMENTS =
      optional("KMS_PEER_MEASUREMENTS", ValueType.IMAGES);

  static final Setting<Pcr> PEER_SIGNER = optional("KMS_PEER_SIGNER", ValueType.IMAGE_SIGNER);

  static final Setting<List<Measurement>> PEER_PREDECESSORS =
      optional("KMS_PEER_PREDECESSORS", ValueType.IMAGES);

  static final Setting<List<Measurement>> PEER_REFUSED =
      optional("KMS_PEER_REFUSED", ValueType.IMAGES);

  static final Setting<String> ATTESTATION_ROOT =
      optional("KMS_ATTESTATION_ROOT", ValueType.SHA256);

  // The heartbeat.

  static final Setting<Duration> TICK = packaged("KMS_NODE_TICK_SECONDS", seconds(1, HOUR));

  static final Setting<Duration> LEASE =
      Setting.of("KMS_GATE_LEASE_SECONDS", seconds(2, DAY))
          .derived(values -> values.find(TICK).map(tick -> ticks(tick, LEASE_TICKS, 0)));

  static final Setting<Duration> TICK_TIMEOUT =
      Setting.of("KMS_NODE_TICK_TIMEOUT_SECONDS", seconds(1, 2 * HOUR))
          .derived(
              values -> values.find(TICK).map(tick -> ticks(tick, TIMEOUT_TICKS, LEAST_TIMEOUT)));

  // The way out.

  static final Setting<HttpProxy> HTTPS_PROXY =
      optional("HTTPS_PROXY", ValueType.HTTP_PROXY)
          .alsoNamed("https_proxy")
          .shownAs(Sensitivity.PROXY);

  static final Setting<HttpProxy> HTTP_PROXY =
      optional("HTTP_PROXY", ValueType.HTTP_PROXY)
          .alsoNamed("http_proxy")
          .shownAs(Sensitivity.PROXY);

  static final Setting<ProxyExceptions> NO_PROXY =
      optional("NO_PROXY", ValueType.PROXY_EXCEPTIONS).alsoNamed("no_proxy").local();

  static final Setting<Path> CA_FILE = optional("KMS_CA_FILE", ValueType.FILE).local();

  // The other nodes.

  static final Setting<Duration> PEER_CACHE_TTL =
      packaged("PEER_CACHE_TTL_SECONDS", seconds(1, HOUR)).live();

  static final Setting<Boolean> ALLOW_PRIVATE_PEERS = packaged("KMS_ALLOW_PRIVATE_PEERS", BOOLEAN);

  static final Setting<Duration> PEER_CONNECT_TIMEOUT =
      packaged("PEER_CONNECT_TIMEOUT_SECONDS", seconds(1, MINUTE));

  static final Setting<Duration> PEER_REQUEST_TIMEOUT =
      packaged("PEER_REQUEST_TIMEOUT_SECONDS", seconds(1, 5 * MINUTE));

  // Replication.

  static final Setting<WriteConcern> WRITE_CONCERN =
      packaged("KMS_WRITE_CONCERN", ValueType.WRITE_CONCERN);

  static final Setting<Duration> WRITE_TIMEOUT =
      packaged("KMS_WRITE_TIMEOUT_MS", millis(100, 10_000));

  static final Setting<List<String>> CREATE_ONLY_KEYS =
      packaged("KMS_CREATE_ONLY_KEYS", ValueType.KEY_PREFIXES);

  static final Setting<Duration> SYNC_INTERVAL =
      Setting.of("SYNC_INTERVAL_SECONDS", seconds(1, DAY))
          .alsoNamed("DATA_SYNC_INTERVAL_SECONDS")
          .orElse("60")
          .live();

  static final Setting<Integer> SYNC_BATCH_SIZE = packaged("SYNC_BATCH_SIZE", number(1, 100_000));

  static final Setting<Long> MAX_SYNC_PAYLOAD =
      packaged("MAX_SYNC_PAYLOAD_BYTES", bytes(65_536L, 1024L * MIB));

  static final Setting<Boolean> OPEN_WITHOUT_SNAPSHOT =
      packaged("KMS_OPEN_WITHOUT_SNAPSHOT", BOOLEAN);

  // The key-value store.

  static final Setting<Long> MAX_APP_BYTES =
      packaged("MAX_APP_STORAGE_BYTES", bytes(1L, 1024L * 1024 * MIB)).live();

  static final Setting<Map<AppId, Long>> APP_STORAGE_EXCEPTIONS =
      optional("KMS_APP_STORAGE_EXCEPTIONS", ValuesByApp.of(MAX_APP_BYTES.type())).live();

  static final Setting<Long> MAX_STORE_BYTES =
      Setting.of("KMS_MAX_STORE_BYTES", bytes(1L, 1024L * 1024 * MIB))
          .derived(values -> Optional.of(Long.toString(HeapShares.ofThisProcess().ofStore())));

  static final Setting<Long> MAX_HISTORY_BYTES =
      Setting.of("KMS_MAX_HISTORY_BYTES", bytes(0L, 1024L * 1024 * MIB))
          .derived(
              values ->
                  values
                      .find(MAX_STORE_BYTES)
                      .map(store -> Long.toString(HeapShares.ofThisProcess().ofHistory(store))));

  static final Setting<Integer> MAX_VALUE_BYTES =
      packaged("MAX_KV_VALUE_SIZE_BYTES", bytes(1, 64 * MIB));

  static final Setting<Duration> TOMBSTONE_RETENTION =
      packaged("TOMBSTONE_RETENTION_MS", millis(1_000, 365L * DAY * 1_000));

  static final Setting<Duration> MAX_CLOCK_SKEW =
      packaged("MAX_CLOCK_SKEW_MS", millis(0, HOUR * 1_000L));

  // Callers.

  static final Setting<Duration> POP_TIMEOUT = packaged("POP_TIMEOUT_SECONDS", seconds(1, HOUR));

  static final Setting<Integer> MAX_NONCES = packaged("MAX_NONCES", number(1, 1_000_000));

  static final Setting<Integer> RATE_LIMIT =
      Setting.of("RATE_LIMIT_PER_MINUTE", number(1, 10_000_000)).orElse("120").live();

  static final Setting<Integer> APP_RATE_LIMIT =
      optional("KMS_APP_RATE_LIMIT_PER_MINUTE", RATE_LIMIT.type()).live();

  static final Setting<Map<AppId, Integer>> APP_RATE_EXCEPTIONS =
      optional("KMS_APP_RATE_EXCEPTIONS", ValuesByApp.of(RATE_LIMIT.type())).live();

  static final Setting<Integer> NONCE_RATE_LIMIT =
      packaged("NONCE_RATE_LIMIT_PER_MINUTE", number(1, 10_000_000)).live();

  static final Setting<Integer> PUBLIC_RATE_LIMIT =
      packaged("PUBLIC_RATE_LIMIT_PER_MINUTE", number(1, 10_000_000)).live();

  static final Setting<List<AddressBlock>> TRUSTED_PROXIES =
      optional("KMS_TRUSTED_PROXIES", ValueType.ADDRESS_BLOCKS).local();

  static final Setting<List<Wallet>> OPERATORS =
      optional("KMS_OPERATORS", ValueType.WALLETS).live();
  static final Setting<List<Wallet>> BACKUP_OPERATORS =
      optional("KMS_BACKUP_OPERATORS", ValueType.WALLETS).live();

  static final Setting<Boolean> DEV_IDENTITY = packaged("KMS_DEV_IDENTITY", BOOLEAN);

  static final Setting<Boolean> AUDIT_NAMES =
      Setting.of("KMS_AUDIT_NAMES", ValueType.PLAIN_OR_SHA256)
          .derived(values -> values.find(IN_ENCLAVE).map(enclave -> enclave ? "sha256" : "plain"));

  static final Setting<Boolean> AUDIT_SIGNATURES =
      Setting.of("KMS_AUDIT_SIGNATURES", BOOLEAN)
          .derived(
              values ->
                  values
                      .find(IN_ENCLAVE)
                      .map(enclave -> !enclave && values.find(AUDIT_NAMES).orElse(false))
                      .map(String::valueOf));

  static final Setting<Boolean> AUDIT_REQUIRED = packaged("KMS_AUDIT_REQUIRED", BOOLEAN);

  static final Setting<Path> AUDIT_LOG = optional("AUDIT_LOG", ValueType.FILE).local();

  static final Setting<Long> AUDIT_LOG_BYTES =
      packaged("KMS_AUDIT_LOG_BYTES", bytes((long) MIB, 1L << 40)).local();

  static final Setting<Boolean> AUDIT_STDOUT = packaged("KMS_AUDIT_STDOUT", BOOLEAN).local();

  // Requests.

  static final Setting<Integer> MAX_BODY =
      packaged("MAX_REQUEST_BODY_BYTES", bytes(1_024, 256 * MIB));

  static final Setting<Boolean> CONSOLE = packaged("KMS_CONSOLE", BOOLEAN);

  static final Setting<Duration> WARM_UP =
      packaged("KMS_WARM_UP_SECONDS", seconds(0, MINUTE)).local();

  static final Setting<Duration> BODY_TIMEOUT =
      packaged("KMS_BODY_TIMEOUT_SECONDS", seconds(1, HOUR));

  static final Setting<Duration> ANSWER_TIMEOUT =
      packaged("KMS_ANSWER_TIMEOUT_SECONDS", seconds(1, HOUR));

  static final Setting<Long> REQUEST_MEMORY =
      Setting.of("KMS_REQUEST_MEMORY_BYTES", bytes(16L * MIB, 1L << 40))
          .derived(values -> Optional.of(Long.toString(HeapShares.ofThisProcess().ofRequests())))
          .local();

  // Metrics.

  static final Setting<Boolean> METRICS = packaged("KMS_METRICS", BOOLEAN);

  static final Setting<List<AddressBlock>> METRICS_ALLOW =
      packaged("KMS_METRICS_ALLOW", ValueType.ADDRESS_BLOCKS).local();

  static final Setting<SensitiveText> METRICS_TOKEN =
      optional("KMS_METRICS_TOKEN", ValueType.TOKEN).shownAs(Sensitivity.SECRET);

  /** Every setting, in the order in which they stand here, which is that of the documentation. */
  static final List<Setting<?>> ALL =
      Stream.of(Settings.class.getDeclaredFields())
          .filter(field -> field.getType() == Setting.class)
          .<Setting<?>>map(Settings::valueOf)
          .toList();

  private Settings() {}

  private static String ticks(Duration tick, long factor, long leastSeconds) {
    return Long.toString(Math.max(tick.toSeconds() * factor, leastSeconds));
  }

  private static Setting<?> valueOf(Field setting) {
    try {
      return (Setting<?>) setting.get(null);
    } catch (IllegalAccessException e) {
      throw new IllegalStateException("a class may read its own fields", e);
    }
  }
}

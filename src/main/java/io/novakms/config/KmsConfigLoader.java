package io.novakms.config;

import io.novakms.model.AddressBlock;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.eclipse.microprofile.config.Config;

/**
 * Reads every setting from MicroProfile Config and checks it. What its sources say wins in their
 * usual order: system properties, environment variables, the node's {@link NodeFile}, the file in
 * the application.
 */
public final class KmsConfigLoader {
  private KmsConfigLoader() {}

  /**
   * Reads {@code server}, in which an empty value hides weaker sources, and the file in {@code
   * KMS_NODE_DIR}.
   *
   * @throws ConfigException with every fault at once
   */
  public static LoadedConfig load(Config server) {
    return load(server, EmptyValues.HIDE, values -> List.of());
  }

  /**
   * Like {@link #load(Config)}, for a node that starts in an application server on this machine.
   * Its operator must have made the {@linkplain RequiredChoices required choices}.
   */
  public static LoadedConfig loadForServer(Config server, EmptyValues empty) {
    return load(server, empty, RequiredChoices::missingIn);
  }

  static LoadedConfig load(
      Config server, EmptyValues empty, Function<SettingValues, List<ConfigError>> choices) {
    Sources config = NodeFileChoice.addTo(Sources.of(server, empty));
    Reading reading = Reading.of(config);
    SettingValues values = reading.values();
    List<ConfigError> faults = new ArrayList<>(reading.faults());
    faults.addAll(CrossChecks.of(values));
    RelativePaths paths = new RelativePaths(config, values);
    faults.addAll(paths.faults());
    reading.ignored().forEach(ignored -> ignored.faultAtStart().ifPresent(faults::add));
    // A setting with an invalid value has none, and must not also be reported as missing.
    List<String> invalid = reading.faults().stream().map(ConfigError::setting).toList();
    choices.apply(values).stream()
        .filter(fault -> !invalid.contains(fault.setting()))
        .forEach(faults::add);
    if (!faults.isEmpty()) {
      NodeFileChoice.whyIgnored(config, values)
          .ifPresent(why -> faults.add(0, NodeFileChoice.fault(values, why)));
      throw new ConfigException(faults);
    }
    List<String> effective = new ArrayList<>(effective(values));
    List<String> warnings = new ArrayList<>();
    reading.ignored().forEach(ignored -> warnings.add(ignored.warning()));
    KmsConfig loaded = config(values);
    // The defaults differ so, which needs no warning at each start.
    boolean areChosen =
        values.isChosen(Settings.MAX_BODY) || values.isChosen(Settings.MAX_VALUE_BYTES);
    smallerBodies(loaded).ifPresent((areChosen ? warnings : effective)::add);
    loopbackInEnclave(loaded, values)
        .ifPresent((values.isChosen(Settings.METRICS_ALLOW) ? warnings : effective)::add);
    warnings.addAll(SmallSizes.warnings(values));
    new StrictTrust(values).warning().ifPresent(warnings::add);
    effective.addAll(paths.places());
    return new LoadedConfig(loaded, effective, warnings, LiveSettings.following(loaded, reading));
  }

  /** The configuration that {@code values}, which have no faults, amount to. */
  static KmsConfig config(SettingValues values) {
    return new KmsConfig(
        values.get(Settings.IN_ENCLAVE),
        values.find(Settings.INSTANCE_URL),
        values.find(Settings.DATA_DIR),
        new KmsConfig.Chain(
            values.get(Settings.CHAIN_URLS),
            values.get(Settings.APP_REGISTRY),
            values.get(Settings.KMS_REGISTRY),
            values.get(Settings.KMS_APP_ID),
            values.get(Settings.CONFIRMATIONS),
            values.get(Settings.CHAIN_MAX_AGE),
            values.get(Settings.CHAIN_GRACE),
            values.get(Settings.CHAIN_TIMEOUT),
            values.get(Settings.CHAIN_MAX_BATCH),
            values.get(Settings.RESUBMIT_AFTER),
            values.get(Settings.REGISTRY_CACHE_TTL)),
        new KmsConfig.Tee(
            values.get(Settings.CAPSULE_API_URL),
            values.find(Settings.PRIVATE_KEY),
            values.get(Settings.KEYSTORE),
            values.find(Settings.KEYSTORE_PASSWORD),
            values.get(Settings.TEE_TIMEOUT)),
        new KmsConfig.Secret(
            values.find(Settings.SEED),
            values.get(Settings.GENERATE),
            values
                .find(Settings.CUSTODIANS)
                .map(all -> new KmsConfig.Custody(all, values.get(Settings.CUSTODY_THRESHOLD)))
                .orElse(KmsConfig.Custody.NONE),
            new KmsConfig.PeerAttestation(
                values.get(Settings.PEER_ATTESTATION),
                values.find(Settings.PEER_MEASUREMENTS).orElse(List.of()),
                values.find(Settings.PEER_SIGNER),
                values.find(Settings.ATTESTATION_ROOT),
                new OlderImages(
                    values.find(Settings.PEER_PREDECESSORS).orElse(List.of()),
                    values.find(Settings.PEER_REFUSED).orElse(List.of())),
                values.get(Settings.STRICT_TRUST)),
            new KmsConfig.Continuity(
                values.get(Settings.ASK_FOR_NEW_SECRET),
                values.get(Settings.ASK_FOR_EMPTY_START),
                values.find(Settings.SECRET_ORIGIN)),
            values.get(Settings.POST_QUANTUM)),
        new KmsConfig.Tick(
            values.get(Settings.TICK),
            values.get(Settings.LEASE),
            values.get(Settings.TICK_TIMEOUT)),
        new Egress(
            values.get(Settings.IN_ENCLAVE),
            values.find(Settings.HTTPS_PROXY),
            values.find(Settings.HTTP_PROXY),
            values.find(Settings.NO_PROXY).orElse(ProxyExceptions.NONE)),
        new KmsConfig.Peers(
            values.get(Settings.PEER_CACHE_TTL),
            values.get(Settings.ALLOW_PRIVATE_PEERS),
            values.find(Settings.CA_FILE),
            values.get(Settings.PEER_CONNECT_TIMEOUT),
            values.get(Settings.PEER_REQUEST_TIMEOUT)),
        new KmsConfig.Writes(
            values.get(Settings.WRITE_CONCERN),
            values.get(Settings.WRITE_TIMEOUT),
            values.get(Settings.CREATE_ONLY_KEYS)),
        new KmsConfig.Sync(
            values.get(Settings.SYNC_INTERVAL),
            values.get(Settings.SYNC_BATCH_SIZE),
            values.get(Settings.MAX_SYNC_PAYLOAD),
            values.get(Settings.OPEN_WITHOUT_SNAPSHOT)),
        new KmsConfig.Store(
            values.get(Settings.MAX_APP_BYTES),
            values.get(Settings.MAX_STORE_BYTES),
            values.get(Settings.MAX_HISTORY_BYTES),
            values.get(Settings.MAX_VALUE_BYTES),
            values.get(Settings.TOMBSTONE_RETENTION),
            values.get(Settings.MAX_CLOCK_SKEW)),
        new KmsConfig.Auth(
            values.get(Settings.POP_TIMEOUT),
            values.get(Settings.MAX_NONCES),
            values.get(Settings.RATE_LIMIT),
            values.get(Settings.NONCE_RATE_LIMIT),
            values.get(Settings.PUBLIC_RATE_LIMIT),
            values.find(Settings.TRUSTED_PROXIES).orElse(List.of()),
            values.get(Settings.DEV_IDENTITY),
            values.get(Settings.AUDIT_NAMES),
            !values.isSet(Settings.RATE_LIMIT),
            values.find(Settings.OPERATORS).orElse(List.of()),
            values.find(Settings.BACKUP_OPERATORS).orElse(List.of()),
            values.get(Settings.AUDIT_REQUIRED),
            values.get(Settings.AUDIT_SIGNATURES)),
        new AuditDestinations(
            values.find(Settings.AUDIT_LOG),
            values.get(Settings.AUDIT_LOG_BYTES),
            values.get(Settings.AUDIT_STDOUT)),
        new AppLimits(
            values.find(Settings.APP_RATE_LIMIT),
            values.find(Settings.APP_RATE_EXCEPTIONS).orElse(Map.of()),
            values.find(Settings.APP_STORAGE_EXCEPTIONS).orElse(Map.of())),
        new KmsConfig.Http(
            values.get(Settings.MAX_BODY),
            values.get(Settings.CONSOLE),
            values.get(Settings.WARM_UP),
            new KmsConfig.Exchange(
                values.get(Settings.BODY_TIMEOUT),
                values.get(Settings.ANSWER_TIMEOUT),
                values.get(Settings.REQUEST_MEMORY))),
        new KmsConfig.Metrics(
            values.get(Settings.METRICS), scrapers(values), values.find(Settings.METRICS_TOKEN)),
        new ProviderChoices(
            values.get(Settings.ALLOW_SINGLE_PROVIDER), values.get(Settings.ALLOW_HTTP_PROVIDER)),
        values.shared());
  }

  /** Who may read the metrics by address: in an enclave loopback is every client, and so none. */
  private static List<AddressBlock> scrapers(SettingValues values) {
    boolean enclave = values.get(Settings.IN_ENCLAVE);
    return values.get(Settings.METRICS_ALLOW).stream()
        .filter(block -> !(enclave && block.network().isLoopbackAddress()))
        .toList();
  }

  /** What to say where that leaves something out, and no token is there in its place. */
  private static Optional<String> loopbackInEnclave(KmsConfig config, SettingValues values) {
    KmsConfig.Metrics metrics = config.metrics();
    boolean isComplete = metrics.allowed().equals(values.get(Settings.METRICS_ALLOW));
    return isComplete || !metrics.enabled() || metrics.token().isPresent()
        ? Optional.empty()
        : Optional.of(
            "/prometheus ignores the loopback addresses in KMS_METRICS_ALLOW, because"
                + " every client of an enclave comes from loopback. Set KMS_METRICS_TOKEN to"
                + " read the metrics");
  }

  /** What to say where a body can't hold the largest value. */
  private static Optional<String> smallerBodies(KmsConfig config) {
    int fits = config.http().largestValueBytes();
    int allowed = config.store().maxValueBytes();
    String warning =
        ("values over %s bytes may be refused: MAX_REQUEST_BODY_BYTES is %s, and would have to be"
                + " %s for those of MAX_KV_VALUE_SIZE_BYTES, %s")
            .formatted(
                fits, config.http().maxBodyBytes(), KmsConfig.Http.bodyBytesFor(allowed), allowed);
    return Optional.of(warning).filter(_ -> fits < allowed);
  }

  private static List<String> effective(SettingValues values) {
    return Settings.ALL.stream()
        .flatMap(setting -> values.raw(setting).map(value -> line(setting, value)).stream())
        .toList();
  }

  private static String line(Setting<?> setting, SettingValues.Value value) {
    String origin = value.origin().isDefault() ? " (default)" : "";
    return setting.name() + "=" + setting.sensitivity().show(value.text()) + origin;
  }
}

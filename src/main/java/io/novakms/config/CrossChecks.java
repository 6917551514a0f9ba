package io.novakms.config;

import io.novakms.model.Custodian;
import java.net.URI;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Rules that tie settings to each other or to the machine. A rule whose settings are faulty already
 * says nothing.
 */
final class CrossChecks {
  /** What a record's value grows to in {@code /sync}: hex in the record, hex of the envelope. */
  private static final long SYNC_GROWTH = 4;

  private static final long SYNC_OVERHEAD = 65_536;

  private final SettingValues values;
  private final List<ConfigError> faults = new ArrayList<>();

  private CrossChecks(SettingValues values) {
    this.values = values;
  }

  /** Every rule that {@code values} break. */
  static List<ConfigError> of(SettingValues values) {
    CrossChecks checks = new CrossChecks(values);
    if (values.find(Settings.IN_ENCLAVE).orElse(false)) {
      checks.enclave();
    }
    checks.addresses();
    checks.times();
    checks.sizes();
    checks.files();
    checks.custody();
    checks.custodianKeys();
    checks.attestation();
    checks.olderImages();
    if (values.find(Settings.STRICT_TRUST).orElse(false)) {
      new StrictTrust(values).gaps().forEach(checks::add);
    }
    return checks.faults;
  }

  private void enclave() {
    String outside = "no value in an enclave: unset it, or set IN_ENCLAVE to `false`";
    for (Setting<?> setting :
        List.of(Settings.PRIVATE_KEY, Settings.KEYSTORE, Settings.KEYSTORE_PASSWORD)) {
      if (values.isSet(setting)) {
        add(setting, outside);
      }
    }
    refuse(Settings.DEV_IDENTITY, on -> on, "only `false` in an enclave: it is for development");
    if (values.isSet(Settings.SEED) && !values.find(Settings.ALLOW_SEED).orElse(true)) {
      add(
          Settings.SEED,
          "no value in an enclave: unset it, or set KMS_ALLOW_SEED to `true` if the"
              + " secret may be known outside");
    }
    refuse(
        Settings.INSTANCE_URL,
        url -> !isHttps(url),
        "an https URL in an enclave: peers refuse to send anything over http");
    refuse(
        Settings.CHAIN_URLS,
        urls -> !urls.stream().allMatch(url -> isHttps(url) || isLoopback(url)),
        "only https URLs in an enclave, except on loopback: without TLS, the enclave's host can"
            + " answer in a provider's place");
  }

  private void addresses() {
    for (Setting<?> setting : List.of(Settings.APP_REGISTRY, Settings.KMS_REGISTRY)) {
      if (values.raw(setting).filter(value -> Eip55.isWrong(value.text())).isPresent()) {
        add(
            setting,
            "an address whose checksum (EIP-55) is right, or one in lower case. Is a digit"
                + " mistyped?");
      }
    }
  }

  private void times() {
    atLeast(
        Settings.LEASE,
        values.find(Settings.TICK).map(tick -> tick.multipliedBy(2)),
        least ->
            "two KMS_NODE_TICK_SECONDS, %s now, so that a node whose ticks succeed never closes"
                .formatted(least.toSeconds()));
    for (Setting<Duration> call :
        List.of(Settings.CHAIN_TIMEOUT, Settings.TEE_TIMEOUT, Settings.PEER_REQUEST_TIMEOUT)) {
      atMost(call, Settings.TICK_TIMEOUT);
    }
    atMost(Settings.PEER_CONNECT_TIMEOUT, Settings.PEER_REQUEST_TIMEOUT);
    atLeast(
        Settings.TOMBSTONE_RETENTION,
        values.find(Settings.SYNC_INTERVAL).map(interval -> interval.multipliedBy(2)),
        least -> "two SYNC_INTERVAL_SECONDS, " + least.toMillis() + " ms now");
  }

  private void sizes() {
    long most = values.find(Settings.MAX_APP_BYTES).orElse(Long.MAX_VALUE);
    refuse(
        Settings.MAX_VALUE_BYTES,
        value -> value > most,
        "at most MAX_APP_STORAGE_BYTES, " + most + " now");
    atLeast(
        Settings.MAX_SYNC_PAYLOAD,
        values.find(Settings.MAX_VALUE_BYTES).map(value -> value * SYNC_GROWTH + SYNC_OVERHEAD),
        least -> least + ", so that the largest value can be replicated");
  }

  private void files() {
    refuse(
        Settings.CA_FILE,
        file -> !(Files.isRegularFile(file) && Files.isReadable(file)),
        "the path of a PEM file that this process can read");
    refuse(Settings.KEYSTORE, Files::isDirectory, "the path of a file, not of a directory");
    refuse(Settings.AUDIT_LOG, Files::isDirectory, "the path of a file, not of a directory");
    refuse(
        Settings.DATA_DIR,
        path -> Files.exists(path) && !Files.isDirectory(path),
        "the path of a directory, not of a file");
  }

  private void custody() {
    Setting<Integer> threshold = Settings.CUSTODY_THRESHOLD;
    int custodians = values.find(Settings.CUSTODIANS).map(List::size).orElse(0);
    String number = "the number of KMS_CUSTODIANS, " + custodians + " now";
    if (custodians == 0) {
      if (values.isSet(threshold)) {
        add(threshold, "no value, unless KMS_CUSTODIANS is set and valid");
      }
    } else if (values.find(threshold).isEmpty()) {
      add(threshold, "a whole number from 2 to " + number);
    } else {
      refuse(threshold, needed -> needed > custodians, "at most " + number);
    }
  }

  /** A node that may seal no share for a custodian would run without a custody file. */
  private void custodianKeys() {
    String names =
        values.find(Settings.CUSTODIANS).orElse(List.of()).stream()
            .filter(custodian -> custodian.hybridKey().isEmpty())
            .map(Custodian::name)
            .collect(Collectors.joining(", "));
    refuse(
        Settings.POST_QUANTUM,
        required -> required && !names.isEmpty(),
        "only `prefer` while these custodians have only a P-384 key: "
            + names
            + ". Set KMS_POST_QUANTUM=prefer until KMS_CUSTODIANS has their hybrid keys; see"
            + " docs/guide/post-quantum.md");
  }

  /** What would lock nodes out for good: none could ever be replaced by one of another image. */
  private void attestation() {
    Predicate<Boolean> required = on -> on;
    if (!values.find(Settings.IN_ENCLAVE).orElse(true)) {
      refuse(
          Settings.PEER_ATTESTATION,
          required,
          "only `observe` outside an enclave, where a node can't prove what it runs");
    } else if (!values.isSet(Settings.PEER_SIGNER) && !values.isSet(Settings.CUSTODIANS)) {
      refuse(
          Settings.PEER_ATTESTATION,
          required,
          "`require` only with custodians or a signer: without KMS_PEER_SIGNER or KMS_CUSTODIANS,"
              + " no later image could ever get the master secret. Name custodians; see"
              + " docs/guide/custody.md");
    }
  }

  /** A node that only observes refuses no image, so these lists would promise too much. */
  private void olderImages() {
    if (!values.find(Settings.PEER_ATTESTATION).orElse(true)) {
      String allowed =
          "no value unless KMS_PEER_ATTESTATION is `require`: with `observe`, any registered node"
              + " gets the master secret";
      refuse(Settings.PEER_PREDECESSORS, images -> true, allowed);
      refuse(Settings.PEER_REFUSED, images -> true, allowed);
    }
  }

  private <T extends Comparable<T>> void atLeast(
      Setting<T> setting, Optional<T> least, Function<T, String> words) {
    least.ifPresent(
        limit ->
            refuse(setting, value -> value.compareTo(limit) < 0, "at least " + words.apply(limit)));
  }

  private void atMost(Setting<Duration> setting, Setting<Duration> limit) {
    Optional<Duration> most = values.find(limit);
    if (most.isPresent()) {
      String allowed = "at most " + limit.name() + ", " + most.get().toSeconds() + " now";
      refuse(setting, value -> value.compareTo(most.get()) > 0, allowed);
    }
  }

  private <T> void refuse(Setting<T> setting, Predicate<T> isWrong, String allowed) {
    values.find(setting).filter(isWrong).ifPresent(value -> add(setting, allowed));
  }

  private void add(Setting<?> setting, String allowed) {
    Optional<SettingValues.Value> set = values.raw(setting);
    String name = set.map(SettingValues.Value::name).orElse(setting.name());
    Optional<String> shown = set.map(value -> setting.sensitivity().show(value.text()));
    faults.add(new ConfigError(name, shown, allowed));
  }

  /** Only such requests never reach the proxy of the enclave's host. */
  private static boolean isLoopback(URI url) {
    return ProxyExceptions.NONE.cover(TypedUrl.host(url), TypedUrl.port(url));
  }

  private static boolean isHttps(URI url) {
    return "https".equalsIgnoreCase(url.getScheme());
  }
}

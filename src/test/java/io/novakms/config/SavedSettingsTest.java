package io.novakms.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Assume;
import net.jqwik.api.ForAll;
import net.jqwik.api.GenerationMode;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.Tag;
import net.jqwik.api.constraints.Size;

/**
 * The settings of the samples in {@code server-config} as they reach a node where people, or the
 * tool that reads the file, left something around a value: read alike, or refused by name.
 */
class SavedSettingsTest {
  /** What is filled in, since the sample leaves it out. */
  private static final Map<String, String> FILLED_IN =
      Map.ofEntries(
          Map.entry("NOVA_APP_REGISTRY_ADDRESS", TestConfigs.APP_REGISTRY),
          Map.entry("KMS_REGISTRY_ADDRESS", TestConfigs.KMS_REGISTRY),
          Map.entry("KMS_APP_ID", "49"),
          Map.entry("NODE_INSTANCE_URL", "https://node.example.org"),
          Map.entry("IN_ENCLAVE", "false"),
          Map.entry("KMS_KEYSTORE_FILE", "/var/lib/nova-kms/nova-kms.p12"),
          Map.entry("KMS_DATA_DIR", "/var/lib/nova-kms"),
          Map.entry("HTTPS_PROXY", "http://proxy.example:3128"),
          Map.entry("NO_PROXY", "10.0.0.0/8,.svc.cluster.local"),
          Map.entry("KMS_MAX_STORE_BYTES", "209158144"),
          Map.entry("KMS_MAX_HISTORY_BYTES", "52289536"),
          Map.entry("KMS_BACKUP_OPERATORS", "0x" + "ab".repeat(20) + ",0x" + "cd".repeat(20)),
          Map.entry("KMS_OPERATORS", "0x" + "ab".repeat(20) + ",0x" + "cd".repeat(20)),
          Map.entry("KMS_TRUSTED_PROXIES", "127.0.0.1,::1"),
          Map.entry("KMS_CA_FILE", "pom.xml"),
          Map.entry("KMS_METRICS_TOKEN", "0123456789abcdef"));

  /** Where another case is another value. */
  private static final Set<String> CASE_COUNTS =
      Set.of("KMS_DATA_DIR", "KMS_KEYSTORE_FILE", "KMS_CA_FILE", "KMS_METRICS_TOKEN");

  private static final Map<String, String> SAMPLE = sample();
  private static final KmsConfig MEANT = load(SAMPLE);

  /** What differs: how a value was typed, and then what the tools that read the file left of it. */
  enum Change {
    CAPITALS(value -> value.toUpperCase(Locale.ROOT)),
    SEMICOLONS(value -> value.replace(',', ';')),
    COMMA_AT_THE_END(value -> value + ","),
    DOUBLE_QUOTES(value -> '"' + value + '"'),
    SINGLE_QUOTES(value -> "'" + value + "'"),
    QUOTES_OF_AN_EDITOR(value -> '\u201c' + value + '\u201d'),
    BLANKS(value -> "  " + value + "\t"),
    BLANKS_OF_A_WEB_PAGE(value -> '\u00a0' + value + '\u200b'),
    BYTE_ORDER_MARK(value -> '\ufeff' + value),
    COMMENT(value -> value + " # as agreed"),
    LINE_END_OF_WINDOWS(value -> value + "\r");

    private final UnaryOperator<String> change;

    Change(UnaryOperator<String> change) {
      this.change = change;
    }
  }

  @Tag("ci")
  @Property(generation = GenerationMode.EXHAUSTIVE)
  void valueIsReadAlikeOrRefusedByName(
      @ForAll("names") String name, @ForAll @Size(max = 2) Set<Change> changes) {
    assertReadAlikeOrRefusedByName(name, changes);
  }

  @Tag("long")
  @Property(generation = GenerationMode.EXHAUSTIVE)
  void valueWithThreeChangesIsReadAlikeOrRefusedByName(
      @ForAll("names") String name, @ForAll @Size(3) Set<Change> changes) {
    assertReadAlikeOrRefusedByName(name, changes);
  }

  private static void assertReadAlikeOrRefusedByName(String name, Set<Change> changes) {
    Assume.that(!changes.contains(Change.CAPITALS) || !CASE_COUNTS.contains(name));
    String value = SAMPLE.get(name);
    for (Change change : Change.values()) {
      value = changes.contains(change) ? change.change.apply(value) : value;
    }
    Map<String, String> typed = new TreeMap<>(SAMPLE);
    typed.put(name, value);

    try {
      assertThat(load(typed)).as("%s=%s", name, value).isEqualTo(MEANT);
    } catch (ConfigException e) {
      assertThat(e).hasMessageContaining(name);
    }
  }

  @Provide
  Arbitrary<String> names() {
    return Arbitraries.of(SAMPLE.keySet());
  }

  private static KmsConfig load(Map<String, String> settings) {
    return KmsConfigLoader.load(TestConfigs.of(settings)).config();
  }

  private static Map<String, String> sample() {
    Map<String, String> sample = new TreeMap<>();
    try {
      for (String file : List.of("kubernetes/base/settings.env", "node.env")) {
        for (String line : Files.readAllLines(Path.of("server-config", file))) {
          if (line.matches("[A-Z_]+=.+")) {
            sample.put(line.split("=", 2)[0], line.split("=", 2)[1]);
          }
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    // Others read them, too.
    sample.keySet().removeAll(Set.of("MP_CONFIG_PROFILE", "NODE_DOMAIN"));
    sample.putAll(FILLED_IN);
    return sample;
  }
}

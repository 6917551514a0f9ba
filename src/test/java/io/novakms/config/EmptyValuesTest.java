package io.novakms.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.smallrye.config.PropertiesConfigSource;
import io.smallrye.config.SmallRyeConfigBuilder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * A layout has one character each for the system properties, the environment, the node's file, and
 * a source of the server such as a directory of secrets: a digit is a value, {@code _} an empty
 * value, and {@code .} none.
 */
class EmptyValuesTest {
  private static final String WALLET = "0x" + "a".repeat(39);

  @TempDir Path directory;

  @ParameterizedTest
  @CsvSource({
    // Layout, under nova-kms server, the result on Payara, the result on WildFly
    "._.4, false, 4,",
    "_2.., false, 2,",
    "___4, false, 4,",
    "._3., false, 3,",
    ".._4, false, 4,",
    "1___, false, 1, 1",
    ".2_., false, 2, 2",
    "____, false, ,",
    ".2_., true, ,",
    ".2_4, true, 4,"
  })
  void emptyValueIsSkippedOnPayaraAndHidesNothingUnnoticedOnWildFly(
      String layout, boolean isCommand, Path onPayara, Path onWildFly) throws IOException {
    LoadedConfig skipping = load(EmptyValues.SKIP, isCommand, "AUDIT_LOG", "", layout);
    LoadedConfig hiding = load(EmptyValues.HIDE, isCommand, "AUDIT_LOG", "", layout);

    assertThat(skipping.config().audit().file().map(Path::getFileName).orElse(null))
        .isEqualTo(onPayara);
    assertThat(hiding.config().audit().file().orElse(null)).isEqualTo(onWildFly);
    assertThat(isReported(skipping)).isFalse();
    assertThat(isReported(hiding)).isEqualTo(onPayara != null && onWildFly == null);
  }

  @ParameterizedTest
  @CsvSource({"_2.., 0", "_.3., 0", ".._4, 0", "._.4, 1"})
  void payaraSkipsAnEmptyListOfOperatorsOnlyInASourceThatIsNotLive(String layout, int wallets)
      throws IOException {
    LoadedConfig loaded = load(EmptyValues.SKIP, false, "KMS_BACKUP_OPERATORS", WALLET, layout);

    assertThat(loaded.config().auth().backupOperators()).hasSize(wallets);
    assertThat(isReported(loaded)).isTrue();
  }

  @ParameterizedTest
  @EnumSource
  void noWalletOutlivesAnEmptyListUnnoticed(EmptyValues empty) throws IOException {
    for (int number = 81; number < 2 * 81; number++) {
      String layout = Integer.toString(number, 3).substring(1).replace('0', '.').replace('2', '_');

      LoadedConfig loaded = load(empty, false, "KMS_OPERATORS", WALLET, layout);

      assertThat(isReported(loaded))
          .as(layout)
          .isEqualTo(layout.contains("_") && layout.contains("1"));
    }
  }

  private static boolean isReported(LoadedConfig loaded) {
    return !loaded.live().status().equals(SettingsStatus.CURRENT);
  }

  private LoadedConfig load(
      EmptyValues empty, boolean isCommand, String name, String prefix, String layout)
      throws IOException {
    List<Map<String, String>> sources =
        layout
            .chars()
            .mapToObj(
                c ->
                    c == '.'
                        ? Map.<String, String>of()
                        : Map.of(name, c == '_' ? "" : prefix + (char) c))
            .toList();
    Map<String, String> properties = new HashMap<>(sources.get(0));
    properties.put(NodeFile.DIRECTORY, directory.toString());
    if (isCommand) {
      properties.put(NodeFile.OVERRIDES_ENVIRONMENT, "true");
    }
    String line = sources.get(2).isEmpty() ? "" : name + "=" + sources.get(2).get(name) + "\n";
    Files.writeString(directory.resolve(NodeFile.NAME), NodeFileTest.NEEDED + line);
    return KmsConfigLoader.load(
        new SmallRyeConfigBuilder()
            .withSources(
                new PropertiesConfigSource(properties, "properties", 400),
                new PropertiesConfigSource(sources.get(1), "environment", 300),
                new PropertiesConfigSource(sources.get(3), "server", 100))
            .build(),
        empty,
        values -> List.of());
  }
}

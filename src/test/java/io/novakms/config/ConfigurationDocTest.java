package io.novakms.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Holds the documentation and the application's file of defaults against the catalogue. */
class ConfigurationDocTest {
  private static final Path DOCUMENT = Path.of("docs", "reference", "settings.md");
  private static final String UNDER = ", under the `%s` profile `%s`";

  /** Settings with a default that are not in the file, for the reasons that it gives itself. */
  private static final Set<Setting<?>> NOT_IN_FILE =
      Set.of(Settings.RATE_LIMIT, Settings.SYNC_INTERVAL, Settings.KEYSTORE);

  @Test
  void tableOfTheDocumentHasTheNamesDefaultsAndBoundsOfTheCode() throws IOException {
    List<String> rows =
        Files.readAllLines(DOCUMENT).stream()
            .dropWhile(line -> !line.equals("| setting | default | allowed | meaning |"))
            .skip(2)
            .takeWhile(line -> line.startsWith("|"))
            .toList();

    assertThat(rows).hasSameSizeAs(Settings.ALL);
    for (int i = 0; i < rows.size(); i++) {
      assertThat(rows.get(i)).matches(row(Settings.ALL.get(i)));
    }
  }

  @Test
  void fileInTheApplicationHoldsOnlyDefaultsThatTheCatalogueUses() throws IOException {
    Map<String, String> expected = new TreeMap<>();
    for (Setting<?> setting : Settings.ALL) {
      if (setting.fallback() instanceof DefaultValue.Text text && !NOT_IN_FILE.contains(setting)) {
        expected.put(setting.name(), text.text());
        text.byProfile().forEach((p, other) -> expected.put("%" + p + "." + setting.name(), other));
      }
    }

    assertThat(applicationFile()).isEqualTo(expected);
  }

  @Test
  void everySettingIsListedOnce() {
    assertThat(Settings.ALL).map(Setting::name).doesNotHaveDuplicates();
  }

  private static Map<String, String> applicationFile() throws IOException {
    Properties file = new Properties();
    try (InputStream in =
        Settings.class.getResourceAsStream("/META-INF/microprofile-config.properties")) {
      file.load(in);
    }
    Map<String, String> entries = new TreeMap<>();
    file.forEach((name, value) -> entries.put((String) name, (String) value));
    // What MicroProfile itself reads there is no setting of the node.
    entries.keySet().removeIf(name -> name.startsWith("mp."));
    return entries;
  }

  /** What matches the row of {@code setting}, whose meaning is in words that are there alone. */
  private static String row(Setting<?> setting) {
    String names =
        "`" + setting.name() + "`" + setting.alias().map(a -> " or `" + a + "`").orElse("");
    boolean isShared = setting.sensitivity() == Sensitivity.PUBLIC && !setting.isLocal();
    String mark = setting.sensitivity() == Sensitivity.SECRET ? "Secret\\. " : "Local\\. ";
    return Pattern.quote("| " + names + " | ")
        + defaultOf(setting)
        + Pattern.quote(" | " + setting.type().allowed() + " | ")
        + (isShared ? "(?!(Secret|Local)\\. )" : mark)
        + (setting.isLive() ? "Live\\. " : "(?!Live\\. )")
        + "\\S.* \\|";
  }

  private static String defaultOf(Setting<?> setting) {
    if (setting.fallback() instanceof DefaultValue.Required) {
      return "required";
    }
    if (setting.fallback() instanceof DefaultValue.Text text) {
      StringBuilder described = new StringBuilder("`" + text.text() + "`");
      text.byProfile().forEach((p, other) -> described.append(UNDER.formatted(p, other)));
      return Pattern.quote(described.toString());
    }
    // Words that say what follows; neither of the above.
    return "(?!required |`[^`]*` \\|)[^|]+";
  }
}

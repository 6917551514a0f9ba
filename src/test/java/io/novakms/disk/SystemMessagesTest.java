package io.novakms.disk;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SystemMessagesTest {
  private static final String ENGLISH = "Disk quota exceeded";
  private static final String OTHER = "Another text with the same translation";
  private static final String GERMAN = "Kontingent \u00fcberschritten";

  @TempDir private Path locales;

  @ParameterizedTest
  @CsvSource({
    "LANG,de_DE.UTF-8,UTF-8",
    "LC_MESSAGES,de_AT@euro,ISO-8859-1",
    "LC_ALL,de_CH,UTF-8",
    "LANGUAGE,fr:de,UTF-8"
  })
  void translatesAMessageBack(String variable, String locale, String charset) throws IOException {
    install(catalog(charset));
    SystemMessages messages = new SystemMessages(Map.of(variable, locale), List.of(locales));

    assertThat(messages.inEnglish(GERMAN)).containsExactly(GERMAN, OTHER, ENGLISH);
    assertThat(messages.inEnglish("Input/output error")).containsExactly("Input/output error");
  }

  @Test
  void keepsTheMessageIfTheCatalogIsCutShort() throws IOException {
    byte[] whole = catalog("UTF-8");
    SystemMessages messages = new SystemMessages(Map.of("LANG", "de_DE"), List.of(locales));

    for (int length = 0; length < whole.length - 1; length++) {
      install(Arrays.copyOf(whole, length));
      assertThat(messages.inEnglish(GERMAN)).containsExactly(GERMAN);
    }
  }

  private void install(byte[] catalog) throws IOException {
    Files.write(
        Files.createDirectories(locales.resolve("de/LC_MESSAGES")).resolve("libc.mo"), catalog);
  }

  /** Returns a catalog with its header entry and two messages. */
  private static byte[] catalog(String charset) {
    ByteBuffer file = ByteBuffer.allocate(512).order(ByteOrder.LITTLE_ENDIAN);
    file.putInt(0x950412de).putInt(0).putInt(3).putInt(28).putInt(52).putInt(0).putInt(0);
    int end = 76;
    for (String text :
        List.of(
            "", OTHER, ENGLISH, "Content-Type: text/plain; charset=" + charset, GERMAN, GERMAN)) {
      byte[] bytes = text.getBytes(Charset.forName(charset));
      file.putInt(bytes.length).putInt(end).put(end, bytes);
      end += bytes.length + 1;
    }
    return Arrays.copyOf(file.array(), end);
  }
}

package io.novakms.config;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.novakms.config.TextFile.EncodingException;
import java.nio.charset.Charset;
import java.util.Arrays;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TextFileTest {
  private static final String TEXT = "A=1\r\nB=donn\u00e9es \ud83d\udd11 \ufffd\n";

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE", "UTF-32LE", "UTF-32BE"})
  void readsTheEncodingThatAMarkNames(Charset charset) {
    assertThat(TextFile.decode(("\ufeff" + TEXT).getBytes(charset))).isEqualTo(TEXT);
    assertThat(TextFile.decode("\ufeff".getBytes(charset))).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "1", TEXT})
  void readsUtf8WithoutAMark(String text) {
    assertThat(TextFile.decode(text.getBytes(UTF_8))).isEqualTo(text);
  }

  @ParameterizedTest
  @ValueSource(strings = {"\n", "\r\n", "\r"})
  void refusesLatin1WithItsLine(String end) {
    byte[] file = ("A=1" + end + end + "\u00e9=2" + end).getBytes(ISO_8859_1);

    assertRefused(file, "line 3: it is not valid UTF-8");
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-16LE", "UTF-16BE", "UTF-32LE"})
  void refusesAWideEncodingWithoutAMark(Charset charset) {
    assertRefused(TEXT.getBytes(charset), "line 1: it has a NUL character");
  }

  @Test
  void refusesAFileThatEndsInsideACharacter() {
    byte[] file = "\ufeffA=1\nB=2".getBytes(UTF_16LE);

    assertRefused(Arrays.copyOf(file, file.length - 1), "line 2: it is not valid UTF-16LE");
  }

  @ParameterizedTest
  @ValueSource(strings = {"ISO-8859-1", "UTF-16", "UTF-16LE", "UTF-16BE"})
  void lenientDecodingKeepsAsciiInAnyEncoding(Charset charset) {
    assertThat(TextFile.decodeLeniently("Gr\u00fc\u00dfe\n{key}".getBytes(charset)))
        .endsWith("\n{key}");
  }

  private static void assertRefused(byte[] file, String problem) {
    assertThatExceptionOfType(EncodingException.class)
        .isThrownBy(() -> TextFile.decode(file))
        .extracting(refusal -> refusal.messageFor("a.env"))
        .asString()
        .startsWith("a.env, " + problem + ". Save it as UTF-8")
        .endsWith("write U+FFFD for each invalid byte");
  }
}

package io.novakms.cli.secret;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** JSON exports of secrets, as tools and shells save them. */
class JsonSecretsTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
      {"hunter2!": "a"} | Entry 1: a secret
      {"A": 1, "B": 2, "A": 1, "hunter2!": 3} | Entry 4, after A: a secret
      """)
  void invalidNameIsLocatedButNotRepeated(String text, String start) {
    assertThatThrownBy(() -> JsonSecrets.parse(text.getBytes(StandardCharsets.UTF_8)))
        .hasMessageStartingWith(start)
        .hasMessageNotContaining("hunter2");
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
  void valuesAreKeptAsWrittenInEveryEncoding(String encoding) {
    String text =
        (char) 0xfeff
            + "\r\n{\"A\": \" é\\n\",\r\n\"B\": 1.10, \"C\": 1e3, \"D\": true, \"E\": \"\"}\r\n";

    assertThat(JsonSecrets.parse(text.getBytes(Charset.forName(encoding))).orElseThrow().values())
        .containsExactly(" é\n", "1.10", "1e3", "true", "");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
      {"A": hunter2} | not valid JSON
      {"A": "hunter2",} | not valid JSON
      {"A": "hunter2" | not valid JSON
      {"A": | not valid JSON
      {"A": "hunter2"} {} | text after the object
      {"A": "hunter2", "A": "b"} | two different values
      {"data": {"A": "hunter2"}} | data holds an object
      [{"value": "hunter2"}] | expected one object
      {"A": null} | A is null
      {"A": "hunter2\\ud800"} | surrogate
      {} | is empty
      """)
  void refusalNamesTheLineAndTheCauseButNoValue(String text, String cause) {
    assertThatThrownBy(() -> JsonSecrets.parse(("\n" + text).getBytes(StandardCharsets.UTF_8)))
        .hasMessageContainingAll("Line 2", cause)
        .hasMessageNotContaining("hunter2")
        .hasNoCause();
  }
}

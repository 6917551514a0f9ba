package io.novakms.crypto;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

class LenientJsonTest {
  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          7,                    7,  7, 7
          7.5,                  7,  7, 7.5
          18446744073709551623, 7,  7, 18446744073709551623
          1e999999999,          0,  0, 1E+999999999
          "7",                  0,  7, 7
          "x",                  0, -1, x
          true,                 0,  1, true
          false,                0,  0, false
          null,                 0, -1, null
          [7],                  0, -1, ''
          """)
  void convertsEachType(String text, long number, long coerced, String asText) {
    JsonNode json = StrictJson.value(text);

    assertThat(LenientJson.number(json)).isEqualTo(number);
    assertThat(LenientJson.coerced(json, -1)).isEqualTo(coerced);
    assertThat(LenientJson.text(json)).isEqualTo(asText);
  }

  @Test
  void findsTextsBesideAValueOfAnotherType() {
    JsonNode findings = StrictJson.value("[{\"code\": {}}, {\"code\": \"disk_stalled\"}]");

    assertThat(LenientJson.texts(findings, "code")).containsExactly("", "disk_stalled");
  }
}

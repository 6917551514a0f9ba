package io.novakms.grant;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.novakms.crypto.StrictJson;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.JsonNode;

/** Rights and the texts of tokens, against the protocol's vectors. */
public class RightsTest {
  /** Returns the known answers for grants. */
  public static JsonNode vectors() throws IOException {
    return StrictJson.object(Files.readString(Path.of("src/test/resources/vectors/grants.json")));
  }

  static Stream<JsonNode> rows() throws IOException {
    return vectors().get("rights").valueStream();
  }

  static Stream<String> invalid() throws IOException {
    return vectors().get("invalid_rights").valueStream().map(JsonNode::stringValue);
  }

  @ParameterizedTest
  @MethodSource("rows")
  void rightCoversTheKnownNames(JsonNode row) {
    Rights rights = Rights.parse(List.of(row.get("right").stringValue()));
    String kind = row.get("kind").stringValue().toUpperCase(Locale.ROOT).replace('-', '_');
    Right needed = new Right(Right.Kind.valueOf(kind), row.get("name").stringValue(), false);

    assertThat(rights.cover(needed)).isEqualTo(row.get("covered").booleanValue());
    assertThat(rights.all().getFirst().text()).isEqualTo(row.get("right").stringValue());
  }

  @ParameterizedTest
  @MethodSource("invalid")
  void malformedRightIsRefusedWithItsPosition(String right) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Rights.parse(List.of("decrypt", right)))
        .withMessageStartingWith("right 2 is invalid: ");
  }

  @Test
  void grantHasFrom1To64Rights() {
    assertThat(Rights.parse(Collections.nCopies(64, "inspect")).all()).hasSize(64);
    assertThatIllegalArgumentException().isThrownBy(() -> Rights.parse(List.of()));
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Rights.parse(Collections.nCopies(65, "inspect")));
  }

  @Test
  void listOfAdminsNeedsInspect() {
    assertThat(Rights.toRead(AdminList.KEY).text()).isEqualTo("inspect");
  }

  @Test
  void textsAreTheKnownOnes() throws IOException {
    JsonNode known = vectors();
    GrantToken token = GrantToken.of(known.get("token").stringValue());

    assertThat(GrantToken.issuerText(known.get("unsigned_token").stringValue()))
        .isEqualTo(known.get("issuer_text").stringValue());
    assertThat(token.proofText(known.get("usual_text").stringValue()))
        .isEqualTo(known.get("proof_text").stringValue());
  }
}

package io.novakms.keys;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.novakms.crypto.CryptoProviders;
import io.novakms.crypto.MasterSecret;
import io.novakms.grant.Grant;
import io.novakms.grant.GrantToken;
import io.novakms.grant.RightsTest;
import io.novakms.model.Hex;
import io.novakms.model.KmsException;
import io.novakms.secret.TestSecrets;
import io.novakms.secret.VerifiedSecret;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** Which tokens a node opens. The vector is also the frozen format. */
class GrantTokensTest {
  private final JsonNode known = RightsTest.vectors();
  private final String token = known.get("token").stringValue();
  private final String hex = known.get("master_secret").stringValue();
  private final GrantTokens tokens = new GrantTokens(CryptoProviders.available());

  GrantTokensTest() throws IOException {}

  @Test
  void knownTokenHasItsTerms() {
    assertThat(open(hex, token).toJson()).hasToString(known.get("terms").toString());
  }

  @Test
  void rotationEndsNoGrant() {
    assertThat(open(hex + "11".repeat(32) + "22".repeat(32), token)).isEqualTo(open(hex, token));
  }

  @Test
  void tokenThatWasOpenedIsStillRefusedUnderAnotherSecret() {
    open(hex, token);

    assertInvalid("33".repeat(32), token);
  }

  @Test
  void everyChangedCharacterIsRefused() {
    for (int i = 0; i < token.length(); i++) {
      char other = token.charAt(i) == '3' ? '4' : '3';
      assertInvalid(hex, token.substring(0, i) + other + token.substring(i + 1));
    }
  }

  @Test
  void thiefOfTheSecretCannotReuseAnIssuersSignature() {
    Grant longer = Grant.of(known.get("terms").asObject().put("expires_at", 1_800_000_000));

    assertInvalid(hex, tokens.seal(secret(hex), longer) + token.substring(token.lastIndexOf('.')));
  }

  private void assertInvalid(String secret, String text) {
    assertThatThrownBy(() -> open(secret, text))
        .isInstanceOfSatisfying(
            KmsException.class, e -> assertThat(e.code()).isEqualTo("grant_invalid"));
  }

  private Grant open(String secret, String text) {
    return tokens.open(secret(secret), GrantToken.of(text));
  }

  private static VerifiedSecret secret(String hex) {
    return TestSecrets.verified(MasterSecret.of(Hex.decode(hex)));
  }
}

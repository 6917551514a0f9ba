package io.novakms.auth;

import static io.novakms.testing.Refusals.assertRefusedAs;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.model.KmsException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The headers of both kinds of caller (protocol, section 5). */
class CredentialsTest {
  @ParameterizedTest
  @CsvSource({
    "APP, x-app-, NovaKMS:AppAuth:, X-KMS-Response-Signature",
    "PEER, x-kms-, NovaKMS:Auth:, X-KMS-Peer-Signature"
  })
  void headersAreThoseOfTheProtocol(
      CallerKind kind, String prefix, String message, String response) {
    Map<String, String> headers =
        Map.of(
            prefix + "signature", "s",
            prefix + "nonce", "n",
            prefix + "timestamp", "t",
            prefix + "wallet", "w");

    assertThat(Credentials.read(kind, headers::get))
        .isEqualTo(new Credentials("s", "n", "t", Optional.of("w")));
    assertThat(kind.messagePrefix()).isEqualTo(message);
    assertThat(kind.responseHeader()).isEqualTo(response);
  }

  @ParameterizedTest
  @CsvSource({"APP, x-app-", "PEER, x-kms-"})
  void missingOrEmptyHeaderIsNamed(CallerKind kind, String prefix) {
    for (String missing : List.of(prefix + "signature", prefix + "nonce", prefix + "timestamp")) {
      for (String nothing : new String[] {"", null}) {
        UnaryOperator<String> headers = name -> name.equals(missing) ? nothing : "there";

        assertRefusedAs(KmsException.Kind.UNAUTHORIZED, () -> Credentials.read(kind, headers))
            .hasMessage("the header " + missing + " is missing: sign a nonce from GET /nonce");
      }
    }
  }

  @Test
  void textShowsNoneOfTheValues() {
    assertThat(new Credentials("sss", "nnn", "ttt", Optional.of("www")))
        .hasToString("Credentials[signature, nonce, timestamp, wallet]");
    assertThat(new Credentials("sss", "nnn", "ttt", Optional.empty()))
        .hasToString("Credentials[signature, nonce, timestamp]");
  }
}

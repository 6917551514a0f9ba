package io.novakms.http.api;

import static io.novakms.testing.Refusals.assertRefusedAs;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.crypto.StrictJson;
import io.novakms.model.KmsException.Kind;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A request may combine each kind of input only with the algorithms that sign it. */
class SignableKindsTest {
  @ParameterizedTest
  @CsvSource({
    "digest, p256, ed25519",
    "transaction, secp256k1, p256",
    "typed_data, secp256k1, ed25519",
    "authorization, secp256k1, p256"
  })
  void inputIsRefusedForAnotherAlgorithm(String input, String fitting, String other) {
    assertThat(request(input, fitting).kind().word()).isEqualTo(input);

    assertRefusedAs(Kind.BAD_REQUEST, () -> request(input, other));
  }

  /** The input's content is parsed only in a later step. */
  private static SignRequest request(String input, String algorithm) {
    return SignRequest.of(
        StrictJson.object("{}").put("key", "k").put("algorithm", algorithm).put(input, ""));
  }
}

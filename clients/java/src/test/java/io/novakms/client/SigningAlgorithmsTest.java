package io.novakms.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.JsonNode;

/** P-384 and ML-DSA give the known answers of outside libraries. */
class SigningAlgorithmsTest {
  private static final JsonNode FILE =
      Json.object(Vectors.text("/vectors/signing-algorithms.json"));

  static Stream<JsonNode> keys() {
    return Vectors.cases("signing-algorithms", "keys");
  }

  @ParameterizedTest(name = "{index}")
  @MethodSource("keys")
  void fakeHasTheKnownKeyAndSignature(JsonNode known) throws IOException {
    FakeKms kms =
        new FakeKms(Hex.decode(FILE.get("master_secret").asString()), known.get("app_id").asLong());
    Algorithm algorithm = Algorithm.of(new Fields("algorithm", known.get("algorithm")));
    String name = known.get("key").asString();
    byte[] message = known.get("message").asString().getBytes(UTF_8);

    PublicKey key = kms.publicKey(name, algorithm);

    assertThat(key.hex()).isEqualTo(known.get("public_key").asString());
    assertThat(key.address()).isEmpty();
    assertThat(key.pem()).isEqualTo(known.get("pem").asString());
    assertThat(JavaValues.json("jwk", key.jwk())).isEqualTo(known.get("jwk"));
    assertThat(Hex.encode(key.digest(new ByteArrayInputStream(message))))
        .isEqualTo(known.get("digest").asString());
    assertThat(kms.sign(name, algorithm, ToSign.message(message)).signature())
        .isEqualTo(known.get("signature").asString());
  }

  @ParameterizedTest
  @EnumSource(Algorithm.class)
  void publicKeyOfAnotherLengthIsRefused(Algorithm algorithm) {
    String hex = new FakeKms("seed").publicKey("k", algorithm).hex();

    assertThatIllegalArgumentException()
        .isThrownBy(new PublicKey(algorithm, hex + "00", Optional.empty())::pem)
        .withMessageContaining("must have");
  }

  @ParameterizedTest
  @EnumSource(names = {"SECP256K1", "ED25519"})
  void streamNeedsAKeyThatSignsItsDigest(Algorithm algorithm) {
    PublicKey key = new FakeKms("seed").publicKey("k", algorithm);

    assertThatIllegalArgumentException()
        .isThrownBy(() -> key.digest(InputStream.nullInputStream()))
        .withMessageContaining("P384");
  }

  @Test
  void usedUpStreamHasNoDigestButAnEmptyFileHas(@TempDir Path directory) throws IOException {
    PublicKey key = new FakeKms("test").publicKey("k", Algorithm.P256);
    ByteArrayInputStream stream = new ByteArrayInputStream(new byte[] {1});
    Path file = Files.write(directory.resolve("file"), new byte[] {1});

    assertThat(key.digest(stream)).isEqualTo(key.digest(file));
    assertThatThrownBy(() -> key.digest(stream))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("already read");
    assertThat(Hex.encode(key.digest(Files.write(file, new byte[0])))).startsWith("e3b0c442");
  }
}

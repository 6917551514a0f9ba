package io.novakms.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Opens the ciphertexts, erasable keys and secrets that earlier releases stored. */
class ReleasedDataIT {
  private static final Path RELEASED = DevNode.ROOT.resolve("src/test/resources/released/app");

  private static JsonNode expected;
  private static Policy policy;
  private static DevNode node;
  private static NovaKms kms;

  @BeforeAll
  static void start(@TempDir Path directory) throws IOException {
    expected = Json.object(Files.readString(RELEASED.resolve("expected.json")));
    policy = Policy.parse(expected.get("policy").toString());
    try (Stream<Path> files = Files.walk(RELEASED.resolve("dev"))) {
      for (Path file : files.toList()) {
        Files.copy(file, directory.resolve(RELEASED.relativize(file)));
      }
    }
    node = new DevNode("--data", directory.resolve("dev").toString());
    kms = node.direct();
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  @Test
  void ciphertextsOfAllClientsDecrypt() {
    String plaintext = expected.get("plaintext").asString();

    assertThat(expected.get("ciphertexts"))
        .isNotEmpty()
        .allSatisfy(entry -> assertThat(decrypt(entry)).asString(UTF_8).isEqualTo(plaintext));
  }

  @Test
  void erasedKeyStaysErased() {
    assertThatThrownBy(() -> decrypt(expected.get("erased")))
        .isInstanceOf(NovaKmsException.KeyErased.class);
  }

  @Test
  void secretsAreRead() {
    assertThat(expected.get("secrets")).isNotEmpty();
    for (JsonNode entry : expected.get("secrets")) {
      String name = entry.get("name").asString();

      Value secret =
          entry.get("has_policy").asBoolean() ? kms.secret(name, policy) : kms.secret(name);

      assertThat(secret.bytes()).asString(UTF_8).isEqualTo(entry.get("value").asString());
    }
  }

  private static byte[] decrypt(JsonNode entry) {
    byte[] ciphertext = Base64.getDecoder().decode(entry.get("base64").asString());
    byte[] place = expected.get("associated_data").asString().getBytes(UTF_8);
    NovaKms client =
        entry.has("erasable_key") ? kms.withErasableKey(entry.get("erasable_key").asString()) : kms;
    return entry.path("has_policy").asBoolean()
        ? client.decrypt(ciphertext, place, policy)
        : client.decrypt(ciphertext, place);
  }
}

package io.novakms.crypto;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.model.Hex;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** A node's ciphertexts are those of the clients. */
class ClientCiphertextsTest {
  private final ClientCiphertexts ciphertexts = new ClientCiphertexts(CryptoProviders.available());

  @Test
  void decryptsTheVectorsButNoChangedOrShortenedOne() throws IOException {
    Path file = Path.of("src", "test", "resources", "vectors", "encryption.json");

    assertThat(StrictJson.object(Files.readString(file)).path("valid"))
        .isNotEmpty()
        .allSatisfy(vector -> assertDecryptsOnlyUnchanged(vector, bytes(vector, "root_key"), ""));
  }

  @Test
  void format2MatchesTheClientsVectors() throws IOException {
    Path file = Path.of("src", "test", "resources", "vectors", "ciphertexts.json");

    assertThat(StrictJson.object(Files.readString(file)).path("cases"))
        .isNotEmpty()
        .allSatisfy(this::assertFormat2);
  }

  private void assertFormat2(JsonNode vector) {
    String seed = vector.path("stored_value").asString("01").substring(2);
    byte[] key = Hex.decode(vector.path("derived_key").asString() + seed);
    String name = vector.path("erasable_key").asString();
    CiphertextHeader header = CiphertextHeader.of(bytes(vector, "ciphertext")).orElseThrow();
    byte[] data = bytes(vector, "associated_data");
    assertThat(header.path()).isEqualTo(vector.path("path").asString());
    assertThat(ciphertexts.encrypt(key, name, header, bytes(vector, "plaintext"), data))
        .isEqualTo(bytes(vector, "ciphertext"));
    assertThat(CiphertextHeader.isSecretWithPolicy(bytes(vector, "ciphertext")))
        .isNotEqualTo(header.isErasable());
    assertDecryptsOnlyUnchanged(vector, key, name);
  }

  private void assertDecryptsOnlyUnchanged(JsonNode vector, byte[] key, String name) {
    byte[] data = bytes(vector, "associated_data");
    byte[] whole = bytes(vector, "ciphertext");
    assertThat(CiphertextHeader.of(whole).map(CiphertextHeader::generation))
        .hasValue(vector.path("generation").asInt());
    assertThat(ciphertexts.decrypt(key, name, whole, data)).contains(bytes(vector, "plaintext"));
    for (int i = 0; i < whole.length; i++) {
      for (int bit = 0; bit < Byte.SIZE; bit++) {
        byte[] changed = whole.clone();
        changed[i] ^= (byte) (1 << bit);
        assertThat(ciphertexts.decrypt(key, name, changed, data)).isEmpty();
      }
      assertThat(ciphertexts.decrypt(key, name, Arrays.copyOf(whole, i), data)).isEmpty();
    }
  }

  @Test
  void saltRepeatsOnlyIfEveryInputDoes() {
    List<String> salts =
        List.of(
            salt("key", "id", "text", "name"),
            salt("other", "id", "text", "name"),
            salt("key", "other", "text", "name"),
            salt("key", "id", "other", "name"),
            salt("key", "id", "text", "other"),
            salt("key", "id", "etext", "nam"),
            salt("key", "idn", "text", "ame"));

    assertThat(salts).doesNotHaveDuplicates().startsWith(salt("key", "id", "text", "name"));
  }

  private String salt(String key, String request, String plaintext, String associatedData) {
    return Hex.encode(
        ciphertexts.syntheticSalt(
            key.getBytes(UTF_8),
            request.getBytes(UTF_8),
            plaintext.getBytes(UTF_8),
            associatedData.getBytes(UTF_8)));
  }

  private static byte[] bytes(JsonNode vector, String name) {
    return Hex.decode(vector.required(name).asString());
  }
}

package io.novakms.http;

import static io.novakms.http.ErrorShape.assertRefused;
import static io.novakms.testing.TestApp.DATA;
import static io.novakms.testing.TestApp.object;
import static io.novakms.testing.TestApp.value;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.crypto.StrictJson;
import io.novakms.model.Hex;
import io.novakms.testing.TestApp;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.Base64;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** The keys of single ciphertexts, which a node computes for holders. */
class MessageKeyRouteTest extends ServedGrants {
  private static final int HEADER_BYTES = 38;

  @Test
  void keysOpenTheKnownCiphertexts() throws IOException, GeneralSecurityException {
    JsonNode known =
        StrictJson.object(Files.readString(Path.of("src/test/resources/vectors/ciphertexts.json")));
    restartAsIn(known);
    TestApp holder = holder("decrypt");

    for (JsonNode one : known.get("cases")) {
      ObjectNode request = object().put("generation", 0);
      request.put("salt", one.get("ciphertext").asString().substring(12, 2 * HEADER_BYTES));
      if (one.has("erasable_key")) {
        store(one.get("erasable_key").asString(), bytes(one, "stored_value"));
        request.set("erasable_key", one.get("erasable_key"));
      }
      assertThat(decrypt(holder.call("POST", MESSAGE_KEY, request), one))
          .isEqualTo(bytes(one, "plaintext"));
      assertThat(audit.last().path(one.has("erasable_key") ? "key" : "path").asString())
          .endsWith(one.path(one.has("erasable_key") ? "erasable_key" : "path").asString());
    }
  }

  @Test
  void encrypterGetsANewSaltEachTimeAndNeverTheKeyOfAnOldOne() {
    TestApp encrypter = holder("encrypt");
    JsonNode first = encrypter.call("POST", MESSAGE_KEY, object());
    ObjectNode again = object().put("generation", 0).set("salt", first.get("salt"));

    assertThat(encrypter.call("POST", MESSAGE_KEY, object()).get("salt"))
        .isNotEqualTo(first.get("salt"));
    assertNotGranted(encrypter.send("POST", MESSAGE_KEY, again));
    assertThat(holder("decrypt").call("POST", MESSAGE_KEY, again)).isEqualTo(first);
  }

  @Test
  void nonceIsEchoedAndSelectsNothing() {
    ObjectNode request = object().put("nonce", "ab".repeat(32));
    JsonNode first = app.call("POST", MESSAGE_KEY, request);

    assertThat(first.get("nonce")).isEqualTo(request.get("nonce"));
    assertThat(app.call("POST", MESSAGE_KEY, request).get("salt")).isNotEqualTo(first.get("salt"));
  }

  @Test
  void newMessageIsOfTheLatestGeneration() {
    restartAsIn(object().put("master_secret", "11".repeat(32) + "22".repeat(32)).put("app_id", 49));
    TestApp holder = holder("encrypt");

    assertThat(holder.call("POST", MESSAGE_KEY, object().put("generation", 0)).get("generation"))
        .hasToString("1");
    assertRefused(
        holder.send("POST", MESSAGE_KEY, object().put("generation", 2)), 400, "unknown_generation");
  }

  @Test
  void erasableKeyThatIsMissingErasedOrOverwrittenGivesNoKey() {
    TestApp holder = holder("encrypt");
    ObjectNode request = object().put("erasable_key", "a");

    assertRefused(holder.send("POST", MESSAGE_KEY, request), 409, "key_missing");
    store("a", new byte[] {0});
    assertRefused(holder.send("POST", MESSAGE_KEY, request), 409, "key_erased");
    store("a", new byte[33]);
    assertRefused(holder.send("POST", MESSAGE_KEY, request), 409, "conflict");
  }

  @Test
  void saltNeedsItsFormAndItsGeneration() {
    ObjectNode alone = object().put("salt", "00".repeat(32));

    assertRefused(app.send("POST", MESSAGE_KEY, alone), 400, "bad_request");
    alone.put("generation", 0).put("salt", "00");
    assertRefused(app.send("POST", MESSAGE_KEY, alone), 400, "bad_request");
  }

  private void store(String name, byte[] stored) {
    app.call("PUT", DATA, value("nova-kms/erasable/" + name, stored));
  }

  private static byte[] decrypt(JsonNode response, JsonNode known) throws GeneralSecurityException {
    byte[] key = Base64.getDecoder().decode(response.get("key").asString());
    byte[] ciphertext = bytes(known, "ciphertext");
    Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
    cipher.init(
        Cipher.DECRYPT_MODE,
        new SecretKeySpec(key, 0, 32, "AES"),
        new GCMParameterSpec(128, key, 32, 12));
    cipher.updateAAD(ciphertext, 0, HEADER_BYTES);
    cipher.updateAAD(bytes(known, "associated_data"));
    return cipher.doFinal(ciphertext, HEADER_BYTES, ciphertext.length - HEADER_BYTES);
  }

  private static byte[] bytes(JsonNode known, String field) {
    return Hex.decode(known.get(field).asString());
  }
}

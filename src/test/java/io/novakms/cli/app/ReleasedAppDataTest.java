package io.novakms.cli.app;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.cli.DevApps;
import io.novakms.cli.TestShell;
import io.novakms.cli.TestShell.Result;
import io.novakms.crypto.CryptoProviders;
import io.novakms.crypto.Hkdf;
import io.novakms.crypto.StrictJson;
import io.novakms.dev.DevCluster;
import io.novakms.dev.DevSetup;
import io.novakms.devnet.Directories;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import javax.crypto.Cipher;
import javax.crypto.spec.IvParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** Opens the ciphertexts, secrets and age files of earlier releases with the command. */
class ReleasedAppDataTest {
  private static final Path RELEASED = Path.of("src/test/resources/released/app");

  @TempDir private static Path directory;
  private static JsonNode expected;
  private static Path policy;
  private static DevCluster cluster;

  @BeforeAll
  static void start() throws IOException {
    expected = StrictJson.value(Files.readString(RELEASED.resolve("expected.json")));
    policy = Files.writeString(directory.resolve("policy.json"), expected.get("policy").toString());
    Directories.copy(RELEASED.resolve("dev"), directory.resolve("dev"));
    cluster = new DevSetup().withData(directory.resolve("dev")).start();
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  @Test
  void ciphertextsOfAllClientsDecrypt() {
    assertThat(expected.get("ciphertexts"))
        .isNotEmpty()
        .allSatisfy(
            entry ->
                assertThat(decrypt(entry).ok().out())
                    .isEqualTo(expected.get("plaintext").asString()));
  }

  @Test
  void erasedKeyStaysErased() {
    assertThat(decrypt(expected.get("erased"), "--json").err()).contains("key_erased");
  }

  @Test
  void secretsReachAProgram() throws IOException {
    Path seen = directory.resolve("seen");
    assertThat(expected.get("secrets")).isNotEmpty();
    for (JsonNode secret : expected.get("secrets")) {
      List<Object> words = command("run", secret, "--secret", "S=" + secret.get("name").asString());
      words.addAll(List.of("--", "sh", "-c", "printf %s \"$S\" > \"$0\"", seen));

      app().run(words.toArray()).ok();

      assertThat(Files.readString(seen)).isEqualTo(secret.get("value").asString());
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "plain-1.7.0",
        "erasable-1.7.0",
        "plain-1.11.0",
        "erasable-1.11.0",
        "post-quantum-1.11.0",
        "post-quantum-erasable-1.11.0"
      })
  void pluginGivesTheKeyOfAnAgeFile(String name) throws IOException, GeneralSecurityException {
    String file = Files.readString(RELEASED.resolve(name + ".age"), ISO_8859_1);
    int headerEnd = file.indexOf("\n--- ") + 1;
    String stanza = file.substring(file.indexOf("-> ") + "-> ".length(), headerEnd);
    String commands =
        "-> add-identity AGE-PLUGIN-NOVA-KMS-1HJ7MET\n\n-> recipient-stanza 0 "
            + stanza
            + "-> done\n\n-> ok\n\n";

    String answer = app().piping(commands).run("age", "plugin", "identity-v1").ok().out();

    assertThat(answer).startsWith("-> file-key 0\n");
    byte[] fileKey = AgeConnection.decode(answer.lines().toList().get(1));
    byte[] payload = file.substring(file.indexOf('\n', headerEnd) + 1).getBytes(ISO_8859_1);
    assertThat(openPayload(fileKey, payload)).isEqualTo(expected.get("plaintext").asString());
  }

  /** Decrypts a payload of one chunk (age-encryption.org/v1), so that the test needs no age. */
  private static String openPayload(byte[] fileKey, byte[] payload)
      throws GeneralSecurityException {
    Hkdf hkdf = new Hkdf(CryptoProviders.available());
    byte[] key =
        hkdf.expand(
            hkdf.extract(Arrays.copyOf(payload, 16), fileKey), "payload".getBytes(UTF_8), 32);
    byte[] lastChunk = {0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 1};
    Cipher cipher = Cipher.getInstance("ChaCha20-Poly1305", "SunJCE");
    cipher.init(
        Cipher.DECRYPT_MODE, new SecretKeySpec(key, "ChaCha20"), new IvParameterSpec(lastChunk));
    return new String(cipher.doFinal(payload, 16, payload.length - 16), UTF_8);
  }

  private static Result decrypt(JsonNode entry, Object... options) {
    List<Object> words = command("decrypt", entry, options);
    words.add("--associated-data=" + expected.get("associated_data").asString());
    if (entry.has("erasable_key")) {
      words.add("--erasable-key=" + entry.get("erasable_key").asString());
    }
    return app().piping(entry.get("base64").asString()).run(words.toArray());
  }

  private static List<Object> command(String name, JsonNode entry, Object... options) {
    List<Object> words = new ArrayList<>(List.of(name));
    words.addAll(List.of(options));
    if (entry.path("has_policy").asBoolean()) {
      words.addAll(List.of("--policy", policy));
    }
    return words;
  }

  private static TestShell app() {
    return DevApps.ownerShell(cluster)
        .with("PATH", System.getenv("PATH"))
        .with("NOVA_KMS_APP_KEYS", cluster.apps().get(0).files().directory());
  }
}

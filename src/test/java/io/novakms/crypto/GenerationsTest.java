package io.novakms.crypto;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.novakms.model.AppId;
import io.novakms.model.Hex;
import java.io.IOException;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

class GenerationsTest {
  private static final AppId APP = AppId.parse("49");
  private final Random random = new Random(14);
  private final StoredValues values = new StoredValues(CryptoProviders.available());

  @Test
  void derivesThePublishedKeysOfEachGeneration() throws IOException {
    JsonNode vectors =
        new ObjectMapper().readTree(getClass().getResourceAsStream("/vectors/extensions.json"));

    assertThat(vectors.path("generations")).hasSize(3);
    for (JsonNode vector : vectors.path("generations")) {
      MasterSecret secret = MasterSecret.of(Hex.decode(vector.path("master_secret").asString()));
      KeyDerivation keys = secret.keys(vector.path("generation").asInt());

      assertThat(secret.hash()).hasToString(vector.path("master_secret_hash").asString());
      assertThat(Hex.encode(keys.derive(APP, vector.path("path").asString(), "", 32)))
          .isEqualTo(vector.path("derived_key").asString());
      assertThat(Hex.encode(secret.keys().derive(AppId.CLUSTER, "sync_hmac_key", "", 32)))
          .isEqualTo(vector.path("sync_key").asString());
    }
  }

  @Test
  void rotationKeepsEveryEarlierKeyAndRemembersEveryEarlierHash() {
    MasterSecret first = MasterSecret.of(bytes(32));
    MasterSecret second = first.rotated(bytes(32));
    MasterSecret third = second.rotated(bytes(32));

    assertThat(third.generation()).isEqualTo(2);
    assertThat(third.earlierHashes()).containsExactly(first.hash(), second.hash());
    assertThat(third.keys(0).derive(APP, "disk", "", 32))
        .isEqualTo(first.keys().derive(APP, "disk", "", 32));
    assertThat(third.continues(first.hash())).isTrue();
    assertThat(first.continues(third.hash())).isFalse();
    assertThat(third.continues(first.rotated(bytes(32)).hash())).isFalse();
  }

  @Test
  void valueOpensInLaterGenerationsButNotInEarlierOnes() {
    MasterSecret first = MasterSecret.of(bytes(32));
    MasterSecret second = first.rotated(bytes(32));
    MasterSecret third = second.rotated(bytes(32));
    byte[] stored = values.seal(second.keys().dataKey(APP), "value".getBytes(UTF_8));

    assertThat(values.open(third.keys().dataKey(APP), stored)).asString(UTF_8).isEqualTo("value");
    assertThatThrownBy(() -> values.open(first.keys().dataKey(APP), stored))
        .isInstanceOf(DecryptionException.class);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 31, 33, 63, 2047, 2080})
  void refusesLengthThatIsNotOneTo64Generations(int length) {
    assertThatThrownBy(() -> MasterSecret.of(bytes(length)))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageEndingWith("not " + length);
  }

  @Test
  void refusesGenerationOfZeros() {
    assertThatThrownBy(() -> MasterSecret.of(Arrays.copyOf(bytes(32), 64)))
        .hasMessageEndingWith("all zeros in generation 1");
  }

  @Test
  void longestSecretIsHandedOverWhole() {
    SecretSealing sealing = new SecretSealing(CryptoProviders.available());
    MasterSecret longest = MasterSecret.of(bytes(MasterSecret.MAX_BYTES));
    P384KeyPair keys = sealing.requestKeys();
    JsonNode sent = sealing.seal(keys.publicKey(), longest).toJson();

    assertThat(sealing.open(keys, SealedSecret.parse(sent))).isEqualTo(longest);
    assertThat(longest.generation()).isEqualTo(63);
  }

  private byte[] bytes(int length) {
    byte[] bytes = new byte[length];
    random.nextBytes(bytes);
    return bytes;
  }
}

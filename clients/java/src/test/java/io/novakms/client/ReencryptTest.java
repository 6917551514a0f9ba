package io.novakms.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.novakms.client.NovaKmsException.InvalidCiphertext;
import io.novakms.client.NovaKmsException.KeyErased;
import io.novakms.client.NovaKmsException.Undecided;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** Ciphertexts move to the latest generation. */
class ReencryptTest {
  private static final byte[] DATA = {1, 2, 3};
  private static final byte[] PLACE = {7};
  private static final byte[] NONE = {};

  private final FakeKms kms = new FakeKms("test");

  @Test
  void associatedDataPolicyAndErasableKeyStay() {
    Policy policy = Policy.parse("{\"policy\": 1, \"callers\": {\"min_version\": 1}}");
    kms.createErasableKey("ada");
    NovaKms ada = kms.withErasableKey("ada");
    byte[] old = ada.encrypt(DATA, PLACE, policy);
    kms.rotate();

    List<byte[]> moved =
        List.of(
            ada.reencrypt(old, PLACE, policy),
            kms.reencryptMany(List.of(Row.of(old, PLACE).withErasableKey("ada")), policy).get(0));

    assertThat(moved)
        .allSatisfy(one -> assertThat(ada.decrypt(one, PLACE, policy, 1)).isEqualTo(DATA));
    kms.eraseKey("ada");
    assertThatThrownBy(() -> ada.decrypt(moved.get(1), PLACE, policy))
        .isInstanceOf(KeyErased.class);
  }

  @Test
  void currentCiphertextIsCopiedWithoutFetchingItsKey() {
    kms.rotate();
    byte[] current = kms.encrypt(DATA);
    kms.disableKey("nova-kms/encrypt/v2");

    assertThat(kms.reencrypt(current, NONE)).isEqualTo(current).isNotSameAs(current);
    assertThat(kms.inGeneration(0).reencrypt(current, NONE)).isEqualTo(current);
  }

  @Test
  void currentCiphertextNeedsNoReadOfItsErasableKey() {
    FakeCluster cluster = new FakeCluster(new FakeKeys(new byte[32], BigInteger.ONE));
    NovaKms writer = new ClusterKms(cluster, NovaKms.DEADLINE);
    writer.createErasableKey("ada");
    byte[] current = writer.withErasableKey("ada").encrypt(DATA);
    NovaKms probing =
        new ClusterKms(
            (request, deadline) -> {
              assertThat(request.body().map(body -> body.path("path").asString("")))
                  .contains(NodeClient.PROBE_PATH);
              return cluster.ask(request, deadline);
            },
            NovaKms.DEADLINE);

    assertThat(probing.withErasableKey("ada").reencrypt(current, NONE)).isEqualTo(current);
  }

  @Test
  void oldCiphertextTakesOneRequestForEachOfItsKeys() {
    FakeCluster cluster = new FakeCluster(new FakeKeys(new byte[32], BigInteger.ONE));
    List<String> paths = new ArrayList<>();
    NovaKms counted =
        new ClusterKms(
            (request, deadline) -> {
              paths.add(request.body().orElseThrow().path("path").asString(""));
              return cluster.ask(request, deadline);
            },
            NovaKms.DEADLINE);
    byte[] old = counted.inGeneration(0).encrypt(DATA);

    for (int latest = 1; latest <= 2; latest++) {
      cluster.rotate();
      paths.clear();

      assertThat(Ciphertexts.generation(counted.reencrypt(old, NONE))).isEqualTo(latest);
      assertThat(paths).hasSize(2).doesNotContain(NodeClient.PROBE_PATH);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void newClientCopiesACurrentCiphertext(boolean isLocked) {
    kms.rotate();
    byte[] current = kms.inGeneration(1).encrypt(DATA);
    if (isLocked) {
      kms.disableKey("nova-kms/encrypt/v2");
    }

    assertThat(kms.reencrypt(current, NONE)).isEqualTo(current);
  }

  @Test
  void formatOneOfTheLatestGenerationIsNotCurrent() {
    JsonNode file = Json.object(Vectors.text("/vectors/encryption.json"));
    FakeKms known =
        new FakeKms(Hex.decode(file.get("master_secret").asString()), file.get("app_id").asLong());
    JsonNode old =
        Vectors.cases("encryption", "valid")
            .filter(one -> one.get("generation").asInt() == known.latestGeneration())
            .filter(one -> !one.has("policy"))
            .findFirst()
            .orElseThrow();
    byte[] place = Hex.decode(old.get("associated_data").asString());

    byte[] moved = known.reencrypt(Hex.decode(old.get("ciphertext").asString()), place);

    assertThat(moved[3]).isEqualTo((byte) 2);
    assertThat(Hex.encode(known.decrypt(moved, place))).isEqualTo(old.get("plaintext").asString());
  }

  @Test
  void eachBadRowGetsItsFailureAndTheOthersMove() {
    byte[] forged = kms.encrypt(DATA);
    kms.rotate();
    byte[] old = kms.encrypt(DATA, PLACE);
    kms.rotate();
    byte[] current = kms.encrypt(DATA);
    byte[] damaged = current.clone();
    damaged[4] = 9;
    List<Row> rows =
        List.of(
            Row.of(forged),
            Row.of(old),
            Row.of(current),
            Row.of(DATA),
            Row.of(old, PLACE),
            Row.of(damaged));

    RowResults results = kms.reencryptMany(rows, 1);

    assertThat(Stream.of(0, 1, 3, 5).map(results::failure))
        .allSatisfy(failure -> assertThat(failure).containsInstanceOf(InvalidCiphertext.class));
    assertThat(results.get(2)).isEqualTo(current);
    assertThat(kms.decrypt(results.get(4), PLACE, 2)).isEqualTo(DATA);
    assertThatThrownBy(() -> kms.failNext(FakeKms.Failure.UNDECIDED).reencryptMany(rows))
        .isInstanceOf(Undecided.class);
  }
}

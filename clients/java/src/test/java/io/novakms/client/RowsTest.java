package io.novakms.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.novakms.client.NovaKmsException.InvalidCiphertext;
import io.novakms.client.NovaKmsException.Undecided;
import io.novakms.client.Requests.Outcome;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** The requests and failures of many rows. {@link GenerationContract} checks their results. */
class RowsTest {
  private static final byte[] DATA = {1, 2, 3};

  private final FakeKms kms = new FakeKms("seed");

  @Test
  void failureOfTheClusterIsNeverTheResultOfARow() {
    kms.createErasableKey("k");
    for (NovaKms client : List.of(kms, kms.inGeneration(0), kms.withErasableKey("k"))) {
      List<Row> rows = List.of(Row.of(client.encrypt(DATA)));

      kms.failNext(FakeKms.Failure.UNDECIDED);
      assertThatThrownBy(() -> client.encryptMany(rows)).isInstanceOf(Undecided.class);
      kms.failNext(FakeKms.Failure.UNDECIDED);
      assertThatThrownBy(() -> client.decryptMany(rows)).isInstanceOf(Undecided.class);
    }
  }

  @Test
  void rowKeepsItsArraysAsTheyWereWhenItWasMade() {
    byte[] buffer = new byte[3];
    List<Row> plain = new ArrayList<>();
    for (String name : List.of("ada", "bob", "eve")) {
      System.arraycopy(name.getBytes(UTF_8), 0, buffer, 0, buffer.length);
      plain.add(Row.of(buffer, buffer));
    }

    RowResults sealed = kms.encryptMany(plain);

    assertThat(kms.decrypt(sealed.get(0), "ada".getBytes(UTF_8))).asString().isEqualTo("ada");
    assertThat(kms.decrypt(sealed.get(1), "bob".getBytes(UTF_8))).asString().isEqualTo("bob");
  }

  @Test
  void operationKeepsItsArgumentsAsTheyWereWhenItWasMade() {
    byte[] buffer = DATA.clone();
    Operation<Written> put = Operation.put("k", buffer);
    Operation<Signature> sign = Operation.sign("k", ToSign.message(buffer));
    Arrays.fill(buffer, (byte) 0);

    Results results = kms.batch(List.of(put, sign));

    assertThat(kms.get("k").orElseThrow().bytes()).isEqualTo(DATA);
    assertThat(results.get(sign).bytes()).isEqualTo(kms.sign("k", ToSign.message(DATA)).bytes());
  }

  @Test
  void nullInAnOptionalFieldOfARowIsAbsent() {
    byte[] sealed = kms.encryptMany(List.of(Row.of(DATA, null).withErasableKey(null))).get(0);

    assertThat(kms.decrypt(sealed)).isEqualTo(DATA);
    assertThat(kms.decryptMany(List.of(Row.of(sealed, null).withErasableKey(null))).get(0))
        .isEqualTo(DATA);
  }

  @Test
  void pagesUseBatchesAndReadASeedOnce() {
    List<JsonNode> batches = new ArrayList<>();
    Requests node =
        (request, deadline) -> {
          if (!request.isBatch()) {
            return new Outcome(Optional.of(resultOf(request.body().orElseThrow())), false);
          }
          JsonNode operations = request.body().orElseThrow().get("operations");
          batches.add(operations);
          ObjectNode response = Json.object();
          ArrayNode results = response.putArray("results");
          operations.forEach(operation -> results.add(resultOf(operation)));
          return new Outcome(Optional.of(response), false);
        };
    List<Row> rows = new ArrayList<>(Collections.nCopies(1003, Row.of(DATA).withErasableKey("k")));
    rows.set(0, Row.of(DATA).withErasableKey("first"));

    List<byte[]> sealed = new ClusterKms(node, NovaKms.DEADLINE).encryptMany(rows).toList();

    assertThat(sealed).map(HexFormat.of()::formatHex).hasSize(1003).doesNotHaveDuplicates();
    assertThat(batches)
        .hasSize(12)
        .flatMap(batch -> batch.findValuesAsString("consistent"))
        .containsExactly("true", "true");
  }

  private static JsonNode resultOf(JsonNode operation) {
    ObjectNode result = ((ObjectNode) operation).deepCopy().put("status", 200);
    return operation.has("path")
        ? result.put("key", "A".repeat(43) + "=")
        : result.put("value", "AQEB".repeat(11)).put("updated_at_ms", 1);
  }

  @Test
  void errorNamesTheTextThatACiphertextBecame() {
    byte[] sealed = kms.encrypt(DATA);
    Map<String, String> forms =
        Map.of(
            "a list", Arrays.toString(sealed).replaceAll("[\\[\\] ]", ""),
            "hex", "\\x" + HexFormat.of().formatHex(sealed),
            "Base64", Base64.getEncoder().encodeToString(sealed));

    forms.forEach(
        (form, text) ->
            assertThatThrownBy(() -> kms.decrypt(text.getBytes(UTF_8)))
                .isInstanceOf(InvalidCiphertext.class)
                .hasMessageContaining("stored as " + form));
  }
}

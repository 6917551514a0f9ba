package io.novakms.http.api;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.novakms.crypto.StrictJson;
import io.novakms.http.guard.Work;
import io.novakms.http.message.Fields;
import io.novakms.model.KmsException;
import io.novakms.model.Wallet;
import io.novakms.testing.Edits;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.JsonNode;

/** Any JSON as a batch, with the requests in it, is read or is refused as the caller's fault. */
class BatchRequestFuzzTest {
  private static final String OPERATIONS =
      """
      [{"op": "put", "key": "k", "value": "aGk=", "ttl_ms": 5, "if_absent": true, "id": "a"},
       {"op": "delete", "key": "k"},
       {"op": "derive", "path": "a/b", "context": "c", "length": 32},
       {"op": "public_key", "key": "k", "algorithm": "ed25519"},
       {"op": "sign", "key": "k", "authorization": {"chain_id": 1, "address": "WALLET", "nonce": 1}},
       {"op": "sign", "key": "k", "transaction": {"chainId": 1, "nonce": 1, "to": "WALLET",
        "value": "0x1", "gas": 21000, "maxFeePerGas": 2, "maxPriorityFeePerGas": 1, "data": "0x00",
        "accessList": [{"address": "WALLET", "storageKeys": []}]}},
       {"op": "sign", "key": "k", "typed_data": {"primaryType": "A",
        "domain": {"name": "n", "chainId": 1},
        "types": {"A": [{"name": "b", "type": "B[1][]"}, {"name": "to", "type": "address"}],
                  "B": [{"name": "n", "type": "int8"}, {"name": "x", "type": "bytes1"}]},
        "message": {"b": [[{"n": -1, "x": "0x00"}]], "to": "WALLET"}}}]
      """
          .replace("WALLET", "0x" + "11".repeat(Wallet.BYTES));

  static Stream<byte[]> seeds() {
    return StreamSupport.stream(StrictJson.value(OPERATIONS).spliterator(), false)
        .map(operation -> ("{\"operations\": [" + operation + "]}").getBytes(UTF_8));
  }

  @MethodSource("seeds")
  @FuzzTest
  void isReadOrRefusedAsABadRequest(byte[] bytes) {
    isAccepted(bytes);
  }

  @Test
  void survivesEditsOfValidInput() {
    assertThat(seeds()).allMatch(BatchRequestFuzzTest::isAccepted);
    assertThat(
            seeds()
                .flatMap(seed -> Edits.ofJson(StrictJson.value(new String(seed, UTF_8))).stream())
                .map(json -> json.toString().getBytes(UTF_8))
                .map(BatchRequestFuzzTest::isAccepted)
                .distinct())
        .contains(true, false);
  }

  private static boolean isAccepted(byte[] bytes) {
    try {
      JsonNode batch = StrictJson.value(new String(bytes, UTF_8));
      assertThat(BatchRequest.of(batch).cost()).isPositive();
      batch.get("operations").forEach(BatchRequestFuzzTest::read);
      return true;
    } catch (KmsException e) {
      assertThat(e.kind()).isIn(KmsException.Kind.BAD_REQUEST, KmsException.Kind.TOO_LARGE);
      return false;
    }
  }

  private static void read(JsonNode operation) {
    switch (operation.get("op").asString("")) {
      case "put" -> WriteAttempt.ofWrite(new Fields(operation), 100);
      case "derive" -> DeriveRequest.of(operation);
      case "public_key" -> PublicKeyRequest.of(new Fields(operation));
      case "sign" -> assertThat(SignRequest.of(operation).signable(new Work()).input()).isNotNull();
      default -> WriteAttempt.ofDeletion(new Fields(operation));
    }
  }
}

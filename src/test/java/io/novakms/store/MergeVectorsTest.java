package io.novakms.store;

import static io.novakms.store.TestStores.recordsOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.Vectors;
import io.novakms.model.Hex;
import io.novakms.model.Wallet;
import io.novakms.testing.SettableClock;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.JsonNode;

/** The {@code merge} section of the vectors. */
class MergeVectorsTest {
  static Stream<JsonNode> vectors() {
    return Vectors.cases("merge");
  }

  @ParameterizedTest
  @MethodSource("vectors")
  void mergeFollowsTheVector(JsonNode vector) {
    DataRecord incoming = record(vector.get("incoming"));
    Merge merge =
        vector.get("existing").isNull()
            ? Merge.insert(incoming)
            : Merge.join(record(vector.get("existing")), incoming, 0);

    assertThat(merge.outcome().code()).isEqualTo(vector.get("outcome").asString());
    assertThat(merge.record()).isEqualTo(record(vector.get("result")));
  }

  @ParameterizedTest
  @MethodSource("vectors")
  void storeFollowsTheVector(JsonNode vector) {
    StoreLimits limits = TestStores.limits(0, Long.MAX_VALUE, Duration.ofDays(1));
    DataStore store = Samples.store(limits, new SettableClock(0));
    if (!vector.get("existing").isNull()) {
      recordsOf(store).merge(Samples.APP, record(vector.get("existing")), Samples.B);
    }
    MergeOutcome outcome =
        recordsOf(store).merge(Samples.APP, record(vector.get("incoming")), Samples.B);

    assertThat(outcome.code()).isEqualTo(vector.get("outcome").asString());
    assertThat(Samples.contents(store))
        .containsOnly(Map.entry(Samples.APP + "/k", record(vector.get("result"))));
  }

  private static DataRecord record(JsonNode json) {
    Map<Wallet, Long> version = new HashMap<>();
    json.get("version")
        .properties()
        .forEach(e -> version.put(Wallet.parse(e.getKey()), e.getValue().longValue()));
    assertThat(json.get("tombstone").booleanValue()).isEqualTo(json.get("value").isNull());
    return new DataRecord(
        json.get("key").asString(),
        json.get("value").isNull() ? null : Hex.decode(json.get("value").asString()),
        VectorClock.of(version),
        json.get("updated_at_ms").longValue(),
        json.get("ttl_ms").longValue());
  }
}

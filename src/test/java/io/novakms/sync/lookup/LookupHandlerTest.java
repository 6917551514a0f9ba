package io.novakms.sync.lookup;

import static io.novakms.sync.Replica.APP;
import static io.novakms.sync.Replica.SECRET;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.message.LookupRequest;
import io.novakms.message.RecordKey;
import io.novakms.store.BatchLimit;
import io.novakms.sync.Replica;
import io.novakms.sync.SyncRequest;
import io.novakms.sync.TestCluster;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** What a node answers to a question of another member. */
class LookupHandlerTest {
  private final TestCluster cluster = TestCluster.immediate(2);
  private final Replica asked = cluster.get(0);
  private final Replica asking = cluster.get(1);

  @BeforeEach
  void threeKeysAreHeld() {
    Stream.of("a", "b", "c").forEach(key -> asked.put(key, "value"));
  }

  @Test
  void absentKeysTakeNoRoom() {
    JsonNode answer = answer(new BatchLimit(2, 20, record -> 10), "a", "none", "b", "neither");

    assertThat(answer.path("whole").asInt()).isEqualTo(4);
    assertThat(answer.at("/data/7")).hasSize(2);
  }

  @Test
  void anAnswerEndsWhereItIsFull() {
    assertThat(whole(new BatchLimit(2, 1000, record -> 10))).isEqualTo(2);
    assertThat(whole(new BatchLimit(500, 20, record -> 10))).isEqualTo(2);
    assertThat(whole(new BatchLimit(500, 19, record -> 10))).isEqualTo(1);
  }

  @Test
  void theFirstRecordIsAnsweredHoweverLongItIs() {
    assertThat(whole(new BatchLimit(500, 5, record -> 10))).isEqualTo(1);
  }

  @Test
  void theIncarnationOfWhoAsksIsRemembered() {
    cluster.replicas.forEach(cluster::peersOf);

    asking.restart();
    long incarnation = asking.catchUp.incarnation();
    answer(new BatchLimit(500, 1000, record -> 10), "a");

    assertThat(asked.catchUp.own().known().of(asking.wallet)).isEqualTo(incarnation);
  }

  private int whole(BatchLimit limit) {
    return answer(limit, "a", "b", "c").path("whole").asInt();
  }

  private JsonNode answer(BatchLimit limit, String... keys) {
    LookupRequest request =
        new LookupRequest(
            asking.catchUp.state(SECRET.hash()),
            Stream.of(keys).map(key -> new RecordKey(APP, key)).toList());
    SyncRequest sent =
        new SyncRequest(
            SECRET, asking.wallet, "", null, request.toJson(), Optional.empty(), bytes -> {});
    return new LookupHandler(asked.store, asked.catchUp, limit).answer(sent);
  }
}

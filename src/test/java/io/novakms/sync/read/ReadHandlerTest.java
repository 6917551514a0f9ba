package io.novakms.sync.read;

import static io.novakms.sync.Replica.APP;
import static io.novakms.sync.Replica.SECRET;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.message.ReadRequest;
import io.novakms.message.ReadResponse;
import io.novakms.message.RecordData;
import io.novakms.message.RecordKey;
import io.novakms.message.RecordStamp;
import io.novakms.model.Wallet;
import io.novakms.sync.SyncRequest;
import io.novakms.sync.claim.ClaimCluster;
import io.novakms.sync.claim.ClaimNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.node.ObjectNode;

/** Which records a member sends with its answers, and what it learns from the request. */
class ReadHandlerTest {
  private final ClaimCluster cluster = new ClaimCluster(2);
  private final ClaimNode member = cluster.get(0);
  private final Wallet reader = cluster.get(1).wallet;

  @Test
  void onlyAFewSmallRecordsAreSentUnasked() {
    store("large", Ask.MAX_SMALL_BYTES);
    Stream.of("a", "b").forEach(key -> store(key, Ask.MAX_SMALL_BYTES / 2));

    assertThat(sent(false, "large", "a", "b")).containsExactly("a");
  }

  @Test
  void fetchedRecordsAreSentUpToTheLimitOfAMessage() {
    Stream.of("a", "b", "c").forEach(key -> store(key, Ask.MAX_BULK_BYTES * 2 / 5));

    assertThat(sent(true, "a", "b", "c")).containsExactly("a", "b");
  }

  /** What the reader's former process confirmed must no longer count in other reads. */
  @Test
  void memberLearnsTheReadersIncarnation() {
    sent(false, "key");

    assertThat(member.readParts.context().catchUp().own().known().of(reader))
        .isEqualTo(cluster.nowMs());
  }

  private void store(String key, int length) {
    member.merge(cluster.record(new RecordKey(APP, key), "v".repeat(length)));
  }

  private List<String> sent(boolean fetches, String... keys) {
    ReadRequest request =
        new ReadRequest(
            ScriptedMembers.memory(reader, cluster.nowMs(), true).view(),
            Stream.of(keys)
                .<ReadRequest.Question>map(
                    key ->
                        new ReadRequest.OfKey(new RecordKey(APP, key), RecordStamp.NONE, fetches))
                .toList(),
            RecordData.of(List.of()));
    ObjectNode body = request.toJson();
    ObjectNode response =
        new ReadHandler(member.readParts)
            .answer(new SyncRequest(SECRET, reader, "", body, body, Optional.empty(), bytes -> {}));
    List<String> sent = new ArrayList<>();
    ReadResponse.of(response, request, member.wallet)
        .data()
        .forEach((key, json) -> sent.add(key.key()));
    return sent;
  }
}

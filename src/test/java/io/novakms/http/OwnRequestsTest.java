package io.novakms.http;

import static io.novakms.testing.TestApp.DATA;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.model.Wallet;
import io.novakms.quorum.ChainPosition;
import io.novakms.quorum.MembershipLog;
import io.novakms.quorum.Memberships;
import io.novakms.quorum.Roster;
import io.novakms.testing.AuditLines;
import io.novakms.testing.Members;
import io.novakms.testing.TestApp;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The requests that a node sends itself to be warm when it opens. */
class OwnRequestsTest extends ServedApp {
  private static final int MANY = 5;

  /** A key that is written once would be decided with the other members. */
  @ParameterizedTest
  @ValueSource(strings = {"wallet/", "w"})
  void areAnsweredWithoutATrace(String writtenOnce) throws Exception {
    restart(Map.of("KMS_CREATE_ONLY_KEYS", writtenOnce, "RATE_LIMIT_PER_MINUTE", "1"));
    node.heart.gate().drain();
    CompletableFuture<Void> over = new CompletableFuture<>();
    AtomicInteger left = new AtomicInteger(MANY);
    List<String> caches = cacheCounts();
    AuditLines log = new AuditLines();
    try {
      server.own().start(answered -> left.getAndDecrement() > 0, () -> over.complete(null));
      over.get(30, TimeUnit.SECONDS);

      // One that fails would end them.
      assertThat(left.get()).isNegative();
      assertThat(log.lines()).isEmpty();
    } finally {
      log.close();
    }
    assertThat(node.store.totals().values()).isZero();
    assertThat(node.store.totals().namespaces()).isZero();
    assertThat(node.nonces.size()).isZero();
    assertThat(cacheCounts()).isNotEmpty().isEqualTo(caches);
    assertThat(http.send("GET", "/prometheus").body())
        .doesNotContain("/nonce")
        .doesNotContainPattern("(?m)^\\w*signatures\\S* [1-9]")
        .doesNotContain("/kms/derive")
        .doesNotContain("/kms/data");
  }

  @Test
  void areAnsweredWhileTheNodeJoinsOtherMembers() throws Exception {
    restart(Map.of("KMS_WRITE_CONCERN", "majority"));
    Set<Wallet> former = Set.of(Members.wallet(1), Members.wallet(2));
    Set<Wallet> joined = Set.of(Members.wallet(1), Members.wallet(2), node.tee.wallet());
    Memberships memberships = node.catchUp.memberships();
    memberships.coordinateWhile(() -> true);
    memberships.merge(
        MembershipLog.EMPTY
            .with(new Roster(former, new ChainPosition(100, 100)))
            .with(new Roster(joined, new ChainPosition(101, 101))));
    node.heart.gate().drain();
    CompletableFuture<Void> over = new CompletableFuture<>();
    AtomicInteger left = new AtomicInteger(MANY);

    server.own().start(answered -> left.getAndDecrement() > 0, () -> over.complete(null));
    over.get(30, TimeUnit.SECONDS);

    assertThat(left.get()).isNegative();
  }

  @Test
  void nobodyElseIsTakenForTheNodeMeanwhile() {
    TestApp other = new TestApp(app.caller(), http.with("X-KMS-Own-Request: 1"));
    node.heart.gate().drain();
    List<Integer> statuses = new ArrayList<>();

    server
        .own()
        .start(
            answered -> statuses.add(other.get(DATA).answer().status()) && statuses.size() < 3,
            () -> {});

    assertThat(statuses).containsExactly(503, 503, 503);
  }

  private List<String> cacheCounts() {
    return http.send("GET", "/prometheus")
        .body()
        .lines()
        .filter(line -> line.startsWith("nova_kms_cache_requests"))
        .toList();
  }
}

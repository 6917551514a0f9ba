package io.novakms.node;

import static io.novakms.sync.Replica.SECRET;
import static io.novakms.testing.Members.wallet;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.config.KmsConfig;
import io.novakms.message.CallerList;
import io.novakms.model.AppId;
import io.novakms.model.Wallet;
import io.novakms.peer.PeerHealthMonitor;
import io.novakms.peer.PeerSet;
import io.novakms.peer.PeerTransport;
import io.novakms.registry.AppAuthorizer;
import io.novakms.registry.AppCaller;
import io.novakms.sync.Replica;
import io.novakms.sync.TestCluster;
import io.novakms.testing.Members;
import io.novakms.testing.ReportedStatus;
import io.novakms.testing.ScriptedPeers;
import io.novakms.testing.TestParts;
import io.novakms.testing.TestSettings;
import java.io.IOException;
import java.math.BigInteger;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** Which pages of recent callers a node exchanges with one scripted member, and when. */
class CallerExchangeTest {
  private static final Duration TTL = Duration.ofMinutes(1);
  private static final KmsConfig CONFIG =
      TestSettings.with(Map.of("KMS_CHAIN_GRACE_SECONDS", "3600"));

  private final TestCluster cluster = new TestCluster(2);
  private final Replica node = cluster.get(0);
  private final PeerSet members = cluster.peersOf(node);
  private final List<Wallet> lookups = new ArrayList<>();
  private final List<Integer> pages = new ArrayList<>();
  private final AppAuthorizer apps =
      new AppAuthorizer(
          this::find, TTL, TTL, TTL, () -> 2, cluster.time, TestParts.scheduler(Runnable::run));
  private IntFunction<CompletableFuture<JsonNode>> member = page -> response(page, false);
  private CallerExchange exchange;

  @BeforeEach
  void probeTheMember() {
    ReportedStatus status = ReportedStatus.serving(true);
    PeerTransport transport =
        new ScriptedPeers(
            peer -> CompletableFuture.completedFuture(status.wallet(peer.wallet()).status()),
            (peer, body, mac, deadline) -> {
              int page = body.required("page").intValue();
              pages.add(page);
              return member.apply(page);
            });
    PeerHealthMonitor health =
        new PeerHealthMonitor(transport, Runnable::run, cluster.time, cluster.time, TTL, 1);
    health.refresh(members);
    exchange =
        new CallerExchange(
            new CallerExchange.Parts(
                apps.recent(), node.graph.gate(), node.graph.peers(), health, transport),
            CONFIG,
            TestParts.scheduler(Runnable::run),
            cluster.time);
  }

  @Test
  void memberThatAlwaysHasMoreIsAskedForTheMaximumNumberOfPages() {
    member = page -> response(page, true);

    tick();

    assertThat(pages).isEqualTo(IntStream.range(0, CallerList.MAX_PAGES).boxed().toList());
  }

  @Test
  void exchangeEndsWithTheMembersLastPage() {
    member = page -> response(page, page < 2);

    tick();

    assertThat(pages).containsExactly(0, 1, 2);
  }

  @Test
  void memberWithFewerCallersGetsAllPages() {
    fillMoreThanOnePage();

    tick();

    assertThat(pages).containsExactly(0, 1);
  }

  @Test
  void memberThatKnowsNoPagesGetsOnlyTheFirst() {
    fillMoreThanOnePage();
    CallerList unpaged = new CallerList(Map.of(), 0, Optional.empty());
    member = page -> CompletableFuture.completedFuture(unpaged.response());

    tick();

    assertThat(pages).containsExactly(0);
  }

  @Test
  void exchangeIsRepeatedAtEachTickUntilItSucceeds() {
    member = page -> CompletableFuture.failedFuture(new IOException("unreachable"));
    tick();
    member = page -> response(page, false);

    tick();
    tick();

    assertThat(pages).containsExactly(0, 0);
  }

  @Test
  void onlyTheFirstNewCallerAfterATickIsAnnouncedAtOnce() {
    node.graph.gate().takeControl().verified(SECRET, cluster.time.nanos() + TTL.toNanos());

    exchange.callerArrived();
    exchange.callerArrived();
    assertThat(pages).hasSize(1);

    tick();
    assertThat(pages).hasSize(2);

    exchange.callerArrived();
    assertThat(pages).hasSize(3);
  }

  @Test
  void namedCallerIsReadAtOnceOnlyAfterAQuietTick() {
    tick();
    name(11);
    name(12);
    assertThat(lookups).containsExactly(wallet(11));

    tick();
    name(13);
    assertThat(lookups).containsExactly(wallet(11), wallet(12));

    tick();
    tick();
    name(14);
    assertThat(lookups).containsExactly(wallet(11), wallet(12), wallet(13), wallet(14));
  }

  private void tick() {
    exchange.exchange(SECRET, members);
  }

  private void name(int caller) {
    exchange.answer(CallerList.page(Map.of(wallet(caller), Duration.ZERO), 0).request());
  }

  private void fillMoreThanOnePage() {
    for (int i = 0; i <= CallerList.PAGE_SIZE; i++) {
      apps.authorize(Wallet.parse("0x%040x".formatted(1_000 + i)));
    }
  }

  private AppCaller find(Wallet wallet) {
    lookups.add(wallet);
    return new AppCaller(AppId.of(2), BigInteger.ONE, Members.KEY, wallet);
  }

  private static CompletableFuture<JsonNode> response(int page, boolean hasMore) {
    return CompletableFuture.completedFuture(
        new CallerList(Map.of(), page, Optional.of(hasMore)).response());
  }
}

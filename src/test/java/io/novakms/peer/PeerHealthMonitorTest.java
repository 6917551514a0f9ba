package io.novakms.peer;

import static io.novakms.peer.SamplePeers.peer;
import static io.novakms.testing.Members.peers;
import static io.novakms.testing.Members.wallet;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.model.Ticker;
import io.novakms.model.Wallet;
import io.novakms.peer.PeerException.Fault;
import io.novakms.testing.ManualTime;
import io.novakms.testing.Members;
import io.novakms.testing.RegisteredAnew;
import io.novakms.testing.ReportedStatus;
import io.novakms.testing.ScriptedPeers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class PeerHealthMonitorTest {
  private static final Duration TTL = Duration.ofSeconds(30);
  private static final PeerStatus UP = ReportedStatus.serving(true).epoch("e1").status();

  /** What a legacy node says. */
  private static final PeerStatus VAGUE = ReportedStatus.serving(true).status();

  private final ManualTime time = new ManualTime();

  /** The probes that were started and have not ended, in order; everything runs in this thread. */
  private final Map<Wallet, CompletableFuture<PeerStatus>> running = new LinkedHashMap<>();

  private final List<Peer> started = new ArrayList<>();
  private PeerHealthMonitor monitor = monitor(8);

  @Test
  void answeredProbeIsShown() {
    monitor.refresh(peers(peer(2)));
    assertThat(monitor.of(wallet(2))).isEmpty();

    time.advance(Duration.ofMillis(12));
    running.remove(wallet(2)).complete(UP);

    Probe probe = monitor.of(wallet(2)).orElseThrow();
    assertThat(probe.reachable()).isTrue();
    assertThat(probe.httpCode()).hasValue(200);
    assertThat(probe.took()).isEqualTo(Duration.ofMillis(12));
    assertThat(probe.checkedAt()).isEqualTo(time.instant());
    assertThat(probe.status()).contains(UP);
    assertThat(probe.failure()).isEmpty();
  }

  @Test
  void roundTripIsTheShortestOfTheLatestFourAndUnknownAfterAFailure() {
    assertThat(IntStream.of(900, 80, 500, 200, 210, 220).mapToObj(this::shownAfterRoundTrip))
        .containsExactly(900L, 80L, 80L, 80L, 80L, 200L);

    time.advance(TTL);
    monitor.refresh(peers(peer(2)));
    fail(2, new PeerException(PeerException.Fault.TIMED_OUT, "it is silent"));

    assertThat(monitor.of(wallet(2)).orElseThrow().roundTrip()).isEmpty();
    assertThat(shownAfterRoundTrip(300)).isEqualTo(300);
  }

  @Test
  void samePeersAreAskedOnceInASecondHoweverOftenTheirHealthIsRead() {
    AtomicInteger looks = new AtomicInteger();
    Ticker counting =
        () -> {
          looks.incrementAndGet();
          return time.nanos();
        };
    monitor = monitor(8, counting);
    PeerSet peers = peers(peer(2), peer(3), peer(4));
    monitor.refresh(peers);
    running.keySet().stream().toList().forEach(wallet -> running.remove(wallet).complete(UP));
    looks.set(0);
    for (int i = 0; i < 100; i++) {
      monitor.refresh(peers);
    }
    assertThat(looks).hasValue(100);

    time.advance(TTL);
    monitor.refresh(peers);
    assertThat(started).hasSize(6);
  }

  @Test
  void renewalWaitsForAProbeThatBeganAfterIt() {
    monitor.refresh(peers(peer(2)));
    CompletableFuture<Void> renewed = monitor.renew(peer(2));

    running.remove(wallet(2)).complete(UP);
    assertThat(renewed).isNotDone();

    running.remove(wallet(2)).complete(UP);
    assertThat(renewed).isDone();
  }

  @Test
  void nobodyWaitsForTheProbeOfAMemberThatLeft() {
    monitor.refresh(peers(peer(2)));
    CompletableFuture<Void> renewed = monitor.renew(peer(2));

    monitor.refresh(peers(peer(3)));

    assertThat(renewed).isDone();
  }

  @Test
  void peerWithoutAnAnswerIsNotReachable() {
    monitor.refresh(peers(peer(2)));

    fail(2, new PeerException(Fault.TIMED_OUT, "late"));

    Probe probe = monitor.of(wallet(2)).orElseThrow();
    assertThat(probe.reachable()).isFalse();
    assertThat(probe.httpCode()).isEmpty();
    assertThat(probe.status()).isEmpty();
    assertThat(probe.failure().map(Probe.Failure::fault)).contains(Fault.TIMED_OUT);
  }

  @Test
  void peerThatRefusesIsReachableWithItsCode() {
    monitor.refresh(peers(peer(2)));

    fail(2, PeerException.refused(503, ""));

    Probe probe = monitor.of(wallet(2)).orElseThrow();
    assertThat(probe.reachable()).isTrue();
    assertThat(probe.httpCode()).hasValue(503);
    assertThat(probe.failure().map(Probe.Failure::fault)).contains(Fault.REFUSED);
  }

  @Test
  void freshResultIsNotAskedForAgain() {
    probed(peer(2), UP);

    time.advance(TTL.minusNanos(1));
    monitor.refresh(peers(peer(2)));
    assertThat(running).isEmpty();

    time.advance(Duration.ofNanos(1));
    monitor.refresh(peers(peer(2)));
    assertThat(running).containsOnlyKeys(wallet(2));
    assertThat(monitor.of(wallet(2))).as("the old result, meanwhile").isPresent();
  }

  @Test
  void peerThatTellsNoEpochIsAskedAtEachLook() {
    probed(peer(2), VAGUE);

    time.advance(Duration.ofSeconds(1));
    monitor.refresh(peers(peer(2)));

    assertThat(running).containsOnlyKeys(wallet(2));
  }

  @Test
  void peerIsProbedOnceAtATime() {
    monitor.refresh(peers(peer(2)));
    monitor.refresh(peers(peer(2)));
    time.advance(TTL.multipliedBy(2));
    monitor.refresh(peers(peer(2)));

    assertThat(started).hasSize(1);
  }

  @Test
  void probesAreBoundedInNumberAndAllGetTheirTurn() {
    monitor = monitor(3);
    monitor.refresh(
        peers(IntStream.rangeClosed(2, 11).mapToObj(SamplePeers::peer).toArray(Peer[]::new)));

    for (int done = 0; done < 10; done++) {
      assertThat(running).hasSize(Math.min(3, 10 - done));
      running.remove(running.keySet().iterator().next()).complete(UP);
    }

    assertThat(IntStream.rangeClosed(2, 11).mapToObj(Members::wallet).map(monitor::of))
        .allMatch(Optional::isPresent);
  }

  @Test
  void thousandsOfProbesThatEndAtOnceDoNotExhaustTheStack() {
    monitor = oneAtATime(peer -> UP, new Trampoline());

    monitor.refresh(
        peers(IntStream.rangeClosed(2, 20_001).mapToObj(SamplePeers::peer).toArray(Peer[]::new)));

    assertThat(IntStream.rangeClosed(2, 20_001).mapToObj(Members::wallet).map(monitor::of))
        .allMatch(Optional::isPresent);
  }

  @Test
  void slowPeerDelaysNoOther() {
    monitor = monitor(2);
    monitor.refresh(peers(peer(2), peer(3), peer(4)));

    running.remove(wallet(3)).complete(UP);
    running.remove(wallet(4)).complete(UP);

    assertThat(running).containsOnlyKeys(wallet(2));
    assertThat(monitor.of(wallet(4))).isPresent();
  }

  @Test
  void vanishedPeerIsForgotten() {
    monitor = monitor(1);
    monitor.refresh(peers(peer(2), peer(3), peer(4)));
    running.remove(wallet(2)).complete(UP);

    monitor.refresh(peers(peer(4)));
    assertThat(monitor.of(wallet(2))).isEmpty();

    running.remove(wallet(3)).complete(UP);
    assertThat(monitor.of(wallet(3))).as("the probe that was under way").isEmpty();
    assertThat(running).containsOnlyKeys(wallet(4));
  }

  @Test
  void resultOfAnOldUrlCountsForNothing() {
    Peer moved = Members.peer(wallet(2), SamplePeers.KEY, "https://elsewhere.example");
    probed(peer(2), UP);

    monitor.refresh(peers(moved));

    assertThat(monitor.of(wallet(2))).isEmpty();
    assertThat(started).containsExactly(peer(2), moved);
  }

  /** It may be of another release now, and had no time to be silent. */
  @Test
  void resultFromBeforeARegistrationCountsForNothing() {
    Peer before = peer(2);
    probed(before, UP);
    Peer now = RegisteredAnew.peer(before);

    monitor.refresh(peers(now));

    assertThat(monitor.of(wallet(2))).isEmpty();
    assertThat(started).containsExactly(before, now);
  }

  @Test
  void probeThatCannotEvenStartLeavesRoomForOthers() {
    Function<Peer, PeerStatus> faultyForOne =
        peer -> {
          if (peer.wallet().equals(wallet(2))) {
            throw new IllegalStateException("a fault of this node");
          }
          return UP;
        };
    monitor = oneAtATime(faultyForOne, Runnable::run);

    monitor.refresh(peers(peer(2), peer(3)));

    assertThat(monitor.of(wallet(2))).isEmpty();
    assertThat(monitor.of(wallet(3))).isPresent();
  }

  @Test
  void peerIsProbedOnceTheServerHasAThreadAgain() {
    AtomicBoolean full = new AtomicBoolean(true);
    Executor server =
        task -> {
          if (full.get()) {
            throw new RejectedExecutionException();
          }
          task.run();
        };
    monitor = oneAtATime(peer -> UP, server);
    monitor.refresh(peers(peer(2), peer(3)));
    assertThat(monitor.of(wallet(2))).isEmpty();

    full.set(false);
    monitor.refresh(peers(peer(2), peer(3)));

    assertThat(monitor.of(wallet(2))).isPresent();
    assertThat(monitor.of(wallet(3))).isPresent();
  }

  private void probed(Peer peer, PeerStatus answer) {
    monitor.refresh(peers(peer));
    running.remove(peer.wallet()).complete(answer);
  }

  private long shownAfterRoundTrip(int millis) {
    time.advance(TTL);
    monitor.refresh(peers(peer(2)));
    running.remove(wallet(2)).complete(UP.withRoundTrip(Duration.ofMillis(millis)));
    return monitor.of(wallet(2)).flatMap(Probe::roundTrip).orElseThrow().toMillis();
  }

  private void fail(int peer, PeerException failure) {
    running.remove(wallet(peer)).completeExceptionally(failure);
  }

  /** A monitor of peers that answer at once. */
  private PeerHealthMonitor oneAtATime(Function<Peer, PeerStatus> status, Executor executor) {
    PeerTransport transport =
        ScriptedPeers.telling(peer -> CompletableFuture.completedFuture(status.apply(peer)));
    return new PeerHealthMonitor(transport, executor, time, time, TTL, 1);
  }

  private PeerHealthMonitor monitor(int parallel) {
    return monitor(parallel, time);
  }

  private PeerHealthMonitor monitor(int parallel, Ticker ticker) {
    return new PeerHealthMonitor(
        ScriptedPeers.telling(
            peer -> {
              started.add(peer);
              CompletableFuture<PeerStatus> answer = new CompletableFuture<>();
              running.put(peer.wallet(), answer);
              return answer;
            }),
        Runnable::run,
        ticker,
        time,
        TTL,
        parallel);
  }
}

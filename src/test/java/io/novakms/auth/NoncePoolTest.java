package io.novakms.auth;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.crypto.Parallel;
import io.novakms.testing.ManualTicker;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.constraints.Size;
import org.junit.jupiter.api.Test;

class NoncePoolTest {
  private static final Duration VALID = Duration.ofSeconds(120);

  private final ManualTicker ticker = new ManualTicker();
  private NoncePool<String> pool = new NoncePool<>(10, 10, VALID, ticker);
  private long issued;

  @Test
  void unknownNonceIsNotTaken() {
    add("owner");

    assertThat(take(new Nonce(0, 99))).isFalse();
  }

  @Test
  void nonceIsValidForItsTimeAndNoLonger() {
    Nonce early = add("owner");
    ticker.advance(Duration.ofNanos(1));
    Nonce late = add("owner");
    ticker.advance(VALID);

    assertThat(contains(early)).isFalse();
    assertThat(take(early)).isFalse();
    assertThat(contains(late)).isTrue();
    assertThat(take(late)).isTrue();
  }

  @Test
  void nonceIsTakenOnceAndLookingDoesNotTake() {
    Nonce nonce = add("owner");

    assertThat(contains(nonce)).isTrue();
    assertThat(contains(nonce)).isTrue();
    assertThat(take(nonce)).isTrue();
    assertThat(contains(nonce)).isFalse();
    assertThat(take(nonce)).isFalse();
    assertThat(pool.size()).isZero();
  }

  @Test
  void nonceStaysWhereTheOwnerMayNotUseIt() {
    Nonce nonce = add("owner");

    assertThat(pool.take(nonce, "stranger"::equals)).isFalse();
    assertThat(pool.contains(nonce, "stranger"::equals)).isFalse();
    assertThat(pool.take(nonce, "owner"::equals)).isTrue();
  }

  @Test
  void whoHasTheMostLosesItsOldest() {
    List<Nonce> few = List.of(add("few"), add("few"));
    List<Nonce> many = new ArrayList<>();
    for (int i = 0; i < 8; i++) {
      many.add(add("many"));
    }

    Nonce newcomer = add("newcomer");

    assertThat(contains(many.get(0))).isFalse();
    assertThat(many.subList(1, 8)).allMatch(this::contains);
    assertThat(few).allMatch(this::contains);
    assertThat(contains(newcomer)).isTrue();
  }

  @Test
  void floodOfOneOwnerPushesOutItsOwn() {
    List<Nonce> others = List.of(add("a"), add("b"), add("b"));
    for (int i = 0; i < 1_000; i++) {
      add("flood");
    }

    assertThat(others).allMatch(this::contains);
    assertThat(pool.size()).isEqualTo(10);
  }

  @Test
  void floodOfManyOwnersPushesOutTheOldestFirst() {
    List<Nonce> all = new ArrayList<>();
    for (int i = 0; i < 1_000; i++) {
      all.add(add("owner " + i));
    }

    assertThat(all.subList(990, 1_000)).allMatch(this::contains);
    assertThat(pool.size()).isEqualTo(10);
  }

  @Test
  void ownerHasNoMoreThanItsShare() {
    pool = new NoncePool<>(10, 2, VALID, ticker);

    List<Nonce> nonces = List.of(add("owner"), add("owner"), add("owner"));

    assertThat(nonces).map(this::take).containsExactly(false, true, true);
  }

  @Test
  void readingThePoolDoesNotBlockOtherThreads() {
    NoncePool<String> shared = new NoncePool<>(1, 1, Duration.ofMinutes(1), () -> 0);
    Nonce nonce = new Nonce(1, 1);
    shared.add(nonce, "owner");
    assertThat(shared.contains(nonce, owner -> true)).isTrue();
    assertThat(shared.size()).isOne();

    assertThat(CompletableFuture.supplyAsync(() -> shared.take(nonce, owner -> true)))
        .succeedsWithin(Duration.ofSeconds(30))
        .isEqualTo(true);
  }

  @Test
  void ownerWithoutNoncesIsNotRetained() {
    List<Object> retained = new ArrayList<>();
    // All owners have one hash code, so a new one is compared with each that the pool retains.
    class Owner {
      @Override
      public boolean equals(Object other) {
        retained.add(other);
        return this == other;
      }

      @Override
      public int hashCode() {
        return 0;
      }
    }
    NoncePool<Owner> owned = new NoncePool<>(9, 9, Duration.ofMinutes(1), () -> 0);
    owned.add(new Nonce(1, 1), new Owner());
    owned.take(new Nonce(1, 1), owner -> true);

    owned.add(new Nonce(2, 2), new Owner());
    assertThat(retained).isEmpty();
    owned.add(new Nonce(3, 3), new Owner());
    assertThat(retained).isNotEmpty();
  }

  @Test
  void expiredNoncesMakeRoom() {
    for (int i = 0; i < 10; i++) {
      add("gone");
    }
    ticker.advance(VALID.plusNanos(1));
    Nonce fresh = add("one");

    assertThat(pool.size()).isEqualTo(1);
    assertThat(contains(fresh)).isTrue();
  }

  @Test
  void expiredNoncesDoNotCountForTheirOwner() {
    pool = new NoncePool<>(10, 2, VALID, ticker);
    add("owner");
    add("owner");
    ticker.advance(VALID.plusNanos(1));

    assertThat(List.of(add("owner"), add("owner"))).allMatch(this::take);
  }

  @Property(tries = 500)
  void poolHoldsExactlyWhatTheRulesSay(
      @ForAll @Size(max = 100) List<@IntRange(max = 4) Integer> owners,
      @ForAll @Size(min = 100, max = 100) List<@IntRange(max = 3) Integer> actions) {
    NoncePool<Integer> small = new NoncePool<>(6, 4, VALID, new ManualTicker());
    PlainPool plain = new PlainPool();

    for (int i = 0; i < owners.size(); i++) {
      int owner = owners.get(i);
      if (actions.get(i) > 0) {
        small.add(new Nonce(0, i), owner);
        plain.add(i, owner);
      } else if (!plain.held.isEmpty()) {
        long oldest = plain.held.firstKey();
        assertThat(small.take(new Nonce(0, oldest), o -> o == owner))
            .isEqualTo(plain.held.get(oldest) == owner);
        plain.take(oldest, owner);
      }
      assertThat(small.size()).isEqualTo(plain.held.size());
      assertThat(plain.held.keySet())
          .allMatch(number -> small.contains(new Nonce(0, number), o -> true));
    }
  }

  /**
   * The rules written down as plainly as possible, for a pool of 6 in which no owner has over 4.
   */
  private static final class PlainPool {
    final TreeMap<Long, Integer> held = new TreeMap<>();
    private final Map<Integer, Integer> changedAt = new HashMap<>();
    private int changes;

    void add(long number, int owner) {
      held.put(number, owner);
      changedAt.put(owner, ++changes);
      if (count(owner) > 4) {
        dropOldestOf(owner);
      } else if (held.size() > 6) {
        dropOldestOf(
            held.values().stream()
                .max(Comparator.comparingLong(this::count).thenComparing(o -> -changedAt.get(o)))
                .orElseThrow());
      }
    }

    void take(long number, int owner) {
      if (held.remove(number, owner)) {
        changedAt.put(owner, ++changes);
      }
    }

    private void dropOldestOf(int owner) {
      long oldest =
          held.keySet().stream().filter(n -> held.get(n) == owner).findFirst().orElseThrow();
      take(oldest, owner);
    }

    private long count(int owner) {
      return held.values().stream().filter(o -> o == owner).count();
    }
  }

  @Test
  void ofManyWhoTakeAtOnceOneGetsIt() throws Exception {
    for (int round = 0; round < 200; round++) {
      Nonce nonce = add("owner");
      assertThat(Parallel.once(() -> take(nonce))).containsOnlyOnce(true);
    }
  }

  @Test
  void threadsThatAddAndTakeLoseNothing() throws Exception {
    int rounds = 5_000;
    NoncePool<Integer> busy = new NoncePool<>(Parallel.THREADS * rounds, rounds, VALID, ticker);
    AtomicInteger owners = new AtomicInteger();
    Callable<Integer> addAndTake =
        () -> {
          int owner = owners.getAndIncrement();
          int taken = 0;
          for (int i = 0; i < rounds; i++) {
            busy.add(new Nonce(owner, i), owner);
            taken += busy.take(new Nonce(owner, i), o -> o == owner) ? 1 : 0;
          }
          return taken;
        };

    assertThat(Parallel.once(addAndTake)).containsOnly(rounds);
    assertThat(busy.size()).isZero();
  }

  private Nonce add(String owner) {
    Nonce nonce = new Nonce(1, ++issued);
    pool.add(nonce, owner);
    return nonce;
  }

  private boolean contains(Nonce nonce) {
    return pool.contains(nonce, owner -> true);
  }

  private boolean take(Nonce nonce) {
    return pool.take(nonce, owner -> true);
  }
}

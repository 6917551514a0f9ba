package io.novakms.sync.lookup;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.message.LookupRequest;
import io.novakms.message.RecordKey;
import io.novakms.model.AppId;
import io.novakms.quorum.Memberships;
import io.novakms.secret.TestSecrets;
import io.novakms.secret.VerifiedSecret;
import io.novakms.sync.legacy.LegacyHoldings;
import io.novakms.testing.ManualTime;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** How questions for one peer become requests. */
class PeerLookupsTest {
  private static final VerifiedSecret SECRET = TestSecrets.verified(1);

  /** Half of what the keys of a request may have together. */
  private static final int HALF = 1 << 15;

  private final ManualTime time = new ManualTime();
  private final PeerLookups lookups = new PeerLookups(time);

  @Test
  void whatArrivesDuringARequestGoesWithTheNext() {
    KeyLookup first = added("a");
    assertThat(lookups.next().all()).containsExactly(first);
    KeyLookup second = added("b");
    assertThat(lookups.next().all()).isEmpty();

    lookups.answered(List.of());

    assertThat(lookups.next().all()).containsExactly(second);
  }

  @Test
  void aKeyIsAskedForOnceForAllWhoWantToKnow() {
    KeyLookup first = added("a");
    KeyLookup second = added("a");

    PeerLookups.Batch batch = lookups.next();
    assertThat(batch.recordKeys()).containsExactly(first.recordKey());
    assertThat(batch.all()).containsExactly(first, second);
  }

  @Test
  void aRequestIsFullAtItsNumberOfKeys() {
    IntStream.range(0, LookupRequest.MOST_KEYS).forEach(i -> added("key-" + i));
    KeyLookup alike = added("key-0");
    KeyLookup next = added("one more");

    PeerLookups.Batch full = lookups.next();
    assertThat(full.recordKeys()).hasSize(LookupRequest.MOST_KEYS);
    assertThat(full.all()).contains(alike).doesNotContain(next);
    lookups.answered(List.of());
    assertThat(lookups.next().all()).containsExactly(next);
  }

  @Test
  void aRequestIsFullAtTheLengthOfItsKeys() {
    added("a".repeat(HALF));
    added("b".repeat(HALF));
    KeyLookup next = added("c");

    assertThat(lookups.next().recordKeys()).hasSize(2);
    lookups.answered(List.of());
    assertThat(lookups.next().all()).containsExactly(next);
  }

  @Test
  void aKeyThatIsTooLongForAnyIsAskedForAlone() {
    KeyLookup tooLong = added("a".repeat(3 * HALF));
    added("b");

    assertThat(lookups.next().all()).containsExactly(tooLong);
  }

  @Test
  void aRequestIsUnderOneSecret() {
    KeyLookup one = added("a");
    KeyLookup other =
        new KeyLookup(
            TestSecrets.verified(2),
            one.recordKey(),
            noLegacyMembers(),
            new Memberships().quorum());
    lookups.add(other);
    KeyLookup like = added("b");

    assertThat(lookups.next().all()).containsExactly(one, like);
    lookups.answered(List.of());
    assertThat(lookups.next().all()).containsExactly(other);
  }

  @Test
  void whatAnAnswerLeftOutIsAskedForFirst() {
    KeyLookup first = added("a");
    KeyLookup second = added("b");
    lookups.next();
    KeyLookup later = added("c");

    lookups.answered(List.of(first, second));

    assertThat(lookups.next().all()).containsExactly(first, second, later);
  }

  @Test
  void aQuestionThatIsDecidedIsNotAsked() {
    added("a").result().cancel(false);

    assertThat(lookups.next().all()).isEmpty();
  }

  @Test
  void aPeerThatFailedIsAskedOnceInAWhileAndNotWaitedForUntilItAnswers() {
    added("a");
    lookups.next();
    KeyLookup waiting = added("b");
    assertThat(lookups.failed()).containsExactly(waiting);

    time.advance(PeerLookups.RETRY.minusNanos(1));
    assertThat(lookups.add(question("too early"))).isFalse();
    assertThat(lookups.next().all()).isEmpty();

    time.advance(Duration.ofNanos(1));
    KeyLookup probe = question("probe");
    assertThat(lookups.add(probe)).isFalse();
    probe.result().cancel(false);
    assertThat(lookups.next().all()).containsExactly(probe);
    assertThat(lookups.add(question("meanwhile"))).isFalse();

    lookups.answered(List.of());
    assertThat(lookups.next().all()).isEmpty();
    assertThat(lookups.add(question("again"))).isTrue();
  }

  @Test
  void peerThatFailedAWhileAgoIsWaitedForAgain() {
    added("a");
    lookups.next();
    lookups.failed();

    time.advance(Duration.ofSeconds(5));

    KeyLookup first = added("first after the pause");
    KeyLookup second = added("second");
    assertThat(lookups.next().all()).containsExactly(first, second);
  }

  private KeyLookup added(String key) {
    KeyLookup question = question(key);
    assertThat(lookups.add(question)).isTrue();
    return question;
  }

  private static KeyLookup question(String key) {
    return new KeyLookup(
        SECRET, new RecordKey(AppId.of(7), key), noLegacyMembers(), new Memberships().quorum());
  }

  private static LegacyHoldings noLegacyMembers() {
    return new LegacyHoldings(AppId.of(7), List.of(), Set.of());
  }
}

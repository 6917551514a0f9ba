package io.novakms.tee;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.novakms.crypto.CryptoProviders;
import io.novakms.crypto.P384;
import io.novakms.crypto.Parallel;
import io.novakms.model.TeePublicKey;
import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ReplayGuardTest {
  private static final CryptoProviders PROVIDERS = CryptoProviders.available();
  private static final int CAPACITY = 100;

  private final TeePublicKey sender = new P384(PROVIDERS).generate().publicKey();
  private final ReplayGuard guard = new ReplayGuard(PROVIDERS, CAPACITY);

  @Test
  void pairIsNewOnce() {
    assertThat(guard.hasSeen(sender, nonce(1))).isFalse();
    assertThat(guard.remember(sender, nonce(1))).isTrue();
    assertThat(guard.hasSeen(sender, nonce(1))).isTrue();
    assertThat(guard.remember(sender, nonce(1))).isFalse();
  }

  @Test
  void otherSenderOrOtherNonceIsNew() {
    guard.remember(sender, nonce(1));

    assertThat(guard.remember(new P384(PROVIDERS).generate().publicKey(), nonce(1))).isTrue();
    assertThat(guard.remember(sender, nonce(2))).isTrue();
  }

  @Test
  void latestPairsAreRememberedHoweverManyCameBefore() {
    for (int i = 0; i < 10 * CAPACITY; i++) {
      assertThat(guard.remember(sender, nonce(i))).isTrue();
      for (int back = 0; back < CAPACITY && back <= i; back += 7) {
        assertThat(guard.remember(sender, nonce(i - back))).isFalse();
      }
    }
  }

  @Test
  void oldPairsAreForgottenSoThatMemoryIsBounded() {
    for (int i = 0; i < 3 * CAPACITY; i++) {
      guard.remember(sender, nonce(i));
    }

    assertThat(guard.hasSeen(sender, nonce(0))).isFalse();
  }

  @Test
  void ofManyThreadsWithOnePairOneGetsIn() throws Exception {
    ReplayGuard large = new ReplayGuard(PROVIDERS, 100_000);
    Callable<Long> rememberAll =
        () -> IntStream.range(0, 5_000).filter(i -> large.remember(sender, nonce(i))).count();

    assertThat(Parallel.once(rememberAll).stream().reduce(Long::sum)).contains(5_000L);
  }

  @Test
  void capacityOfNothingIsRefused() {
    assertThatIllegalArgumentException().isThrownBy(() -> new ReplayGuard(PROVIDERS, 0));
  }

  /** With a known key, a sender could choose nonces that collide in the guard's table. */
  @Test
  @SuppressWarnings("serial")
  void eachGuardDrawsARandomKey() {
    AtomicInteger drawn = new AtomicInteger();
    SecureRandom counting =
        new SecureRandom() {
          @Override
          public void nextBytes(byte[] bytes) {
            drawn.addAndGet(bytes.length);
          }
        };

    new ReplayGuard(PROVIDERS.withRandom(counting), CAPACITY);

    assertThat(drawn).hasValue(32);
  }

  private static byte[] nonce(int number) {
    return ByteBuffer.allocate(12).putInt(number).array();
  }
}

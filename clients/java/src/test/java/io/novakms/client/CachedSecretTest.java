package io.novakms.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.novakms.client.FakeKms.Failure;
import io.novakms.client.NovaKmsException.Unavailable;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class CachedSecretTest {
  private final FakeKms kms = new FakeKms("seed").setSecret("db", "old");
  private final AtomicInteger reads = new AtomicInteger();
  private final AtomicLong nanos = new AtomicLong(Long.MAX_VALUE - 1);
  private final CachedSecret secret = new CachedSecret(this::read, nanos::get);

  @Test
  void secretIsKeptUntilItIsRejected() {
    secret.text();
    kms.setSecret("db", "new");
    advance(Duration.ofDays(1));

    assertThat(secret.text()).isEqualTo("old");
    assertThat(secret.replacementFor("old")).contains("new");
    assertThat(secret.text()).isEqualTo("new");
  }

  @Test
  void concurrentAndLateRejectionsShareOneRead() {
    secret.text();
    kms.setSecret("db", "new");

    var logins =
        Stream.generate(() -> Background.call(() -> secret.replacementFor("old")))
            .limit(16)
            .toList();

    assertThat(logins.stream().map(CompletableFuture::join)).allMatch(Optional.of("new")::equals);
    advance(Duration.ofMinutes(1));
    assertThat(secret.replacementFor("old")).contains("new");
    assertThat(reads).hasValue(2);
  }

  @Test
  void callerWaitsForAReadInProgress() throws Exception {
    CompletableFuture<Void> isReading = new CompletableFuture<>();
    CompletableFuture<Void> mayEnd = new CompletableFuture<>();
    CachedSecret slow =
        new CachedSecret(
            () -> {
              if (isReading.complete(null)) {
                mayEnd.join();
              }
              return read();
            });
    FutureTask<String> second = new FutureTask<>(slow::text);

    var first = Background.call(slow::text);
    try {
      isReading.get(1, TimeUnit.MINUTES);
      Background.untilItWaitsForALock(second);
    } finally {
      mayEnd.complete(null);
    }

    assertThat(first.get(1, TimeUnit.MINUTES)).isEqualTo(second.get(1, TimeUnit.MINUTES));
    assertThat(reads).hasValue(1);
  }

  @Test
  void interruptedReadFailsNoOtherCaller() {
    CachedSecret shared =
        new CachedSecret(
            () -> {
              if (reads.get() == 0) {
                Thread.currentThread().interrupt();
                kms.failNext(Failure.UNAVAILABLE);
              }
              return read();
            },
            nanos::get);

    assertThat(Background.call(shared::text))
        .failsWithin(Duration.ofMinutes(1))
        .withThrowableThat()
        .withCauseInstanceOf(Unavailable.class);
    assertThat(shared.text()).isEqualTo("old");
  }

  @Test
  void interruptEndsTheWaitForAnotherCallersRead() throws Exception {
    CompletableFuture<Value> slowRead = new CompletableFuture<>();
    CompletableFuture<Void> isReading = new CompletableFuture<>();
    CachedSecret slow =
        new CachedSecret(
            () -> {
              isReading.complete(null);
              return slowRead.join();
            });
    FutureTask<Boolean> keepsItsFlag =
        new FutureTask<>(
            () -> {
              assertThatThrownBy(slow::text).hasMessageContaining("interrupted");
              return Thread.interrupted();
            });

    var first = Background.call(slow::text);
    try {
      isReading.get(1, TimeUnit.MINUTES);
      Background.untilItWaitsForALock(keepsItsFlag).interrupt();
      assertThat(keepsItsFlag.get(30, TimeUnit.SECONDS)).isTrue();
    } finally {
      slowRead.complete(read());
    }
    assertThat(first.get(1, TimeUnit.MINUTES)).isEqualTo("old");
  }

  @Test
  void wrongSecretIsReadOnceASecond() {
    for (int login = 0; login < 1000; login++) {
      assertThat(secret.replacementFor("old")).isEmpty();
      advance(Duration.ofMillis(10));
    }

    assertThat(reads).hasValue(10);
  }

  @Test
  void failedFirstReadIsRepeatedAfterASecond() {
    kms.failNext(Failure.UNAVAILABLE);

    assertThatThrownBy(secret::text).isInstanceOf(Unavailable.class);
    assertThatThrownBy(secret::text).isInstanceOf(Unavailable.class);
    advance(Duration.ofSeconds(1));
    assertThat(secret.text()).isEqualTo("old");
  }

  @Test
  void outageIsReportedAndKeepsTheKnownSecret() {
    secret.text();
    kms.failNext(Failure.UNAVAILABLE);

    assertThatThrownBy(() -> secret.replacementFor("old")).isInstanceOf(Unavailable.class);
    assertThat(secret.text()).isEqualTo("old");
  }

  private Value read() {
    reads.incrementAndGet();
    return kms.secret("db");
  }

  private void advance(Duration time) {
    nanos.addAndGet(time.toNanos());
  }
}

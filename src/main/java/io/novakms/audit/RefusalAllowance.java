package io.novakms.audit;

import io.github.bucket4j.Bandwidth;
import io.github.bucket4j.Bucket;
import io.novakms.auth.TickerMeter;
import io.novakms.model.Ticker;
import java.time.Duration;

/**
 * Limits the events of unregistered callers, so that they can't rotate other events away. Callers
 * with a proven wallet, such as a removed instance, have an hourly allowance of their own, which
 * scanners and the refusals of a closed node do not use up. Thread-safe.
 */
final class RefusalAllowance {
  static final int PER_SECOND = 20;
  static final int PER_HOUR = 120;

  private final Bucket ofAll;
  private final Bucket withWallet;
  private final Bucket withoutWallet;

  RefusalAllowance(Ticker ticker) {
    Bandwidth eachSecond =
        Bandwidth.builder()
            .capacity(PER_SECOND)
            .refillIntervally(PER_SECOND, Duration.ofSeconds(1))
            .build();
    Bandwidth eachHour =
        Bandwidth.builder().capacity(PER_HOUR).refillGreedy(PER_HOUR, Duration.ofHours(1)).build();
    this.ofAll = bucket(eachSecond, ticker);
    this.withWallet = bucket(eachHour, ticker);
    this.withoutWallet = bucket(eachHour, ticker);
  }

  /** Returns whether another event of {@code caller} may be written. */
  boolean tryTake(Actor caller) {
    Bucket hourly = caller.wallet().isPresent() ? withWallet : withoutWallet;
    return hourly.getAvailableTokens() > 0 && ofAll.tryConsume(1) && hourly.tryConsume(1);
  }

  private static Bucket bucket(Bandwidth limit, Ticker ticker) {
    return Bucket.builder()
        .addLimit(limit)
        .withCustomTimePrecision(new TickerMeter(ticker))
        .build();
  }
}

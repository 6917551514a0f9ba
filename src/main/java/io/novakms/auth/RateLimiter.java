package io.novakms.auth;

import com.github.benmanes.caffeine.cache.LoadingCache;
import io.github.bucket4j.Bandwidth;
import io.github.bucket4j.Bucket;
import io.github.bucket4j.BucketConfiguration;
import io.github.bucket4j.TokensInheritanceStrategy;
import io.novakms.cache.Caches;
import io.novakms.model.Ticker;
import io.novakms.model.Wallet;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;

/**
 * Limits the requests of each client to so many a minute, by a token bucket that is full at first:
 * a client may send a minute's worth at once, and after that at the steady rate. A client is an
 * address; where that is {@linkplain ClientAddress#isShared shared}, it is what a caller proves.
 *
 * <p>Memory is bounded: at most {@value #MAX_CLIENTS} clients are remembered. A flood from more
 * addresses than that makes room by forgetting clients seen once before those seen often, so a
 * client that keeps sending stays limited; and who is forgotten starts with a full bucket, which is
 * no more than any new address has. Safe for use by many threads.
 */
public final class RateLimiter {
  static final int MAX_CLIENTS = 16_384;
  static final String TOO_MANY_UNKNOWN = "too many callers that this node does not know yet";

  private static final String BY_COST =
      ". A batch, a costly algorithm or a large body can count as several requests. ";
  private static final Duration MINUTE = Duration.ofMinutes(1);
  private static final long NANOS_PER_SECOND = 1_000_000_000L;

  private final LoadingCache<Object, Allowance> buckets;
  private final LongAdder refused = new LongAdder();
  private final String advice;
  private volatile Function<Object, Optional<Integer>> rates;

  /** A client's bucket, and the rate that it has been given. */
  private static final class Allowance {
    private final Bucket bucket;
    private volatile int perMinute;

    Allowance(int perMinute, TickerMeter meter) {
      this.perMinute = perMinute;
      this.bucket =
          Bucket.builder().addLimit(limit(perMinute)).withCustomTimePrecision(meter).build();
    }

    /** Keeps the tokens that are left, as far as they fit into the new capacity. */
    void follow(int rate) {
      if (rate != perMinute) {
        synchronized (this) {
          bucket.replaceConfiguration(
              BucketConfiguration.builder().addLimit(limit(rate)).build(),
              TokensInheritanceStrategy.AS_IS);
          perMinute = rate;
        }
      }
    }

    private static Bandwidth limit(int perMinute) {
      return Bandwidth.builder().capacity(perMinute).refillGreedy(perMinute, MINUTE).build();
    }
  }

  /** Lets {@code perMinute} requests of each client through. */
  public RateLimiter(int perMinute, Ticker ticker) {
    this(always(perMinute), ticker, "", MINUTE);
  }

  /** Creates a limiter that counts requests by their cost. Its refusals name {@code step}. */
  static RateLimiter byCost(int perMinute, Ticker ticker, String step) {
    return byCost(always(perMinute), ticker, step);
  }

  /** As above, with a rate for each client; a client without one is not limited. */
  static RateLimiter byCost(Function<Object, Optional<Integer>> rates, Ticker ticker, String step) {
    return new RateLimiter(rates, ticker, BY_COST + step, MINUTE);
  }

  /** Creates a limiter for {@link #charge}, whose debts can take longer than a minute to repay. */
  static RateLimiter withDebts(int perMinute, Ticker ticker, String step) {
    return new RateLimiter(always(perMinute), ticker, BY_COST + step, Duration.ofHours(1));
  }

  /** A client that is idle for {@code remembered} starts again with a full bucket. */
  private RateLimiter(
      Function<Object, Optional<Integer>> rates,
      Ticker ticker,
      String advice,
      Duration remembered) {
    this.rates = rates;
    this.advice = advice;
    TickerMeter meter = new TickerMeter(ticker);
    this.buckets =
        Caches.whileUsed(MAX_CLIENTS, remembered, ticker)
            .build(
                client -> new Allowance(this.rates.apply(client).orElse(Integer.MAX_VALUE), meter));
  }

  private static Function<Object, Optional<Integer>> always(int perMinute) {
    Optional<Integer> rate = Optional.of(perMinute);
    return client -> rate;
  }

  /** Changes the rate of all clients. No bucket is refilled by that. */
  void setRate(int perMinute) {
    setRates(always(perMinute));
  }

  /** Like {@link #setRate}, with a rate for each client. */
  void setRates(Function<Object, Optional<Integer>> changed) {
    rates = changed;
    buckets.asMap().forEach((client, own) -> changed.apply(client).ifPresent(own::follow));
  }

  /** Also corrects a bucket that was created while the rates changed. */
  private Allowance allowanceOf(Object client) {
    Allowance allowance = buckets.get(client);
    rates.apply(client).ifPresent(allowance::follow);
    return allowance;
  }

  /**
   * Counts one request of {@code client}, unless its address is shared.
   *
   * @throws RateLimitedException where it is one too many; then it is not counted
   */
  public void check(ClientAddress client) {
    if (!client.isShared()) {
      checkAddress(client, 1, 1);
    }
  }

  /**
   * Counts one request of {@code caller} from {@code client}, where that address is shared.
   *
   * @param caller a wallet, or a key
   * @throws RateLimitedException as above
   */
  public void checkCaller(ClientAddress client, Object caller) {
    if (client.isShared()) {
      count(caller, 1, 1, "too many requests from this caller");
    }
  }

  /**
   * Counts one request of a caller that this node does not know, where the address of {@code
   * client} is shared: all such callers at it together are one client.
   *
   * @throws RateLimitedException as above
   */
  void checkNewcomer(ClientAddress client) {
    if (client.isShared()) {
      count(client.network(), 1, 1, TOO_MANY_UNKNOWN);
    }
  }

  /**
   * Takes {@code tokens} from the bucket of {@code wallet}, for a request that costs {@code total}.
   *
   * @throws RateLimitedException if there are too few; it says when the total will be available
   */
  void checkWallet(Wallet wallet, int tokens, int total) {
    count(wallet, tokens, total, "too many requests from this wallet");
  }

  /** Like {@link #checkWallet}, for the address of {@code client}. */
  void checkAddress(ClientAddress client, int tokens, int total) {
    count(client.network(), tokens, total, "too many requests from this address");
  }

  /**
   * Counts one request from the address of {@code client}, and returns whether it is within the
   * limit. Shared addresses count too.
   */
  public boolean admits(ClientAddress client) {
    boolean isAdmitted = allowanceOf(client.network()).bucket.tryConsume(1);
    if (!isAdmitted) {
      refused.increment();
    }
    return isAdmitted;
  }

  /** Returns tokens to the address of {@code client}. A bucket never exceeds its capacity. */
  void refund(ClientAddress client, int tokens) {
    allowanceOf(client.network()).bucket.addTokens(tokens);
  }

  /** Takes {@code tokens} from the bucket of {@code client}, which may leave it in debt. */
  void charge(Object client, long tokens) {
    allowanceOf(client).bucket.consumeIgnoringRateLimits(tokens);
  }

  /**
   * Checks that the bucket of {@code wallet} has a token, without taking it.
   *
   * @throws RateLimitedException if it has none; it says when the debt will be repaid
   */
  void checkCredit(Wallet wallet) {
    Allowance allowance = buckets.getIfPresent(wallet);
    if (allowance != null && allowance.bucket.getAvailableTokens() < 1) {
      throw refusal(allowance.bucket, 1, "the requests of this wallet have caused too much work");
    }
  }

  /** Like {@link #checkWallet}, for any client. {@code why} is the message of a refusal. */
  void count(Object client, int tokens, int total, String why) {
    if (rates.apply(client).isEmpty()) {
      return;
    }
    Allowance allowance = allowanceOf(client);
    // A request that costs more than the capacity takes a full bucket, or it could never pass.
    int excess = Math.max(0, total - allowance.perMinute);
    Bucket bucket = allowance.bucket;
    if (tokens > excess && !bucket.tryConsume(tokens - excess)) {
      throw refusal(bucket, total - excess, why);
    }
  }

  private RateLimitedException refusal(Bucket bucket, int tokens, String why) {
    refused.increment();
    long nanos = bucket.estimateAbilityToConsume(tokens).getNanosToWaitForRefill();
    return new RateLimitedException(why, Duration.ofSeconds(nanos / NANOS_PER_SECOND + 1), advice);
  }

  /** How many requests were one too many. */
  public long refused() {
    return refused.sum();
  }

  /** How many clients are remembered. */
  long clients() {
    buckets.cleanUp();
    return buckets.estimatedSize();
  }
}

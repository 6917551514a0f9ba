package io.novakms.client;

import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.bouncycastle.crypto.digests.SHA256Digest;

/**
 * An in-memory cluster for unit tests. It derives real keys from a seed, signs as a node does,
 * stores values with versions, conditions and lifetimes, and enforces policies. Anyone who knows
 * the seed has the keys, so never send real funds to its addresses. It refuses to use keys with
 * budgets, nested constraints, attested callers, or constraints that need call data to be decoded
 * completely. It does not model quotas or rate limits, and no cluster endorses its key proofs. Safe
 * for use by many threads.
 */
public final class FakeKms extends ClusterKms {
  /** A failure that {@link #failNext} injects, named after the exception that the call throws. */
  public enum Failure {
    UNDECIDED,
    UNAVAILABLE,
    NOT_REPLICATED,
    STORAGE_FULL,
    REFUSED
  }

  private final FakeCluster cluster;

  /** Creates app 1 of a cluster whose master secret is the SHA-256 of {@code seed}. */
  public FakeKms(String seed) {
    this(sha256(seed), 1);
  }

  /**
   * Creates an app with the keys that a real cluster with this master secret derives. The secret
   * has 32 bytes for each generation.
   */
  public FakeKms(byte[] masterSecret, long appId) {
    this(new FakeCluster(new FakeKeys(masterSecret, BigInteger.valueOf(appId))));
  }

  private FakeKms(FakeCluster cluster) {
    super(cluster, DEADLINE);
    this.cluster = cluster;
  }

  /** Makes the next operation fail without any effect. Failures queue up in the order given. */
  public FakeKms failNext(Failure failure) {
    cluster.failNext(failure, false);
    return this;
  }

  /** Makes the next operation take effect and then fail, as if its response was lost. */
  public FakeKms failNextAfterEffect(Failure failure) {
    cluster.failNext(failure, true);
    return this;
  }

  /**
   * Makes the next operation throw {@link NovaKmsException.BudgetExceeded} with these values. The
   * fake does not evaluate budgets itself.
   */
  public FakeKms exceedBudgetNext(
      String budget, BigInteger remaining, Optional<Duration> retryAfter) {
    cluster.failNext(
        message ->
            new NovaKmsException.BudgetExceeded(message, budget, remaining, retryAfter, null));
    return this;
  }

  /** Sets a secret, as the app's owner does with {@code nova-kms secret set}. */
  public FakeKms setSecret(String name, String value) {
    cluster.store(Secrets.key(name), value.getBytes(StandardCharsets.UTF_8));
    return this;
  }

  /** Sets a secret, as the app's owner does with {@code nova-kms secret set --policy}. */
  public FakeKms setSecret(String name, String value, Policy policy) {
    cluster.store(Secrets.key(name), value.getBytes(StandardCharsets.UTF_8), policy);
    return this;
  }

  /**
   * Rotates the master secret, and returns the new generation. Existing keys and values stay. The
   * same seed always gives the same new keys.
   *
   * @throws IllegalArgumentException if generation 63 exists
   */
  public int rotate() {
    return cluster.rotate();
  }

  /**
   * Refuses to derive or sign under {@code name} and {@code name:…}, as {@code key disable} does.
   */
  public FakeKms disableKey(String name) {
    cluster.locks().disable(name);
    return this;
  }

  /** Undoes {@link #disableKey} for exactly this name. */
  public FakeKms enableKey(String name) {
    cluster.locks().enable(name);
    return this;
  }

  /**
   * Refuses to derive or sign below a generation, as {@code nova-kms key min-generation} does.
   *
   * @throws IllegalArgumentException if the generation does not exist
   */
  public FakeKms setMinGeneration(int generation) {
    cluster.setMinGeneration(generation);
    return this;
  }

  /** Returns the client of a holder of {@code grant}, which this fake must have issued. */
  public NovaKms holding(Grant grant) {
    return new ClusterKms(new FakeHolder(cluster, grant), DEADLINE);
  }

  /** Ends all grants of this name so far, as {@code nova-kms grant revoke} does. */
  public FakeKms revokeGrant(String name) {
    cluster.grants().revoke(name);
    return this;
  }

  /**
   * Returns the fake's time, which ends lifetimes and is the chain's time for policies. It starts
   * at the system's time and then moves only by {@link #advance}.
   */
  public Instant now() {
    return cluster.now();
  }

  /** Moves the fake's time forward. */
  public FakeKms advance(Duration time) {
    cluster.advance(time);
    return this;
  }

  /**
   * Sets the app version that a policy's {@code callers} is checked against. By default it is
   * version 1, enrolled when the fake was created, with a measurement of zeros.
   *
   * @param measurement the version's code measurement: {@code 0x} and 64 hex digits
   */
  public FakeKms setCaller(long version, Instant enrolledAt, String measurement) {
    cluster.setCaller(
        new PolicyCheck.Caller(
            version, enrolledAt.getEpochSecond(), Hex.prefixed(Hex.decode(measurement))));
    return this;
  }

  private static byte[] sha256(String text) {
    byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
    return FakeKeys.digest(new SHA256Digest(), bytes);
  }
}

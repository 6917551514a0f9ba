package io.novakms.registry.rpc;

import io.novakms.model.Ticker;
import io.novakms.registry.rpc.ProviderDissent.Cause;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Knows when each provider last agreed with the majority about the newest block. A reading succeeds
 * without a minority, so nothing else shows that the next failure will stop the node. Thread-safe.
 */
final class ProviderAgreement {
  /** A provider is reported once the majority has done without it for this long. */
  private static final Duration PATIENCE = Duration.ofMinutes(2);

  /** The lag that counts as agreement if {@code CHAIN_MAX_AGE_SECONDS} sets no limit. */
  private static final Duration DEFAULT_LAG = Duration.ofMinutes(1);

  private final Duration maxLag;
  private final Ticker ticker;

  // Guarded by the lock of this object, as are the fields of each comparison.
  private final Map<Provider, Standing> standings = new LinkedHashMap<>();
  private long lastMajority;

  private static final class Standing {
    private Optional<Long> agreedAt = Optional.empty();

    /** The time of the first majority since then, so that a common outage does not count. */
    private Optional<Long> missingSince = Optional.empty();

    private Cause cause = Cause.NO_ANSWER;
  }

  ProviderAgreement(List<Provider> providers, Duration maxAge, Ticker ticker) {
    providers.forEach(provider -> standings.put(provider, new Standing()));
    this.maxLag = maxAge.isZero() ? DEFAULT_LAG : maxAge;
    this.ticker = ticker;
  }

  /** Begins to collect the replies to one request for the newest block. */
  Comparison compare(Set<ContractRead> reads, RetryDeadline patience) {
    return new Comparison(reads, patience);
  }

  /** Returns the providers that have not agreed recently, in the order of {@code NODE_URL}. */
  synchronized List<ProviderDissent> dissent() {
    List<ProviderDissent> found = new ArrayList<>();
    int position = 0;
    for (Map.Entry<Provider, Standing> entry : standings.entrySet()) {
      position++;
      Standing standing = entry.getValue();
      if (lastMajority - standing.missingSince.orElse(lastMajority) >= PATIENCE.toNanos()) {
        Optional<Duration> since = standing.agreedAt.map(ticker::since);
        found.add(new ProviderDissent(position, entry.getKey().domain(), standing.cause, since));
      }
    }
    return found;
  }

  /** The replies to one request. A reply that comes after the majority's still counts. */
  final class Comparison {
    private final Set<ContractRead> reads;
    private final RetryDeadline patience;

    /** An empty value stands for a failure. */
    private final Map<Provider, Optional<Round>> replies = new HashMap<>();

    private Optional<Round> majority = Optional.empty();

    private Comparison(Set<ContractRead> reads, RetryDeadline patience) {
      this.reads = reads;
      this.patience = patience;
    }

    /** Asks {@code provider} for its newest block, and records the outcome. */
    Round ask(Provider provider) {
      Optional<Round> reply = Optional.empty();
      try {
        reply = Optional.of(provider.newest(reads, patience));
        return reply.get();
      } finally {
        synchronized (ProviderAgreement.this) {
          replies.put(provider, reply);
          majority.ifPresent(agreed -> judge(provider, agreed));
        }
      }
    }

    /** Returns the newest block of {@code provider}; empty if it has not returned one yet. */
    Optional<ChainBlock> headOf(Provider provider) {
      synchronized (ProviderAgreement.this) {
        return replies.getOrDefault(provider, Optional.empty()).map(Round::block);
      }
    }

    /** Records what the majority has returned. */
    void conclude(Round agreed) {
      // A provider that fails the reading of the members may still answer other calls.
      if (!KmsRegistryContract.isReadingOfMembers(reads)) {
        return;
      }
      synchronized (ProviderAgreement.this) {
        majority = Optional.of(agreed);
        lastMajority = ticker.nanos();
        for (Standing standing : standings.values()) {
          standing.missingSince = Optional.of(standing.missingSince.orElse(lastMajority));
        }
        replies.keySet().forEach(provider -> judge(provider, agreed));
      }
    }

    private void judge(Provider provider, Round agreed) {
      Standing standing = standings.get(provider);
      Optional<Round> reply = replies.get(provider);
      Optional<Cause> cause =
          reply.isEmpty() ? Optional.of(Cause.NO_ANSWER) : difference(reply.get(), agreed);
      if (cause.isPresent()) {
        standing.cause = cause.get();
      } else {
        standing.agreedAt = Optional.of(ticker.nanos());
        standing.missingSince = Optional.empty();
        standing.cause = Cause.NO_ANSWER;
      }
    }
  }

  private Optional<Cause> difference(Round reply, Round agreed) {
    ChainBlock head = reply.block();
    if (agreed.block().isLaterThan(head, maxLag)) {
      return Optional.of(Cause.OLD_BLOCKS);
    }
    if (head.number() == agreed.block().number() && !head.equals(agreed.block())) {
      return Optional.of(Cause.OTHER_ANSWERS);
    }
    for (ContractRead read : agreed.answers().reads()) {
      if (agreed.answers().isAnswered(read) && !reply.answers().isAnswered(read)) {
        return Optional.of(Cause.NO_ANSWER);
      }
      if (agreed.answers().isAnswered(read) && !sense(reply, read).equals(sense(agreed, read))) {
        return Optional.of(Cause.OTHER_ANSWERS);
      }
    }
    return Optional.empty();
  }

  private static String sense(Round round, ContractRead read) {
    return ContractResponse.sense(round.answers().byRead().get(read));
  }
}

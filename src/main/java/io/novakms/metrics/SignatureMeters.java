package io.novakms.metrics;

import io.novakms.crypto.SigningAlgorithm;
import io.novakms.diagnostics.Counts;
import io.novakms.policy.PolicyDeniedException.Part;
import io.novakms.signing.Signable;
import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Stream;

/** Counts what was signed with keys of apps, by algorithm and by what it was; and denials. */
public final class SignatureMeters {
  private final Map<SigningAlgorithm, Counts<Signable.Kind>> counts =
      new EnumMap<>(SigningAlgorithm.class);
  private final Counts<Part> denials;

  private final LongAdder budgetsExceeded;

  SignatureMeters(Meters meters) {
    budgetsExceeded =
        meters.adder(
            "budget_exceeded", "Signatures that were refused because a budget lacked room");
    String denied = "Requests that a key's policy denied, by the part of the policy";
    denials = meters.counts("policy_denied", denied, "part", Part.values());
    String help = "Signatures that were made with keys of apps, by what was signed";
    for (SigningAlgorithm algorithm : SigningAlgorithm.values()) {
      Counts<Signable.Kind> kinds =
          new Counts<>(
              Stream.of(Signable.Kind.values()).filter(kind -> kind.isFor(algorithm)).toList());
      counts.put(algorithm, kinds);
      meters.counters(
          "signatures", help, "signed", kinds, Signable.Kind::word, "algorithm", algorithm.word());
    }
  }

  /** Something of {@code kind} was signed. */
  public void count(SigningAlgorithm algorithm, Signable.Kind kind) {
    counts.get(algorithm).add(kind);
  }

  /** Counts a request to sign or derive that {@code part} of a key's policy denied. */
  public void countDenial(Part part) {
    denials.add(part);
  }

  /** Counts a signature that was refused because a budget lacked room. */
  public void countBudgetExceeded() {
    budgetsExceeded.increment();
  }

  /** How many things of {@code kind} were signed since the node started, by any algorithm. */
  public long of(Signable.Kind kind) {
    return counts.entrySet().stream()
        .filter(entry -> kind.isFor(entry.getKey()))
        .mapToLong(entry -> entry.getValue().of(kind))
        .sum();
  }
}

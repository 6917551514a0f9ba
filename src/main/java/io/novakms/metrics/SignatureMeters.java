package io.novakms.metrics;

import io.novakms.crypto.SigningAlgorithm;
import io.novakms.diagnostics.Counts;
import io.novakms.policy.PolicyDeniedException.Part;
import io.novakms.signing.Signable;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Counts what was signed with keys of apps, by algorithm and by what it was; and denials. */
public final class SignatureMeters {
  private final Map<SigningAlgorithm, Counts<Signable.Kind>> counts =
      new EnumMap<>(SigningAlgorithm.class);
  private final Counts<Part> denials = new Counts<>(List.of(Part.values()));

  SignatureMeters(Meters meters) {
    meters.counters(
        "policy_denied",
        "Requests that a key's policy denied, by the part of the policy",
        "part",
        denials,
        Meters::word);
    for (SigningAlgorithm algorithm : SigningAlgorithm.values()) {
      Counts<Signable.Kind> kinds =
          new Counts<>(
              Stream.of(Signable.Kind.values()).filter(kind -> kind.isFor(algorithm)).toList());
      counts.put(algorithm, kinds);
      meters.counters(
          "signatures",
          "Signatures that were made with keys of apps, by what was signed",
          "signed",
          kinds,
          Signable.Kind::word,
          "algorithm",
          algorithm.word());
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

  /** How many things of {@code kind} were signed since the node started, by any algorithm. */
  public long of(Signable.Kind kind) {
    return counts.entrySet().stream()
        .filter(entry -> kind.isFor(entry.getKey()))
        .mapToLong(entry -> entry.getValue().of(kind))
        .sum();
  }
}

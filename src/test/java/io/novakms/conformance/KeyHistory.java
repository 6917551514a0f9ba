package io.novakms.conformance;

import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/** The values that a stored key may hold if everything that the client has reported is true. */
final class KeyHistory {
  private final String key;

  /** Writes of unknown outcome, which may take effect at any time. Empty stands for a deletion. */
  private final Set<Optional<String>> inDoubt = new HashSet<>();

  private final Set<String> written = new HashSet<>();
  private Optional<String> current = Optional.empty();

  KeyHistory(String key) {
    this.key = key;
  }

  String key() {
    return key;
  }

  /**
   * Records the reported outcome of a write.
   *
   * @param value empty for a deletion
   * @throws Complaint if that outcome is impossible
   */
  void wrote(Reply reply, Optional<String> value, boolean ifAbsent) {
    value.ifPresent(written::add);
    switch (reply.error()) {
      case "" -> {
        require(!ifAbsent || mayBeAbsent(), reply, "there was a value");
        current = value;
      }
      case "not_found" -> {
        require(value.isEmpty() && mayBeAbsent(), reply, "there was a value");
        current = value;
      }
      case "conflict" -> require(ifAbsent && mayBePresent(), reply, "nothing was in the way");
      case "unavailable", "undecided", "not_replicated" -> inDoubt.add(value);
      default -> reply.isError("refused");
    }
  }

  /** Records a write that may or may not have taken effect. */
  void mayHaveWritten(String value) {
    written.add(value);
    inDoubt.add(Optional.of(value));
  }

  /** Requires that some call has written {@code value} to this key. */
  void requireOnceWritten(String value) {
    if (!written.contains(value)) {
      throw new Complaint("get_many gave '" + value + "', which was never written to " + key);
    }
  }

  /** Requires that {@code witness} can have seen {@code value}. */
  void saw(String witness, Optional<String> value) {
    if (!value.equals(current) && !inDoubt.contains(value)) {
      throw new Complaint(
          "%s shows %s under '%s', but by the client's reports it holds %s"
              .formatted(witness, shown(value), key, shown(current)));
    }
    current = value;
  }

  private boolean mayBeAbsent() {
    return current.isEmpty() || inDoubt.contains(Optional.<String>empty());
  }

  private boolean mayBePresent() {
    return current.isPresent() || inDoubt.stream().anyMatch(Optional::isPresent);
  }

  private static void require(boolean isPossible, Reply reply, String fact) {
    if (!isPossible) {
      String outcome = reply.isDone() ? "succeeded" : "gave " + reply.error();
      throw new Complaint(reply.asked() + " " + outcome + ", although " + fact);
    }
  }

  private static String shown(Optional<String> value) {
    return value.map(text -> "'" + text + "'").orElse("no value");
  }
}

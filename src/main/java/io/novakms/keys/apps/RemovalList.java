package io.novakms.keys.apps;

import io.novakms.model.Wallet;
import io.novakms.registry.Removal;
import io.novakms.registry.rpc.ChainBlock;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The removals in one app, with one entry for each subject. */
record RemovalList(List<SeenRemoval> entries) {
  static final RemovalList EMPTY = new RemovalList(List.of());

  /** An entry follows the newest block this often, so that refused calls cause few writes. */
  private static final Duration RENEWAL = Duration.ofMinutes(1);

  /** Versions and the app come first, because each stands for many instances. */
  static final Comparator<Removal> KEPT_FIRST =
      Comparator.comparing(Removal::isOfInstance)
          .thenComparing(removal -> removal.block().timestamp(), Comparator.reverseOrder())
          .thenComparing(Removal::subject);

  static RemovalList decode(byte[] value) {
    return new RemovalList(SeenRemoval.decode(value));
  }

  byte[] encode() {
    return SeenRemoval.encode(entries);
  }

  Optional<SeenRemoval> find(String subject) {
    return entries.stream().filter(entry -> entry.removal().subject().equals(subject)).findAny();
  }

  /**
   * Adds what a member has seen. A lagging provider's older block never replaces a newer one.
   *
   * @param witness that member; empty if the cluster has no other
   * @param isUrgent whether the entry's block is known to be lost
   */
  RemovalList with(Removal seen, Optional<Wallet> witness, boolean isUrgent) {
    SeenRemoval next =
        find(seen.subject())
            .map(
                old ->
                    new SeenRemoval(
                        supersedes(seen, old.removal(), isUrgent) ? seen : old.removal(),
                        old.soleWitness().equals(witness) ? witness : Optional.empty()))
            .orElse(new SeenRemoval(seen, witness));
    return new RemovalList(
        Stream.concat(without(seen.subject()).entries.stream(), Stream.of(next))
            .sorted(Comparator.comparing(SeenRemoval::removal, KEPT_FIRST))
            .toList());
  }

  /** Drops the entry of {@code ended}, unless a member has seen the subject removed since. */
  RemovalList ending(Removal ended) {
    return find(ended.subject())
        .filter(old -> !old.removal().block().timestamp().isAfter(ended.block().timestamp()))
        .map(_ -> without(ended.subject()))
        .orElse(this);
  }

  RemovalList without(String subject) {
    return new RemovalList(
        entries.stream().filter(entry -> !entry.removal().subject().equals(subject)).toList());
  }

  RemovalList limit(int max) {
    return new RemovalList(entries.stream().limit(max).toList());
  }

  private static boolean supersedes(Removal seen, Removal old, boolean isUrgent) {
    ChainBlock now = seen.block();
    Duration later = Duration.between(old.block().timestamp(), now.timestamp());
    boolean hasGoneBack = later.isPositive() && now.number() <= old.block().number();
    return isUrgent
        || hasGoneBack
        || later.compareTo(RENEWAL) >= 0
        || seen.since().compareTo(old.since()) > 0;
  }
}

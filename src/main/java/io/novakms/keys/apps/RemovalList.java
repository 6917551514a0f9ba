package io.novakms.keys.apps;

import io.novakms.crypto.JsonMappers;
import io.novakms.model.Wallet;
import io.novakms.registry.Removal;
import io.novakms.registry.rpc.ChainBlock;
import io.novakms.sync.lookup.UndecidedException;
import java.nio.charset.StandardCharsets;
import java.time.DateTimeException;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** The removals in one app, with one entry for each subject. */
record RemovalList(List<SeenRemoval> entries) {
  static final RemovalList EMPTY = new RemovalList(List.of());

  private static final String REMOVALS = "removals";

  /** The time comes first, because a restored chain has later blocks of a lower height. */
  static final Comparator<Removal> BY_BLOCK =
      Comparator.comparing(
          Removal::block,
          Comparator.comparing(ChainBlock::timestamp).thenComparingLong(ChainBlock::number));

  /** Versions and the app come first, because each stands for many instances. */
  static final Comparator<Removal> KEPT_FIRST =
      Comparator.comparing(Removal::isOfInstance)
          .thenComparing(removal -> removal.block().timestamp(), Comparator.reverseOrder())
          .thenComparing(Removal::subject);

  /** Throws {@link UndecidedException} for a malformed record, which must not count as empty. */
  static RemovalList decode(byte[] value) {
    try {
      JsonNode list = JsonMappers.DEFAULT.readTree(value).required(REMOVALS);
      return new RemovalList(list.valueStream().map(SeenRemoval::read).toList());
    } catch (JacksonException | IllegalArgumentException | DateTimeException e) {
      throw new UndecidedException("this node cannot read the app's removals: try another node");
    }
  }

  byte[] encode() {
    ObjectNode json = JsonMappers.DEFAULT.createObjectNode();
    ArrayNode list = json.putArray(REMOVALS);
    entries.forEach(entry -> entry.write(list.addObject()));
    return json.toString().getBytes(StandardCharsets.UTF_8);
  }

  Optional<SeenRemoval> find(String subject) {
    return entries.stream().filter(entry -> entry.removal().subject().equals(subject)).findAny();
  }

  /**
   * Adds what a member has seen. A lagging provider's older block never replaces a newer one.
   *
   * @param witness that member; empty if its word is enough
   */
  RemovalList with(Removal seen, Optional<Wallet> witness) {
    SeenRemoval next =
        find(seen.subject())
            .map(
                old ->
                    new SeenRemoval(
                        BY_BLOCK.compare(seen, old.removal()) > 0 ? seen : old.removal(),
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
        .filter(old -> BY_BLOCK.compare(old.removal(), ended) <= 0)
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

  /** Returns whether the lists differ at most in the entries' blocks. */
  boolean hasSameSubjects(RemovalList other) {
    return entries.size() == other.entries.size()
        && entries.stream()
            .allMatch(
                entry ->
                    other
                        .find(entry.removal().subject())
                        .filter(same -> same.soleWitness().equals(entry.soleWitness()))
                        .isPresent());
  }
}

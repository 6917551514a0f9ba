package io.novakms.quorum;

import io.novakms.journal.IncarnationMark;
import io.novakms.journal.IncarnationMark.Basis;
import java.util.Optional;
import java.util.UUID;

/**
 * What a node knows of its incarnation, and of those of others, at one moment.
 *
 * @param memory the memory that the incarnation is of
 * @param incarnation the number of the incarnation
 * @param named the highest incarnation that another member named for this node
 * @param others the latest incarnation of each other member
 * @param isComplete whether the memory has all that a majority acknowledged before the incarnation
 * @param isDecided whether this is the incarnation that the node is in; no while its journal is
 *     read
 * @param basis what the node can rely on if the memory is not complete
 */
record IncarnationState(
    UUID memory,
    long incarnation,
    long named,
    Incarnations others,
    boolean isComplete,
    boolean isDecided,
    Basis basis) {
  /**
   * After others are known: an incarnation that one of them knows to be over is not gone on with.
   */
  IncarnationState after(Incarnations known, long nowNamed) {
    boolean isOver = nowNamed > incarnation;
    return new IncarnationState(
        memory,
        isOver ? nowNamed + 1 : incarnation,
        nowNamed,
        known,
        isComplete && !isOver,
        isDecided,
        isOver ? Basis.NONE : basis);
  }

  IncarnationState complete() {
    return new IncarnationState(memory, incarnation, named, others, true, isDecided, Basis.NONE);
  }

  IncarnationState relyingOn(Basis next) {
    return new IncarnationState(memory, incarnation, named, others, false, isDecided, next);
  }

  /** The incarnation of {@code former} goes on. */
  IncarnationState resumed(IncarnationMark former) {
    return new IncarnationState(
        memory,
        former.incarnation(),
        named,
        join(former),
        former.isComplete(),
        true,
        former.basis());
  }

  /** An incarnation of its own, above the former one. */
  IncarnationState decided(Optional<IncarnationMark> former) {
    long least = former.map(IncarnationMark::incarnation).map(over -> over + 1).orElse(1L);
    Incarnations known = former.map(this::join).orElse(others);
    return new IncarnationState(
        memory, Math.max(incarnation, least), named, known, false, true, Basis.NONE);
  }

  IncarnationMark mark(long atMs) {
    return new IncarnationMark(incarnation, isComplete, others.byWallet(), atMs, 0, false, basis);
  }

  private Incarnations join(IncarnationMark former) {
    return others.join(new Incarnations(former.known()));
  }
}

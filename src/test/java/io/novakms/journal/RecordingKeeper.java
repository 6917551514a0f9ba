package io.novakms.journal;

import io.novakms.journal.JournalException.Problem;
import io.novakms.model.SecretHash;
import io.novakms.model.Wallet;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Begins an incarnation of its own, and remembers what the journal said of the former one. */
final class RecordingKeeper implements IncarnationKeeper {
  private final long incarnation;
  final List<String> begun = new ArrayList<>();
  private final Set<Wallet> members;
  Optional<IncarnationMark> former = Optional.empty();
  boolean hasCaughtUp;
  boolean failsToKeep;

  RecordingKeeper(long incarnation, Set<Wallet> members) {
    this.members = members;
    this.incarnation = incarnation;
  }

  @Override
  public void begin(
      SecretHash secret,
      Optional<IncarnationMark> former,
      Ending ending,
      Function<IncarnationMark, CompletableFuture<Void>> journal) {
    this.former = former;
    begun.add(
        former.map(IncarnationMark::incarnation).orElse(0L)
            + (ending == Ending.DOUBTFUL ? " cut" : " whole"));
    journal.apply(
        new IncarnationMark(
            incarnation, true, Map.of(JournaledNode.PEER, incarnation + 10), Fixtures.NOW_MS));
  }

  @Override
  public CompletableFuture<Void> keepIn(
      Function<IncarnationMark, CompletableFuture<Void>> journal) {
    if (failsToKeep) {
      return CompletableFuture.failedFuture(new JournalException(Problem.BUSY, null));
    }
    return journal.apply(new IncarnationMark(incarnation, true, Map.of(), Fixtures.NOW_MS));
  }

  @Override
  public void leave(Function<IncarnationMark, CompletableFuture<Void>> journal) {
    journal.apply(new IncarnationMark(incarnation, false, Map.of(), Fixtures.NOW_MS));
  }

  @Override
  public void abandon() {
    hasCaughtUp = false;
  }

  @Override
  public boolean hasCaughtUp() {
    return hasCaughtUp;
  }

  @Override
  public boolean isOtherMember(Wallet wallet) {
    return members.contains(wallet);
  }

  @Override
  public void goesOn() {
    // This keeper writes no periodic marks.
  }
}

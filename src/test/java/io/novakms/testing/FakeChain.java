package io.novakms.testing;

import io.novakms.model.SecretHash;
import io.novakms.model.Wallet;
import io.novakms.registry.Chain;
import io.novakms.registry.ChainSnapshot;
import io.novakms.registry.Member;
import io.novakms.registry.tx.Submission;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** A chain that shows what a test says, takes every hash, and mines none. */
public final class FakeChain implements Chain {
  public final List<SecretHash> submitted = new ArrayList<>();
  public final List<Member> members = new ArrayList<>();
  public Optional<SecretHash> hash = Optional.empty();
  public Optional<String> hashAwaits = Optional.empty();

  /** Who is listed, with a record that can't be read. */
  public Set<Wallet> unknown = Set.of();

  public Submission submission = new Submission(Submission.State.PENDING, "0x", "sent");
  public RuntimeException fault;
  public RuntimeException submitFault;
  public Runnable whileReading = () -> {};
  public Optional<String> wrongSettings = Optional.empty();
  public int settingsChecks;
  private long block;

  public void shows(Optional<SecretHash> newHash, Member... listed) {
    hash = newHash;
    members.clear();
    members.addAll(List.of(listed));
  }

  @Override
  public ChainSnapshot read() {
    whileReading.run();
    if (fault != null) {
      throw fault;
    }
    ChainSnapshot read =
        Members.snapshot(++block, hash, Map.of(), unknown, members.toArray(Member[]::new));
    return new ChainSnapshot(
        read.block(),
        hash,
        hashAwaits,
        read.members(),
        read.ages(),
        read.unknown(),
        read.contradicted(),
        read.roundTrips());
  }

  @Override
  public Optional<String> wrongSettings() {
    settingsChecks++;
    return wrongSettings;
  }

  @Override
  public Submission submit(SecretHash newHash) {
    if (submitFault != null) {
      throw submitFault;
    }
    submitted.add(newHash);
    return submission;
  }
}

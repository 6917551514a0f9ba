package io.novakms.node;

import io.novakms.model.NotReady;
import io.novakms.peer.PeerCache;
import io.novakms.peer.PeerSet;
import io.novakms.registry.Chain;
import io.novakms.registry.ChainSnapshot;
import io.novakms.registry.Member;
import io.novakms.secret.SecretCheck;
import io.novakms.secret.VerifiedSecret;
import io.novakms.tee.Tee;
import java.util.Optional;
import java.util.function.Consumer;

/** Stands in for the beans that a tick calls, and reports the name of each call. */
class RecordedSteps implements SecretSteps, SyncSteps, OutageSteps, OperatorSteps {
  /** The check of the master secret, which each test supplies. */
  interface Check {
    SecretCheck check(ChainSnapshot chain, Member self, PeerSet members);
  }

  private final Check check;
  private final Consumer<String> calls;

  RecordedSteps(Check check, Consumer<String> calls) {
    this.check = check;
    this.calls = calls;
  }

  RecordedSteps(Check check) {
    this(check, call -> {});
  }

  NodeTick.Parts with(Chain chain, Tee tee, PeerCache peers, NodeTick.ClockCheck clocks) {
    return new NodeTick.Parts(chain, tee, peers, this, clocks, this, this, this);
  }

  @Override
  public void followSettings() {
    calls.accept("followSettings");
  }

  @Override
  public void watch() {
    calls.accept("watch");
  }

  @Override
  public void handOverRecords() {
    calls.accept("handOverRecords");
  }

  @Override
  public void noteAbsence(PeerSet members) {
    calls.accept("noteAbsence");
  }

  @Override
  public void readJournalNote() {
    calls.accept("readJournalNote");
  }

  @Override
  public void end(PeerSet members) {
    calls.accept("end");
  }

  @Override
  public void probePeers(PeerSet members) {
    calls.accept("probePeers");
  }

  @Override
  public void prepare() {
    calls.accept("prepare");
  }

  @Override
  public SecretCheck check(ChainSnapshot chain, Member self, PeerSet members) {
    calls.accept("check");
    return check.check(chain, self, members);
  }

  @Override
  public Optional<NotReady> joinMembers(VerifiedSecret secret, PeerSet members, TickGuard guard) {
    calls.accept("joinMembers");
    return Optional.empty();
  }

  @Override
  public void exchangeCallers(VerifiedSecret secret, PeerSet members) {
    calls.accept("exchangeCallers");
  }

  @Override
  public void completeOrigins(VerifiedSecret secret, PeerSet members) {
    calls.accept("completeOrigins");
  }

  @Override
  public Optional<NotReady> catchUp(
      VerifiedSecret secret, PeerSet members, Optional<NotReady> missing, TickGuard guard) {
    calls.accept("catchUp");
    return missing;
  }

  @Override
  public String pushDeltas(VerifiedSecret secret, PeerSet members, TickGuard guard) {
    calls.accept("pushDeltas");
    return "";
  }
}

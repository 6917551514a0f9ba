package io.novakms.sync.claim;

import io.novakms.message.RecordKey;
import io.novakms.secret.VerifiedSecret;
import io.novakms.store.DataRecord;
import io.novakms.store.RecordsUnderSecret;
import java.util.concurrent.CompletableFuture;

/** The {@link Registers} that a node's {@link Claims} implement. */
record ClaimedRegisters(Claims claims) implements Registers {
  @Override
  public Participants participants() {
    claims.know();
    return new Participants(
        claims.network.members().size(),
        claims.natives.seen(claims.peers.get()),
        claims.recovery.isChanging());
  }

  @Override
  public RecordsUnderSecret local(VerifiedSecret secret) {
    return claims.member.current(secret);
  }

  @Override
  public long nowMs() {
    return claims.network.nowMs();
  }

  @Override
  public NodeTurns turns() {
    return claims.network.turns;
  }

  @Override
  public Operation operation(VerifiedSecret secret, RecordKey key, ChangeFunction change) {
    return new Operation(secret, key, change, claims.network);
  }

  @Override
  public CompletableFuture<Void> start(
      VerifiedSecret secret, RecordKey key, ChangeFunction change) {
    return claims.start(secret, key, change);
  }

  @Override
  public void commitIfThereIsRoom(VerifiedSecret secret, RecordKey key, DataRecord record) {
    claims.commitIfThereIsRoom(secret, key, record);
  }

  @Override
  public void commitForAcknowledgement(VerifiedSecret secret, RecordKey key, DataRecord record) {
    claims.commitForAcknowledgement(secret, key, record);
  }
}

package io.novakms.sync;

import io.novakms.crypto.SyncMac;
import io.novakms.model.KmsException;
import io.novakms.model.Wallet;
import io.novakms.peer.PeerFaults;
import io.novakms.peer.PeerStatus;
import io.novakms.testing.DeployedNode;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import tools.jackson.databind.node.ObjectNode;

/** A model of a legacy node on the network. */
final class ModelHost implements FakeNetwork.Host {
  private final Wallet wallet;
  private final Supplier<ObjectNode> status;
  private final BiFunction<Wallet, ObjectNode, ObjectNode> answer;

  /** Whether its process runs. */
  boolean up = true;

  /** Whether its server answers without it, as it does while it starts. */
  boolean isServerOnly;

  ModelHost(
      Wallet wallet,
      Supplier<ObjectNode> status,
      BiFunction<Wallet, ObjectNode, ObjectNode> answer) {
    this.wallet = wallet;
    this.status = status;
    this.answer = answer;
  }

  ModelHost(DeployedNode node) {
    this(node.wallet(), node::status, (from, body) -> node.answer(body));
  }

  /** Whether {@code to} takes all of {@code body}, which this node sends. */
  boolean isTaken(Replica to, ObjectNode body) {
    try {
      return to.answer(wallet, body, Replica.SECRET.syncMac()).path("rejected").asInt() == 0;
    } catch (KmsException e) {
      return false;
    }
  }

  @Override
  public Wallet wallet() {
    return wallet;
  }

  @Override
  public boolean isUp() {
    return up;
  }

  @Override
  public PeerStatus status() {
    if (isServerOnly) {
      throw PeerFaults.refused(404);
    }
    return PeerStatus.of(status.get());
  }

  @Override
  public long maxPayloadBytes() {
    return Long.MAX_VALUE;
  }

  @Override
  public ObjectNode answer(Wallet from, ObjectNode inner, SyncMac mac) {
    if (isServerOnly) {
      throw PeerFaults.refused(404);
    }
    return answer.apply(from, inner);
  }
}

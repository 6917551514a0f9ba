package io.novakms.testing;

import io.novakms.model.Reason;
import io.novakms.model.SecretHolding;
import io.novakms.model.Wallet;
import io.novakms.peer.PeerStatus;
import io.novakms.peer.PeerStatus.SecretState;
import io.novakms.peer.Probe;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalInt;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * Builds what a peer reports in {@code /status}. It has a secret, and no more unless it is told.
 */
public final class ReportedStatus {
  private final ObjectNode json = JsonNodeFactory.instance.objectNode();
  private final ObjectNode node = json.putObject("node");

  private ReportedStatus(boolean serves) {
    node.put("service_available", serves);
  }

  public static ReportedStatus serving(boolean serves) {
    return new ReportedStatus(serves).secret(SecretState.SYNCED);
  }

  public ReportedStatus secret(SecretState state) {
    node.putObject("master_secret").put("state", state.name().toLowerCase(Locale.ROOT));
    return this;
  }

  /** Reports as a node of release 1.2.0 or later does. */
  public ReportedStatus holding(SecretState state, SecretHolding holding) {
    secret(state).node.withObjectProperty("master_secret").put("holding", holding.word());
    return this;
  }

  public ReportedStatus reason(Reason reason) {
    node.put("reason", reason.code());
    return this;
  }

  public ReportedStatus wallet(Wallet wallet) {
    node.put("tee_wallet", wallet.address());
    return this;
  }

  public ReportedStatus epoch(String epoch) {
    node.put("boot_epoch", epoch);
    return this;
  }

  public ReportedStatus protocol(List<String> names) {
    names.forEach(node.putArray("protocol")::add);
    return this;
  }

  public ReportedStatus caughtUp(boolean isCaughtUp) {
    node.put("vouches", isCaughtUp);
    return this;
  }

  public ReportedStatus keys(long count) {
    json.putObject("data_store").put("total_keys", count);
    return this;
  }

  public PeerStatus status() {
    return PeerStatus.of(json);
  }

  /** A probe that received it {@code at} that time. */
  public Probe probe(Instant at) {
    return new Probe(
        OptionalInt.of(200), Duration.ZERO, at, Optional.of(status()), Optional.empty());
  }
}

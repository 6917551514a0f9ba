package io.novakms.node;

import io.novakms.model.NotReady;
import io.novakms.peer.PeerSet;
import io.novakms.secret.VerifiedSecret;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * What one tick has established so far, and what its duties report back. {@link Duty.When} says
 * what a duty can rely on. Not thread-safe: only the tick's thread uses it.
 */
public final class TickFindings {
  private PeerSet members;
  private VerifiedSecret secret;
  private boolean wasMember;
  private Optional<NotReady> missing = Optional.empty();
  private String summary = "";

  /** Returns the members that this tick has read. */
  public PeerSet members() {
    return Objects.requireNonNull(members, "this duty runs before the members are read");
  }

  /** Returns the master secret that this tick has verified. */
  public VerifiedSecret secret() {
    return Objects.requireNonNull(secret, "this duty runs before the secret is verified");
  }

  /** Returns whether the node has only just lost its membership. */
  public boolean wasMember() {
    return wasMember;
  }

  /**
   * Keeps the gate closed if {@code check} returns what is missing. The check is skipped if an
   * earlier one has already found something missing.
   */
  public void require(Supplier<Optional<NotReady>> check) {
    missing = missing.or(check);
  }

  /** Sets the few words that the report of the tick's last step shows. */
  public void summarize(String words) {
    summary = words;
  }

  void read(PeerSet read) {
    members = read;
  }

  void verified(VerifiedSecret verified) {
    secret = verified;
  }

  void removed(boolean wasMemberBefore) {
    wasMember = wasMemberBefore;
  }

  public Optional<NotReady> missing() {
    return missing;
  }

  String summary() {
    return summary;
  }
}

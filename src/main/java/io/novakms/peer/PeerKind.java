package io.novakms.peer;

/** Which software a peer runs, as far as its sealed responses have shown. */
public enum PeerKind {
  /** No holder of the master secret has responded under this registration yet. */
  UNKNOWN,
  /** The platform's own node, which does not bind its responses. */
  NATIVE,
  /** A node of this project before release 2.0.0, which members refuse. */
  OUTDATED,
  /** A node of this project with a {@linkplain ProtocolNumber protocol number}. */
  OURS;

  /** The reason why an {@link #OUTDATED} member is refused, with the step that ends it. */
  public static final String WHY_OUTDATED =
      "it runs a release before 2.0.0: upgrade it to 2.0.0 first";

  /** Returns whether such a peer takes part in replication. Any other counts as down. */
  public boolean counts() {
    return this == NATIVE || this == OURS;
  }
}

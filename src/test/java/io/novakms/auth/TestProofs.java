package io.novakms.auth;

import io.novakms.model.Wallet;

/** Makes proofs for tests in other packages, which can't create one without a signed request. */
public final class TestProofs {
  private TestProofs() {}

  /** Returns the proof of an app that has this wallet. */
  public static Proof ofApp(Wallet wallet) {
    return new Proof(CallerKind.APP, wallet, "");
  }
}

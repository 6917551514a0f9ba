package io.novakms.node;

import io.novakms.model.Wallet;
import io.novakms.registry.Member;
import io.novakms.tee.KeyOrigin;
import java.util.Optional;

/**
 * Words the detail of {@code not_registered}. Anyone can read the detail, so it names no path. The
 * node's page shows its first 300 characters.
 */
final class RegistrationAdvice {
  private static final String QUESTION = "Did this node have another key store? ";
  private static final String REMEDY =
      "If so, start it with that one (KMS_NODE_DIR or KMS_KEYSTORE_FILE). If it is a new node,"
          + " register it";

  private RegistrationAdvice() {}

  /** Returns what the registry says about {@code wallet}. */
  static String finding(Wallet wallet, Optional<Member> record) {
    if (record.isEmpty()) {
      return "wallet " + wallet + ": the registry does not list it";
    }
    Member member = record.get();
    String status =
        member.instance().status() + (member.instance().zkVerified() ? "" : ", not zkVerified");
    return "wallet %s: it is registered, but %s, on a version that is %s"
        .formatted(wallet, status, member.versionStatus());
  }

  /** Returns what to do about a wallet that the registry has not listed since the node started. */
  static String forUnknownWallet(KeyOrigin origin) {
    return switch (origin) {
      case EXISTING_KEY_STORE -> QUESTION + REMEDY;
      case NEW_KEY_STORE ->
          QUESTION + "It created a new one at this start, and logged the path. " + REMEDY;
      case ENCLAVE ->
          "Did this enclave run before? It has a new wallet at every start, so remove its former"
              + " wallet from the registry, and then register this one";
    };
  }
}

package io.novakms.peer;

import io.novakms.crypto.SyncMac;
import io.novakms.model.Wallet;
import java.util.Optional;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The field {@code holder} in a sealed response of {@code /sync}: the responder's proof that it
 * holds the master secret, its protocol number, and those facts of its status on which the safety
 * of data depends.
 *
 * <p>The HMAC covers the responder's wallet and the request's signature, so it fits no other member
 * and no other request. The envelope ties it to the responder's key and to the rest of the body.
 */
public final class HolderStatement {
  /** The name of the field. */
  public static final String FIELD = "holder";

  private static final String MAC = "mac";
  private static final String JOURNAL = "journal";
  private static final String VOUCHES = "vouches";
  private static final String AGREED = "agreed";

  private HolderStatement() {}

  /**
   * What a member states about itself: whether it keeps a journal, and whether it has caught up.
   */
  public record State(boolean keepsJournal, boolean isCaughtUp) {}

  /** Adds {@code state} to the statement that {@link #write} has added to {@code response}. */
  public static void add(ObjectNode response, State state) {
    response
        .withObjectProperty(FIELD)
        .put(JOURNAL, state.keepsJournal())
        .put(VOUCHES, state.isCaughtUp());
  }

  /** Adds the protocol {@code number} that all members have stated, if there is one. */
  public static void addAgreedNumber(ObjectNode response, int number) {
    if (number != ProtocolNumber.NONE) {
      response.withObjectProperty(FIELD).put(AGREED, number);
    }
  }

  /** Returns the number of {@link #addAgreedNumber}, or {@link ProtocolNumber#NONE}. */
  static int agreedNumber(JsonNode response) {
    return response.path(FIELD).path(AGREED).intValue(ProtocolNumber.NONE);
  }

  /** Returns the state in {@code response}; empty if its sender is native. */
  public static Optional<State> state(JsonNode response) {
    Optional<Boolean> journal = response.path(FIELD).path(JOURNAL).booleanValueOpt();
    Optional<Boolean> vouches = response.path(FIELD).path(VOUCHES).booleanValueOpt();
    return journal.flatMap(keeps -> vouches.map(isCaughtUp -> new State(keeps, isCaughtUp)));
  }

  /**
   * Adds the statement to {@code response}.
   *
   * @param signature the request's {@code x-kms-signature}, as received
   */
  public static void write(ObjectNode response, SyncMac mac, Wallet responder, String signature) {
    response
        .putObject(FIELD)
        .put(MAC, mac.signStatement(text(responder, signature)))
        .put(ProtocolNumber.FIELD, ProtocolNumber.CURRENT);
  }

  /** Returns whether {@code response} has a valid proof of {@code responder} for the request. */
  static boolean isProven(JsonNode response, SyncMac mac, Wallet responder, String signature) {
    String given = response.path(FIELD).path(MAC).stringValue(null);
    return given != null && mac.verifyStatement(text(responder, signature), given);
  }

  /** Returns the protocol number that {@code response} states, or {@link ProtocolNumber#NONE}. */
  static int number(JsonNode response) {
    return ProtocolNumber.in(response.path(FIELD));
  }

  private static String text(Wallet responder, String signature) {
    return "NovaKMS:SyncResponse:" + responder.address() + ":" + signature;
  }
}

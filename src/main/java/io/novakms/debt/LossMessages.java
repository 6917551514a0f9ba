package io.novakms.debt;

import io.novakms.trust.Debt;
import io.novakms.trust.LossRemedies;
import io.novakms.trust.Trust;
import io.novakms.trust.TrustEvent;
import java.util.Optional;

/** Explains a node's debt to its operator. */
final class LossMessages {
  private static final String MOUNT = "Mount the volume or put the journal back";
  private static final String START = "Start members that have the data";
  private static final String NEWER =
      "The former journal alone would not end this, because it may lack writes made since. ";
  private static final String REMEDY =
      ". If that is impossible, "
          + LossRemedies.CONSENT
          + ". See 'The journal is lost' in docs/guide/recover.md";

  private LossMessages() {}

  /** Returns what was lost and what to do; empty if the node reports no loss. */
  static Optional<String> problem(Trust trust, boolean missesMembers) {
    String rest = ", so acknowledged values may be missing. " + steps(trust, missesMembers);
    return trust.debt().filter(any -> trust.isLost()).map(debt -> cause(debt) + rest);
  }

  /** Returns what was lost, and the {@code progress} of the transfer that may replace it. */
  static Optional<String> duringTransfer(Trust trust, String progress) {
    return trust
        .debt()
        .filter(any -> trust.isLost())
        .map(debt -> trust.isEmptyStart() ? "this node started empty" : cause(debt))
        .map(cause -> cause + ". Wait while it is " + progress);
  }

  private static String steps(Trust trust, boolean missesMembers) {
    if (trust.maySalvage()) {
      return "The node is reading the intact records. When it has, repeat the operator's command"
          + " if that did not finish";
    }
    if (trust.holdsSalvage()) {
      return LossRemedies.UNFINISHED_SALVAGE;
    }
    if (trust.hasUnreadDamage()) {
      return LossRemedies.step(true, missesMembers);
    }
    return step(trust) + REMEDY;
  }

  private static String step(Trust trust) {
    if (trust.directory().isEmpty() || trust.isDamaged()) {
      return START;
    }
    return trust.awaitsJournal() ? MOUNT : NEWER + START;
  }

  private static String cause(Debt debt) {
    return switch (debt.cause()) {
      case STARTING, NO_SOURCE ->
          "this node started empty, and has found no member with the cluster's data";
      case MISSING -> "this node has had a journal, but KMS_DATA_DIR has none";
      case UNREAD_DAMAGE, SALVAGE_ALLOWED -> "this node's journal is damaged";
      case DAMAGED, SALVAGED ->
          "this node's journal was damaged, and about "
              + debt.lostBytes()
              + " bytes of it could not be used";
      case EARLIER -> "this node lost its journal before its last restart";
      case OLD_COPY ->
          debt.witness()
              .map(
                  member ->
                      "this node's journal is missing or an old copy, since member "
                          + member
                          + " has seen a later one")
              .orElse("KMS_DATA_DIR has an old copy of this node's journal");
    };
  }

  /** Returns why {@code event} has ended a debt. */
  static String ending(TrustEvent event) {
    return switch (event) {
      case TrustEvent.Restored backup ->
          "a complete backup was restored" + backup.at().map(at -> " at member " + at).orElse("");
      case TrustEvent.DamageAccepted consent ->
          "an operator accepted the loss at member " + consent.at();
      case TrustEvent.Read _ -> "the lost journal is back";
      case TrustEvent.Simple.LOSS_ACCEPTED -> "an operator accepted the loss";
      default -> "it has the data of the other members";
    };
  }
}

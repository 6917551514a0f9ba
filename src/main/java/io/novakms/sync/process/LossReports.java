package io.novakms.sync.process;

import io.novakms.crypto.LenientJson;
import io.novakms.journal.JournalPosition;
import io.novakms.model.Wallet;
import io.novakms.peer.PeerSet;
import io.novakms.trust.Trust;
import io.novakms.trust.TrustEvent;
import io.novakms.trust.TrustKeeper;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Writes and reads what members tell each other about lost data, in the field {@code process} of
 * their messages. A report about the receiver names its process, so that it cannot apply to a later
 * one. Thread-safe.
 */
public final class LossReports {
  private static final String ID = "id";
  private static final String LOSS = "loss";
  private static final String ACCEPTED = "accepted";
  private static final String BEHIND = "behind";
  private static final String POSITION = "position";
  private static final String RESTORED = "restored";
  private static final String DAMAGED = "damaged";
  private static final String UNREAD = "unread";
  private static final String SALVAGE = "salvage";
  private static final String CONSENTED = "consented";

  private final String process;
  private final MemberPositions positions;
  private final Map<Wallet, Loss> reported = new ConcurrentHashMap<>();
  private final Map<Wallet, Loss> restored = new ConcurrentHashMap<>();
  private final Map<Wallet, Loss> consented = new ConcurrentHashMap<>();
  private final Map<Wallet, Loss> maySalvage = new ConcurrentHashMap<>();
  private final Set<Wallet> unread = ConcurrentHashMap.newKeySet();
  private final TrustKeeper trust;
  private volatile Runnable onConsent = () -> {};

  /** One loss of one process of a member, and whether a damaged journal caused it. */
  public record Loss(String process, long number, boolean isDamage) {}

  LossReports(String process, MemberPositions positions, TrustKeeper trust) {
    this.trust = trust;
    this.process = process;
    this.positions = positions;
  }

  /** Returns the loss in the latest response of {@code member}. Native nodes report none. */
  public Optional<Loss> of(Wallet member) {
    return Optional.ofNullable(reported.get(member));
  }

  /** Tells {@code member} in the next messages that it has received a complete backup. */
  public void restored(Wallet member, Loss loss) {
    restored.put(member, loss);
  }

  /** Runs {@code action}, which must return at once, when a member passes on a consent. */
  public void onConsent(Runnable action) {
    onConsent = action;
  }

  /** Returns whether the latest response of {@code member} reports an unread damaged journal. */
  public boolean hasUnreadDamage(Wallet member) {
    return unread.contains(member);
  }

  /** Tells {@code member} in the next messages that it may salvage the journal of this loss. */
  public void allowSalvage(Wallet member, Loss loss) {
    maySalvage.put(member, loss);
  }

  /** Returns whether the sender of this field {@code process} has no debt. */
  static boolean statesNoLoss(JsonNode field) {
    return LenientJson.coerced(field.path(LOSS)) == 0;
  }

  /** Tells {@code member} in the next messages that an operator has accepted this loss. */
  public void acceptDamage(Wallet member, Loss loss) {
    consented.put(member, loss);
  }

  /** Adds the reports for {@code receiver} to {@code field}, and returns it. */
  ObjectNode write(Wallet receiver, ObjectNode field) {
    Trust own = trust.current();
    if (own.currentLoss() != 0) {
      field.put(LOSS, own.currentLoss());
      if (own.mayVouch()) {
        field.put(ACCEPTED, true);
      }
      if (own.isDamaged()) {
        field.put(DAMAGED, true);
      }
      if (own.hasUnreadDamage()) {
        field.put(UNREAD, true);
      }
    }
    positions.objection(receiver).ifPresent(objection -> add(objection, field));
    addEnd(RESTORED, restored.get(receiver), field);
    addEnd(SALVAGE, maySalvage.get(receiver), field);
    addEnd(CONSENTED, consented.get(receiver), field);
    return field;
  }

  private static void addEnd(String name, Loss ended, ObjectNode field) {
    if (ended != null) {
      field.putObject(name).put(ID, ended.process()).put(LOSS, ended.number());
    }
  }

  /**
   * Adds the objection to a process that does not count yet, if there is one. A node's first tick
   * can run before its server listens, and must not open the gate without hearing it.
   */
  void warn(Wallet receiver, ProcessStatement statement, ObjectNode field) {
    positions.objectionTo(receiver, statement).ifPresent(objection -> add(objection, field));
  }

  private static void add(MemberPositions.Objection objection, ObjectNode field) {
    field
        .putObject(BEHIND)
        .put(ID, objection.process())
        .put(POSITION, objection.earlier().position().toString());
  }

  /** Acts on what {@code sender} reports about this process. */
  void read(Wallet sender, JsonNode field) {
    JsonNode behind = field.path(BEHIND);
    if (process.equals(behind.path(ID).stringValue(null))) {
      JournalPosition.parse(behind.path(POSITION).asString(""))
          .ifPresent(position -> trust.apply(new TrustEvent.Reported(sender, position)));
    }
    JsonNode backup = field.path(RESTORED);
    if (process.equals(backup.path(ID).stringValue(null))) {
      trust.apply(
          new TrustEvent.Restored(Optional.of(sender), LenientJson.coerced(backup.path(LOSS))));
    }
    boolean isWaiting = trust.current().hasUnreadDamage() || trust.current().holdsSalvage();
    JsonNode salvage = field.path(SALVAGE);
    if (process.equals(salvage.path(ID).stringValue(null))) {
      consent(new TrustEvent.SalvageAllowed(LenientJson.coerced(salvage.path(LOSS))), isWaiting);
    }
    JsonNode consent = field.path(CONSENTED);
    if (process.equals(consent.path(ID).stringValue(null))) {
      consent(
          new TrustEvent.DamageAccepted(sender, LenientJson.coerced(consent.path(LOSS))),
          isWaiting);
    }
  }

  private void consent(TrustEvent event, boolean isWaiting) {
    trust.apply(event);
    if (isWaiting) {
      onConsent.run();
    }
  }

  /**
   * Waits until an objection in {@code field} is stored, because a response ends its repetition.
   */
  void awaitStored(JsonNode field) {
    if (field.has(BEHIND)) {
      trust.awaitStored();
    }
  }

  /** Records the loss that {@code member} states in a response. */
  void answered(Wallet member, JsonNode response) {
    Loss loss =
        new Loss(
            response.path(ID).asString(""),
            LenientJson.coerced(response.path(LOSS)),
            response.path(DAMAGED).asBoolean(false));
    reported.compute(member, (wallet, before) -> loss.number() == 0 ? null : loss);
    restored.computeIfPresent(member, (wallet, ended) -> ended.equals(loss) ? ended : null);
    consented.computeIfPresent(member, (wallet, ended) -> ended.equals(loss) ? ended : null);
    if (response.path(UNREAD).asBoolean(false)) {
      unread.add(member);
      maySalvage.computeIfPresent(member, (wallet, given) -> given.equals(loss) ? given : null);
    } else {
      unread.remove(member);
      maySalvage.remove(member);
    }
  }

  /** Stops repeating the objection in {@code request}, if its process has responded. */
  void objectionRead(Wallet member, JsonNode request, JsonNode response) {
    String responder = response.path(ID).asString("");
    if (responder.equals(request.path(BEHIND).path(ID).stringValue(null))) {
      positions.objected(member, responder);
    }
  }

  /** Forgets former members. */
  void retain(PeerSet peers) {
    reported.keySet().removeIf(wallet -> !peers.mayBePeer(wallet));
    restored.keySet().removeIf(wallet -> !peers.mayBePeer(wallet));
    consented.keySet().retainAll(reported.keySet());
    maySalvage.keySet().retainAll(reported.keySet());
    unread.retainAll(reported.keySet());
  }
}

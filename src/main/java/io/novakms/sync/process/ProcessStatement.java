package io.novakms.sync.process;

import io.novakms.crypto.LenientJson;
import io.novakms.journal.JournalPosition;
import io.novakms.peer.ProcessProbe;
import java.util.Optional;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The field {@code process} of sealed requests and responses, which identifies their sender.
 *
 * @param id random, and new with each start
 * @param isCleared whether it may count even if the receiver can't reach its URL
 * @param base how far the journal reached that it found at its start
 * @param position how far its journal reaches now; empty while none is in use
 * @param isOwed whether the position is one that the sender owes. It then replaces any later one
 *     that the sender stated before it knew of its debt
 * @param phase the sender's {@link io.novakms.trust.Trust#debtPhase}
 * @param staysWhole see {@link io.novakms.journal.IncarnationMark.Basis#isWhole}
 * @param progress a number that changes while a debtor reads its journal or receives records; 0
 *     without a debt
 */
record ProcessStatement(
    String id,
    boolean isCleared,
    Optional<JournalPosition> base,
    Optional<JournalPosition> position,
    boolean isOwed,
    long phase,
    boolean staysWhole,
    long progress) {
  static final String FIELD = "process";

  /** Reads the field; empty if {@code message} has none, as those of native nodes. */
  static Optional<ProcessStatement> of(JsonNode message) {
    JsonNode field = message.path(FIELD);
    String id = field.path("id").asString("");
    if (!ProcessProbe.TOKEN.matcher(id).matches()) {
      return Optional.empty();
    }
    return Optional.of(
        new ProcessStatement(
            id,
            field.path("cleared").booleanValue(false),
            JournalPosition.parse(field.path("base").asString("")),
            JournalPosition.parse(field.path("position").asString("")),
            field.path("owed").booleanValue(false),
            LenientJson.coerced(field.path("phase")),
            field.path("whole").booleanValue(false),
            LenientJson.coerced(field.path("progress"))));
  }

  /** Adds the field to {@code message}, and returns the field. */
  ObjectNode addTo(ObjectNode message) {
    ObjectNode field = message.putObject(FIELD).put("id", id).put("cleared", isCleared);
    base.ifPresent(found -> field.put("base", found.toString()));
    position.ifPresent(now -> field.put("position", now.toString()));
    if (phase != 0) {
      field.put("phase", phase);
    }
    if (staysWhole) {
      field.put("whole", true);
    }
    if (progress != 0) {
      field.put("progress", progress);
    }
    return isOwed ? field.put("owed", true) : field;
  }
}

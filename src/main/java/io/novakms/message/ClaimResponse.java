package io.novakms.message;

import io.novakms.crypto.LenientJson;
import io.novakms.model.Wallet;
import io.novakms.quorum.IncarnationView;
import java.util.Optional;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * What a member says to a {@link ClaimRequest}.
 *
 * @param view the incarnation of the member, and the incarnations that it knows of
 * @param verdict whether it did what was asked
 * @param latestMs the latest time that it promised, before this request, or that its record has
 * @param record its record; empty where it has none, or was asked to accept something
 * @param accepted the latest proposal that it accepted; empty where there is none, or it was asked
 *     to accept something
 * @param trace what it knows of earlier attempts of the write that the claim names
 */
public record ClaimResponse(
    IncarnationView view,
    Verdict verdict,
    long latestMs,
    Optional<JsonNode> record,
    Optional<ProposalData> accepted,
    WriteTrace trace) {
  private static final String VERDICT = "verdict";
  private static final String LATEST = "latest_ms";
  static final String RECORD = "record";
  static final String ACCEPTED = "accepted";

  /** Whether a member did what was asked. */
  public enum Verdict {
    /** It did. */
    DONE,
    /** It promised something later, or has it. */
    LATER,
    /** The ballot is too far ahead of its clock, whose time is the latest one. */
    AHEAD,
    /** It keeps claims of too many keys. */
    FULL
  }

  /** Creates a response that shows nothing: a refusal, or the acceptance of a proposal. */
  public ClaimResponse(IncarnationView view, Verdict verdict, long latestMs) {
    this(view, verdict, latestMs, Optional.empty(), Optional.empty(), WriteTrace.NONE);
  }

  /**
   * Reads the answer of {@code peer}.
   *
   * @throws NotAcknowledgedException where it is none
   */
  public static ClaimResponse of(JsonNode answer, Wallet peer) {
    SyncJson.requireOk(answer, "its response does not state its promise");
    return SyncJson.read(
        () -> read(answer, ClaimRequest.view(answer, peer)), "its answer to a claim is malformed");
  }

  /** Reads all fields but the view, and throws IllegalArgumentException if one is malformed. */
  static ClaimResponse read(JsonNode answer, IncarnationView view) {
    return new ClaimResponse(
        view,
        Verdict.valueOf(answer.path(VERDICT).asString("")),
        LenientJson.coerced(answer.path(LATEST)),
        Optional.of(answer.path(RECORD)).filter(JsonNode::isObject),
        Optional.of(answer.path(ACCEPTED)).filter(JsonNode::isObject).map(ProposalData::of),
        WriteTrace.of(answer));
  }

  /** The answer as it goes into the envelope. */
  public ObjectNode toJson() {
    return IncarnationViewJson.write(SyncJson.ok(), view).setAll(toEntry());
  }

  /** Returns the response without its view, as an entry of a {@link ClaimBatch}. */
  public ObjectNode toEntry() {
    ObjectNode json = JsonNodeFactory.instance.objectNode();
    json.put(VERDICT, verdict.name()).put(LATEST, latestMs);
    record.ifPresent(one -> json.set(RECORD, one));
    accepted.ifPresent(one -> one.writeTo(json.putObject(ACCEPTED)));
    trace.writeTo(json);
    return json;
  }
}

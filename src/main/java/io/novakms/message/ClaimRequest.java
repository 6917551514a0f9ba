package io.novakms.message;

import io.novakms.model.KmsException;
import io.novakms.model.Wallet;
import io.novakms.quorum.IncarnationView;
import java.util.List;
import java.util.Optional;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Asks a member what it has under a key, and for its promise to take nothing earlier than a ballot
 * ({@code claim}); or to accept a proposal under that ballot ({@code accept}). Only towards a node
 * that names {@code claims} under {@code node.protocol}. {@link ClaimResponse} answers it.
 *
 * @param view the incarnation of the sender, and the incarnations that it knows of
 * @param recordKey which key
 * @param ballot the ballot to promise; empty where nothing is to be promised, or to be accepted
 * @param proposal what to accept; empty where nothing is
 * @param write which write the claim is for
 */
public record ClaimRequest(
    IncarnationView view,
    RecordKey recordKey,
    Optional<Ballot> ballot,
    Optional<ProposalData> proposal,
    WriteName write) {

  /** The value of {@code type} where nothing is to be accepted. */
  public static final String CLAIM = "claim";

  /** The value of {@code type} where something is. */
  public static final String ACCEPT = "accept";

  /** Replaces {@link #CLAIM} for a ledger, so that a node that keeps none refuses the request. */
  public static final String LEDGER_CLAIM = "ledger_claim";

  /** Replaces {@link #ACCEPT} for a ledger. */
  public static final String LEDGER_ACCEPT = "ledger_accept";

  private static final String PROMISE = "promise";

  /**
   * Reads a request.
   *
   * @param caller who sent it, proven
   * @throws KmsException BAD_REQUEST where it is malformed
   */
  public static ClaimRequest of(JsonNode body, Wallet caller) {
    return KmsException.parse(() -> read(body, view(body, caller)), "the claim is malformed");
  }

  /** Reads all fields but the view, and throws IllegalArgumentException if one is malformed. */
  static ClaimRequest read(JsonNode body, IncarnationView view) {
    return new ClaimRequest(
        view,
        RecordKey.of(body),
        Optional.ofNullable(body.path(PROMISE).stringValue(null)).map(Ballot::parse),
        List.of(ACCEPT, LEDGER_ACCEPT).contains(SyncJson.type(body))
            ? Optional.of(ProposalData.of(body))
            : Optional.empty(),
        WriteName.of(body));
  }

  static IncarnationView view(JsonNode body, Wallet member) {
    return IncarnationViewJson.read(body, member)
        .orElseThrow(() -> new IllegalArgumentException("an incarnation is missing"));
  }

  private String type() {
    if (recordKey.isLedger()) {
      return proposal.isPresent() ? LEDGER_ACCEPT : LEDGER_CLAIM;
    }
    return proposal.isPresent() ? ACCEPT : CLAIM;
  }

  /** The request as it goes into the envelope. */
  public ObjectNode toJson() {
    return IncarnationViewJson.write(toEntry(), view);
  }

  /** Returns the request without its view, as an entry of a {@link ClaimBatch}. */
  public ObjectNode toEntry() {
    ObjectNode body = recordKey.writeTo(SyncJson.request(type()));
    ballot.ifPresent(one -> body.put(PROMISE, one.toString()));
    proposal.ifPresent(one -> one.writeTo(body));
    write.writeTo(body);
    return body;
  }
}

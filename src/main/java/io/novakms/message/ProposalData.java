package io.novakms.message;

import java.util.Optional;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * A proposal for a key, as members exchange it.
 *
 * @param ballot its number
 * @param record the record, as it stands in {@code data}, to be judged like any other; empty where
 *     there is nothing but what the stores have
 * @param past the writes that took effect, this one included
 */
public record ProposalData(Ballot ballot, Optional<JsonNode> record, RecentWrites past) {
  private static final String BALLOT = "ballot";
  private static final String RECORD = "record";

  /**
   * Reads one.
   *
   * @throws IllegalArgumentException where it is malformed
   */
  static ProposalData of(JsonNode json) {
    return new ProposalData(
        Ballot.parse(json.path(BALLOT).asString("")),
        Optional.of(json.path(RECORD)).filter(JsonNode::isObject),
        RecentWrites.of(json));
  }

  void writeTo(ObjectNode json) {
    json.put(BALLOT, ballot.toString());
    record.ifPresent(one -> json.set(RECORD, one));
    past.writeTo(json);
  }
}

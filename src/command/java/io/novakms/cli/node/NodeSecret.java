package io.novakms.cli.node;

import io.novakms.admin.AdminOperation;
import io.novakms.cli.CommandException;
import io.novakms.cli.Json;
import io.novakms.model.SecretHash;
import java.util.List;
import java.util.Optional;
import tools.jackson.databind.JsonNode;

/**
 * What one node tells its operator about its master secret.
 *
 * @param generation the newest generation
 * @param hash the hash of the whole secret
 * @param candidate the secret that the node holds for a rotation, unless that was cancelled
 * @param custodians the number of its custodians
 */
record NodeSecret(int generation, SecretHash hash, Optional<Candidate> candidate, int custodians) {
  /** What an operator must know before rotating a secret that no custodian can give back. */
  static final String NO_CUSTODIANS =
      "Warning: the cluster has no custodians, and an earlier seed (MASTER_SECRET_HEX) can't"
          + " recover the new secret. If all enclaves stop at once, or all .secrets files are lost,"
          + " the new keys and all values are lost.";

  /** A secret with one more generation. */
  record Candidate(String state, int generation, SecretHash hash) {
    static Candidate of(JsonNode json) {
      return new Candidate(
          json.path("state").asString(""),
          json.path("generation").asInt(0),
          new SecretHash(json.path("hash").asString("")));
    }
  }

  /**
   * Asks {@code node}, which responds from memory.
   *
   * @throws CommandException if the node has no secret
   */
  static NodeSecret at(NodeAccess node) {
    JsonNode status = node.call(AdminOperation.STATUS);
    if (!status.hasNonNull("generation")) {
      throw CommandException.refused(
          "The node has not verified a master secret since it started. After a reset of the hash,"
              + " nodes finish a prepared rotation by themselves: 'nova-kms rotate status' says"
              + " what each one waits for");
    }
    return new NodeSecret(
        status.path("generation").asInt(0),
        new SecretHash(status.path("secret_hash").asString("")),
        Optional.of(status.path("rotation"))
            .filter(JsonNode::isObject)
            .map(Candidate::of)
            .filter(candidate -> !candidate.state().equals("cancelled")),
        status.path("custodians").asInt(0));
  }

  /** Has {@code node} ask all members, and returns the unmet conditions in {@code field}. */
  static List<String> check(NodeAccess node, String field) {
    return Json.texts(node.call(AdminOperation.ROTATE_CHECK).required(field));
  }

  /** Returns the candidate if its rotation is prepared. */
  Optional<Candidate> prepared() {
    return candidate.filter(held -> held.state().equals("prepared"));
  }
}

package io.novakms.client;

import io.novakms.client.NovaKmsException.Conflict;
import io.novakms.client.NovaKmsException.NotReplicated;
import io.novakms.client.NovaKmsException.Refused;
import io.novakms.client.NovaKmsException.StorageFull;
import io.novakms.client.NovaKmsException.Unavailable;
import io.novakms.client.NovaKmsException.Undecided;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import tools.jackson.databind.node.ObjectNode;

/**
 * What the Capsule runtime said instead of doing what was asked. It answers nearly all with 400;
 * what a node said stands in its text.
 *
 * @param status the node's, or the runtime's own where no node refused
 * @param code the node's error code; empty where there is none
 * @param words for people
 * @param ofNode whether a node refused
 */
record CapsuleFailure(int status, String code, String words, boolean ofNode) {
  private static final Pattern OF_NODE =
      Pattern.compile("KMS HTTP ([1-5][0-9]{2}): (.*)", Pattern.DOTALL);

  /** What the runtime says when it reached no node, or believed no node's answer. */
  private static final Pattern NOT_BELIEVED =
      Pattern.compile("(?i)signature|identity|decrypt|timed out|timeout|connect|error sending");

  private static final Pattern REGISTRY_FAILURE =
      Pattern.compile("(?i)registry (discovery|eth_call)| on registry");

  static CapsuleFailure of(CapsuleApi.Told told) {
    String text = told.error();
    Matcher node = OF_NODE.matcher(text);
    if (!node.find()) {
      return new CapsuleFailure(told.status(), "", text, false);
    }
    int status = Integer.parseInt(node.group(1));
    try {
      ObjectNode error = Json.object(node.group(2));
      String code = Json.asText(error.path("code"));
      return new CapsuleFailure(status, code, Json.asText(error.path("message")), true);
    } catch (IllegalArgumentException e) {
      return new CapsuleFailure(status, "", node.group(2), true);
    }
  }

  /** Whether a node said, without a proof, that there is no such value. */
  boolean isAbsence() {
    return ofNode && status == 404;
  }

  /**
   * Returns whether the runtime could not use the registry, and so has asked no node. It also
   * answers 503 if it lost the connection to a node, which may have carried out the request.
   */
  boolean isBeforeAnyNode() {
    return !ofNode && status == 503 && REGISTRY_FAILURE.matcher(words).find();
  }

  /** Whether it may be gone when the same is asked again. */
  boolean mayPass() {
    return status == 429
        || (status >= 500 && status != 507)
        || (!ofNode && NOT_BELIEVED.matcher(words).find());
  }

  NovaKmsException exception() {
    String message = "the Capsule runtime says " + status + " " + code + ": " + words;
    if (code.equals("undecided")) {
      return new Undecided(message, null);
    }
    if (code.equals("not_replicated")) {
      return new NotReplicated(message, null);
    }
    if (ofNode && status == 409) {
      return new Conflict(message, "", null);
    }
    if (ofNode && status == 507) {
      return new StorageFull(message, null);
    }
    return mayPass() ? new Unavailable(message, null) : new Refused(message, null);
  }
}

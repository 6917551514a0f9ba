package io.novakms.caller;

import java.util.List;
import java.util.Optional;
import java.util.UUID;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * A request that writes, charges a budget or changes a node's state.
 *
 * @param route the encoded path
 * @param body the plaintext
 * @param probe a read that needs the same permission. A node can't seal its refusal of an unknown
 *     caller, so only the refusal of this read shows that the caller changed nothing
 */
public record Change(String method, String route, ObjectNode body, Read probe) {
  private static final String ONCE = "once";
  private static final String SECRETS = "secrets";

  /** A request that changes nothing. */
  public record Read(String method, String route, Optional<ObjectNode> body) {
    /** Returns the request that no lock or grant refuses, and that nodes never count. */
    static Read version() {
      ObjectNode path = JsonNodeFactory.instance.objectNode().put("path", "nova-kms/version");
      return new Read("POST", "/kms/derive", Optional.of(path));
    }
  }

  /** Describes a change by an app's instance. */
  public static Change ofApp(String method, String route, ObjectNode body) {
    Read probe = new Read("GET", "/kms/data?limit=1&prefix=nova-kms/admins", Optional.empty());
    return new Change(method, route, body, probe);
  }

  /** Describes a change by a person, who may also post to {@code readRoute}. */
  public static Change ofPerson(String route, ObjectNode body, String readRoute) {
    ObjectNode smallest = JsonNodeFactory.instance.objectNode().put("limit", 1);
    return new Change("POST", route, body, new Read("POST", readRoute, Optional.of(smallest)));
  }

  /** Returns one change for the {@linkplain #once named} {@code secrets} of a person. */
  public static Change ofSecrets(String route, List<Change> secrets) {
    ObjectNode body = JsonNodeFactory.instance.objectNode();
    body.putArray(SECRETS).addAll(secrets.stream().map(Change::body).toList());
    return new Change("POST", route, body, secrets.getFirst().probe());
  }

  /** Returns this write with a name by which nodes apply it at most once. */
  public Change once() {
    String id = UUID.randomUUID().toString();
    ObjectNode named = body.deepCopy();
    named.putObject(ONCE).put("id", id).put("sent_at_ms", System.currentTimeMillis());
    if (named.has("if_absent") || named.has("if_version")) {
      named.put("id", id);
    }
    return withBody(named);
  }

  /** Returns whether {@code failure} is a node's decision about all attempts of this write. */
  boolean isDecidedBy(CallException failure) {
    return (body.has(ONCE) || body.has("id"))
        && !failure.sealed().isMissingNode()
        && (failure.status() == 404 || failure.status() == 409);
  }

  /** Returns the attempt that follows one with an unknown outcome. */
  Change retried() {
    ObjectNode again = body.deepCopy();
    for (JsonNode write : again.has(SECRETS) ? again.get(SECRETS) : List.<JsonNode>of(again)) {
      if (write.get(ONCE) instanceof ObjectNode once) {
        once.put("retry", true);
      }
    }
    return withBody(again);
  }

  Change withBody(ObjectNode other) {
    return new Change(method, route, other, probe);
  }

  @Override
  public String toString() {
    return method + " " + route;
  }
}

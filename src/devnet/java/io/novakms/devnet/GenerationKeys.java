package io.novakms.devnet;

import java.util.Optional;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * Two of an app's keys in one generation of the master secret.
 *
 * @param derived a derived key, in Base64
 * @param address the address of a signing key
 */
public record GenerationKeys(String derived, String address) {
  /** Asks {@code node} for the keys. For generation 0 it asks as an app without rotation does. */
  public static GenerationKeys of(AppClient node, int generation) {
    return new GenerationKeys(
        ask(node, "/kms/derive", "path", generation).required("key").asString(),
        ask(node, "/kms/public-key", "key", generation).required("address").asString());
  }

  private static JsonNode ask(AppClient node, String route, String field, int generation) {
    ObjectNode body = JsonNodeFactory.instance.objectNode().put(field, "wallet/0");
    if (generation > 0) {
      body.put("generation", generation);
    }
    return node.call("POST", route, Optional.of(body));
  }

  /** Leaves out the derived key. */
  @Override
  public String toString() {
    return address;
  }
}

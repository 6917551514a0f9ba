package io.novakms.testing;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** Reads OpenAPI documents. */
public final class OpenApiDocument {
  private static final String SCHEMAS = "#/components/schemas/";

  private OpenApiDocument() {}

  /**
   * The same document with its references replaced by what they lead to; those to schemas stay,
   * since schemas may refer to themselves.
   */
  public static JsonNode resolved(JsonNode document) {
    ObjectNode resolved = document.asObject().deepCopy();
    resolved.set("paths", resolve(document.path("paths"), document));
    return resolved;
  }

  private static JsonNode resolve(JsonNode node, JsonNode document) {
    String reference = node.path("$ref").asString(SCHEMAS);
    if (!reference.startsWith(SCHEMAS)) {
      return resolve(document.at(reference.substring(1)), document);
    }
    JsonNode resolved = node.deepCopy();
    if (resolved instanceof ObjectNode object) {
      object.properties().forEach(one -> one.setValue(resolve(one.getValue(), document)));
    } else if (resolved instanceof ArrayNode array) {
      for (int i = 0; i < array.size(); i++) {
        array.set(i, resolve(array.get(i), document));
      }
    }
    return resolved;
  }
}

package io.novakms.client;

import tools.jackson.databind.node.ObjectNode;

/** What a read or a list asks of a node. */
enum Consistency {
  /** A fresh result if the cluster can give one, and otherwise the node's own copy. */
  DEFAULT(""),
  OWN_COPY("&consistent=false"),
  CONSISTENT(Requests.CONSISTENT);

  private final String query;

  Consistency(String query) {
    this.query = query;
  }

  /** Returns the end of the request's query. */
  String query() {
    return query;
  }

  /** Returns the fields of a batch's entry that reads {@code key}. */
  ObjectNode entry(String key) {
    ObjectNode fields = Json.object().put("key", key);
    return switch (this) {
      case DEFAULT -> fields;
      // Nodes take "consistent": false for the default.
      case OWN_COPY -> fields.put("local", true);
      case CONSISTENT -> fields.put("consistent", true);
    };
  }
}

package io.novakms.client;

import io.novakms.client.Requests.Request;
import java.util.Optional;
import java.util.OptionalInt;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** The generation of the master secret in requests and responses. */
final class Generations {
  static final int MAX = 63;

  /** The code with which a node refuses a generation that it does not have. */
  static final String UNKNOWN = "unknown_generation";

  private Generations() {}

  /** Returns {@code generation} after checking its range. */
  static int checked(int generation) {
    if (generation < 0 || generation > MAX) {
      throw new IllegalArgumentException("a generation must be from 0 to 63, not " + generation);
    }
    return generation;
  }

  /**
   * Returns {@code request} for a key of the {@code named} generation. A request without one says
   * so, because nodes refuse it for an app that is newer than a rotation. A native node always uses
   * generation 0, so a response counts only if it echoes the generation.
   */
  static Request select(Request request, OptionalInt named) {
    int generation = named.orElse(0);
    ObjectNode body = request.body().orElseThrow().deepCopy();
    if (named.isEmpty()) {
      body.put("default_generation", true);
    } else if (generation != 0) {
      body.put("generation", generation);
    }
    return new Request(
        request.method(),
        request.route(),
        Optional.of(body),
        request.isHonoured().and(response -> read(response, "generation") == generation));
  }

  /** Returns whether a node has sealed that it does not have the requested generation. */
  static boolean isUnknown(NodeException refusal) {
    return refusal.isProven() && refusal.code().equals(UNKNOWN);
  }

  /** Returns the latest generation that a verified response names. */
  static int latest(JsonNode response) {
    int latest = read(response, "latest_generation");
    if (latest < read(response, "generation") || latest > MAX) {
      throw Responses.malformed("latest_generation", null);
    }
    return latest;
  }

  /** A node without the field can serve only a secret that was never rotated. */
  static int read(JsonNode response, String name) {
    JsonNode number = response.path(name);
    if (number.isMissingNode()) {
      return 0;
    }
    return number.isInt() ? number.intValue() : -1;
  }
}

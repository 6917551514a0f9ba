package io.novakms.client;

import com.fasterxml.jackson.databind.JsonNode;
import io.novakms.client.Requests.Request;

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
   * Returns {@code request} for a key of {@code generation}. A node that ignores the field uses
   * generation 0, so a response counts only if it echoes the generation.
   */
  static Request select(Request request, int generation) {
    return new Request(
        request.method(),
        request.route(),
        request
            .body()
            .map(body -> generation == 0 ? body : body.deepCopy().put("generation", generation)),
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
  private static int read(JsonNode response, String name) {
    JsonNode number = response.path(name);
    if (number.isMissingNode()) {
      return 0;
    }
    return number.isInt() ? number.intValue() : -1;
  }
}

package io.novakms.client;

import io.novakms.client.NovaKmsException.GenerationRetired;
import io.novakms.client.NovaKmsException.KeyDisabled;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import tools.jackson.databind.JsonNode;

/** The fake's disabled names and its minimum generation. Thread-safe. */
final class FakeLocks {
  /** The name that also covers the keys of single messages, and that of format 1. */
  private static final String MESSAGES = "nova-kms/encrypt/v2";

  private static final String FORMAT_1 = "nova-kms/encrypt/v1";

  private final Set<String> disabled = ConcurrentHashMap.newKeySet();
  private volatile int minGeneration;

  void disable(String name) {
    disabled.add(name);
  }

  void enable(String name) {
    disabled.remove(name);
  }

  void setMinGeneration(int generation) {
    minGeneration = generation;
  }

  /** Throws if a node would refuse this request to derive or sign. */
  void check(JsonNode request) {
    String context = request.path("context").asString("");
    String name =
        request.path(request.has("key") ? "key" : "path").asString("")
            + (context.isEmpty() ? "" : ":" + context);
    if (name.equals(NodeClient.PROBE_PATH)) {
      return;
    }
    if (disabled.stream().anyMatch(locked -> covers(locked, name))) {
      throw new KeyDisabled("this key was disabled by the test", null);
    }
    checkGeneration(request.path("generation").asInt(0));
  }

  /** Throws if the generation is retired. */
  void checkGeneration(int generation) {
    if (generation < minGeneration) {
      throw new GenerationRetired(
          ("generation " + generation + " is below this app's minimum of " + minGeneration)
              + ", which the test set",
          null);
    }
  }

  private static boolean covers(String locked, String name) {
    return (name + ":").startsWith(locked + ":")
        || (locked.equals(MESSAGES) && (name.equals(FORMAT_1) || name.startsWith(MESSAGES + "/")));
  }
}

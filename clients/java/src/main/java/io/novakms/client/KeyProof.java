package io.novakms.client;

import tools.jackson.databind.node.ObjectNode;

/**
 * The cluster's signed statement that a public key belongs to an app, with the key's name and
 * policy. An app publishes {@link #json}, and anyone can check it with a {@link KeyProofVerifier}.
 * Its content proves nothing until then, so only the verifier gives access to it. Immutable.
 */
public final class KeyProof {
  private final ObjectNode json;

  KeyProof(ObjectNode json) {
    this.json = json;
  }

  /**
   * Reads a published proof.
   *
   * @throws IllegalArgumentException if {@code json} is not a JSON object
   */
  public static KeyProof parse(String json) {
    return new KeyProof(Json.usersObject("the key proof", json));
  }

  /** Returns the proof as JSON. It reveals the key's name, public key and policy. */
  public String json() {
    return Json.write(json);
  }

  Fields fields() {
    return new Fields("", json);
  }

  /** Returns {@link #json}. */
  @Override
  public String toString() {
    return json();
  }
}

package io.novakms.bench;

import java.util.function.IntFunction;

/**
 * A kind of request whose cost {@link CostPart} measures.
 *
 * @param status the status that the request, or each operation of a batch, must get
 * @param body returns the plaintext for a number that no earlier request had
 */
record CostlyRequest(
    String name, String method, String path, int status, IntFunction<String> body) {
  /** Returns the same request for a node that is meant to refuse it with {@code refusal}. */
  CostlyRequest refused(int refusal) {
    return new CostlyRequest(name, method, path, refusal, body);
  }
}

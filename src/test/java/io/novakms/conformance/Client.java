package io.novakms.conformance;

import java.time.Duration;
import tools.jackson.databind.node.ObjectNode;

/** A client under test, behind its adapter: it is asked one thing at a time. */
interface Client extends AutoCloseable {
  /**
   * The answer to {@code request}, as {@code docs/reference/conformance.md} describes both.
   *
   * @param time how long to wait for it
   * @throws Complaint where there is none in time, or where it is no JSON object. The next request
   *     finds the client as new
   */
  ObjectNode ask(ObjectNode request, Duration time);

  @Override
  void close();
}

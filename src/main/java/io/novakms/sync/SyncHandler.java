package io.novakms.sync;

import tools.jackson.databind.node.ObjectNode;

/** Answers one type of request (protocol, section 7). */
@FunctionalInterface
public interface SyncHandler {
  /**
   * The inner answer, as it goes into the envelope.
   *
   * @throws io.novakms.model.KmsException where the request is refused; nothing has changed then
   */
  ObjectNode answer(SyncRequest request);
}

package io.novakms.http.exchange;

import io.novakms.http.message.ResponseWriter;
import jakarta.servlet.http.HttpServletResponse;
import jakarta.ws.rs.core.Response;

/**
 * An exchange whose dispatch has ended, and whose {@link Deferral} has not responded yet.
 *
 * @param response the server's object, which only {@link #send} may use
 */
record Suspended(
    Exchange exchange,
    DetachedRequest request,
    HttpServletResponse response,
    AnswerWriter writer,
    ClientTimes times) {
  /** Begins to send {@code head} and {@code body}, from a task of {@link AnswerWriter#resume}. */
  void send(Response head, Answer body, boolean isDelayed) {
    UnsentAnswer unsent;
    try {
      ResponseWriter.writeHead(head, response);
      unsent = new UnsentAnswer(body.sized(request, response), exchange.body().isLeftUnread());
    } catch (RuntimeException e) {
      writer.fail(e);
      return;
    }
    if (isDelayed) {
      writer.sendDelayed(unsent);
    } else {
      writer.send(unsent);
    }
  }
}

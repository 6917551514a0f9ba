package io.novakms.http.exchange;

import io.novakms.http.message.Errors;
import io.novakms.http.message.Json;
import io.novakms.http.message.MissingRoute;
import io.novakms.http.message.ResponseHeaders;
import io.novakms.http.message.ResponseWriter;
import io.novakms.model.KmsException;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import jakarta.ws.rs.core.MediaType;
import jakarta.ws.rs.core.Response;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The body of an answer, whose status and headers, its length among them, are set.
 *
 * @param pieces what goes out, one after the other; what the last has over the length does not
 * @param length how many bytes
 */
record Answer(List<byte[]> pieces, int length) {
  /** What {@code captured} collected, or the error page that it asked for. */
  static Answer of(
      CapturedResponse captured, HttpServletRequest request, HttpServletResponse response) {
    if (captured.error().isPresent()) {
      int status = MissingRoute.status(captured.error().get(), request.getRequestURI());
      response.setStatus(status);
      return json(Json.bytes(Errors.body(status)), request, response);
    }
    return new Answer(captured.body().pieces(), captured.body().length()).sized(request, response);
  }

  /** Returns the body of {@code result} in pieces. Unlike the other factories, sets no header. */
  static Answer ofEntity(Response result) {
    byte[] json = Json.bytes(result.getEntity());
    List<byte[]> pieces = new ArrayList<>();
    for (int from = 0; from < json.length; from += HeldBytes.PIECE) {
      pieces.add(Arrays.copyOfRange(json, from, Math.min(json.length, from + HeldBytes.PIECE)));
    }
    return new Answer(pieces, json.length);
  }

  /** That the request is refused with {@code status}, before anything else is done for it. */
  static Answer error(int status, HttpServletRequest request, HttpServletResponse response) {
    ResponseHeaders.set(request, response);
    response.setStatus(status);
    return json(Json.bytes(Errors.body(status)), request, response);
  }

  /** That there is no room for the request or its answer now: {@code why}. */
  static Answer noRoom(KmsException why, HttpServletRequest request, HttpServletResponse response) {
    response.reset();
    ResponseHeaders.set(request, response);
    Response reported = Errors.answer(why);
    ResponseWriter.writeHead(reported, response);
    return json(Json.bytes(reported.getEntity()), request, response);
  }

  /** Whether the answer to {@code request} has no body, only its length. */
  static boolean isWithoutBody(HttpServletRequest request) {
    return request.getMethod().equals("HEAD");
  }

  private static Answer json(
      byte[] json, HttpServletRequest request, HttpServletResponse response) {
    response.setContentType(MediaType.APPLICATION_JSON);
    return new Answer(List.of(json), json.length).sized(request, response);
  }

  /** Sets the length of {@code response}, and returns what is to be sent. */
  Answer sized(HttpServletRequest request, HttpServletResponse response) {
    if (isWithoutBody(request)) {
      if (length > 0) {
        response.setContentLength(length);
      }
      return new Answer(List.of(), 0);
    }
    int status = response.getStatus();
    // Those two have none, and no length.
    if (status != HttpServletResponse.SC_NO_CONTENT
        && status != HttpServletResponse.SC_NOT_MODIFIED) {
      response.setContentLength(length);
    }
    return this;
  }
}

package io.novakms.http.guard;

import io.novakms.auth.Binding;
import io.novakms.auth.ChannelRoute;
import io.novakms.auth.ClientAddress;
import io.novakms.auth.Proof;
import io.novakms.crypto.StrictJson;
import io.novakms.grant.GrantToken;
import io.novakms.http.exchange.MemoryBudget;
import io.novakms.http.exchange.RequestClient;
import io.novakms.model.KmsException;
import io.novakms.model.KmsException.Kind;
import jakarta.servlet.ServletInputStream;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.ws.rs.NotSupportedException;
import jakarta.ws.rs.core.MediaType;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import tools.jackson.databind.node.ObjectNode;

/** A request as it was received, with nothing of it verified. Not thread-safe. */
public final class InboundRequest {
  private static final int MAX_HEADER_CHARS = 1024;

  /**
   * What a byte of a body takes at most, in bytes and beside itself, while its JSON is read: the
   * characters of its one long text twice in UTF-16, and that text.
   */
  private static final int BYTES_OF_A_BYTE = 5;

  private final HttpServletRequest request;
  private final MessageSize size = new MessageSize();
  private final Work work = new Work();

  /** The server's {@code request}, its body unread. */
  public InboundRequest(HttpServletRequest request) {
    this.request = request;
  }

  /**
   * The header {@code name}; empty where it is missing.
   *
   * @throws KmsException UNAUTHORIZED where it is sent more than once, so that a proxy in between
   *     can not have read another one, and where it is longer than any that the protocol has
   */
  Optional<String> header(String name) {
    List<String> values = Collections.list(request.getHeaders(name));
    if (values.size() > 1) {
      throw KmsException.unauthorized("the header " + name + " must not occur more than once");
    }
    int maxChars = name.equals(GrantToken.HEADER) ? GrantToken.MAX_CHARS : MAX_HEADER_CHARS;
    if (!values.isEmpty() && values.get(0).length() > maxChars) {
      throw KmsException.unauthorized("the header " + name + " is too long");
    }
    return values.isEmpty() ? Optional.empty() : Optional.of(values.get(0));
  }

  /** The client's address, as far as this node can tell. */
  public ClientAddress client() {
    return RequestClient.of(request);
  }

  /** What belongs to this request of the caller of {@code proof}. */
  Binding binding(Proof proof) {
    String query = proof.channelRoute().map(ChannelRoute::query).orElse(request.getQueryString());
    String route = request.getRequestURI() + (query == null ? "" : "?" + query);
    return Binding.of(request.getMethod(), route, proof.signature()).under(proof.grant());
  }

  /** Returns the route, if it has the form of a channel's. */
  Optional<ChannelRoute> channelRoute() {
    return ChannelRoute.parse(request.getMethod(), path(), request.getQueryString());
  }

  /** What this request has reserved, until its answer has left. */
  MemoryBudget.Reservation memory() {
    return MemoryBudget.of(request);
  }

  /** Returns the size of this request and its response, as far as it is known. */
  MessageSize size() {
    return size;
  }

  /** Returns the work that this request has caused so far. */
  Work work() {
    return work;
  }

  /** The server's request, for what only it knows. */
  HttpServletRequest servletRequest() {
    return request;
  }

  /**
   * Accepts a body that is declared as JSON, or not declared: the protocol demands no such header,
   * and deployed callers may send none.
   *
   * @throws NotSupportedException where it is declared as something else
   */
  public void requireJsonType() {
    String type = request.getContentType();
    if (type != null && !type.equals(MediaType.APPLICATION_JSON) && !isJson(type)) {
      throw new NotSupportedException();
    }
  }

  private static boolean isJson(String type) {
    try {
      return MediaType.APPLICATION_JSON_TYPE.isCompatible(MediaType.valueOf(type));
    } catch (IllegalArgumentException e) {
      return false;
    }
  }

  /**
   * Reads the body as one JSON object.
   *
   * @param limit how long it may be
   * @throws KmsException TOO_LARGE where it has more, BAD_REQUEST where it is not such an object or
   *     did not arrive in full; as {@link MemoryBudget.Reservation#add} where there is no memory
   *     for it
   */
  public ObjectNode json(BodyLimit limit) {
    try {
      return StrictJson.object(body(limit));
    } catch (IOException e) {
      throw incomplete(e);
    }
  }

  /**
   * Reads the body as one JSON object. If {@code proof} names a body, it must be this one.
   *
   * @throws KmsException UNAUTHORIZED if it is another body, and as {@link #json(BodyLimit)}
   */
  ObjectNode json(BodyLimit limit, Proof proof) {
    return proof.channelRoute().isPresent() ? json(bytes(limit), proof) : json(limit);
  }

  /** Parses a body that {@link #bytes} returned. If {@code proof} names a body, it must be this. */
  ObjectNode json(byte[] body, Proof proof) {
    if (!proof.channelRoute().map(route -> route.names(body)).orElse(true)) {
      // Not 400, which clients take as final: the damage may be on the way to this node only.
      throw KmsException.unauthorized(
          "the body does not match 'digest', so a proxy may have changed it. Make the proxy pass"
              + " bodies unchanged, or set NOVA_KMS_CLIENT_POST_QUANTUM=off in the client");
    }

    try {
      return StrictJson.object(new ByteArrayInputStream(body));
    } catch (IOException e) {
      throw incomplete(e);
    }
  }

  /** Returns the body as it was sent, for a signature that covers it. */
  byte[] bytes(BodyLimit limit) {
    try {
      ServletInputStream body = body(limit);
      memory().add(body.available());
      return body.readAllBytes();
    } catch (IOException e) {
      throw incomplete(e);
    }
  }

  /** Returns the path as it was sent. */
  String path() {
    return request.getRequestURI();
  }

  private ServletInputStream body(BodyLimit limit) throws IOException {
    ServletInputStream body = request.getInputStream();
    // The exchange has it in memory as a whole, or up to where it is too long.
    int length = body.available();
    if (Math.max(length, request.getContentLengthLong()) > limit.bytes()) {
      throw limit.tooLarge();
    }
    memory().add((long) BYTES_OF_A_BYTE * length);
    size.addBody(length);
    return body;
  }

  private static KmsException incomplete(IOException cause) {
    return new KmsException(Kind.BAD_REQUEST, "the body did not arrive in full", cause);
  }
}

package io.novakms.tee;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.novakms.model.KmsException;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.ConnectException;
import java.net.URI;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;
import tools.jackson.core.io.JsonStringEncoder;

/**
 * JSON over plain HTTP to the Capsule API. Each call ends within the time-out, whatever the other
 * side does, and reads no more than its limit.
 */
final class CapsuleClient {
  /** Enough for any answer that holds no text of the caller's. */
  static final long SMALL_ANSWER_BYTES = 64 * 1024;

  /** The longest body that the API takes (protocol, section 7). */
  static final int MAX_BODY_BYTES = 10 << 20;

  private static final int PAYLOAD_TOO_LARGE = 413;

  private final Duration timeout;
  private final CapsuleTransport http;

  CapsuleClient(URI base, Duration timeout, CapsuleTransport.Factory transports) {
    this.timeout = timeout;
    this.http = transports.open(base.toString().replaceAll("/+$", ""), timeout);
  }

  /**
   * The answer to {@code GET path}.
   *
   * @throws TeeException where there is none in time, it is too long, or no JSON
   * @throws CapsuleRefusal where the status is not 200
   */
  CapsuleResponse get(String path) {
    return CapsuleResponse.parse(
        path, content(path, http.send(path, Optional.empty(), SMALL_ANSWER_BYTES)));
  }

  /**
   * The answer to {@code POST path}, of at most {@code limit} bytes; fails as {@link #get}, and
   * with a {@link KmsException} of kind TOO_LARGE, before anything is sent, where {@code body} is
   * over {@link #MAX_BODY_BYTES}.
   */
  CapsuleResponse post(String path, String body, long limit) {
    return begin(path, body, limit).get();
  }

  /**
   * As {@link #post}, for an answer that is needed later: the TEE works meanwhile. It is to be
   * asked for once, and fails then.
   */
  Supplier<CapsuleResponse> begin(String path, String body, long limit) {
    CapsuleTransport.Pending sent = http.send(path, Optional.of(utf8(body)), limit);
    return () -> CapsuleResponse.parse(path, content(path, sent));
  }

  /**
   * The answer to {@code POST path} as it comes, which is no JSON; fails as {@link #post}.
   *
   * @return at most {@link #SMALL_ANSWER_BYTES}
   */
  byte[] document(String path, String body) {
    return content(path, http.send(path, Optional.of(utf8(body)), SMALL_ANSWER_BYTES));
  }

  private static byte[] utf8(String body) {
    byte[] json = body.getBytes(UTF_8);
    if (json.length > MAX_BODY_BYTES) {
      throw tooLarge(null);
    }
    return json;
  }

  private static KmsException tooLarge(CapsuleRefusal cause) {
    return new KmsException(
        KmsException.Kind.TOO_LARGE,
        "the envelope is too large for this node's TEE, which accepts bodies of "
            + (MAX_BODY_BYTES + " bytes at most, with the content in hex"),
        cause);
  }

  /** {@code text} as a string of JSON, for a body. */
  static String quoted(String text) {
    return '"' + new String(JsonStringEncoder.getInstance().quoteAsCharArray(text)) + '"';
  }

  private byte[] content(String path, CapsuleTransport.Pending sent) {
    CapsuleTransport.Answer response = await(path, sent);
    if (response.status() == PAYLOAD_TOO_LARGE) {
      throw tooLarge(new CapsuleRefusal(path, PAYLOAD_TOO_LARGE));
    }
    if (response.status() != 200) {
      throw new CapsuleRefusal(path, response.status());
    }
    return response.body();
  }

  private CapsuleTransport.Answer await(String path, CapsuleTransport.Pending sent) {
    try {
      return sent.get();
    } catch (InterruptedIOException e) {
      throw new TeeException(
          "the TEE did not answer " + path + " within " + timeout.toMillis() + " ms", e);
    } catch (ConnectException e) {
      // Capsule never restarts its API. Liveness stays UP, because a restart erases the secret.
      throw new TeeException(
          ("the TEE refused the connection for " + path + ": is it running, at CAPSULE_API_URL?")
              + " If it keeps refusing, the enclave must be replaced. Another member must hold the"
              + " master secret first, or only custodians can recover it",
          e);
    } catch (IOException e) {
      throw new TeeException(
          "the TEE gave no usable answer to " + path + ": is it running, at CAPSULE_API_URL?", e);
    }
  }
}

package io.novakms.client;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Whether an answer is a certain node's, and to just the request that was sent to it. */
final class AnswerCheck {
  /**
   * Refusals that may come before a node knows the caller: they mean to try again, or elsewhere.
   */
  private static final Set<Integer> UNSEALED = Set.of(403, 429, 500, 502, 503, 504);

  /** Of envelopes that don't say which request they answer, so many are known again. */
  private static final int KNOWN_AGAIN = 4096;

  private final Node node;
  private final InstanceKeys keys;
  private final Set<String> opened =
      Collections.synchronizedSet(
          Collections.newSetFromMap(
              new LinkedHashMap<>() {
                private static final long serialVersionUID = 1L;

                @Override
                protected boolean removeEldestEntry(Map.Entry<String, Boolean> eldest) {
                  return size() > KNOWN_AGAIN;
                }
              }));

  AnswerCheck(Node node, InstanceKeys keys) {
    this.node = node;
    this.keys = keys;
  }

  /**
   * Whether the node signed an answer to this request. An error from before the node knew the
   * caller is not signed.
   *
   * @throws NodeException where another wallet signed it, or nobody signed a success
   */
  boolean isSigned(Answer answer) {
    Optional<String> signature = answer.header("X-KMS-Response-Signature");
    if (signature.isEmpty() && answer.status() >= 400) {
      return false;
    }
    String message = "NovaKMS:Response:" + answer.requestSignature() + ":" + node.wallet();
    try {
      if (keys.signerOf(message, signature.orElse("")).equals(node.wallet())) {
        return true;
      }
    } catch (IllegalArgumentException e) {
      throw notBelieved(answer, "its signature is malformed", e);
    }
    throw notBelieved(answer, "another wallet signed it", null);
  }

  /** What a signed answer holds. */
  JsonNode open(Answer answer) {
    try {
      return opened(answer, answer.json());
    } catch (IllegalArgumentException e) {
      throw notBelieved(answer, "its body is not JSON", e);
    }
  }

  /**
   * Why the node refused the request. A node seals that once it knows the caller; a refusal that is
   * not sealed is returned only where it means to try again, or another node.
   */
  NodeException refusal(Answer answer, boolean isSigned) {
    ObjectNode error = answer.error();
    if (error.has("sealed")) {
      return NodeException.proven(
          answer.status(), opened(answer, error.get("sealed")), answer.retryAfter());
    }
    return unsealed(answer, isSigned);
  }

  /**
   * Returns the content of a response in a channel, or throws the refusal that it holds.
   *
   * @param digest of the request's body, in hex
   * @param onGenuine runs if the node sealed the response
   */
  JsonNode inChannel(Answer answer, ChannelCipher cipher, String digest, Runnable onGenuine) {
    boolean isSuccess = answer.status() == 200;
    JsonNode sealed = isSuccess ? answer.error() : answer.error().get("sealed");
    if (sealed == null) {
      throw unsealed(answer, false);
    }
    JsonNode content;
    try {
      content = Json.object(cipher.open("response:" + answer.status() + ":" + digest, sealed));
    } catch (IllegalArgumentException e) {
      throw notBelieved(answer, "the node did not seal it for this request", e);
    }
    if (!isBound(answer, content.path("bound"))) {
      throw notBelieved(answer, mismatch(answer, content.path("bound")), null);
    }
    onGenuine.run();
    if (!isSuccess) {
      throw NodeException.proven(answer.status(), content, answer.retryAfter());
    }
    return content;
  }

  private NodeException unsealed(Answer answer, boolean isSigned) {
    if (UNSEALED.contains(answer.status()) || !node.binds()) {
      return answer.refusal(isSigned);
    }
    if (answer.status() == 413) {
      return notBelieved(answer, "the node or a proxy says that the request is too large", null);
    }
    return notBelieved(answer, "nothing proves that the node said so", null);
  }

  private JsonNode opened(Answer answer, JsonNode sealed) {
    Envelope envelope;
    JsonNode content;
    try {
      envelope = Envelope.of(sealed);
      content = Json.object(keys.open(node.teePubkey(), envelope));
    } catch (IllegalArgumentException e) {
      throw notBelieved(answer, "its body is not the node's envelope", e);
    } catch (NodeException e) {
      // That the enclave's runtime got no request must not pass for a request that the node never
      // got.
      throw notBelieved(answer, "the instance's keys could not open it: " + e.said(), e);
    }
    boolean isOfThisRequest =
        content.has("bound") || node.binds() || !answer.grant().isEmpty()
            ? isBound(answer, content.path("bound"))
            // It has what no request has, and was not seen before.
            : content.has("app_id") && opened.add(envelope.nonce());
    if (!isOfThisRequest) {
      throw notBelieved(answer, mismatch(answer, content.path("bound")), null);
    }
    return content;
  }

  private static String mismatch(Answer answer, JsonNode bound) {
    boolean isRerouted =
        sha256(answer.requestSignature()).equals(bound.path("request").stringValue(null))
            && !answer.route().equals(bound.path("route").stringValue(null));
    if (!answer.grant().equals(bound.path("grant").asString(""))) {
      return "it does not name the request's grant";
    }
    return "it is the response to another request"
        + (isRerouted
            ? ", whose path or query differs; check that no proxy sorts or changes them"
            : "");
  }

  private static boolean isBound(Answer answer, JsonNode bound) {
    return answer.method().equals(bound.path("method").stringValue(null))
        && answer.route().equals(bound.path("route").stringValue(null))
        && sha256(answer.requestSignature()).equals(bound.path("request").stringValue(null))
        && answer.grant().equals(bound.path("grant").asString(""))
        && bound.path("status").isIntegralNumber()
        && Json.asInt(bound.path("status"), 0) == answer.status();
  }

  static String sha256(String text) {
    try {
      byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
      return Hex.encode(MessageDigest.getInstance("SHA-256").digest(bytes));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every Java has SHA-256", e);
    }
  }

  private static NodeException notBelieved(Answer answer, String why, Throwable cause) {
    return NodeException.notBelieved(answer.status(), why, cause);
  }
}

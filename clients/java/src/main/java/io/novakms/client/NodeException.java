package io.novakms.client;

import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeoutException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;

/** What one node was asked did not come about. */
public final class NodeException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /** The code where no answer came. */
  public static final String NO_ANSWER = "no_answer";

  /** The code where an answer came that can't be the node's. */
  public static final String NOT_BELIEVED = "not_believed";

  /** The code if a node ignored an extension of the request. */
  static final String UNSUPPORTED = "unsupported";

  /** The code if a node has no certificate from the pinned cluster key. */
  static final String NOT_CERTIFIED = "not_certified";

  /** The code with which a node asks for proof of the enclave that this instance runs in. */
  static final String ATTESTATION_REQUIRED = "attestation_required";

  private static final String CHAIN_UNREACHABLE = "chain_unreachable";

  /** Statuses that a node or its front gives to a request that is too large to be read. */
  private static final Set<Integer> TOO_LARGE = Set.of(413, 414, 431);

  /** Codes of 503 after which nothing has changed. */
  private static final Set<String> NOTHING_DONE = Set.of("service_unavailable", "undecided");

  private final int status;
  private final String code;
  private final String said;
  private final transient JsonNode proof;
  private final boolean signed;
  private final Duration retryAfter;
  private final boolean sent;
  private String requestLabel = "";

  private NodeException(
      int status,
      String code,
      String said,
      JsonNode proof,
      boolean signed,
      Duration retryAfter,
      boolean sent,
      Throwable cause) {
    super((status == 0 ? "" : status + " ") + code + ": " + said, cause);
    this.status = status;
    this.code = code;
    this.said = said;
    this.proof = proof;
    this.signed = signed;
    this.retryAfter = retryAfter;
    this.sent = sent;
  }

  static NodeException noAnswer(String why, Throwable cause) {
    return noAnswer(why, cause, true);
  }

  /** Returns a failure without a response; {@code sent} is false only if that is certain. */
  static NodeException noAnswer(String why, Throwable cause, boolean sent) {
    return new NodeException(
        0, NO_ANSWER, why, MissingNode.getInstance(), false, Duration.ZERO, sent, cause);
  }

  static NodeException notBelieved(int status, String why, Throwable cause) {
    return new NodeException(
        status, NOT_BELIEVED, why, MissingNode.getInstance(), false, Duration.ZERO, true, cause);
  }

  static NodeException unsupported(Requests.Request request) {
    String why =
        request.isList()
            ? "it did not confirm the list; consistent lists need nodes of release 2.0.0 or later"
            : "it ignored the policy, proof or generation, as a native node does; use other nodes";
    return new NodeException(
        200, UNSUPPORTED, why, MissingNode.getInstance(), true, Duration.ZERO, true, null);
  }

  /** Returns the failure of a node without channels, for a client that requires them. */
  static NodeException withoutChannels() {
    String why =
        "it offers no post-quantum channel; check that its front passes on /nonce and /kms/channel"
            + " unchanged. If it is a native node, set"
            + " NOVA_KMS_CLIENT_POST_QUANTUM=prefer";
    return new NodeException(
        0, UNSUPPORTED, why, MissingNode.getInstance(), false, Duration.ZERO, false, null);
  }

  /** Returns this failure of a channel, with a remedy if it looks like a proxy's refusal. */
  NodeException withProxyHint() {
    if (isProven() || !(status == 405 || (status == 403 && code.equals("no_code")))) {
      return this;
    }
    String why =
        said
            + "; a proxy must pass POST /kms/channel and POST /kms/data unchanged, or else set"
            + " NOVA_KMS_CLIENT_POST_QUANTUM=off";
    return new NodeException(status, code, why, proof, signed, retryAfter, sent, this)
        .in(requestId().orElse(""));
  }

  /** As after any 403, the listed keys may be those of a node that has restarted since. */
  static NodeException notCertified(String clusterKey) {
    String why =
        "it has no certificate from the pinned cluster key "
            + clusterKey
            + "; it is a false node, or a native one, or the pin is wrong";
    return new NodeException(
        403, NOT_CERTIFIED, why, MissingNode.getInstance(), false, Duration.ZERO, false, null);
  }

  /** Returns this demand for an attestation, explained for keys that can't give one. */
  NodeException withoutEnclave() {
    String why =
        "the key's policy needs an attestation, which only keys in an enclave can give; use"
            + " InstanceKeys.inEnclave, or unset NOVA_KMS_CLIENT_WALLET_KEY_FILE";
    return new NodeException(status, code, why, proof, signed, retryAfter, sent, this)
        .in(requestId().orElse(""));
  }

  /** A refusal with the fields of {@code error}, which the node sealed for this request. */
  static NodeException proven(int status, JsonNode error, Duration retryAfter) {
    return new NodeException(
        status,
        code(error),
        Json.asText(error.path("message")),
        error,
        true,
        retryAfter,
        true,
        null);
  }

  /** A refusal in plain words, which anyone on the way can have written. */
  static NodeException plain(int status, JsonNode error, boolean signed, Duration retryAfter) {
    String message = Json.asText(error.path("message"));
    return new NodeException(
        status, code(error), message, MissingNode.getInstance(), signed, retryAfter, true, null);
  }

  /** The same failure, which came before the request itself was sent. */
  NodeException beforeRequest() {
    return new NodeException(status, code, said, proof, signed, retryAfter, false, this)
        .in(requestId().orElse(""));
  }

  /** Records the id of the request that failed, unless it is invalid, and returns this. */
  NodeException in(String requestId) {
    requestLabel = RequestIds.label(requestId);
    return this;
  }

  /** Returns the response's {@code X-Request-Id}, by which an operator finds the request. */
  public Optional<String> requestId() {
    return RequestIds.lastIn(requestLabel);
  }

  @Override
  public String getMessage() {
    return super.getMessage() + requestLabel;
  }

  private static String code(JsonNode error) {
    String code = Json.asText(error.path("code"));
    return code.isEmpty() ? "no_code" : code;
  }

  /** The HTTP status of the answer; 0 where there was none. */
  public int status() {
    return status;
  }

  /** The node's error code (protocol, section 6), or one of this class's. */
  public String code() {
    return code;
  }

  /** The node's words, or why there are none that count. */
  public String said() {
    return said;
  }

  /** Returns whether the node did not accept the request's proof, nonce or ticket. */
  boolean isUnauthorized() {
    return status == 403 && code.equals("unauthorized");
  }

  /** Returns whether the node proved that it did nothing, because the channel had ended. */
  boolean isChannelExpired() {
    return isProven() && status == 403 && code.equals("channel_expired");
  }

  /** Whether there was no answer in time. */
  boolean isLate() {
    return getCause() instanceof TimeoutException
        || getCause() instanceof NodeException former && former.isLate();
  }

  /** Returns whether a retry at this node is pointless until a setting or the request changes. */
  boolean isPermanent() {
    return TOO_LARGE.contains(status)
        || getCause() instanceof Http.Misconfigured
        || (getCause() instanceof NodeException former && former.isPermanent());
  }

  /** Returns whether the request may have reached the node. */
  boolean wasSent() {
    return sent;
  }

  /** Whether {@code node} may have done what was asked all the same. */
  boolean mayBeDone(Node node) {
    return sent && (leavesOutcomeOpen() || !isWordOf(node));
  }

  /** Returns whether the request may have been carried out even if this failure is believed. */
  boolean leavesOutcomeOpen() {
    boolean isRefusal = status < 500 || status == 507 || NOTHING_DONE.contains(code);
    return status == 0 || code.equals(NOT_BELIEVED) || !isRefusal;
  }

  /** Returns whether {@code node} sealed this refusal, or signed it and is native. */
  boolean isWordOf(Node node) {
    return isProven() || (signed && !node.binds());
  }

  /** Returns whether the node sealed that it can't do this while it can't read the chain. */
  boolean isChainOutage() {
    return isProven() && status == 503 && proven("reason").equals(CHAIN_UNREACHABLE);
  }

  /** Whether the node sealed just this refusal for just this request. */
  boolean isProven() {
    return !proof.isMissingNode();
  }

  /** Whether the node signed an answer to this request, though perhaps not this one. */
  boolean isSigned() {
    return signed;
  }

  /** A field of a proven refusal; empty where there is none. */
  String proven(String field) {
    return Json.asText(proof.path(field));
  }

  /** How long the node asks to wait. */
  Duration retryAfter() {
    return retryAfter;
  }
}

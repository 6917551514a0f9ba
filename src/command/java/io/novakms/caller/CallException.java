package io.novakms.caller;

import io.novakms.model.Wallet;
import io.novakms.peer.PeerHttp;
import io.novakms.tool.RequestIds;
import java.time.Duration;
import java.util.Optional;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;

/** A call to a node failed: the node refused it, or no trustworthy response arrived. */
public final class CallException extends RuntimeException {
  /** The code if no response arrived. */
  public static final String NO_ANSWER = "no_answer";

  /** The code if the response cannot be the node's response to this request. */
  public static final String NOT_BELIEVED = "not_believed";

  private static final long serialVersionUID = 1L;
  private static final int MAX_MESSAGE_CHARS = 2_000;

  private final int status;
  private final String code;
  private final transient JsonNode sealed;
  private String requestLabel = "";
  private Duration retryAfter;
  private boolean isUnsent;
  private boolean provesNotAdmin;

  private CallException(int status, String code, String message, JsonNode sealed, Throwable cause) {
    super(printable(message), cause);
    this.status = status;
    this.code = printable(code);
    this.sealed = sealed;
  }

  /** Reports that no response arrived. The node may still have carried out the request. */
  public static CallException noResponse(String reason, Throwable cause) {
    return new CallException(0, NO_ANSWER, reason, MissingNode.getInstance(), cause);
  }

  static CallException untrusted(int status, String reason, Throwable cause) {
    return new CallException(status, NOT_BELIEVED, reason, MissingNode.getInstance(), cause);
  }

  /** The status is that of a refusal, because repeating the call does not help. */
  static CallException notCertified(Wallet clusterKey) {
    String reason =
        "nothing was sent, because the node has no certificate from the pinned cluster key "
            + clusterKey
            + ". It is a false node, or a native one, or the pin is wrong";
    return new CallException(403, "not_certified", reason, MissingNode.getInstance(), null);
  }

  /** Reports that a node lacks what a request needs. The request was therefore not sent. */
  static CallException unsupported(String reason) {
    return new CallException(400, "unsupported", reason, MissingNode.getInstance(), null);
  }

  static CallException refused(int status, JsonNode error, boolean isSealed) {
    return new CallException(
        status,
        error.path("code").asString("no_code"),
        error.path("message").asString("HTTP " + status),
        isSealed ? error : MissingNode.getInstance(),
        null);
  }

  /**
   * Adds the request's id and the pause that {@code response} names, and returns this exception.
   */
  CallException in(PeerHttp.Answer response) {
    requestLabel = RequestIds.label(response.head());
    retryAfter =
        response
            .head()
            .header("Retry-After")
            .filter(seconds -> seconds.matches("[0-9]{1,9}"))
            .map(seconds -> Duration.ofSeconds(Long.parseLong(seconds)))
            .orElse(null);
    return this;
  }

  /** Returns the pause that the response asked for. */
  Optional<Duration> retryAfter() {
    return Optional.ofNullable(retryAfter);
  }

  /** Returns the message without the id of this request. */
  public String said() {
    return super.getMessage();
  }

  @Override
  public String getMessage() {
    return super.getMessage() + requestLabel;
  }

  /** Returns the same failure with another message. */
  CallException withMessage(String message) {
    return new CallException(status, code, message, sealed, this).provingNotAdmin(provesNotAdmin);
  }

  /** Records the result of {@link #provesNotAdmin}, and returns this exception. */
  CallException provingNotAdmin(boolean isProven) {
    provesNotAdmin = isProven;
    return this;
  }

  /**
   * Returns whether a node signed, for this request, that the caller is not an admin of the app.
   */
  public boolean provesNotAdmin() {
    return provesNotAdmin;
  }

  /** Records that the failure came before the request was sent, and returns this exception. */
  CallException beforeSending() {
    isUnsent = true;
    return this;
  }

  /**
   * Returns whether the node may have carried out the request in spite of this failure. Anyone on
   * the way can deliver a request and then write an error that is not sealed.
   */
  public boolean mayHaveActed() {
    return !isUnsent && (sealed.isMissingNode() || status >= 500 && status != 507);
  }

  /** Returns whether this failure says that the request was refused and should not be repeated. */
  public boolean isRefusal() {
    return !code.equals(NOT_BELIEVED)
        && (status >= 400 && status < 500 && status != 429 || status == 507);
  }

  /** Returns the HTTP status, or 0 if there was no response. */
  public int status() {
    return status;
  }

  /** Returns the protocol's error code, {@link #NO_ANSWER} or {@link #NOT_BELIEVED}. */
  public String code() {
    return code;
  }

  /**
   * Returns the error that the node sealed for this request, or a missing node. Anyone on the way
   * can have written an error that is not sealed.
   */
  public JsonNode sealed() {
    return sealed;
  }

  /** Text from the network must not be able to control the user's terminal. */
  private static String printable(String text) {
    String shown = text.length() > MAX_MESSAGE_CHARS ? text.substring(0, MAX_MESSAGE_CHARS) : text;
    return shown.replaceAll("\\p{Cc}", " ");
  }
}

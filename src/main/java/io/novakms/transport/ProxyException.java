package io.novakms.transport;

import io.novakms.config.HttpProxy;
import io.novakms.peer.PeerException.Fault;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The proxy did not connect this node to a host. The message says why in words of this node's own,
 * names the proxy without its password, and calls the host "it".
 */
final class ProxyException extends IOException {
  private static final long serialVersionUID = 1L;

  private static final int UNAUTHORIZED = 401;
  private static final int FORBIDDEN = 403;
  private static final int CREDENTIALS_NEEDED = 407;
  private static final int REQUEST_TIMEOUT = 408;
  private static final int TOO_MANY = 429;
  private static final int SERVER_ERROR = 500;
  private static final int BAD_GATEWAY = 502;
  private static final int GATEWAY_TIMEOUT = 504;

  /** What the proxy of an enclave says with 401, and with what its 503 begins. */
  private static final String POLICY = "blocked by egress security policy";

  private static final String ENCLAVES_FAILURE = "os_err:";

  private static final String ALLOW = ": have it allow this host and port, or add it to no_proxy";

  /** Kinds of failures, by what operating systems and proxies call them. */
  private static final List<Reason> REASONS =
      List.of(
          new Reason("lookup|not known|resol|dns", "the proxy finds no address for its host name"),
          new Reason("refused", "it refuses connections on that port"),
          new Reason("timed out|timeout", "it does not answer"),
          new Reason("unreachable|no route", "there is no route to it"));

  private record Reason(Pattern words, String meaning) {
    Reason(String words, String meaning) {
      this(Pattern.compile(words, Pattern.CASE_INSENSITIVE), meaning);
    }
  }

  private final Fault fault;
  private final boolean lasting;

  private ProxyException(Fault fault, HttpProxy proxy, String what, Throwable cause) {
    this(fault, false, proxy, what, cause);
  }

  private ProxyException(
      Fault fault, boolean lasting, HttpProxy proxy, String what, Throwable cause) {
    super("the proxy " + proxy + " " + what, cause);
    this.fault = fault;
    this.lasting = lasting;
  }

  /** Returns whether the proxy will refuse again until someone changes a setting. */
  boolean isLasting() {
    return lasting;
  }

  /** What it means for a peer that is reached through the proxy. */
  Fault fault() {
    return fault;
  }

  /** Nothing listens there. */
  static ProxyException unreachable(HttpProxy proxy, IOException cause) {
    return new ProxyException(
        Fault.UNREACHABLE, proxy, "can't be reached: is HTTPS_PROXY or HTTP_PROXY right?", cause);
  }

  /** It did not say in time whether it can connect. */
  static ProxyException silent(HttpProxy proxy, long millis) {
    return new ProxyException(
        Fault.TIMED_OUT, proxy, "could not connect to it within " + millis + " ms", null);
  }

  /** What listens there does not speak HTTP. */
  static ProxyException garbled(HttpProxy proxy) {
    return new ProxyException(Fault.UNREACHABLE, proxy, "does not answer in HTTP", null);
  }

  /**
   * It refused.
   *
   * @param body the beginning of its answer, of which only the kind of failure is told
   */
  static ProxyException refused(HttpProxy proxy, int status, String body) {
    String with = " (HTTP status " + status + ")";
    if (status == UNAUTHORIZED) {
      return refusal(
          proxy,
          status,
          "does not let this node reach it"
              + with
              + ": egress.allow of the enclave lacks its host");
    }
    if (status == CREDENTIALS_NEEDED) {
      return refusal(
          proxy,
          status,
          (proxy.authorization().isPresent() ? "wants another" : "wants a")
              + " user and password"
              + with
              + ": HTTPS_PROXY and HTTP_PROXY take them as http://user:password@host:port");
    }
    return refusal(
        proxy,
        status,
        status >= BAD_GATEWAY && status <= GATEWAY_TIMEOUT
            ? "can't connect to it" + with + reason(body)
            : "refuses to connect to it" + with + (status == FORBIDDEN ? ALLOW : ""));
  }

  /**
   * What an answer to a plain request means, where the proxy gave it and not the host.
   *
   * @param body its beginning
   */
  static Optional<ProxyException> ofAnswer(HttpProxy proxy, int status, String body) {
    boolean isProxys =
        status == CREDENTIALS_NEEDED || body.equals(POLICY) || body.startsWith(ENCLAVES_FAILURE);
    if (status == FORBIDDEN && !isJson(body)) {
      return Optional.of(
          refusal(
              proxy,
              status,
              "or the host behind it refuses the request (HTTP status 403)" + ALLOW));
    }
    return isProxys ? Optional.of(refused(proxy, status, body)) : Optional.empty();
  }

  /** Nodes and providers refuse in JSON: with an object, or with an array for a batch. */
  private static boolean isJson(String body) {
    return body.strip().startsWith("{") || body.strip().startsWith("[");
  }

  private static ProxyException refusal(HttpProxy proxy, int status, String what) {
    boolean lasting = status < SERVER_ERROR && status != REQUEST_TIMEOUT && status != TOO_MANY;
    return new ProxyException(Fault.UNREACHABLE, lasting, proxy, what, null);
  }

  private static String reason(String body) {
    return REASONS.stream()
        .filter(reason -> reason.words().matcher(body).find())
        .map(reason -> ": " + reason.meaning())
        .findFirst()
        .orElse("");
  }
}

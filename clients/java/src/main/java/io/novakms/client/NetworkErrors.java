package io.novakms.client;

import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.http.HttpResponse;
import java.nio.channels.UnresolvedAddressException;
import java.nio.charset.StandardCharsets;
import java.security.cert.CertificateException;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;

/**
 * The failures of one exchange. Each names the hop that failed, and what to do.
 *
 * @param label what messages call the exchange
 * @param proxy the proxy that it goes through
 */
record NetworkErrors(String label, Optional<InetSocketAddress> proxy) {
  /** The JDK tells the status of a refused tunnel only in its message. */
  private static final Pattern TUNNEL = Pattern.compile("Tunnel failed, got: ([0-9]{3})");

  private static final int MAX_CAUSES = 16;
  private static final String ALLOW =
      "; have the proxy allow this host and port (an enclave's egress.allow), or add it to no_proxy";

  /** Returns whether {@code failure} is, or comes from, a rejected TLS certificate. */
  static boolean isBadCertificate(Throwable failure) {
    return cause(failure, CertificateException.class).isPresent();
  }

  /** Explains why the HTTP client threw {@code failure}. */
  NodeException of(Throwable failure, boolean sent) {
    Optional<String> rejected =
        cause(failure, CertificateException.class).map(e -> String.valueOf(e.getMessage()));
    if (rejected.isPresent()) {
      String advice =
          "check the URL, or name the certificate authority in nova-kms.client.ca-file"
              + " (NOVA_KMS_CLIENT_CA_FILE), or in javax.net.ssl.trustStore if your code builds the"
              + " client";
      return lasting(
          "its TLS certificate was rejected (" + rejected.get() + "); " + advice, failure, sent);
    }
    Matcher tunnel = TUNNEL.matcher(String.valueOf(failure.getMessage()));
    if (tunnel.find()) {
      int status = Integer.parseInt(tunnel.group(1));
      return status >= 500 || status == 408 || status == 429
          ? passing(hop() + " could not connect to it (" + status + ")", failure, sent)
          : lasting(hop() + " refused to connect to it (" + status + ")" + ALLOW, failure, sent);
    }
    if (failure instanceof ConnectException) {
      boolean isUnknown = cause(failure, UnresolvedAddressException.class).isPresent();
      String reason = isUnknown ? " (unknown host)" : " (refused or unreachable)";
      String why =
          proxy.isEmpty() ? reason : " to " + hop() + reason + "; check https_proxy and http_proxy";
      return passing("can't connect" + why, failure, sent);
    }
    String detail = cause(failure, SSLException.class).map(e -> ": " + e.getMessage()).orElse("");
    String kind = failure.getClass().getSimpleName();
    return passing("the exchange" + way() + " failed (" + kind + detail + ")", failure, sent);
  }

  /** Explains that no response came in time. */
  NodeException late(long millis, Throwable cause) {
    return passing("no response within " + millis + " ms" + way(), cause, true);
  }

  /** Returns the reason if {@code response} is the refusal of a proxy. */
  Optional<String> refusalIn(HttpResponse<byte[]> response) {
    int status = response.statusCode();
    if (status == 407) {
      return Optional.of(hop() + EnvironmentProxy.REJECTED);
    }
    if (proxy.isEmpty() || (status != 401 && status != 403)) {
      return Optional.empty();
    }
    // The JDK returns a 401 to a tunnel as a response without a body. Nodes refuse in JSON.
    boolean isProxys =
        response.body() == null
            || (!Http.isSecure(response.uri())
                && !new String(response.body(), StandardCharsets.UTF_8).strip().startsWith("{"));
    String why = hop() + ", or the server behind it, refused the request (" + status + ")" + ALLOW;
    return isProxys ? Optional.of(why) : Optional.empty();
  }

  /** Returns a failure that lasts until someone changes a setting. */
  NodeException lasting(String why, Throwable cause, boolean sent) {
    return passing(why, new Http.Misconfigured(why, cause), sent);
  }

  private NodeException passing(String why, Throwable cause, boolean sent) {
    return NodeException.noAnswer(label + ": " + why, cause, sent);
  }

  private String way() {
    return proxy.isEmpty() ? "" : " through " + hop();
  }

  private String hop() {
    return proxy
        .map(at -> "the proxy " + at.getHostString() + ":" + at.getPort())
        .orElse("a proxy");
  }

  private static Optional<Throwable> cause(Throwable failure, Class<? extends Throwable> type) {
    return Stream.iterate(failure, cause -> cause != null, Throwable::getCause)
        .limit(MAX_CAUSES)
        .filter(type::isInstance)
        .findFirst();
  }
}

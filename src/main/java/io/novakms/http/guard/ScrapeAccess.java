package io.novakms.http.guard;

import io.novakms.auth.ClientAddressResolver;
import io.novakms.config.KmsConfig;
import io.novakms.config.SensitiveText;
import io.novakms.model.KmsException;
import jakarta.servlet.http.HttpServletRequest;
import java.net.InetAddress;
import java.util.List;

/**
 * Decides which callers may read the metrics: those that send the token, or, where none is set,
 * those that call from an allowed address.
 *
 * <p>A request that a proxy passed on comes from where the proxy says, if the proxy is trusted. If
 * it is not, its origin is unknown, and it is refused: a proxy on the same machine would otherwise
 * make every caller local.
 */
public record ScrapeAccess(KmsConfig.Metrics settings, ClientAddressResolver clients) {
  private static final String BEARER = "Bearer ";
  private static final List<String> PASSED_ON = List.of("X-Forwarded-For", "Forwarded", "Via");

  /**
   * Lets {@code request} pass.
   *
   * @throws KmsException UNAUTHORIZED where the token is missing or wrong, FORBIDDEN where the
   *     address is not allowed
   */
  public void require(InboundRequest request) {
    if (admits(request)) {
      return;
    }
    throw settings.token().isPresent()
        ? KmsException.unauthorized(
            "reading the metrics requires KMS_METRICS_TOKEN as a bearer token")
        : KmsException.forbidden(
            "this address may not read the metrics: add it to KMS_METRICS_ALLOW, or set a token");
  }

  /** Returns whether the caller of {@code request} may read the metrics. */
  public boolean admits(InboundRequest request) {
    return settings.token().map(token -> sends(request, token)).orElseGet(() -> isAllowed(request));
  }

  private static boolean sends(InboundRequest request, SensitiveText token) {
    return request
        .header("Authorization")
        .filter(sent -> sent.regionMatches(true, 0, BEARER, 0, BEARER.length()))
        .map(sent -> sent.substring(BEARER.length()).strip())
        .filter(sent -> !sent.isEmpty())
        // In constant time.
        .filter(sent -> new SensitiveText(sent).equals(token))
        .isPresent();
  }

  private boolean isAllowed(InboundRequest request) {
    HttpServletRequest asked = request.servletRequest();
    boolean direct = PASSED_ON.stream().allMatch(h -> asked.getHeader(h) == null);
    if (!direct && !clients.isTrusted(asked.getRemoteAddr())) {
      return false;
    }
    InetAddress client = request.client().address();
    return settings.allowed().stream().anyMatch(block -> block.contains(client));
  }
}

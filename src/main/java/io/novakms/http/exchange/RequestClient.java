package io.novakms.http.exchange;

import io.novakms.auth.ClientAddress;
import io.novakms.auth.ClientAddressResolver;
import jakarta.servlet.http.HttpServletRequest;
import java.util.Collections;

/** Where a request comes from: found out once, when its exchange begins. */
public final class RequestClient {
  static final String ATTRIBUTE = "io.novakms.http.client";

  private RequestClient() {}

  /** Finds it out, as far as {@code clients} can tell, and lets {@link #of} know it. */
  public static ClientAddress resolve(HttpServletRequest request, ClientAddressResolver clients) {
    ClientAddress client =
        clients.resolve(
            request.getRemoteAddr(), Collections.list(request.getHeaders("X-Forwarded-For")));
    request.setAttribute(ATTRIBUTE, client);
    return client;
  }

  /** The client of {@code request}, whose exchange has begun. */
  public static ClientAddress of(HttpServletRequest request) {
    return (ClientAddress) request.getAttribute(ATTRIBUTE);
  }
}

package io.novakms.http.exchange;

import io.novakms.http.message.RequestId;
import jakarta.servlet.ServletInputStream;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletRequestWrapper;
import java.lang.reflect.Proxy;
import java.util.Collections;
import java.util.Enumeration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * A copy of the parts of a request that routes read. Payara gives its own object to another client
 * as soon as a connection breaks, so no thread may read that one after the dispatch. Used by one
 * thread at a time.
 */
final class DetachedRequest extends HttpServletRequestWrapper {
  private static final HttpServletRequest NOT_COPIED =
      (HttpServletRequest)
          Proxy.newProxyInstance(
              DetachedRequest.class.getClassLoader(),
              new Class<?>[] {HttpServletRequest.class},
              (_, method, _) -> {
                throw new UnsupportedOperationException(
                    "DetachedRequest does not copy the result of " + method.getName());
              });

  private static final List<String> ATTRIBUTES =
      List.of(MemoryBudget.ATTRIBUTE, RequestClient.ATTRIBUTE, RequestId.ATTRIBUTE);

  private final String method;
  private final String contextPath;
  private final String uri;
  private final String query;
  private final String contentType;
  private final long contentLength;
  private final ServletInputStream body;
  private final Map<String, List<String>> headers = new HashMap<>();
  private final Map<String, Object> attributes = new HashMap<>();

  DetachedRequest(ReceivedRequest request) {
    super(NOT_COPIED);
    this.method = request.getMethod();
    this.contextPath = request.getContextPath();
    this.uri = request.getRequestURI();
    this.query = request.getQueryString();
    this.contentType = request.getContentType();
    this.contentLength = request.getContentLengthLong();
    this.body = request.getInputStream();
    for (String name : Collections.list(request.getHeaderNames())) {
      headers.computeIfAbsent(normalized(name), _ -> Collections.list(request.getHeaders(name)));
    }
    ATTRIBUTES.forEach(name -> attributes.put(name, request.getAttribute(name)));
  }

  private static String normalized(String header) {
    return header.toLowerCase(Locale.ROOT);
  }

  @Override
  public String getMethod() {
    return method;
  }

  @Override
  public String getContextPath() {
    return contextPath;
  }

  @Override
  public String getRequestURI() {
    return uri;
  }

  @Override
  public String getQueryString() {
    return query;
  }

  @Override
  public String getContentType() {
    return contentType;
  }

  @Override
  public long getContentLengthLong() {
    return contentLength;
  }

  @Override
  public ServletInputStream getInputStream() {
    return body;
  }

  @Override
  public Enumeration<String> getHeaders(String name) {
    return Collections.enumeration(headers.getOrDefault(normalized(name), List.of()));
  }

  @Override
  public Object getAttribute(String name) {
    return attributes.get(name);
  }

  @Override
  public void setAttribute(String name, Object value) {
    attributes.put(name, value);
  }
}

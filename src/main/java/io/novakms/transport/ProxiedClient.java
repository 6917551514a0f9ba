package io.novakms.transport;

import io.novakms.config.Egress;
import io.novakms.config.HttpProxy;
import io.novakms.config.SensitiveText;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import okhttp3.Call;
import okhttp3.Dns;
import okhttp3.HttpUrl;
import okhttp3.Interceptor;
import okhttp3.OkHttpClient;
import okhttp3.Request;
import okhttp3.Response;

/**
 * One HTTP client in each form that the way out asks for: direct, through the proxy for https, and
 * through the one for http. All share threads and idle connections.
 */
final class ProxiedClient {
  private static final long MOST_OF_A_REFUSAL = 256;

  private final Egress egress;
  private final OkHttpClient direct;
  private final Optional<OkHttpClient> tunnelled;
  private final Optional<OkHttpClient> forwarded;

  /**
   * Those of {@code direct}.
   *
   * @param direct which uses no proxy
   * @param limit how long it may take to be connected through a proxy
   */
  ProxiedClient(Egress egress, OkHttpClient direct, Duration limit) {
    this.egress = egress;
    this.direct = direct;
    this.tunnelled = egress.https().map(proxy -> tunnelled(direct, proxy, limit));
    this.forwarded = egress.http().map(proxy -> forwarded(direct, proxy));
  }

  /** Prepares {@code request} on the way that its URL takes. */
  Call newCall(Request request) {
    Optional<OkHttpClient> proxied =
        egress
            .proxyFor(request.isHttps(), request.url().host(), request.url().port())
            .flatMap(proxy -> request.isHttps() ? tunnelled : forwarded);
    return proxied.orElse(direct).newCall(request);
  }

  /** Why there is no way to where {@code request} goes; empty where there may be one. */
  Optional<String> whyNoWay(Request request) {
    HttpUrl url = request.url();
    return egress.proxyFor(url.isHttps(), url.host(), url.port()).isPresent()
        ? Optional.empty()
        : egress.whyNoWay(url.isHttps(), url.host(), url.port());
  }

  /** Ends its threads when they have nothing to do, and closes idle connections. */
  void close() {
    direct.dispatcher().executorService().shutdown();
    direct.connectionPool().evictAll();
  }

  private static OkHttpClient tunnelled(OkHttpClient direct, HttpProxy proxy, Duration limit) {
    return direct
        .newBuilder()
        .proxy(Proxy.NO_PROXY)
        .connectTimeout(limit)
        // The proxy looks the name up; what stands here is never connected to.
        .dns(host -> List.of(InetAddress.getByAddress(host, new byte[4])))
        .socketFactory(new NoDelaySockets(Optional.of(proxy)))
        .build();
  }

  private static OkHttpClient forwarded(OkHttpClient direct, HttpProxy proxy) {
    InetSocketAddress address = InetSocketAddress.createUnresolved(proxy.host(), proxy.port());
    return direct
        .newBuilder()
        .proxy(new Proxy(Proxy.Type.HTTP, address))
        // Only the proxy's own name is looked up.
        .dns(Dns.SYSTEM)
        .addInterceptor(chain -> forward(chain, proxy))
        .build();
  }

  private static Response forward(Interceptor.Chain chain, HttpProxy proxy) throws IOException {
    Request.Builder request = chain.request().newBuilder();
    proxy
        .authorization()
        .map(SensitiveText::reveal)
        .ifPresent(value -> request.header("Proxy-Authorization", value));
    Response answer;
    try {
      answer = chain.proceed(request.build());
    } catch (ConnectException | UnknownHostException e) {
      throw ProxyException.unreachable(proxy, e);
    }
    if (!answer.isSuccessful()) {
      Optional<ProxyException> refusal =
          ProxyException.ofAnswer(
              proxy, answer.code(), answer.peekBody(MOST_OF_A_REFUSAL).string());
      if (refusal.isPresent()) {
        answer.close();
        throw refusal.get();
      }
    }
    return answer;
  }
}

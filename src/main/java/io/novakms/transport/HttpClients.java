package io.novakms.transport;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import okhttp3.ConnectionPool;
import okhttp3.Interceptor;
import okhttp3.OkHttpClient;
import okhttp3.Protocol;
import okhttp3.Response;

/**
 * What every HTTP client of a node has in common: no redirect is followed, so that a request goes
 * where it was sent, none is sent twice, each ends as a whole, and no part of one waits for
 * another. It is HTTP/1.1, so that a connection which breaks costs one request: Payara's HTTP/2
 * resets the streams of one now and then.
 */
final class HttpClients {
  private static final String RETRY_AFTER = "Retry-After";
  private static final Pattern AT_ONCE = Pattern.compile("0+");

  private HttpClients() {}

  /**
   * A client to be completed.
   *
   * @param connect how long a connection may take
   * @param whole how long a request may take, from the look-up of the host to the last byte
   * @param idle the connections that are kept for further requests
   */
  static OkHttpClient.Builder builder(Duration connect, Duration whole, ConnectionPool idle) {
    return new OkHttpClient.Builder()
        .protocols(List.of(Protocol.HTTP_1_1))
        .followRedirects(false)
        .followSslRedirects(false)
        .socketFactory(new NoDelaySockets(Optional.empty()))
        .addNetworkInterceptor(HttpClients::withoutInvitation)
        .connectionPool(idle)
        .connectTimeout(connect)
        .readTimeout(whole)
        .writeTimeout(whole)
        .callTimeout(whole);
  }

  /** OkHttp sends a request again by itself where a 503 says that it may come at once. */
  private static Response withoutInvitation(Interceptor.Chain chain) throws IOException {
    Response answer = chain.proceed(chain.request());
    return AT_ONCE.matcher(answer.header(RETRY_AFTER, "")).matches()
        ? answer.newBuilder().removeHeader(RETRY_AFTER).build()
        : answer;
  }
}

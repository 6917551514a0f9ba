package io.novakms.transport;

import io.novakms.peer.PeerException;
import io.novakms.peer.PeerException.Fault;
import io.novakms.registry.rpc.RpcTransport;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import okhttp3.Call;
import okhttp3.ConnectionPool;
import okhttp3.Credentials;
import okhttp3.HttpUrl;
import okhttp3.OkHttpClient;
import okhttp3.Request;
import okhttp3.RequestBody;
import okhttp3.Response;
import okio.BufferedSource;

/**
 * JSON-RPC over HTTP: a time-out for each request as a whole, a limit on the answer's size, no
 * redirects, and failures that don't repeat the provider's text. A request blocks its thread and
 * takes no other.
 */
public final class RpcHttp implements RpcTransport {
  private static final long MAX_REFUSAL_BYTES = 1 << 16;
  private static final Pattern SECONDS = Pattern.compile("[0-9]{1,18}");
  private static final int UNAVAILABLE = 503;
  private static final int IDLE_CONNECTIONS = 5;
  private static final int IDLE_MINUTES = 5;
  private static final int CONNECTING = 3;
  private static final int WHOLE = 4;

  private final ProxiedClient client;
  private final Request.Builder template;
  private final long maxAnswerBytes;

  /**
   * A transport to one provider; see {@link RpcTransport.Factory#to}.
   *
   * @param outbound the way out, and whom to trust
   */
  public RpcHttp(Outbound outbound, URI url, Duration timeout, long maxAnswerBytes) {
    // Less than the whole, so that a second address is tried, and a proxy's failure is reported.
    Duration connecting = timeout.multipliedBy(CONNECTING).dividedBy(WHOLE);
    ConnectionPool idle = new ConnectionPool(IDLE_CONNECTIONS, IDLE_MINUTES, TimeUnit.MINUTES);
    OkHttpClient.Builder builder =
        HttpClients.builder(connecting, timeout, idle)
            // While it races addresses, OkHttp turns an interrupt into an undeclared exception.
            .fastFallback(false)
            .sslSocketFactory(outbound.tls().sockets(), outbound.tls().trust());
    if (outbound.egress().hasProxy()) {
      // Else the JVM's own settings count (https.proxyHost), as they do for other programs.
      builder.proxy(Proxy.NO_PROXY);
    }
    this.client = new ProxiedClient(outbound.egress(), builder.build(), connecting);
    this.template = new Request.Builder().url(HttpUrl.get(url.toString()));
    template.header("Content-Type", "application/json; charset=utf-8");
    this.maxAnswerBytes = maxAnswerBytes;
    String userInfo = url.getUserInfo();
    if (userInfo != null) {
      String[] parts = userInfo.split(":", 2);
      String password = parts.length == 2 ? parts[1] : "";
      template.header(
          "Authorization", Credentials.basic(parts[0], password, StandardCharsets.UTF_8));
    }
  }

  @Override
  public byte[] post(String json) throws IOException {
    RequestBody body = new OneShotBody(json.getBytes(StandardCharsets.UTF_8), _ -> {});
    Call call = client.newCall(template.build().newBuilder().post(body).build());
    Response response = execute(call);
    if (!response.isSuccessful()) {
      throw refusal(call, response);
    }
    try (response) {
      BufferedSource answer = response.body().source();
      if (answer.request(maxAnswerBytes + 1)) {
        // To close the answer alone would mean to read the rest of it first.
        call.cancel();
        throw new RefusedException("an answer of more than " + maxAnswerBytes + " bytes");
      }
      return answer.readByteArray();
    }
  }

  /** What {@code response}, which is no success, says: some providers explain each call there. */
  private static RefusedException refusal(Call call, Response response) {
    String body = "";
    try (response) {
      body = response.peekBody(MAX_REFUSAL_BYTES).string();
    } catch (IOException e) {
      // The status says enough.
    }
    // What is left of a longer one is not read.
    call.cancel();
    return new RefusedException(response.code(), retryAfter(response), body);
  }

  /**
   * Returns {@code Retry-After} (RFC 9110, section 10.2.3), or zero. A date is compared with the
   * provider's own {@code Date}, so that this node's clock does not matter.
   */
  private static Duration retryAfter(Response response) {
    String seconds = response.header("Retry-After", "").strip();
    if (SECONDS.matcher(seconds).matches()) {
      return Duration.ofSeconds(Long.parseLong(seconds));
    }
    Instant until = response.headers().getInstant("Retry-After");
    Instant now = response.headers().getInstant("Date");
    return until != null && now != null && until.isAfter(now)
        ? Duration.between(now, until)
        : Duration.ZERO;
  }

  private Response execute(Call call) throws IOException {
    try {
      return call.execute();
    } catch (NumberFormatException e) {
      // OkHttp reads the Retry-After of a 503 into an int.
      call.cancel();
      throw new RefusedException(UNAVAILABLE, Duration.ofSeconds(Integer.MAX_VALUE), "");
    } catch (IOException e) {
      RuntimeException why = HttpFailures.translate(e, client.whyNoWay(call.request()));
      if (why instanceof PeerException known && !(e instanceof InterruptedIOException)) {
        throw new UnreachableException(
            known.getMessage(), known.fault() == Fault.TIMED_OUT, HttpFailures.isLasting(e), e);
      }
      throw e;
    }
  }

  @Override
  public void close() {
    client.close();
  }
}

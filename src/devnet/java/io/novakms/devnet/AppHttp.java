package io.novakms.devnet;

import io.novakms.caller.CallException;
import io.novakms.caller.Transport;
import io.novakms.peer.PeerHttp;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * HTTP as apps speak it to nodes, each exchange bounded in time. Connections are kept, and shared
 * by all clients that use this.
 *
 * @param client sends the requests
 * @param timeout of each call
 */
public record AppHttp(HttpClient client, Duration timeout) implements Transport {
  /** Trusts nodes that show a certificate of {@code authority}. */
  public static AppHttp trusting(CertificateAuthority authority, Duration timeout) {
    return of(HttpClient.newBuilder().sslContext(authority.trustingContext()), timeout);
  }

  /** For nodes without TLS. */
  public static AppHttp plain(Duration timeout) {
    return of(HttpClient.newBuilder(), timeout);
  }

  @Override
  public PeerHttp.Answer send(PeerHttp.Request request, Duration limit) {
    HttpRequest.Builder translated =
        HttpRequest.newBuilder(request.url())
            .method(
                request.method(),
                request.body().map(BodyPublishers::ofByteArray).orElse(BodyPublishers.noBody()));
    request.headers().forEach(translated::header);
    CompletableFuture<HttpResponse<byte[]>> pending =
        client.sendAsync(translated.build(), BodyHandlers.ofByteArray());
    try {
      HttpResponse<byte[]> response = pending.get(limit.toNanos(), TimeUnit.NANOSECONDS);
      return new PeerHttp.Answer(
          new PeerHttp.Head(response.statusCode(), response.headers().map()), response.body());
    } catch (ExecutionException e) {
      throw CallException.noResponse(String.valueOf(e.getCause()), e.getCause());
    } catch (TimeoutException e) {
      throw CallException.noResponse("no response within " + limit.toMillis() + " ms", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw CallException.noResponse("the call was interrupted", e);
    } finally {
      pending.cancel(true);
    }
  }

  private static AppHttp of(HttpClient.Builder client, Duration timeout) {
    return new AppHttp(
        client.connectTimeout(timeout).version(HttpClient.Version.HTTP_1_1).build(), timeout);
  }
}

package io.novakms.tool;

import io.novakms.config.KmsConfig;
import io.novakms.model.Scheduler;
import io.novakms.peer.AsyncDeadline;
import io.novakms.peer.PeerException;
import io.novakms.peer.PeerException.Fault;
import io.novakms.peer.PeerHttp;
import io.novakms.transport.PeerHttpClient;
import io.novakms.transport.TrustedAuthorities;
import java.net.URI;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.ToIntFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import okhttp3.HttpUrl;

/**
 * Lets a tool outside a Kubernetes cluster reach nodes at {@code https://SERVICE.NAMESPACE.svc} and
 * {@code https://SERVICE.NAMESPACE.svc.DOMAIN.local}, through {@code kubectl port-forward}. TLS
 * still ends at the node, whose certificate must have that name.
 */
final class ForwardedPeers implements PeerHttp {
  /** The registry supplies the name, so no part of it may look like an option of kubectl. */
  private static final Pattern SERVICE =
      Pattern.compile("([a-z0-9][a-z0-9-]*)\\.([a-z0-9][a-z0-9-]*)\\.svc(\\.[a-z0-9.-]+\\.local)?");

  private final String kubectl;
  private final PeerHttp others;
  private final PeerHttp loopback;
  private final Scheduler scheduler;
  private final Map<List<String>, PortForward> forwards = new HashMap<>();

  /**
   * Creates a transport that has not started kubectl yet.
   *
   * @param kubectl the program's name or path
   * @param others carries the requests to all other URLs, and is closed with this transport
   */
  ForwardedPeers(
      String kubectl,
      PeerHttp others,
      TrustedAuthorities tls,
      KmsConfig.Peers settings,
      Scheduler scheduler) {
    this.kubectl = kubectl;
    this.others = others;
    this.scheduler = scheduler;
    this.loopback = PeerHttpClient.toLoopback(tls, settings, scheduler);
  }

  @Override
  public CompletableFuture<Answer> send(Request request, Duration time, ToIntFunction<Head> limit) {
    HttpUrl url = HttpUrl.parse(request.url().toString());
    Matcher name = SERVICE.matcher(url != null && url.isHttps() ? url.host() : "");
    if (!name.matches()) {
      return others.send(request, time, limit);
    }
    AsyncDeadline<Answer> steps = new AsyncDeadline<>(scheduler);
    return steps.result(
        localPort(name.group(1), name.group(2), url.port())
            .thenCompose(
                port -> steps.step(() -> loopback.send(atPort(request, port), time, limit))),
        time,
        () ->
            new PeerException(
                Fault.TIMED_OUT, "it did not respond in time through kubectl port-forward"));
  }

  private static Request atPort(Request request, int port) {
    URI url =
        URI.create(request.url().toString().replaceFirst("//([^/:?]+)(:[0-9]+)?", "//$1:" + port));
    return new Request(request.method(), url, request.headers(), request.body());
  }

  private synchronized CompletableFuture<Integer> localPort(
      String service, String namespace, int port) {

    List<String> command =
        List.of(
            kubectl,
            "--namespace",
            namespace,
            "port-forward",
            "--address=127.0.0.1",
            "service/" + service,
            ":" + port);
    if (forwards.containsKey(command) && !forwards.get(command).isRunning()) {
      forwards.remove(command).close();
    }
    try {
      return forwards.computeIfAbsent(command, PortForward::new).port();
    } catch (PeerException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  @Override
  public synchronized void close() {
    others.close();
    loopback.close();
    forwards.values().forEach(PortForward::close);
    forwards.clear();
  }
}

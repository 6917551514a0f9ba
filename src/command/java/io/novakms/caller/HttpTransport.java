package io.novakms.caller;

import io.novakms.config.KmsConfig;
import io.novakms.peer.PeerException;
import io.novakms.peer.PeerHttp;
import io.novakms.tool.Machine;
import io.novakms.wiring.World;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;

/** Reaches nodes with the node's own HTTP client, through the proxy that the environment names. */
public final class HttpTransport implements Transport, AutoCloseable {
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(10);
  private static final Duration MAX_REQUEST_TIME = Duration.ofMinutes(10);
  private static final int MAX_RESPONSE_BYTES = 64 << 20;

  private final World world;
  private final PeerHttp http;

  /**
   * Creates a transport without connections.
   *
   * @param authorities a PEM file of certificates to trust in addition to the JDK's
   * @throws io.novakms.tool.ToolException if that file or the proxy settings cannot be used
   */
  public HttpTransport(Optional<Path> authorities) {
    this.world = Machine.world(authorities);
    KmsConfig.Peers settings =
        new KmsConfig.Peers(MAX_REQUEST_TIME, true, authorities, CONNECT_TIMEOUT, MAX_REQUEST_TIME);
    this.http = world.peers().open(settings, Machine.ANY_URL);
  }

  @Override
  public PeerHttp.Answer send(PeerHttp.Request request, Duration limit) {
    try {
      return world
          .scheduler()
          .await(http.send(request, limit, head -> MAX_RESPONSE_BYTES), limit.plusSeconds(1));
    } catch (ExecutionException e) {
      throw CallException.noResponse(
          e.getCause() instanceof PeerException known ? known.getMessage() : "the request failed",
          e.getCause());
    } catch (TimeoutException e) {
      throw CallException.noResponse("no response within " + limit.toSeconds() + " s", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw CallException.noResponse("the call was interrupted", e);
    }
  }

  @Override
  public void close() {
    http.close();
  }
}

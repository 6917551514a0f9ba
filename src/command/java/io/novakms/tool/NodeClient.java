package io.novakms.tool;

import static io.novakms.tool.Checks.parsed;
import static io.novakms.tool.Checks.require;

import io.novakms.config.KmsConfig;
import io.novakms.crypto.StrictJson;
import io.novakms.model.KmsException;
import io.novakms.model.TeePublicKey;
import io.novakms.model.Wallet;
import io.novakms.peer.PeerException;
import io.novakms.peer.PeerHttp;
import io.novakms.tee.TeeIdentity;
import io.novakms.wiring.World;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import tools.jackson.databind.node.ObjectNode;

/**
 * Asks one node. Nothing that it says is believed: who it is says the registry, and what it answers
 * to a share is sealed with its registered key. Every request is limited in time and size.
 */
public final class NodeClient {
  private static final Duration CONNECT = Duration.ofSeconds(10);
  private static final Duration WHOLE = Duration.ofSeconds(30);
  private static final int MOST_BYTES = 2 << 20;
  private static final int NOT_FOUND = 404;

  private final URI base;
  private final Optional<Path> authorities;
  private final World world;

  /** What a node answered: the status, the body, and the request's id as it ends a message. */
  public record Answer(int status, ObjectNode body, String requestLabel) {
    /** Whether the node did it. */
    public boolean isGood() {
      return status == PeerHttp.Head.OK;
    }
  }

  /**
   * A client of the node at {@code base}.
   *
   * @param authorities a file of certificates in PEM to trust beside Java's
   * @throws ToolException where that is not a valid node URL
   */
  public NodeClient(URI base, Optional<Path> authorities) {
    this.authorities = authorities;
    this.world = Machine.world(authorities);
    this.base =
        parsed(base + " is not a valid node URL", () -> Machine.ANY_URL.check(base.toString()));
  }

  /**
   * Who the node says that it is.
   *
   * @throws ToolException where it does not say
   */
  public TeeIdentity status() {
    return identityIn(get("/status"));
  }

  /** As {@link #status}, for a response of {@code /status} that the caller already has. */
  public TeeIdentity identityIn(Answer answer) {
    try {
      ObjectNode body = answer.body();
      return new TeeIdentity(
          Wallet.parse(body.at("/node/tee_wallet").asString("")),
          TeePublicKey.parse(body.at("/node/tee_pubkey").asString("")));
    } catch (IllegalArgumentException e) {
      throw new ToolException(base + " does not say which wallet and teePubkey it has");
    }
  }

  /** Asks for {@code path}, with its query. */
  public Answer get(String path) {
    return json(getContent(path));
  }

  /** Asks for {@code path}, whose response need not be JSON. */
  public PeerHttp.Answer getContent(String path) {
    return send(PeerHttp.Request.get(URI.create(base + path)));
  }

  /** Posts {@code body} to {@code path}. */
  public Answer post(String path, ObjectNode body) {
    return json(postForContent(path, body));
  }

  /** Posts {@code body} to {@code path}, whose answer is no JSON. */
  public PeerHttp.Answer postForContent(String path, ObjectNode body) {
    return send(
        new PeerHttp.Request(
            URI.create(base + path),
            Map.of("content-type", "application/json"),
            Optional.of(body.toString().getBytes(StandardCharsets.UTF_8))));
  }

  /**
   * Parses {@code content}.
   *
   * @throws ToolException if it is not a JSON object
   */
  public Answer json(PeerHttp.Answer content) {
    try {
      return new Answer(
          content.status(),
          StrictJson.object(new ByteArrayInputStream(content.body())),
          RequestIds.label(content.head()));
    } catch (IOException | KmsException e) {
      throw new ToolException(base + " did not answer with JSON: is it a node?");
    }
  }

  /**
   * Returns a successful {@code response}, or nothing if its status is 404.
   *
   * @throws ToolException that begins with {@code subject}, for any other status
   */
  static Optional<PeerHttp.Answer> unlessAbsent(PeerHttp.Answer response, String subject) {
    int status = response.status();
    require(
        status == PeerHttp.Head.OK || status == NOT_FOUND,
        subject + " answered with HTTP status " + status + RequestIds.label(response.head()));
    return status == NOT_FOUND ? Optional.empty() : Optional.of(response);
  }

  private PeerHttp.Answer send(PeerHttp.Request request) {
    KmsConfig.Peers settings = new KmsConfig.Peers(WHOLE, true, authorities, CONNECT, WHOLE);
    try (PeerHttp http = world.peers().open(settings, Machine.ANY_URL)) {
      return world
          .scheduler()
          .await(http.send(request, WHOLE, head -> MOST_BYTES), WHOLE.plus(CONNECT));
    } catch (ExecutionException e) {
      throw new ToolException(
          base
              + " gave no answer"
              + (e.getCause() instanceof PeerException known ? ": " + known.getMessage() : ""));
    } catch (TimeoutException e) {
      throw new ToolException(base + " gave no answer in time");
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new ToolException("interrupted");
    }
  }
}

package io.novakms.testing;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.novakms.config.KmsConfig;
import io.novakms.journal.Disk;
import io.novakms.journal.FileDisk;
import io.novakms.model.Scheduler;
import io.novakms.model.Ticker;
import io.novakms.peer.PeerException;
import io.novakms.peer.PeerException.Fault;
import io.novakms.peer.PeerHttp;
import io.novakms.registry.RegisteredApps;
import io.novakms.registry.rpc.RpcTransport;
import io.novakms.wiring.Substitutes;
import io.novakms.wiring.World;
import io.novakms.wiring.server.ExecutorScheduler;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;

/** A world without network, but for the id of its chain; it substitutes the parts that need one. */
public abstract class OfflineWorld implements World, Substitutes {
  private final Clock clock;
  private final Ticker ticker;
  private final Scheduler scheduler;
  private final SecureRandom random = new SecureRandom();

  protected OfflineWorld(Clock clock, Ticker ticker, Executor executor) {
    this.clock = clock;
    this.ticker = ticker;
    this.scheduler = new ExecutorScheduler(executor);
  }

  @Override
  public Clock clock() {
    return clock;
  }

  @Override
  public Ticker ticker() {
    return ticker;
  }

  @Override
  public Scheduler scheduler() {
    return scheduler;
  }

  @Override
  public SecureRandom random() {
    return random;
  }

  @Override
  public Optional<Disk> disk(KmsConfig config) {
    return config.dataDir().map(OfflineWorld::directory);
  }

  private static Disk directory(Path path) {
    try {
      return new FileDisk(path);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public RpcTransport.Factory chain() {
    return (url, timeout, maxAnswerBytes) -> new NoChain();
  }

  @Override
  public PeerHttp.Factory peers() {
    return (settings, policy) -> new NoNetwork();
  }

  @Override
  public Substitutes substitutes() {
    return this;
  }

  /** A registry that has every app. */
  @Override
  public RegisteredApps.Register register(RegisteredApps.Register real) {
    return apps -> apps.stream().collect(Collectors.toMap(app -> app, app -> true));
  }

  /** Tells its id, 31337, and nothing else. */
  private static final class NoChain implements RpcTransport {
    @Override
    public InputStream post(String json) throws IOException {
      ArrayNode answers = JsonNodeFactory.instance.arrayNode();
      for (JsonNode call : new ObjectMapper().readTree(json)) {
        if (!call.path("method").asText().equals("eth_chainId")) {
          throw new IOException("there is no chain in this test");
        }
        answers.addObject().put("jsonrpc", "2.0").put("result", "0x7a69").set("id", call.get("id"));
      }
      return new ByteArrayInputStream(answers.toString().getBytes(StandardCharsets.UTF_8));
    }

    @Override
    public void close() {
      // Nothing is open.
    }
  }

  private static final class NoNetwork implements PeerHttp {
    @Override
    public CompletableFuture<Answer> send(
        Request request, Duration time, ToIntFunction<Head> limit) {
      return CompletableFuture.failedFuture(
          new PeerException(Fault.UNREACHABLE, "there is no network in this test"));
    }

    @Override
    public void close() {
      // Nothing is open.
    }
  }
}

package io.novakms.http.warmup;

import io.novakms.config.KmsConfig;
import io.novakms.diagnostics.LogContext;
import io.novakms.model.KmsException;
import io.novakms.node.WarmUp;
import io.novakms.wiring.NodeScoped;
import io.novakms.wiring.WarmUpGraph;
import io.novakms.wiring.World;
import io.novakms.wiring.server.OwnListener;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.context.Initialized;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Inject;
import jakarta.servlet.http.HttpServletRequest;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.net.URI;
import java.time.Duration;
import java.util.Optional;
import java.util.function.IntPredicate;
import java.util.function.Supplier;

/**
 * Sends this node requests over its own listener while it {@linkplain WarmUp warms up}. They go to
 * a {@link ScratchEntry}, so they are in no store, no metric and no audit log, and get nothing of
 * the master secret. Thread-safe.
 */
@NodeScoped
public class OwnRequests implements WarmUp.Practice {
  private static final System.Logger LOG = LogContext.logger("io.novakms.http");

  private static final Duration PAUSE = Duration.ofMillis(50);

  private final WarmUp warmUp;
  private final WarmUpGraph node;
  private final ScratchEntries entries;
  private final KmsConfig config;
  private final World world;
  private final Supplier<Optional<URI>> listener;
  private volatile Optional<ScratchEntry> entry = Optional.empty();

  /** Requests to {@code node} through the server that it runs on. */
  @Inject
  public OwnRequests(
      WarmUp warmUp, WarmUpGraph node, ScratchEntries entries, KmsConfig config, World world) {
    this(warmUp, node, entries, config, world, OwnListener::url);
  }

  /** As above; {@code listener} says where, or that there is no way. */
  public OwnRequests(
      WarmUp warmUp,
      WarmUpGraph node,
      ScratchEntries entries,
      KmsConfig config,
      World world,
      Supplier<Optional<URI>> listener) {
    this.warmUp = warmUp;
    this.node = node;
    this.entries = entries;
    this.config = config;
    this.world = world;
    this.listener = listener;
  }

  /** Offers them to the node as soon as the application is there. */
  void offer(@Observes @Initialized(ApplicationScoped.class) Object application) {
    warmUp.with(this);
  }

  /** Where {@code request} goes if this node itself sent it; else empty. */
  public Optional<ScratchEntry> entryOf(HttpServletRequest request) {
    return entry.filter(scratch -> scratch.caller().sent(request));
  }

  @Override
  public void start(IntPredicate goesOn, Runnable whenOver) {
    world.scheduler().execute(() -> attempt(goesOn, whenOver));
  }

  /** The application is there before its server listens. */
  private void attempt(IntPredicate goesOn, Runnable whenOver) {
    try {
      if (goesOn.test(0) && !isDone(goesOn)) {
        world.scheduler().after(PAUSE, () -> attempt(goesOn, whenOver));
        return;
      }
    } catch (IOException | RuntimeException e) {
      LOG.log(Level.INFO, "a warm-up request failed, so the warm-up ends early");
      LOG.log(Level.DEBUG, "the cause of the failed warm-up request", e);
    }
    entry = Optional.empty();
    whenOver.run();
  }

  private boolean isDone(IntPredicate goesOn) throws IOException {
    if (entry.isEmpty()) {
      entry = Optional.of(entries.create());
    }
    if (OwnListener.isStarting()) {
      return false;
    }
    Optional<URI> url = listener.get();
    if (url.isEmpty()) {
      LOG.log(
          Level.INFO,
          "the server has no plain HTTP listener, so this node opens without a warm-up");
      return true;
    }
    OwnClient client = new OwnClient(config, world.clock(), entry.orElseThrow(), url.get());
    if (!client.isAnswered()) {
      return false;
    }
    send(client, goesOn);
    return true;
  }

  private void send(OwnClient client, IntPredicate goesOn) throws IOException {
    long begun = world.ticker().nanos();
    for (int round = 0; goesOn.test(client.answered()); round++) {
      client.round(round);
      if (round == 0) {
        LOG.log(Level.INFO, "this node warms up: it answers requests of its own");
      }
    }
    LOG.log(
        Level.INFO,
        "answered {0} requests of its own in {1} ms, to be quick for apps",
        client.answered(),
        world.ticker().since(begun).toMillis());
  }

  @Override
  public void askRegistry() {
    world.scheduler().execute(this::findSelf);
  }

  /** The node is an instance of an app like others. */
  private void findSelf() {
    try {
      node.findSelf();
    } catch (KmsException e) {
      LOG.log(Level.DEBUG, "the registry does not give this node as a caller", e);
    }
  }
}

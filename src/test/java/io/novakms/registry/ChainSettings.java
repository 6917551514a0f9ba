package io.novakms.registry;

import io.novakms.config.KmsConfig;
import io.novakms.devnet.DevChain;
import io.novakms.model.AppId;
import io.novakms.model.Ticker;
import io.novakms.model.Wallet;
import io.novakms.registry.rpc.ChainListener;
import io.novakms.registry.rpc.JsonRpc;
import io.novakms.tee.Tee;
import io.novakms.testing.ManualTicker;
import io.novakms.testing.TestParts;
import java.net.URI;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.ForkJoinPool;
import java.util.function.Consumer;

/** Settings of a chain for tests: the defaults, unless a test says otherwise. */
public final class ChainSettings {
  static final Duration RESUBMIT_AFTER = Duration.ofSeconds(60);

  public final List<URI> urls;
  public Wallet appRegistry = Structs.wallet(901);
  public Wallet kmsRegistry = Structs.wallet(902);
  public AppId kmsAppId = AppId.of(1);
  public int confirmations = 0;
  public Duration maxAge = Duration.ZERO;
  public Duration timeout = Duration.ofSeconds(10);
  public int maxBatch = 5_000;

  private ChainSettings(List<URI> urls) {
    this.urls = urls;
  }

  /** A chain at {@code url}, with contracts that only a double knows. */
  public static ChainSettings at(URI url) {
    return new ChainSettings(List.of(url));
  }

  /** A chain with several providers. */
  public static ChainSettings at(List<URI> urls) {
    return new ChainSettings(urls);
  }

  /** The contracts of {@code chain}, but asked for at {@code url}. */
  public static ChainSettings at(URI url, DevChain chain) {
    ChainSettings settings = new ChainSettings(List.of(url));
    settings.appRegistry = chain.appRegistry().address();
    settings.kmsRegistry = chain.kmsRegistry().address();
    settings.kmsAppId = chain.kmsAppId();
    return settings;
  }

  /** The same, with {@code limit} for each request. */
  public ChainSettings with(Duration limit) {
    timeout = limit;
    return this;
  }

  /** A connection for a node without keys, whose pauses take no time, and move {@code ticker}. */
  public Web3Chain open(ManualTicker ticker) {
    return open(null, Clock.systemUTC(), ticker, ticker::advance);
  }

  /** A connection whose pauses take no time: {@code advance} is told how long each would be. */
  public Web3Chain open(Tee tee, Clock clock, Ticker ticker, Consumer<Duration> advance) {
    return new Web3Chain(
        build(),
        tee,
        clock,
        ticker,
        TestParts::rpcHttp,
        new SkippedPauses(TestParts.scheduler(ForkJoinPool.commonPool()), advance),
        ChainListener.NONE);
  }

  /** A client of each provider, whose answers may have 1 MiB. */
  public List<JsonRpc> clients(Executor threads, Ticker ticker) {
    return JsonRpc.toAll(
        build(),
        (url, limit, most) -> TestParts.rpcHttp(url, limit, 1 << 20),
        TestParts.scheduler(threads),
        ticker,
        ChainListener.NONE);
  }

  public KmsConfig.Chain build() {
    return new KmsConfig.Chain(
        urls,
        appRegistry,
        kmsRegistry,
        kmsAppId,
        confirmations,
        maxAge,
        Duration.ZERO,
        timeout,
        maxBatch,
        RESUBMIT_AFTER,
        Duration.ofSeconds(60));
  }
}

package io.novakms.simulation;

import io.novakms.cli.setup.ChainTiming;
import io.novakms.crypto.RepeatableCrypto;
import io.novakms.model.AppId;
import io.novakms.model.Wallet;
import io.novakms.peer.PeerHttp;
import io.novakms.tee.Envelope;
import io.novakms.tee.Envelopes;
import io.novakms.tee.ReplayGuard;
import io.novakms.testing.SimulatedRequest;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;

/**
 * Many app instances at one address, five for each app, and a cluster with the settings of {@code
 * init} and the default rate limits. All members share one account at a hosted provider.
 */
final class Fleet implements AutoCloseable {
  private static final int INSTANCES_PER_APP = 5;
  private static final Duration ATTEMPT = Duration.ofSeconds(10);
  private static final Duration DEADLINE = Duration.ofSeconds(30);
  private static final Duration FIRST_PAUSE = Duration.ofMillis(100);
  private static final Duration MAX_PAUSE = Duration.ofSeconds(2);

  private final ChangingCluster cluster;
  private final Chance chance = new Chance(1);
  private final Envelopes envelopes;
  private final PeerHttp http;
  private int wallets;

  /** An instance, which asks the member with the index {@code home} first. */
  record Instance(Wallet wallet, int home) {}

  /** The last HTTP status of a call, or 0 without a response, and the time that the call took. */
  record Outcome(int status, Duration took) {}

  /** The calls that were started together. */
  record Calls(List<CompletableFuture<Outcome>> all) {
    boolean areDone() {
      return all.stream().allMatch(CompletableFuture::isDone);
    }

    List<Integer> statuses() {
      return all.stream().map(call -> call.join().status()).distinct().toList();
    }

    Duration longest() {
      return all.stream()
          .map(call -> call.join().took())
          .max(Comparator.naturalOrder())
          .orElseThrow();
    }
  }

  Fleet(int members, int callsASecond, Duration grace) {
    Map<String, String> settings =
        new HashMap<>(ChainTiming.forPublicChain(SimulatedChain.BLOCK, 1));
    settings.put("KMS_CHAIN_GRACE_SECONDS", Long.toString(grace.toSeconds()));
    settings.put("NODE_URL", "http://chain-1:8545");
    settings.put("RATE_LIMIT_PER_MINUTE", "");
    // Signatures would only make the scenes slower.
    settings.put("KMS_DEV_IDENTITY", "true");
    this.cluster = new ChangingCluster(1, members, settings);
    this.envelopes =
        new Envelopes(
            cluster.app().tee(), new ReplayGuard(RepeatableCrypto.of(chance.secure()), 1 << 12));
    this.http = cluster.nodes().network().open("app-9", cluster.app().process());
    provider().host(callsASecond);
  }

  ChangingCluster cluster() {
    return cluster;
  }

  SimulatedProvider provider() {
    return cluster.nodes().provider(1);
  }

  /** Returns instances that the registry does not know. */
  List<Instance> unregistered(int count) {
    return IntStream.range(0, count)
        .mapToObj(i -> Wallet.parse("0x%040x".formatted(100_000 + wallets++)))
        .map(wallet -> new Instance(wallet, chance.between(0, cluster.machines().size() - 1)))
        .toList();
  }

  /** Registers further instances, and waits for the confirmations. */
  List<Instance> register(int count) {
    int first = wallets;
    List<Instance> instances = unregistered(count);
    for (int i = 0; i < count; i++) {
      AppId app = AppId.of(10 + (first + i) / INSTANCES_PER_APP);
      cluster.nodes().chain().app(app, instances.get(i).wallet(), cluster.app().tee().publicKey());
    }
    cluster.pass(SimulatedChain.BLOCK.multipliedBy(3));
    return instances;
  }

  /** Lets each instance call once, evenly spread over {@code time}. Returns at once. */
  Calls begin(List<Instance> instances, Duration time) {
    List<CompletableFuture<Outcome>> calls = new ArrayList<>();
    for (int i = 0; i < instances.size(); i++) {
      Call call = new Call(instances.get(i));
      cluster.app().process().after(time.multipliedBy(i).dividedBy(instances.size()), call::start);
      calls.add(call.outcome);
    }
    return new Calls(calls);
  }

  /** As {@link #begin}, and returns when all calls have ended. */
  Calls call(List<Instance> instances, Duration time) {
    Calls calls = begin(instances, time);
    cluster.nodes().becomes(calls::areDone);
    return calls;
  }

  /** Sends one request to {@code node}, and returns its status, or 0 without a response. */
  CompletableFuture<Integer> send(Instance instance, Machine node) {
    JsonNode plain = JsonNodeFactory.instance.objectNode().put("path", "a");
    JsonNode sealed = envelopes.seal(node.keys().envelopeKeys().publicKey(), plain, Envelope.FIELD);
    PeerHttp.Request request =
        new PeerHttp.Request(
            URI.create(node.url() + "/kms/derive"),
            Map.of(
                "x-tee-wallet",
                instance.wallet().address(),
                SimulatedRequest.METHOD,
                "POST",
                "content-type",
                "application/json"),
            Optional.of(sealed.toString().getBytes(StandardCharsets.UTF_8)));
    return http.send(request, ATTEMPT, head -> 1 << 20)
        .handle((answer, failure) -> failure == null ? answer.status() : 0);
  }

  /** Tries all members in rounds, as the clients do, until one serves it or all forbid it. */
  private final class Call {
    private final Instance instance;
    private final CompletableFuture<Outcome> outcome = new CompletableFuture<>();
    private Duration pause = FIRST_PAUSE;
    private long began;
    private int attempts;
    private int forbidden;

    Call(Instance instance) {
      this.instance = instance;
    }

    void start() {
      began = cluster.nodes().now();
      attempt();
    }

    private void attempt() {
      List<Machine> nodes = cluster.machines();
      send(instance, nodes.get((instance.home() + attempts++) % nodes.size()))
          .thenAccept(this::answered);
    }

    private void answered(int status) {
      Duration took = Duration.ofNanos(cluster.nodes().now() - began);
      int members = cluster.machines().size();
      forbidden = status == 403 ? forbidden + 1 : 0;
      if (status == 200 || forbidden == members || took.compareTo(DEADLINE) > 0) {
        outcome.complete(new Outcome(status, took));
      } else if (attempts % members != 0) {
        attempt();
      } else {
        cluster.app().process().after(pause, this::attempt);
        pause = Duration.ofNanos(Math.min(2 * pause.toNanos(), MAX_PAUSE.toNanos()));
      }
    }
  }

  @Override
  public void close() {
    cluster.close();
  }
}

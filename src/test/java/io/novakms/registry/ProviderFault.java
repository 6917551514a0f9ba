package io.novakms.registry;

import static io.novakms.registry.ScriptedProvider.error;
import static io.novakms.registry.ScriptedProvider.result;
import static io.novakms.registry.Structs.wallet;

import io.novakms.model.Wallet;
import io.novakms.registry.rpc.AppRegistryContract;
import java.math.BigInteger;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** A named script of a provider in front of a registry with three nodes and one app instance. */
record ProviderFault(String name, Behaviour behaviour) {
  /** The app's instance. */
  static final Wallet APP = wallet(50);

  /** The first block with members and a hash. */
  static final long FIRST_BLOCK = 96;

  private static final int SMALL = 3;

  /** Decides the response to {@code batch}. */
  @FunctionalInterface
  interface Behaviour {
    Reply reply(ScriptedProvider provider, MemoryRegistry registry, JsonNode batch);
  }

  /** Returns faults that last, and that leave at least one fact unknown. */
  static Stream<ProviderFault> lasting() {
    return Stream.concat(
        ofSingleReads(),
        Stream.of(
            always("HTTP 429", Reply.of(429, "slow down")),
            always("HTTP 503", Reply.of(503, "")),
            always("no JSON", Reply.of(200, "<html>")),
            always("no batch", Reply.ok(result("0x"))),
            always("no answers", Reply.of(200, "[]")),
            always("a refusal of every batch", Reply.ok(batchRefusal())),
            new ProviderFault("an old head", lagging(FIRST_BLOCK - 1)),
            new ProviderFault("a head of long ago", lagging(50)),
            new ProviderFault("another fork", ProviderFault::forked),
            new ProviderFault("no block", nulled(true))));
  }

  /** Returns faults that retries overcome. */
  static Stream<ProviderFault> passing() {
    return Stream.of(
        new ProviderFault("three calls of a batch", ProviderFault::firstCallsOnly),
        batchLimit("a batch limit without id", 200),
        batchLimit("a batch limit by HTTP 413", 413),
        everySecond("HTTP 503", (provider, registry, batch) -> Reply.of(503, "")),
        everySecond("an old head", lagging(FIRST_BLOCK - 1)),
        everySecond("another fork", ProviderFault::forked),
        everySecond("nothing but blocks", nulled(false)));
  }

  /** Makes {@code provider}, which stands in front of {@code registry}, show this fault. */
  void afflict(ScriptedProvider provider, MemoryRegistry registry) {
    provider.follow(batch -> behaviour.reply(provider, registry, batch));
  }

  @Override
  public String toString() {
    return name;
  }

  private static Stream<ProviderFault> ofSingleReads() {
    MemoryRegistry contracts = new MemoryRegistry();
    AppRegistryContract apps = contracts.apps;
    Map<String, String> reads = new LinkedHashMap<>();
    reads.put("everything", "0x");
    reads.put("the node's record", apps.getInstanceByWallet(wallet(1)).data());
    reads.put("a peer's record", apps.getInstanceByWallet(wallet(2)).data());
    reads.put("the list", apps.getActiveInstances(MemoryRegistry.KMS).data());
    reads.put("the version", apps.getVersion(MemoryRegistry.KMS, BigInteger.ONE).data());
    reads.put("the app", apps.getApp(MemoryRegistry.KMS).data());
    reads.put("the caller's record", apps.getInstanceByWallet(APP).data());
    reads.put("the hash", contracts.kms.masterSecretHash().data());
    Map<String, UnaryOperator<ObjectNode>> answers = new LinkedHashMap<>();
    answers.put("nothing", proper -> null);
    answers.put("a limit", proper -> error(429, "too many requests", ""));
    answers.put("null", proper -> ScriptedProvider.nullResult());
    answers.put("0x", proper -> result("0x"));
    answers.put("text", proper -> result("please upgrade your plan"));
    answers.put("half", proper -> half(proper.path("result").asString("")));
    answers.put("no header", proper -> error(-32000, "header not found", ""));
    return reads.keySet().stream()
        .flatMap(
            read ->
                answers.keySet().stream()
                    .map(
                        answer ->
                            new ProviderFault(
                                answer + " for " + read,
                                replacing(reads.get(read), answers.get(answer)))));
  }

  private static Behaviour replacing(String data, UnaryOperator<ObjectNode> change) {
    return (provider, registry, batch) ->
        provider.changed(
            batch, (call, proper) -> reads(call, data) ? change.apply(proper) : proper);
  }

  private static boolean reads(JsonNode call, String data) {
    return call.path("method").asString().equals("eth_call")
        && call.at("/params/0/data").asString().startsWith(data);
  }

  private static ObjectNode half(String text) {
    return result(text.substring(0, text.length() / 2 + 1));
  }

  private static ProviderFault always(String name, Reply reply) {
    return new ProviderFault(name, (provider, registry, batch) -> reply);
  }

  private static ProviderFault batchLimit(String name, int status) {
    return new ProviderFault(
        name,
        (provider, registry, batch) ->
            batch.size() > SMALL ? Reply.of(status, batchRefusal()) : provider.proper(batch));
  }

  private static ProviderFault everySecond(String name, Behaviour fault) {
    AtomicInteger requests = new AtomicInteger();
    return new ProviderFault(
        name + ", every second time",
        (provider, registry, batch) ->
            requests.getAndIncrement() % 2 == 1
                ? fault.reply(provider, registry, batch)
                : provider.proper(batch));
  }

  private static Reply firstCallsOnly(
      ScriptedProvider provider, MemoryRegistry registry, JsonNode batch) {
    AtomicInteger calls = new AtomicInteger();
    return provider.changed(
        batch,
        (call, proper) ->
            calls.getAndIncrement() < SMALL ? proper : error(-32005, "request limit exceeded", ""));
  }

  private static Behaviour lagging(long head) {
    return (provider, registry, batch) -> {
      long now = registry.head;
      registry.head = head;
      try {
        return provider.proper(batch);
      } finally {
        registry.head = now;
      }
    };
  }

  private static Reply forked(ScriptedProvider provider, MemoryRegistry registry, JsonNode batch) {
    MemoryRegistry fork = new MemoryRegistry();
    fork.fork = "1";
    fork.bundles = registry.bundles;
    fork.head = registry.head;
    fork.chainId = registry.chainId;
    return provider.changed(batch, (call, proper) -> fork.apply(call));
  }

  /** Answers null in place of each block, or in place of everything else. */
  private static Behaviour nulled(boolean blocks) {
    return (provider, registry, batch) ->
        provider.changed(
            batch,
            (call, proper) ->
                proper.path("result").isObject() == blocks ? proper.putNull("result") : proper);
  }

  private static ObjectNode batchRefusal() {
    return error(-32600, "batch too large", "").putNull("id");
  }
}

package io.novakms.conformance;

import io.novakms.model.AppId;
import io.novakms.model.SecretHash;
import io.novakms.model.TeePublicKey;
import io.novakms.model.Wallet;
import io.novakms.registry.MemoryRegistry;
import io.novakms.registry.Structs;
import java.math.BigInteger;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Both contracts, with the nodes and apps that it is told. */
final class RegistryOfNodes {
  private final MemoryRegistry contracts = new MemoryRegistry();
  private BigInteger appCount = BigInteger.ONE;
  private final List<Wallet> nodes = new ArrayList<>();

  /** Each block's time in Unix seconds, by height. A node takes a changed time for a fork. */
  private final NavigableMap<Long, Long> timestamps = new TreeMap<>();

  private final Clock clock;
  private int instances;

  RegistryOfNodes(SecretHash hash) {
    this(hash, Clock.systemUTC());
  }

  RegistryOfNodes(SecretHash hash, Clock clock) {
    this.clock = clock;
    contracts.answer(contracts.kms.masterSecretHash(), hash.toString());
    mine();
  }

  /** Where {@code NovaAppRegistry} is. */
  Wallet address() {
    return contracts.apps.address();
  }

  /** Where {@code KMSRegistry} is. */
  Wallet kmsAddress() {
    return contracts.kms.address();
  }

  /** Lists no node any more. */
  synchronized void clear() {
    nodes.clear();
    contracts.list();
    mine();
  }

  /** Lists a node. */
  synchronized void join(Wallet wallet, TeePublicKey key, URI url) {
    register(MemoryRegistry.KMS, wallet, key, url);
    nodes.add(wallet);
    contracts.list(nodes.toArray(Wallet[]::new));
    mine();
  }

  /** Lists a node no more. */
  synchronized void leave(Wallet wallet) {
    nodes.remove(wallet);
    contracts.list(nodes.toArray(Wallet[]::new));
    mine();
  }

  /** Creates an app without instances. */
  synchronized void create(AppId app) {
    appCount = appCount.max(app.value());
    contracts.answer(contracts.apps.appCount(), Structs.word(appCount));
    contracts.answer(
        contracts.apps.getApp(app),
        Structs.newerApp(app.value().longValueExact(), 1, 0, Structs.wallet(900)));
  }

  /** Registers an instance of {@code app}, which may call. */
  synchronized void app(AppId app, Wallet wallet, TeePublicKey key) {
    create(app);
    contracts.answer(contracts.apps.getVersion(app, BigInteger.ONE), Structs.version(1, 0));
    register(app, wallet, key, URI.create("https://app.example"));
    mine();
  }

  private void register(AppId app, Wallet wallet, TeePublicKey key, URI url) {
    instances++;
    Structs.InstanceFields instance = Structs.instance(instances, wallet, key);
    instance.app = app.value();
    instance.url = url.toString().getBytes(StandardCharsets.UTF_8);
    contracts.instance(instance);
  }

  /** Answers a call of JSON-RPC. The newest block is always from the current second. */
  synchronized ObjectNode answer(JsonNode call) {
    if (clock.instant().getEpochSecond() > timestamps.get(contracts.head)) {
      mine();
    }
    ObjectNode answer = contracts.apply(call);
    if (answer.path("result") instanceof ObjectNode block) {
      long height = Long.decode(block.path("number").asString());
      block.put("timestamp", "0x" + Long.toHexString(timestamps.ceilingEntry(height).getValue()));
    }
    return answer;
  }

  private synchronized void mine() {
    contracts.head++;
    timestamps.put(contracts.head, clock.instant().getEpochSecond());
  }
}

package io.novakms.conformance;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.novakms.model.AppId;
import io.novakms.model.SecretHash;
import io.novakms.model.TeePublicKey;
import io.novakms.model.Wallet;
import io.novakms.registry.MemoryRegistry;
import io.novakms.registry.Structs;
import java.math.BigInteger;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/** Both contracts, with the nodes and apps that it is told. */
final class RegistryOfNodes {
  private final MemoryRegistry contracts = new MemoryRegistry();
  private final List<Wallet> nodes = new ArrayList<>();
  private int instances;

  RegistryOfNodes(SecretHash hash) {
    contracts.answer(contracts.kms.masterSecretHash(), hash.toString());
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
    contracts.head++;
  }

  /** Lists a node. */
  synchronized void join(Wallet wallet, TeePublicKey key, URI url) {
    register(MemoryRegistry.KMS, wallet, key, url);
    nodes.add(wallet);
    contracts.list(nodes.toArray(Wallet[]::new));
    contracts.head++;
  }

  /** Lists a node no more. */
  synchronized void leave(Wallet wallet) {
    nodes.remove(wallet);
    contracts.list(nodes.toArray(Wallet[]::new));
    contracts.head++;
  }

  /** Registers an instance of {@code app}, which may call. */
  synchronized void app(AppId app, Wallet wallet, TeePublicKey key) {
    contracts.answer(
        contracts.apps.getApp(app),
        Structs.newerApp(app.value().longValueExact(), 1, 0, Structs.wallet(900)));
    contracts.answer(contracts.apps.getVersion(app, BigInteger.ONE), Structs.version(1, 0));
    register(app, wallet, key, URI.create("https://app.example"));
    contracts.head++;
  }

  private void register(AppId app, Wallet wallet, TeePublicKey key, URI url) {
    instances++;
    Structs.InstanceFields instance = Structs.instance(instances, wallet, key);
    instance.app = app.value();
    instance.url = url.toString().getBytes(StandardCharsets.UTF_8);
    contracts.instance(instance);
  }

  /** Answers a call of JSON-RPC. */
  synchronized ObjectNode answer(JsonNode call) {
    return block(contracts.apply(call));
  }

  /** It is of now: a chain that stands still is none. */
  private static ObjectNode block(ObjectNode answer) {
    if (answer.path("result") instanceof ObjectNode block) {
      block.put("timestamp", "0x" + Long.toHexString(Instant.now().getEpochSecond()));
    }
    return answer;
  }
}

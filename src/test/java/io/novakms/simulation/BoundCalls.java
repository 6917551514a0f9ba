package io.novakms.simulation;

import io.novakms.caller.CallException;
import io.novakms.caller.CallerKeys;
import io.novakms.caller.Change;
import io.novakms.caller.NodeAddress;
import io.novakms.caller.NodeCaller;
import io.novakms.crypto.CryptoProviders;
import io.novakms.crypto.RepeatableCrypto;
import io.novakms.model.AppId;
import io.novakms.peer.PeerHttp;
import io.novakms.tee.TeeKeys;
import io.novakms.testing.Payments;
import io.novakms.tool.ChannelUse;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * An app that calls nodes with the product's own {@link NodeCaller}, and checks that every result
 * and every refusal is true.
 */
final class BoundCalls {
  private static final AppId APP = AppId.of(2);
  private static final Duration LIMIT = Duration.ofSeconds(10);
  private static final Payments BUDGET = new Payments("agent", 12, 86_400);

  /** By default, keys with this prefix can be written only once, even without a condition. */
  private static final String WRITE_ONCE = "wallet/eth/app/";

  private final QuietNodes nodes;
  private final List<Machine> holders;
  private final Chance chance;
  private final Process process;
  private final PeerHttp http;
  private final Map<Machine, NodeCaller> callers = new HashMap<>();
  private final Map<String, String> acknowledged = new LinkedHashMap<>();
  private final List<String> refused = new ArrayList<>();
  private Optional<String> violation = Optional.empty();
  private int serial;
  private long paid;
  private long results;

  /** Registers an instance of an app, which calls {@code holders}. */
  BoundCalls(QuietNodes nodes, List<Machine> holders, Chance chance, ChannelUse channels) {
    this.nodes = nodes;
    this.holders = holders;
    this.chance = chance;
    AppClient host = nodes.app();
    this.process = host.process();
    this.http = nodes.network().open(host.name(), process);
    CryptoProviders crypto = RepeatableCrypto.of(chance.secure());
    CallerKeys keys = new CallerKeys(TeeKeys.generate(crypto), crypto);
    nodes.chain().app(APP, keys.wallet(), keys.publicKey());
    for (Machine node : holders) {
      NodeAddress address =
          new NodeAddress(
              URI.create(node.url()), node.wallet(), node.keys().envelopeKeys().publicKey());
      callers.put(
          node,
          NodeCaller.asApp(address, keys, this::send, node.clock(), node.clock())
              .withChannels(channels));
    }
  }

  Optional<String> violation() {
    return violation;
  }

  /** Returns how many calls have succeeded. */
  long results() {
    return results;
  }

  /** Starts a task that makes {@code calls} calls, in bursts at one node. */
  CompletableFuture<?> begin(int calls) {
    return nodes.begin(
        process,
        Duration.ZERO,
        () -> {
          Machine node = chance.oneOf(holders);
          for (int i = 0; i < calls && violation.isEmpty(); i++) {
            node = chance.once(0.15) ? chance.oneOf(holders) : node;
            call(node);
            process.sleep(chance.around(Duration.ofMillis(20)));
          }
          return calls;
        });
  }

  private void call(Machine node) {
    try {
      switch (chance.below(10)) {
        case 0 -> derive(node);
        case 1 -> pay(node);
        case 2 -> read(node);
        case 3 -> compete(node, "lock-" + serial / 20, true);
        case 4 -> compete(node, WRITE_ONCE + serial / 20, false);
        default -> put(node);
      }
      results++;
    } catch (CallException e) {
      // A front can always make a call fail. The calls above check what a failure claims.
    }
  }

  private void derive(Machine node) {
    String path = "path-" + ++serial;
    ObjectNode body = JsonNodeFactory.instance.objectNode().put("path", path);
    JsonNode result = callers.get(node).call("POST", "/kms/derive", Optional.of(body), LIMIT);
    require(result.path("path").asString().equals(path), "isolated: another key for " + path);
  }

  private void pay(Machine node) {
    change(node, "POST", "/kms/sign", BUDGET.pay(++serial, 1));
    require(++paid <= BUDGET.max(), "within-budget: " + paid + " payments were signed");
  }

  private void put(Machine node) {
    String key = "key-" + ++serial;
    ObjectNode body = DataCalls.value(key, key);
    try {
      int replicas = change(node, "PUT", "/kms/data", body).path("replicas").asInt();
      long held = holding(key);
      require(held >= replicas, "kept: " + key + " has " + held + " of " + replicas + " replicas");
      acknowledged.put(key, body.path("value").asString());
    } catch (CallException e) {
      if (!e.mayHaveActed()) {
        refused.add(key);
      }
      throw e;
    }
  }

  private void compete(Machine node, String key, boolean hasCondition) {
    ObjectNode body = DataCalls.value(key, "by " + ++serial);
    change(node, "PUT", "/kms/data", hasCondition ? body.put("if_absent", true) : body);
    String earlier = acknowledged.put(key, body.path("value").asString());
    require(earlier == null, "one-wins: " + key + " was created twice");
  }

  private void read(Machine node) {
    if (!acknowledged.isEmpty()) {
      read(node, chance.oneOf(List.copyOf(acknowledged.keySet())), chance.once(0.5));
    }
  }

  private void read(Machine node, String key, boolean isConsistent) {
    String route = "/kms/data?key=" + key + "&consistent=" + isConsistent;
    try {
      JsonNode result = callers.get(node).call("GET", route, Optional.empty(), LIMIT);
      require(
          result.path("value").asString().equals(acknowledged.get(key)),
          "isolated: another value for " + key);
    } catch (CallException e) {
      require(!e.isRefusal() || e.status() != 404, "absent: 404 for " + key);
      throw e;
    }
  }

  /** Checks all outcomes, and that every node works. The fronts must be honest by now. */
  void checkEverything() {
    refused.forEach(key -> require(holding(key) == 0, "once: the refused " + key + " is stored"));
    for (String key : acknowledged.keySet()) {
      require(holding(key) == holders.size(), "converge: some nodes lack " + key);
    }
    for (Machine node : holders) {
      nodes.within(process, () -> checkService(node));
    }
  }

  private Machine checkService(Machine node) {
    try {
      String key = "last-" + node.name();
      compete(node, key, true);
      read(node, key, true);
      ObjectNode usage = BUDGET.usage();
      long used =
          Payments.used(
              callers.get(node).call("POST", "/kms/public-key", Optional.of(usage), LIMIT));
      require(used >= paid, "within-budget: " + used + " of " + paid + " payments are charged");
    } catch (CallException e) {
      require(false, "progress: " + node.name() + " fails: " + e.getMessage());
    }
    return node;
  }

  private JsonNode change(Machine node, String method, String route, ObjectNode body) {
    return callers.get(node).change(Change.ofApp(method, route, body), LIMIT);
  }

  private long holding(String key) {
    return holders.stream()
        .filter(
            node ->
                node.contents().stream()
                    .anyMatch(one -> one.record().key().equals(key) && !one.record().isTombstone()))
        .count();
  }

  private void require(boolean holds, String otherwise) {
    if (!holds && violation.isEmpty()) {
      violation = Optional.of(otherwise);
    }
  }

  private PeerHttp.Answer send(PeerHttp.Request request, Duration limit) {
    try {
      return process.await(http.send(request, limit, head -> 1 << 22), limit.plusSeconds(1));
    } catch (TimeoutException | ExecutionException e) {
      throw CallException.noResponse("no response", e);
    } catch (InterruptedException e) {
      throw new IllegalStateException("nothing interrupts an app", e);
    }
  }
}

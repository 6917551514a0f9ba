package io.novakms.simulation;

import io.novakms.peer.PeerHttp;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntSupplier;
import java.util.function.ToIntFunction;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** What one app does, request after request, and what it may be answered. */
final class AppWork {
  private static final String DATA = "/kms/data";
  private static final int KEYS = 8;

  /** More bytes than the node that is deployed today takes from another. */
  private static final int LARGE = 600_000;

  private static final String RACED = "raced";
  private static final String SECRET = "api.key";
  private static final String AT_LAST = "at-last";
  private static final Duration RACES = Duration.ofMinutes(2);
  private static final int NOT_FOUND = 404;
  private static final int FULL = 507;

  /** The key of an instance that is written once, and never again. */
  private final String wallet;

  private final AppClient client;
  private final Cluster cluster;
  private final History history;
  private final Chance chance;
  private final Duration think;
  private final Map<String, String> derived = new HashMap<>();
  private final Answers answers;
  private long made;
  private long reads;
  private boolean hasWallet;
  private boolean over;

  AppWork(AppClient client, Cluster cluster, History history, Chance chance, Duration think) {
    this.client = client;
    this.wallet = "wallet/eth/" + client.name() + "/private_key";
    this.cluster = cluster;
    this.answers = new Answers(cluster);
    this.history = history;
    this.chance = chance;
    this.think = think;
  }

  AppClient client() {
    return client;
  }

  /** Begins; each request follows the one before it. */
  void begin() {
    client.process().after(chance.around(think), this::go);
    client.process().after(untilRace(), this::race);
  }

  /** All instances of an app change the same key at the same moment, or just after each other. */
  private void race() {
    if (over) {
      return;
    }
    client.process().after(untilRace(), this::race);
    client.process().sleep(chance.oneOf(List.of(Duration.ZERO, Duration.ofSeconds(2))));
    Machine node = chance.oneOf(cluster.machines());
    if (chance.once(0.8)) {
      put(node, RACED, 0);
    } else {
      delete(node, RACED);
    }
  }

  private Duration untilRace() {
    return Duration.ofNanos(RACES.toNanos() - cluster.now() % RACES.toNanos());
  }

  /** Asks nothing more. */
  void end() {
    over = true;
  }

  boolean isOver() {
    return over;
  }

  private void go() {
    while (!over) {
      Machine node = chance.oneOf(cluster.accidents().addressable());
      int choice = chance.below(100);
      if (!hasWallet) {
        put(node, wallet, 0);
      } else if (choice < 10) {
        read(node, wallet);
      } else if (choice < 40) {
        read(node, history.latest(client.app(), NativeConduct.KEY).orElseGet(this::key));
      } else if (choice < 48) {
        batch(node);
      } else if (choice < 54) {
        secret(node);
      } else if (choice < 75) {
        put(node, key(), 0);
      } else if (choice < 80) {
        put(node, "short-lived-" + chance.below(2), chance.between(1, 300) * 1_000L);
      } else if (choice < 87) {
        delete(node, "deleted-" + chance.below(3));
      } else if (choice < 92) {
        put(node, "deleted-" + chance.below(3), 0);
      } else if (choice < 96) {
        list(node);
      } else {
        derive(node);
      }
      client.process().sleep(chance.around(think));
    }
  }

  private String key() {
    return "key-" + chance.below(KEYS);
  }

  /**
   * An operation that the history knows of, and that is about to be sent alone or in a batch.
   *
   * @param check holds its result against the promises, and returns the status
   */
  private record Begun(String op, ObjectNode fields, ToIntFunction<AppClient.Reply> check) {}

  /** Sends operations on distinct keys. Each must keep the promises of its single request. */
  private void batch(Machine node) {
    List<Begun> operations = new ArrayList<>();
    operations.add(beginRead(node, wallet));
    for (int i = 0; i < KEYS; i++) {
      if (chance.once(0.4)) {
        String key = "key-" + i;
        operations.add(chance.once(0.5) ? beginPut(node, key, 0) : beginRead(node, key));
      }
    }
    String deleted = "deleted-" + chance.below(3);
    operations.add(chance.once(0.6) ? beginDelete(node, deleted) : beginPut(node, deleted, 0));
    ObjectNode body = object();
    ArrayNode entries = body.putArray("operations");
    operations.forEach(begun -> entries.add(begun.fields().put("op", begun.op())));
    AppClient.Reply reply = client.call(node, "POST", "/kms/batch", body);
    record("batch of " + operations.size(), node, reply);
    for (int i = 0; i < operations.size(); i++) {
      operations.get(i).check().applyAsInt(reply.isOk() ? result(reply, i) : reply);
    }
  }

  /** The owner changes a secret, which the app reads. Any other wallet must always be refused. */
  private void secret(Machine node) {
    String key = "nova-kms/secrets/" + SECRET;
    String routes = "/apps/" + client.app() + "/secrets/";
    if (chance.once(0.4)) {
      read(node, key);
    } else if (client.isOwner()) {
      boolean sets = chance.once(0.8);
      Begun write = sets ? beginPut(node, key, 0) : beginDelete(node, key);
      write.fields().put("name", SECRET).remove("key");
      write
          .check()
          .applyAsInt(
              client.callAsPerson(node, routes + (sets ? "set" : "delete"), write.fields()));
    } else {
      ObjectNode fields = object().put("name", SECRET).put("value", "");
      AppClient.Reply reply = client.callAsPerson(node, routes + "set", fields);
      if (reply.isOk()) {
        cluster.broken("isolated", node.name() + " let another wallet than the owner set a secret");
      }
      record("set a secret without permission", node, reply);
    }
  }

  private static AppClient.Reply result(AppClient.Reply batch, int index) {
    JsonNode result = batch.body().path("results").required(index);
    return new AppClient.Reply(
        result.path("status").asInt(),
        result,
        result.path("code").asString(),
        batch.proven(),
        batch.again(),
        result.path("message").asString());
  }

  /** Writes a value that no other write has; returns the status. */
  int put(Machine node, String key, long ttlMs) {
    Begun put = beginPut(node, key, ttlMs);
    return put.check().applyAsInt(client.call(node, "PUT", DATA, put.fields()));
  }

  private Begun beginPut(Machine node, String key, long ttlMs) {
    String value = client.name() + " " + key + " " + ++made;
    if (key.equals(MixedWork.LARGE)) {
      value += " ".repeat(LARGE);
    }
    Write write = new Write(value, ttlMs, node, cluster.now(), cluster.earliestMs(node));
    history.key(client.app(), key).writes.add(write);
    write.members = node.membersInView();
    Answers.Asked asked = answers.asking(history.key(client.app(), key), node);
    ObjectNode body = object().put("key", key).put("ttl_ms", ttlMs);
    body.put("value", Base64.getEncoder().encodeToString(value.getBytes(StandardCharsets.UTF_8)));
    return new Begun("put", body, reply -> endPut(node, key, write, asked, reply));
  }

  private int endPut(
      Machine node, String key, Write write, Answers.Asked asked, AppClient.Reply reply) {
    write.end(reply, cluster.now());
    if (reply.isOk()) {
      write.updatedAtMs = reply.body().path("updated_at_ms").asLong();
      asked.stored(write.updatedAtMs);
      hasWallet |= key.equals(wallet);
      cluster.written(history.key(client.app(), key), write, reply.body().path("replicas").asInt());
    }
    record("put " + write.value.strip(), node, reply);
    return reply.status();
  }

  /** Deletes a value; returns the status. */
  private int delete(Machine node, String key) {
    Begun delete = beginDelete(node, key);
    return delete.check().applyAsInt(client.call(node, "DELETE", DATA, delete.fields()));
  }

  private Begun beginDelete(Machine node, String key) {
    Write write = new Write(null, 0, node, cluster.now(), cluster.earliestMs(node));
    history.key(client.app(), key).writes.add(write);
    write.members = node.membersInView();
    Answers.Asked asked = answers.asking(history.key(client.app(), key), node);
    return new Begun(
        "delete", object().put("key", key), reply -> endDelete(node, key, write, asked, reply));
  }

  private int endDelete(
      Machine node, String key, Write write, Answers.Asked asked, AppClient.Reply reply) {
    write.end(reply, cluster.now());
    if (reply.isOk()) {
      asked.deleted();
      cluster.kept(write, reply.body().path("replicas").asInt());
    }
    record("delete " + key, node, reply);
    return reply.status();
  }

  /** Reads a value; returns the status. */
  int read(Machine node, String name) {
    Begun read = beginRead(node, name);
    String ownCopy = ++reads % 4 == 0 ? "&consistent=false" : "";
    String route = DATA + "?key=" + name.replace("/", "%2F") + ownCopy;
    return read.check().applyAsInt(client.get(node, route));
  }

  private Begun beginRead(Machine node, String name) {
    long begun = cluster.now();
    Answers.Asked asked = answers.asking(history.key(client.app(), name), node);
    return new Begun(
        "get", object().put("key", name), reply -> endRead(node, name, begun, asked, reply));
  }

  private int endRead(
      Machine node, String name, long begun, Answers.Asked asked, AppClient.Reply reply) {
    History.Key key = history.key(client.app(), name);
    String value = null;
    if (reply.isOk()) {
      byte[] bytes = Base64.getDecoder().decode(reply.body().path("value").stringValue(null));
      value = new String(bytes, StandardCharsets.UTF_8);
      Optional<Write> write = key.of(value);
      if (write.isEmpty()) {
        cluster.broken("isolated", client.name() + " read what it never wrote: " + value);
      } else {
        asked.read(write.get(), reply.body().path("updated_at_ms").asLong());
        if (reply.body().path("fresh").asBoolean()) {
          key.replacementOf(write.get(), begun)
              .ifPresent(later -> stale(node, "returned " + write.get() + " after " + later));
        }
      }
    } else if (reply.status() == 404) {
      key.sureSince(begun)
          .ifPresent(
              write -> cluster.missed(node, key.place() + " not found, in spite of " + write));
    }
    record("read " + name + (value == null ? "" : " = " + value.strip()), node, reply);
    return reply.status();
  }

  /**
   * Writes at each node, reads everything from it, and deletes what it wrote, again and again until
   * that is done; then tells so.
   */
  void readAll(Runnable done) {
    client
        .process()
        .execute(
            () -> {
              for (Machine node : cluster.machines()) {
                atLast(() -> put(node, AT_LAST, 0), List.of(PeerHttp.Head.OK, FULL));
                List<String> names = new ArrayList<>(history.names(client.app()));
                names.add("never-written");
                names.forEach(
                    name -> atLast(() -> read(node, name), List.of(PeerHttp.Head.OK, NOT_FOUND)));
                atLast(() -> delete(node, AT_LAST), List.of(PeerHttp.Head.OK, NOT_FOUND));
              }
              done.run();
            });
  }

  /** Does {@code work} again and again until it gives one of {@code expected}. */
  private void atLast(IntSupplier work, List<Integer> expected) {
    while (!expected.contains(work.getAsInt())) {
      client.process().sleep(Duration.ofSeconds(5));
    }
  }

  private void list(Machine node) {
    long begun = cluster.now();
    boolean isWhole = chance.once(0.5);
    AppClient.Reply reply = client.get(node, isWhole ? DATA : DATA + "?limit=5&after=d");
    if (reply.isOk()) {
      for (JsonNode key : reply.body().path("keys")) {
        if (history.key(client.app(), key.asString()).writes.isEmpty()) {
          cluster.broken("isolated", client.name() + " was listed " + key.asString());
        }
      }
    }
    if (reply.isOk() && reply.body().path("fresh").asBoolean()) {
      checkFreshList(node, begun, reply.body(), isWhole ? "" : "d");
    }
    record("list", node, reply);
  }

  private void checkFreshList(Machine node, long begun, JsonNode list, String after) {
    List<String> listed = list.path("keys").valueStream().map(JsonNode::asString).toList();
    for (String name : history.names(client.app())) {
      History.Key key = history.key(client.app(), name);
      boolean isInPage =
          name.compareTo(after) > 0 && name.compareTo(list.path("next").asString(name)) <= 0;
      if (listed.contains(name) && key.isSurelyDeleted(begun)) {
        stale(node, "listed the deleted key " + name);
      } else if (!listed.contains(name) && isInPage) {
        key.sureSince(begun).ifPresent(write -> stale(node, "did not list " + write));
      }
    }
  }

  private void stale(Machine node, String what) {
    cluster.broken("fresh", node.name() + " " + what);
  }

  private void derive(Machine node) {
    String path = "path-" + chance.below(3);
    AppClient.Reply reply = client.call(node, "POST", "/kms/derive", object().put("path", path));
    if (reply.isOk()) {
      String key = reply.body().path("key").asString();
      cluster.derived(client.app(), key);
      Optional<String> former = Optional.ofNullable(derived.putIfAbsent(path, key));
      if (former.filter(other -> !other.equals(key)).isPresent()) {
        cluster.broken("true-secret", node.name() + " derived another key than before");
      }
    }
    record("derive " + path, node, reply);
  }

  private void record(String what, Machine node, AppClient.Reply reply) {
    cluster.operation();
    if (reply.isOk() && !reply.proven()) {
      cluster.broken("isolated", node.name() + " gave an answer that it did not sign");
    }
    if (reply.status() == 500) {
      cluster.broken("standing", node.name() + " answered with 500 to " + what);
    }
    if (reply.status() == 403 && reply.message().contains("NovaAppRegistry")) {
      cluster.broken("unknown", node.name() + " refused a registered app: " + reply.message());
    }
    cluster.trace(
        client.name()
            + " "
            + what
            + " at "
            + node.name()
            + ": "
            + reply.status()
            + (reply.isOk() ? "" : " " + reply.code()));
  }

  private static ObjectNode object() {
    return JsonNodeFactory.instance.objectNode();
  }
}

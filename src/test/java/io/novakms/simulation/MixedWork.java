package io.novakms.simulation;

import io.novakms.peer.PeerHttp;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * What one app does beside its work in a cluster of mixed releases: it asks each node for a key
 * that nobody ever wrote, again and again, tries conditional writes, and writes a value that the
 * deployed node can't take.
 */
final class MixedWork {
  /** The key of the large value. */
  static final String LARGE = "large";

  /** How long a node may take to find out what there is: a pull, and another one where it fails. */
  private static final Duration UNDECIDED = Duration.ofSeconds(20);

  private static final Duration PAUSE = Duration.ofSeconds(3);
  private static final int TRIES = 5;
  private static final int TOO_LARGE = 413;
  private static final int NOT_FOUND = 404;

  private final AppWork app;
  private final Cluster cluster;
  private final Map<Machine, Long> undecided = new HashMap<>();

  MixedWork(AppWork app, Cluster cluster) {
    this.app = app;
    this.cluster = cluster;
  }

  /** Begins; it ends with {@code app}. */
  void begin() {
    app.client().process().execute(this::ask);
    if (cluster.walletsWithoutClaims().findAny().isPresent()) {
      app.client().process().execute(this::claim);
    }
    app.client().process().after(Duration.ofSeconds(60), this::writeLarge);
  }

  private void ask() {
    while (!app.isOver()) {
      for (Machine node : cluster.machines()) {
        if (app.read(node, "never-written") == NOT_FOUND || !allCaughtUp()) {
          undecided.remove(node);
          continue;
        }
        long since = undecided.computeIfAbsent(node, now -> cluster.now());
        if (cluster.now() - since > UNDECIDED.toNanos()) {
          cluster.broken("progress", node.name() + " does not find out what there is");
        }
      }
      app.client().process().sleep(PAUSE);
    }
  }

  /** Beside a member that does not know claims nothing is promised, and that is said. */
  private void claim() {
    while (!app.isOver()) {
      cluster.machines().forEach(this::claim);
      app.client().process().sleep(PAUSE.multipliedBy(10));
    }
  }

  private void claim(Machine node) {
    ObjectNode body = JsonNodeFactory.instance.objectNode().put("key", "claimed").put("value", "");
    AppClient.Reply reply =
        app.client().call(node, "PUT", "/kms/data", body.put("if_absent", true));
    boolean isDecided = reply.isOk() || reply.code().equals("conflict");
    boolean isExplained =
        !reply.code().equals("undecided")
            || cluster.walletsWithoutClaims().anyMatch(reply.message()::contains);
    if (isDecided || !isExplained) {
      cluster.broken(
          "claims", node.name() + " answered a conditional write with " + reply.toString());
    }
  }

  private boolean allCaughtUp() {
    return cluster.machines().stream()
        .allMatch(node -> node.isOpen() && node.node().catchUp().status().isCaughtUp());
  }

  /** It is held by a majority, or refused at once. */
  private void writeLarge() {
    Machine node = cluster.machines().get(0);
    while (!allCaughtUp() && !app.isOver()) {
      app.client().process().sleep(PAUSE);
    }
    for (int i = 0; i < TRIES; i++) {
      int status = app.put(node, LARGE, 0);
      if (status == PeerHttp.Head.OK || status == TOO_LARGE || app.isOver()) {
        return;
      }
      app.client().process().sleep(PAUSE);
    }
    cluster.broken("progress", node.name() + " neither takes nor refuses a large value");
  }
}

package io.novakms.devnet;

import static io.novakms.devnet.SceneChecks.await;
import static io.novakms.devnet.SceneChecks.require;

import io.novakms.devnet.DisasterStage.Given;
import io.novakms.model.Reason;
import io.novakms.registry.InstanceStatus;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import tools.jackson.databind.JsonNode;

/**
 * While an app writes, one node is removed and the master secret is rotated twice. Then all nodes
 * are killed, and two custodians recover the cluster with the file of the last rotation. The values
 * come from the journals or, in enclaves, which have no disk, from a backup.
 */
final class RotationScene {
  /** The minimum number of nodes: one is removed. */
  static final int MIN_NODES = 2;

  private static final int ROTATIONS = 2;
  private static final int WRITES_PER_STEP = 10;
  private static final String DELETED = "deleted";

  private final Devnet devnet;
  private final Custodians custodians;
  private final boolean hasJournals;
  private final Duration patience;
  private final Progress out;
  private final Operator operator;
  private final AppHttp http;
  private final List<DevnetNode> members;
  private final DevnetNode removed;
  private final List<GenerationKeys> keys = new ArrayList<>();

  /**
   * Prepares the scene on nodes that serve, and that were started with {@link #plans}.
   *
   * @param patience the time-out of each wait
   */
  RotationScene(
      Devnet devnet,
      Devnet.Options options,
      Custodians custodians,
      Duration patience,
      Progress out) {
    this.devnet = devnet;
    this.custodians = custodians;
    this.hasJournals = !options.inEnclaves();
    this.patience = patience;
    this.out = out;
    this.operator = new Operator(devnet);
    this.http = AppHttp.trusting(devnet.certificateAuthority(), Duration.ofSeconds(30));
    this.members = devnet.nodes().subList(0, devnet.nodes().size() - 1);
    this.removed = devnet.nodes().get(members.size());
  }

  /**
   * Returns the plans of {@code count} nodes for this scene.
   *
   * @param custodians the value of {@code KMS_CUSTODIANS}
   */
  static List<NodePlan> plans(int count, Devnet.Options options, String custodians) {
    return DevnetDisasterStage.plans(count, options.directory(), custodians).stream()
        .map(plan -> options.inEnclaves() ? plan.with("KMS_DATA_DIR", "none") : plan)
        .map(
            plan ->
                plan.with("KMS_OPERATORS", DevChain.OWNER.address())
                    .with("KMS_GATE_LEASE_SECONDS", "60")
                    // The app and the scene's polling share one address.
                    .with("RATE_LIMIT_PER_MINUTE", "100000")
                    .with("NONCE_RATE_LIMIT_PER_MINUTE", "100000")
                    .with("PUBLIC_RATE_LIMIT_PER_MINUTE", "100000"))
        .toList();
  }

  /**
   * Plays the scene.
   *
   * @throws SceneException if a step fails; the later steps are not played
   */
  void play() {
    try {
      AppLoad load = AppLoad.start(members.stream().map(this::client).toList());
      try (load) {
        begin(load);
        removeNode(load);
        IntStream.rangeClosed(1, ROTATIONS).forEach(generation -> rotate(generation, load));
        killAll(load);
      }
      require(load.faults().isEmpty(), "the app got wrong responses: " + load.faults());
      recover();
      verify(load.acknowledged());
    } catch (AppCallException e) {
      throw new SceneException("a request of the app failed: " + e.getMessage(), e);
    }
  }

  private void begin(AppLoad load) {
    awaitWrites(load);
    custodians.fetchFile(first().url());
    AppClient app = client(first());
    keys.add(GenerationKeys.of(app, 0));
    app.put(DELETED, new byte[] {1}, 0);
    require(app.delete(DELETED), "there was nothing to delete");
    say("an app writes and reads without a break; its wallet in generation 0 is %s", keys.get(0));
  }

  private void removeNode(AppLoad load) {
    removed.setStatus(InstanceStatus.STOPPED);
    awaitStatus(
        status ->
            status.at("/cluster/membership/settled").asBoolean()
                && status.at("/cluster/membership/members").size() == members.size(),
        "still counts the removed node");
    awaitWrites(load);
    say("%s is removed from the registry, but keeps running with the secret", removed.name());
  }

  private void rotate(int generation, AppLoad load) {
    // Each rotation is run at another node.
    DevnetNode node = members.get(generation % members.size());
    Path file = custodyFile(generation);
    // The scene's app calls without a channel, as the Capsule runtime does.
    operator
        .run(urlOf(node), "rotate", "prepare", "--custody-file", file, "--accept-exposure")
        .ok();
    say("nova-kms rotate prepare at %s saves %s", node.name(), file.getFileName());
    operator.commitRotation(urlOf(node), generation).ok();
    members.forEach(member -> awaitGeneration(member, generation));
    GenerationKeys fresh = GenerationKeys.of(client(node), generation);
    require(!keys.contains(fresh), "generation " + generation + " has the keys of an earlier one");
    keys.add(fresh);
    requireKeys();
    awaitWrites(load);
    say(
        "nova-kms rotate commit: generation %d has the wallet %s; earlier keys are unchanged",
        generation, fresh);
  }

  private void killAll(AppLoad load) {
    require(!removed.look().isServing(), removed.name() + " serves although it was removed");
    if (hasJournals) {
      awaitStatus(RotationScene::hasRewrittenJournal, "has not rewritten its journal");
    } else {
      load.close();
      awaitMembers(DevnetNode::hasCaughtUp, "has not caught up");
      members.forEach(node -> operator.run(urlOf(node), "node", "push").ok());
      operator.run(urlOf(first()), "node", "backup", "--download", backup()).ok();
      say("the enclaves have no disk: the app stops, and the operator downloads a backup");
    }
    devnet.nodes().parallelStream().forEach(node -> node.process().kill());
    say("all nodes are killed (kill -9)%s", hasJournals ? " in the middle of writes" : "");
  }

  private static boolean hasRewrittenJournal(JsonNode status) {
    return status.at("/node/journal_rewrite").asString().equals("complete");
  }

  private void recover() {
    members.forEach(devnet::startAgain);
    awaitStatus(status -> isClosed(status, Reason.SECRET_LOST), "is not closed with secret_lost");
    say("new processes start, and stay closed: secret_lost");
    giveShares();
    if (!hasJournals) {
      awaitStatus(status -> isClosed(status, Reason.JOURNAL_LOST), "does not wait for its data");
      operator.run(urlOf(first()), "node", "restore", "--upload", backup()).ok();
      say("the nodes have the secret, and stay closed until the operator restores the backup");
    }
    members.forEach(node -> awaitGeneration(node, ROTATIONS));
  }

  private void giveShares() {
    List<String> names = custodians.names().subList(0, 2);
    Given outdated = custodians.give(names.get(0), first().url());
    require(
        !outdated.taken() && outdated.reported().contains("outdated"),
        "the file of generation 0 was not refused as outdated: " + outdated.reported());
    say("%s tries the custody file of generation 0: the tool refuses it as outdated", names.get(0));
    Path file = custodyFile(ROTATIONS);
    for (String name : names) {
      Given given = custodians.give(name, first().url(), file);
      require(given.taken(), name + "'s share was not taken: " + given.reported());
    }
    say("%s give their shares of %s", String.join(" and ", names), file.getFileName());
  }

  private void verify(List<String> acknowledged) {
    requireKeys();
    for (DevnetNode node : members) {
      AppClient app = client(node);
      for (String key : acknowledged) {
        require(AppLoad.isIntact(app, key), node.name() + " has lost the acknowledged " + key);
      }
      require(app.get(DELETED).isEmpty(), node.name() + " has brought a deleted value back");
    }
    say(
        "all members have the keys of generations 0 to %d, and all %d acknowledged values",
        ROTATIONS, acknowledged.size());
  }

  private void requireKeys() {
    for (DevnetNode node : members) {
      for (int generation = 0; generation < keys.size(); generation++) {
        require(
            GenerationKeys.of(client(node), generation).equals(keys.get(generation)),
            node.name() + " has other keys in generation " + generation);
      }
    }
  }

  private void awaitGeneration(DevnetNode node, int generation) {
    AppClient app = client(node);
    await(
        () -> {
          try {
            GenerationKeys.of(app, generation);
            return true;
          } catch (AppCallException e) {
            return false;
          }
        },
        patience,
        node.name() + " does not serve generation " + generation + "; see " + node.log());
  }

  private void awaitWrites(AppLoad load) {
    int wanted = load.acknowledged().size() + WRITES_PER_STEP;
    await(() -> load.acknowledged().size() >= wanted, patience, "the app cannot write");
  }

  private void awaitStatus(Predicate<JsonNode> condition, String otherwise) {
    awaitMembers(node -> node.status().filter(condition).isPresent(), otherwise);
  }

  private void awaitMembers(Predicate<DevnetNode> condition, String otherwise) {
    for (DevnetNode node : members) {
      await(() -> condition.test(node), patience, node.name() + " " + otherwise);
    }
  }

  private static boolean isClosed(JsonNode status, Reason reason) {
    return status.at("/node/reason").asString().equals(reason.code());
  }

  private static URI urlOf(DevnetNode node) {
    return node.process().registeredUrl();
  }

  private DevnetNode first() {
    return members.get(0);
  }

  private AppClient client(DevnetNode node) {
    return new AppClient(AppKeys.of(devnet.apps().get(0).identity()), NodeContact.of(node), http);
  }

  private Path custodyFile(int generation) {
    return custodians.file().resolveSibling("custody-" + generation + ".json");
  }

  private Path backup() {
    return devnet.file().resolveSibling("kms.backup");
  }

  private void say(String format, Object... parts) {
    out.say(String.format(Locale.ROOT, format, parts));
  }
}

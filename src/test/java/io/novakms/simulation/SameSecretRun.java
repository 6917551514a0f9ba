package io.novakms.simulation;

import io.novakms.journal.NodeJournal;
import io.novakms.journal.SimulatedDisk;
import io.novakms.model.KmsException;
import io.novakms.model.Reason;
import io.novakms.model.SecretHash;
import io.novakms.secret.SecretStatus.Origin;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Seeded histories for the promise {@code same-secret}. The power fails at a random step of a
 * rotation, nodes lose or can't read their files, and they return in any order, with mixed values
 * of {@code KMS_BOOTSTRAP}, while providers are silent. One member always keeps the secret. With
 * {@code KMS_NEW_SECRET=accept}, fewer than a majority lose their whole disk.
 */
final class SameSecretRun {
  private static final int ACCIDENTS = 2;
  private static final int PREPARATION_MS = 350;
  private static final Duration UNATTENDED = Duration.ofMinutes(3);
  private static final Duration RECOVERY = Duration.ofMinutes(10);

  /** When the power fails. */
  enum Step {
    DURING_PREPARE,
    AFTER_PREPARE,
    BEFORE_RESET_LANDS,
    WHILE_HASH_IS_ZERO,
    AFTER_NEW_HASH,
    DURING_REWRITE
  }

  private enum Damage {
    NONE,
    UNREADABLE_SECRETS,
    LOST_SECRETS,
    LOST_SECRETS_AND_CANDIDATES,
    LOST_DISK
  }

  private final long seed;
  private final Chance chance;
  private final boolean asks;
  private final Set<String> violations = new LinkedHashSet<>();
  private final List<Step> steps = new ArrayList<>();
  private ChangingCluster cluster;
  private Rotator rotator;
  private SimulatedChain chain;
  private SecretHash origin;

  SameSecretRun(long seed) {
    this.seed = seed;
    this.chance = new Chance(seed).of("same secret");
    this.asks = chance.once(0.5);
  }

  /** Returns the steps at which the power failed. */
  List<Step> steps() {
    return steps;
  }

  /** Returns the violations of the history that the seed chooses. */
  List<String> run() {
    Map<String, String> settings = new HashMap<>(Map.of("KMS_DATA_DIR", "/data"));
    settings.put("KMS_NEW_SECRET", asks ? "ask" : "accept");
    settings.put("KMS_CHAIN_GRACE_SECONDS", seed % 2 == 0 ? "3600" : "0");
    try (ChangingCluster started = new ChangingCluster(seed, 1, settings)) {
      cluster = started;
      rotator = new Rotator(cluster);
      chain = cluster.nodes().chain();
      origin = rotator.hash();
      for (int more = chance.oneOf(List.of(2, 2, 3, 4)); more > 0; more--) {
        settings.put("KMS_BOOTSTRAP", chance.once(0.7) ? "generate" : "wait");
        cluster.add().start();
        cluster.awaitSettled();
      }
      cluster.app().process().execute(this::watch);
      for (int i = 0; i < ACCIDENTS && violations.isEmpty(); i++) {
        // Consecutive seeds go through all steps.
        accident(Step.values()[Math.floorMod(seed * ACCIDENTS + i, Step.values().length)]);
      }
    } catch (AssertionError | KmsException e) {
      violations.add("progress: " + e.getMessage());
    }
    return List.copyOf(violations);
  }

  private void accident(Step step) {
    steps.add(step);
    String key = "value-" + steps.size();
    boolean isWritten = cluster.put(member(), key, "x", false).isOk();
    rotateUntil(step);
    cluster.members().forEach(Machine::cutPower);
    // The owner does not know of the power cut.
    if (step == Step.BEFORE_RESET_LANDS || chain.nextHash().isPresent() && chance.once(0.5)) {
      chain.resetHash();
    }
    boolean mostKeepTheirData = damage();
    for (Machine node : cluster.members()) {
      cluster.app().process().after(Duration.ofMillis(chance.below(90_000)), node::start);
      if (chance.once(0.3)) {
        long until = cluster.nodes().now() + Duration.ofSeconds(chance.between(30, 170)).toNanos();
        cluster.nodes().provider(cluster.machines().indexOf(node) + 1).silence(until);
      }
    }
    cluster.pass(UNATTENDED);
    recover();
    if (violations.isEmpty() && isWritten && mostKeepTheirData) {
      AppClient.Reply read = cluster.get(member(), key, false);
      if (!read.isOk()) {
        violations.add("kept: after " + step + ", a read gets " + read.status());
      }
    }
  }

  private void rotateUntil(Step step) {
    Machine at = member();
    rotator.abort(at);
    if (step == Step.DURING_PREPARE) {
      cluster
          .nodes()
          .begin(at.process(), Duration.ZERO, () -> Rotator.prepare(at.node().rotations()));
      cluster.pass(Duration.ofMillis(chance.below(PREPARATION_MS)));
      return;
    }
    SecretHash candidate = rotator.prepare(at).candidate().hash();
    if (step == Step.WHILE_HASH_IS_ZERO) {
      chain.resetHash();
      cluster.nodes().becomes(() -> !at.isOpen());
    } else if (step == Step.AFTER_NEW_HASH || step == Step.DURING_REWRITE) {
      rotator.reset();
      if (step == Step.DURING_REWRITE) {
        cluster
            .nodes()
            .becomes(
                () -> cluster.members().stream().anyMatch(node -> Rotator.serves(node, candidate)));
      }
    }
  }

  /** Damages the members' files, and returns whether a majority still has its journal. */
  private boolean damage() {
    List<Machine> members = cluster.members();
    Machine holder = member();
    int minority = (members.size() - 1) / 2;
    int wiped = 0;
    for (Machine node : members) {
      List<Damage> possible =
          node == holder
              ? List.of(Damage.NONE, Damage.UNREADABLE_SECRETS)
              : List.of(Damage.values());
      switch (chance.oneOf(possible)) {
        case UNREADABLE_SECRETS -> Keystore.of(node).setUnreadable(true);
        case LOST_SECRETS -> Keystore.of(node).loseSecrets();
        case LOST_SECRETS_AND_CANDIDATES -> node.forgetSecrets();
        case LOST_DISK -> {
          node.forgetSecrets();
          if (asks || wiped < minority) {
            node.disk().overwriteWith(new SimulatedDisk());
            wiped++;
          }
        }
        default -> {}
      }
    }
    return wiped <= minority;
  }

  /** The operator repairs unreadable files, and consents to older journals. */
  private void recover() {
    cluster.members().forEach(node -> Keystore.of(node).setUnreadable(false));
    long end = cluster.nodes().now() + RECOVERY.toNanos();
    while (violations.isEmpty() && !isRecovered()) {
      if (cluster.nodes().now() > end) {
        violations.add(
            "alive-secret: the cluster does not recover: "
                + cluster.members().stream().map(node -> node.node().gate().state()).toList());
      }
      cluster.pass(Rotator.NOTICE);
      for (Machine node : cluster.members()) {
        if (node.isClosedFor(Reason.JOURNAL_NEEDS_CONSENT)) {
          node.process()
              .execute(() -> node.node().journal().ifPresent(NodeJournal::readOlderJournal));
        }
      }
    }
    cluster.pass(Rotator.NOTICE);
  }

  private boolean isRecovered() {
    Optional<SecretHash> hash = chain.nextHash();
    return hash.isPresent()
        && cluster.members().stream().allMatch(node -> Rotator.serves(node, hash.get()))
        && cluster.isSettled();
  }

  private void watch() {
    cluster.app().process().after(Duration.ofSeconds(1), this::watch);
    for (Machine node : cluster.members()) {
      // Nodes with 'ask' would refuse such a secret, but it would keep the cluster closed.
      if (node.incarnations() > 1 && node.node().secret().status().origin() == Origin.GENERATED) {
        violations.add("same-secret: " + node.name() + " generated a secret, after " + steps);
      }
      if (Rotator.served(node).filter(secret -> !secret.continues(origin)).isPresent()) {
        violations.add(
            "same-secret: " + node.name() + " serves an unrelated secret, after " + steps);
      }
    }
  }

  private Machine member() {
    return chance.oneOf(cluster.members());
  }
}

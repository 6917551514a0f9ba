package io.novakms.admin;

import io.novakms.admin.OperationRunner.UnfitArgument;
import io.novakms.audit.AuditEvent.Target;
import io.novakms.config.TypedAddress;
import io.novakms.config.TypedText;
import io.novakms.journal.Backups;
import io.novakms.model.KmsException;
import io.novakms.model.KmsException.Kind;
import io.novakms.model.SecretHash;
import io.novakms.model.Wallet;
import io.novakms.node.DrainResult;
import io.novakms.node.Gate;
import io.novakms.node.GateState.Serving;
import io.novakms.node.Maintenance;
import io.novakms.quorum.CatchUp;
import io.novakms.secret.SecretChoice;
import io.novakms.sync.snapshot.PullReport;
import io.novakms.wiring.NodeGraph;
import jakarta.enterprise.context.Dependent;
import jakarta.inject.Inject;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;

/** The operations of the {@link NodeBean}, which operators call through JMX or over HTTP. */
@Dependent
public class NodeOperations {
  /** How long an operator may be kept waiting for a drain. */
  static final Duration LONGEST_DRAIN = Duration.ofMinutes(5);

  /** Names all members that this node waits for. */
  private static final String AWAITED = "awaited";

  /** Names this node's own lost journal. */
  private static final String SELF = "self";

  private static final Duration PUSH = Duration.ofSeconds(30);
  private static final Duration PULL = Duration.ofSeconds(60);

  private final NodeGraph node;
  private final Maintenance maintenance;
  private final Gate gate;
  private final Backups backups;
  private final CatchUp catchUp;
  private final OperationRunner runner;

  /** Creates the operations of {@code node}. */
  @Inject
  public NodeOperations(NodeGraph node) {
    this(node, node.backups(), new JmxRunner(node.audit()));
  }

  NodeOperations(NodeGraph node, Backups backups, OperationRunner runner) {
    this.node = node;
    this.maintenance = node.maintenance();
    this.gate = node.gate();
    this.backups = backups;
    this.catchUp = node.catchUp();
    this.runner = runner;
  }

  /** Returns the same operations, run and reported by {@code other}. */
  NodeOperations runBy(OperationRunner other) {
    return new NodeOperations(node, backups, other);
  }

  /** Returns the operations that rotate the master secret. */
  RotationOperations rotation() {
    return new RotationOperations(node.rotations(), gate, runner);
  }

  /** Returns the operations on the data of single apps. */
  AppDataOperations appData() {
    return new AppDataOperations(node, runner);
  }

  /** Returns the operations on backups. */
  BackupOperations backups() {
    return new BackupOperations(node, backups, runner);
  }

  boolean tickNow() {
    return runner.run(
        AdminOperation.TICK.event(),
        null,
        maintenance::tickNow,
        started -> started ? "a tick was started" : "a tick is running already");
  }

  DrainResult pushNow() {
    return runner.run(
        AdminOperation.PUSH.event(), null, () -> maintenance.pushNow(PUSH), DrainResult::summary);
  }

  PullReport pullSnapshot(String wallet) {
    return runner.run(
        AdminOperation.PULL.event(),
        wallet == null ? null : Target.peer(wallet),
        () -> maintenance.pullSnapshot(parse(wallet), PULL),
        pull -> pull.records() + " records; " + pull.detail());
  }

  DrainResult drain(int seconds) {
    return runner.run(
        AdminOperation.DRAIN.event(),
        null,
        () -> {
          if (seconds < 0 || seconds > LONGEST_DRAIN.toSeconds()) {
            throw new UnfitArgument("seconds must be from 0 to " + LONGEST_DRAIN.toSeconds());
          }
          return maintenance.drain(Duration.ofSeconds(seconds));
        },
        DrainResult::summary);
  }

  boolean readOlderJournal() {
    return runner.run(
        AdminOperation.READ_OLDER_JOURNAL.event(),
        null,
        () -> {
          node.journal()
              .orElseThrow(
                  () -> new KmsException(Kind.CONFLICT, "this node has no journal (KMS_DATA_DIR)"))
              .readOlderJournal();
          return maintenance.tickNow();
        },
        started -> "the journal of an older generation may be read");
  }

  String useSecret(String hash) {
    return runner.run(
        AdminOperation.USE_SECRET.event(),
        null,
        () -> {
          String chosen = choose(TypedText.unquoted(String.valueOf(hash)));
          maintenance.tickNow();
          return chosen;
        },
        chosen -> "secret " + chosen);
  }

  private String choose(String text) {
    if (SecretChoice.NEW.equalsIgnoreCase(text)) {
      if (node.secret().status().isInitialized()) {
        throw new KmsException(
            Kind.CONFLICT,
            "this node has a master secret, so it generates none. Nothing was changed");
      }
      node.secretChoice().allowNew();
      return SecretChoice.NEW;
    }
    SecretHash hash;
    try {
      hash = new SecretHash(text);
    } catch (IllegalArgumentException e) {
      throw new UnfitArgument("hash must be 0x and 64 hex digits, not all zero, or 'new'");
    }
    node.secretChoice().use(hash);
    return hash.toString();
  }

  Collection<Wallet> declareLost(String wallets) {
    return runner.run(
        AdminOperation.LOST.event(),
        wallets == null ? null : Target.peer(wallets),
        () -> {
          catchUp.lost(named(wallets));
          if (SELF.equals(wallets) || AWAITED.equals(wallets)) {
            node.journalLoss().accept("an operator accepted the loss");
          }
          maintenance.tickNow();
          return catchUp.status().waitingFor();
        },
        still -> still.isEmpty() ? "no member is waited for" : "waits for " + still.size());
  }

  private Collection<Wallet> named(String wallets) {
    if (SELF.equals(wallets)) {
      return List.of();
    }
    return AWAITED.equals(wallets)
        ? catchUp.status().waitingFor()
        : Stream.of(String.valueOf(wallets).split(","))
            .map(String::strip)
            .map(NodeOperations::parse)
            .toList();
  }

  boolean resume() {
    return runner.run(
        AdminOperation.RESUME.event(),
        null,
        () -> {
          maintenance.resume();
          return gate.state() instanceof Serving;
        },
        open -> open ? "the gate is open" : "the gate is still closed");
  }

  private static Wallet parse(String wallet) {
    try {
      return TypedAddress.parse(String.valueOf(wallet));
    } catch (IllegalArgumentException e) {
      throw new UnfitArgument(e.getMessage());
    }
  }
}

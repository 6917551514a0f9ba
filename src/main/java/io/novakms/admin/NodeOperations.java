package io.novakms.admin;

import io.novakms.config.TypedAddress;
import io.novakms.config.TypedText;
import io.novakms.debt.StoreTrust;
import io.novakms.journal.NodeJournal;
import io.novakms.model.KmsException;
import io.novakms.model.KmsException.Kind;
import io.novakms.model.SecretHash;
import io.novakms.model.Wallet;
import io.novakms.node.ClusterRestore;
import io.novakms.node.DrainResult;
import io.novakms.node.LossConsent;
import io.novakms.node.Maintenance;
import io.novakms.node.NodeObserver;
import io.novakms.quorum.CatchUp;
import io.novakms.secret.SecretChoice;
import io.novakms.sync.snapshot.PullReport;
import jakarta.enterprise.context.Dependent;
import jakarta.inject.Inject;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Does the work of the operations on a node's tick, gate, members and choice of secret. */
@Dependent
record NodeOperations(
    Maintenance maintenance,
    NodeObserver observer,
    CatchUp catchUp,
    Optional<NodeJournal> journal,
    StoreTrust trust,
    ClusterRestore restore,
    LossConsent consent,
    SecretChoice choice) {
  /** How long an operator may be kept waiting for a drain. */
  static final Duration LONGEST_DRAIN = Duration.ofMinutes(5);

  /** Names all members that this node waits for. */
  private static final String AWAITED = "awaited";

  /** Names this node's own lost journal. */
  private static final String SELF = "self";

  private static final Duration PUSH = Duration.ofSeconds(30);
  private static final Duration PULL = Duration.ofSeconds(60);

  @Inject
  NodeOperations {}

  boolean tickNow() {
    return maintenance.tickNow();
  }

  DrainResult pushNow() {
    return maintenance.pushNow(PUSH);
  }

  PullReport pullSnapshot(String wallet) throws InterruptedException {
    return maintenance.pullSnapshot(parse(wallet), PULL);
  }

  DrainResult drain(int seconds) {
    if (seconds < 0 || seconds > LONGEST_DRAIN.toSeconds()) {
      throw new UnfitArgument("seconds must be from 0 to " + LONGEST_DRAIN.toSeconds());
    }
    return maintenance.drain(Duration.ofSeconds(seconds));
  }

  boolean readOlderJournal() {
    journal
        .orElseThrow(
            () -> new KmsException(Kind.CONFLICT, "this node has no journal (KMS_DATA_DIR)"))
        .readOlderJournal();
    return maintenance.tickNow();
  }

  String useSecret(String hash) {
    String chosen = choose(TypedText.unquoted(hash));
    maintenance.tickNow();
    return chosen;
  }

  private String choose(String text) {
    if (SecretChoice.NEW.equalsIgnoreCase(text)) {
      if (observer.snapshot().secret().isInitialized()) {
        throw new KmsException(
            Kind.CONFLICT,
            "this node has a master secret, so it generates none. Nothing was changed");
      }
      choice.allowNew();
      return SecretChoice.NEW;
    }
    String requirement = "hash must be 0x and 64 hex digits, not all zero, or 'new'";
    SecretHash hash = UnfitArgument.unlessParsed(() -> new SecretHash(text), requirement);
    choice.use(hash);
    return hash.toString();
  }

  Collection<Wallet> declareLost(String wallets) {
    if (AWAITED.equals(wallets) && trust.isLost()) {
      throw new KmsException(
          Kind.CONFLICT,
          "this node has lost its own data, which 'awaited' does not cover. First restore a"
              + " complete backup, or accept that loss with 'nova-kms node lost self'. Nothing was"
              + " changed");
    }
    catchUp.lost(named(wallets));
    if (SELF.equals(wallets)) {
      consent.accept();
    }
    maintenance.tickNow();
    return catchUp.status().waitingFor();
  }

  private Collection<Wallet> named(String wallets) {
    if (SELF.equals(wallets)) {
      return List.of();
    }
    return AWAITED.equals(wallets)
        ? catchUp.status().waitingFor()
        : Stream.of(wallets.split(",")).map(String::strip).map(NodeOperations::parse).toList();
  }

  boolean resume() {
    maintenance.resume();
    restore.awaitOpening();
    return observer.gate().isOpen();
  }

  private static Wallet parse(String wallet) {
    try {
      return TypedAddress.parse(wallet);
    } catch (IllegalArgumentException e) {
      throw new UnfitArgument(e.getMessage());
    }
  }
}

package io.novakms.secret;

import io.novakms.crypto.MasterSecret;
import io.novakms.diagnostics.LogContext;
import io.novakms.disk.DiskStalledException;
import io.novakms.model.Reason;
import io.novakms.model.SecretHash;
import io.novakms.model.SecretHolding;
import io.novakms.secret.SecretCheck.NotYet;
import io.novakms.secret.SecretHistory.Latest;
import io.novakms.secret.ServedGenerations.Served;
import java.lang.System.Logger.Level;
import java.util.Optional;

/**
 * Decides which master secrets this node may serve and offer. It refuses a secret that undoes a
 * rotation, one that does not match {@code KMS_SECRET_ORIGIN}, and with {@code KMS_NEW_SECRET=ask}
 * one that is unrelated to the secret that the node served, unless an operator chose it. For the
 * tick alone, except for {@link #standing}.
 */
public final class SecretContinuity {
  private static final System.Logger LOG = LogContext.logger("io.novakms.secret");

  private final MasterSecretHolder holder;
  private final SecretHistory history;
  private final SecretChoice choice;
  private final Optional<SecretHash> origin;
  private volatile boolean isVerified;
  private volatile Optional<String> replaced = Optional.empty();

  /** Creates the rules of a node, and loads its secret so that its first status can report it. */
  public SecretContinuity(MasterSecretHolder holder, SecretHistory history, SecretChoice choice) {
    this.holder = holder;
    this.history = history;
    this.choice = choice;
    this.origin = choice.settings().origin();
    try {
      history.load();
    } catch (SecretSeal.UnreadableException | DiskStalledException e) {
      LOG.log(Level.WARNING, "this node stays closed: {0}", e.getMessage());
    }
  }

  /** Returns the public facts, from memory. */
  public SecretStanding standing() {
    SecretHolding holding;
    if (holder.status().isInitialized()) {
      holding = isVerified ? SecretHolding.VERIFIED : SecretHolding.UNVERIFIED;
    } else {
      holding = choice.hash().isPresent() ? SecretHolding.EARLIER : history.onDisk();
    }
    return new SecretStanding(
        holding,
        history.latest().map(Latest::hash),
        origin.or(() -> history.latest().map(Latest::origin)),
        origin.isPresent(),
        replaced,
        choice.text());
  }

  SecretHistory history() {
    return history;
  }

  SecretChoice choice() {
    return choice;
  }

  /** Returns the refusal if the chain's hash is that of an earlier generation. */
  Optional<NotYet> refusal(SecretHash onChain) {
    return history.generations().successorOf(onChain).map(SecretContinuity::rolledBack);
  }

  /** Returns why {@code secret} must not be served although the chain shows its hash. */
  Optional<NotYet> refusal(MasterSecret secret) {
    return history
        .generations()
        .superseding(secret)
        .map(SecretContinuity::rolledBack)
        .or(() -> unrelated(secret));
  }

  private Optional<NotYet> unrelated(MasterSecret secret) {
    if (origin.isPresent()) {
      return secret.continues(origin.get()) ? Optional.empty() : Optional.of(wrongOrigin(secret));
    }
    if (!choice.settings().asks() || choice.names(secret)) {
      return Optional.empty();
    }
    return history
        .directoryFault()
        .map(fault -> new NotYet(Reason.JOURNAL_UNUSABLE, fault))
        .or(() -> history.unrelatedTo(secret).map(former -> needsConsent(secret, former)));
  }

  /** Returns the hash that this node wants on the chain; empty if it knows of no secret for it. */
  Optional<SecretHash> wanted() {
    Optional<SecretHash> chosen = choice.hash();
    if (chosen.isPresent()) {
      // Even without the secret: custodians can give it back once its hash is on the chain.
      Optional<MasterSecret> known = history.find(chosen.get());
      return known.isPresent()
          ? offerable(known)
          : history.generations().successorOf(chosen.get()).map(Served::hash).or(() -> chosen);
    }
    Optional<SecretHash> served = history.latest().map(Latest::hash);
    Optional<MasterSecret> held = holder.secret();
    return offerable(held.filter(secret -> served.map(secret::continues).orElse(true)))
        .or(() -> offerable(served.flatMap(history::find)))
        .or(() -> offerable(held));
  }

  private Optional<SecretHash> offerable(Optional<MasterSecret> secret) {
    return secret
        .filter(one -> unrelated(one).isEmpty())
        .map(one -> history.generations().superseding(one).map(Served::hash).orElse(one.hash()));
  }

  /** Takes note of a check, and returns whether a verified secret will survive a restart. */
  boolean checked(SecretCheck check) {
    isVerified = check instanceof SecretCheck.Verified;
    if (!(check instanceof SecretCheck.Verified verified)) {
      return false;
    }
    MasterSecret secret = verified.secret().secret();
    Optional<String> former = history.unrelatedTo(secret);
    if (choice.fulfil(secret) || origin.isPresent()) {
      replaced = Optional.empty();
    } else if (former.isPresent()) {
      replaced = former;
      LOG.log(
          Level.ERROR,
          "the master secret {0} has replaced the unrelated secret {1}: every key has changed, and"
              + " the values of apps read as absent. If that was not intended, see 'An unrelated"
              + " secret is on the chain' in docs/guide/recover.md. KMS_NEW_SECRET=ask prevents it",
          secret.hash(),
          former.get());
    }
    return history.served(verified.secret());
  }

  private NotYet wrongOrigin(MasterSecret secret) {
    String detail =
        "the chain names a master secret whose generation 0 has the hash %s, and none of its"
            + " generations matches KMS_SECRET_ORIGIN, which is %s: correct the setting, or see"
            + " 'An unrelated secret is on the chain' in docs/guide/recover.md";
    return new NotYet(
        Reason.SECRET_WRONG_ORIGIN, detail.formatted(secret.firstHash(), origin.orElseThrow()));
  }

  private static NotYet needsConsent(MasterSecret secret, String former) {
    String detail =
        "the chain names a master secret that is unrelated to %s, which this node served. With it,"
            + " every key would change and all values would read as absent. To keep the former"
            + " secret, see 'An unrelated secret is on the chain' in docs/guide/recover.md. To"
            + " give it up, run 'nova-kms node use-secret %s'";
    return new NotYet(Reason.SECRET_NEEDS_CONSENT, detail.formatted(former, secret.hash()));
  }

  private static NotYet rolledBack(Served newer) {
    String detail =
        "the chain shows the hash of a superseded master secret, and this node has served"
            + " generation %s (%s). A reorganization may have removed the rotation. Keep the nodes"
            + " running, and have the owner reset the hash again: they then set the newer one";
    return new NotYet(
        Reason.SECRET_ROLLED_BACK, detail.formatted(newer.generation(), newer.hash()));
  }
}

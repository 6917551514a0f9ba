package io.novakms.secret;

import io.novakms.config.KmsConfig;
import io.novakms.crypto.MasterSecret;
import io.novakms.model.KmsException;
import io.novakms.model.KmsException.Kind;
import io.novakms.model.SecretHash;
import io.novakms.model.Ticker;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;

/**
 * An operator's statement of which master secret the cluster should have. It ends when the node
 * serves that secret, with a restart, or after an hour, so that a forgotten one can't disturb a
 * later rotation. Thread-safe.
 */
public final class SecretChoice {
  /** The word that stands for a secret that does not exist yet. */
  public static final String NEW = "new";

  /** How long a choice lasts. */
  public static final Duration KEPT = Duration.ofHours(1);

  private final boolean mayGenerate;
  private final KmsConfig.Continuity settings;
  private final Ticker ticker;
  private final AtomicReference<Choice> choice = new AtomicReference<>();

  /** A choice; {@code hash} is empty for a new secret. */
  private record Choice(Optional<SecretHash> hash, long at) {}

  /** Creates the choice of a node with these settings. */
  public SecretChoice(boolean mayGenerate, KmsConfig.Continuity settings, Ticker ticker) {
    this.mayGenerate = mayGenerate;
    this.settings = settings;
    this.ticker = ticker;
  }

  /** Lets the node serve the secret with this hash, and offer the hash if the chain has none. */
  public void use(SecretHash hash) {
    choice.set(new Choice(Optional.of(hash), ticker.nanos()));
  }

  /**
   * Lets the node generate a secret although files show an earlier one.
   *
   * @throws KmsException CONFLICT if its settings forbid generating one
   */
  public void allowNew() {
    Optional<String> forbidden = whyNotGenerate();
    if (forbidden.isPresent()) {
      throw new KmsException(
          Kind.CONFLICT,
          "this node can't generate a master secret, because "
              + forbidden.get()
              + ". Nothing was changed");
    }
    choice.set(new Choice(Optional.empty(), ticker.nanos()));
  }

  /** Returns the setting that forbids generating a secret, as a clause. */
  Optional<String> whyNotGenerate() {
    if (settings.origin().isPresent()) {
      return Optional.of("KMS_SECRET_ORIGIN is set");
    }
    return mayGenerate ? Optional.empty() : Optional.of("KMS_BOOTSTRAP is not 'generate'");
  }

  KmsConfig.Continuity settings() {
    return settings;
  }

  Optional<SecretHash> hash() {
    return current().flatMap(Choice::hash);
  }

  boolean allowsNew() {
    return current().filter(one -> one.hash().isEmpty()).isPresent();
  }

  /** Returns whether the operator chose {@code secret}, or one of its earlier generations. */
  boolean names(MasterSecret secret) {
    return hash().filter(secret::continues).isPresent();
  }

  /** Ends a choice that serving {@code secret} fulfils, and returns whether it named the secret. */
  boolean fulfil(MasterSecret secret) {
    Optional<Choice> met = current().filter(one -> one.hash().map(secret::continues).orElse(true));
    met.ifPresent(one -> choice.compareAndSet(one, null));
    return met.flatMap(Choice::hash).isPresent();
  }

  /** Returns the chosen hash, or {@link #NEW}. */
  Optional<String> text() {
    return current().map(one -> one.hash().map(SecretHash::toString).orElse(NEW));
  }

  private Optional<Choice> current() {
    return Optional.ofNullable(choice.get())
        .filter(one -> ticker.nanos() - one.at() < KEPT.toNanos());
  }
}

package io.novakms.keys.apps;

import io.novakms.audit.Actor;
import io.novakms.audit.AuditEvent;
import io.novakms.keys.KeyRecords;
import io.novakms.model.AppId;
import io.novakms.model.KmsException;
import io.novakms.model.KmsException.Kind;
import io.novakms.model.Scheduler;
import io.novakms.model.SecretHash;
import io.novakms.registry.BackgroundJob;
import io.novakms.secret.VerifiedSecret;
import io.novakms.store.AppStorage;
import io.novakms.store.DataStore;
import io.novakms.store.KeyRecordName;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Records the highest app id at the first rotation, and refuses generation 0 as the default of
 * later apps. A cluster that has rotated and lacks the record writes it at its next tick. Safe for
 * use by many threads.
 */
public final class FirstRotation {
  /** Its value is the id in decimal. */
  private static final KeyRecordName NAME = KeyRecordName.of("rotation", AppId.CLUSTER);

  private final KeyRecords records;
  private final KeyRecords.View<BigInteger> stored;
  private final Supplier<AppId> registry;
  private final DataStore store;
  private final BackgroundJob job;
  private final Consumer<AuditEvent> audit;

  /** Stands in for the record until a majority has stored one. */
  private volatile Optional<Found> found = Optional.empty();

  private record Found(SecretHash secret, BigInteger lastApp) {}

  /**
   * Keeps the record in {@code records}.
   *
   * @param registry reads the highest id at the block of the last tick
   */
  public FirstRotation(
      KeyRecords records,
      Supplier<AppId> registry,
      DataStore store,
      Scheduler scheduler,
      Consumer<AuditEvent> audit) {
    this.records = records;
    this.stored = records.view(value -> new BigInteger(new String(value, StandardCharsets.UTF_8)));
    this.registry = registry;
    this.store = store;
    this.job = new BackgroundJob("recording the first rotation", scheduler::start);
    this.audit = audit;
  }

  /**
   * Returns if {@code app} may get a key of generation 0 without naming it. Never waits.
   *
   * @throws KmsException BAD_REQUEST with the code {@code generation_required}
   */
  public void checkDefault(VerifiedSecret secret, AppId app) {
    int latest = secret.generation();
    if (latest == 0
        || stored
            .get(secret, NAME)
            .or(() -> foundUnder(secret))
            .filter(last -> app.value().compareTo(last) > 0)
            .isEmpty()) {
      return;
    }
    throw new KmsException(
        Kind.BAD_REQUEST,
        "generation_required",
        "this app was enrolled after a rotation, so it must name the generation of its keys, in the"
            + " call or in NOVA_KMS_CLIENT_GENERATION. For new keys, name the latest,"
            + (" which is " + latest + ". Another generation means other keys and addresses:")
            + " if the app has already used keys without naming one, name 0 to keep them");
  }

  /** Starts to write the record if it is due, and waits for nothing. */
  public void tick(VerifiedSecret secret) {
    if (secret.generation() > 0
        && stored.get(secret, NAME).isEmpty()
        && records.isStarted(secret)) {
      job.start(() -> write(secret));
    }
  }

  private void write(VerifiedSecret secret) {
    BigInteger last = foundUnder(secret).orElseGet(() -> search(secret));
    AtomicBoolean hasWritten = new AtomicBoolean();
    records.update(
        secret,
        NAME,
        present -> {
          hasWritten.compareAndSet(false, present.isEmpty());
          return present.or(() -> Optional.of(last.toString().getBytes(StandardCharsets.UTF_8)));
        });
    if (hasWritten.get()) {
      String detail = "apps after " + last + " must name a generation";
      audit.accept(AuditEvent.done("rotation.last_app", Actor.self(), detail));
    }
  }

  /** An app with data is an old one, even if a restored or half-imported registry lacks it. */
  private BigInteger search(VerifiedSecret secret) {
    BigInteger withData =
        store.under(secret.hash()).storage().stream()
            .map(AppStorage::app)
            .map(AppId::value)
            .reduce(BigInteger.ZERO, BigInteger::max);
    BigInteger last = registry.get().value().max(withData);
    found = Optional.of(new Found(secret.hash(), last));
    return last;
  }

  private Optional<BigInteger> foundUnder(VerifiedSecret secret) {
    return found.filter(known -> known.secret().equals(secret.hash())).map(Found::lastApp);
  }
}

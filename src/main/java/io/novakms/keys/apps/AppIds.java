package io.novakms.keys.apps;

import io.novakms.audit.Actor;
import io.novakms.audit.AuditEvent;
import io.novakms.diagnostics.LogContext;
import io.novakms.keys.KeyRecords;
import io.novakms.model.AppId;
import io.novakms.model.KmsException;
import io.novakms.model.KmsException.Kind;
import io.novakms.registry.Enrollment;
import io.novakms.secret.VerifiedSecret;
import io.novakms.store.KeyRecordName;
import java.lang.System.Logger.Level;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * Records which app has each id, and refuses another app that a chain has given the same id. The
 * checks read only this node's memory, and never wait. Safe for use by many threads.
 */
public final class AppIds {
  /** The code of the refusal and of its finding. */
  public static final String REASSIGNED = "app_id_reassigned";

  private static final System.Logger LOG = LogContext.logger("io.novakms.registry");
  private static final String KIND = "app";
  private static final int MAX_WRITES_PER_TICK = 100;

  private final KeyRecords records;
  private final KeyRecords.View<Enrollment> stored;
  private final Consumer<AuditEvent> audit;

  /**
   * The enrollments that are to be stored. Only a tick removes one, so that nodes whose cached
   * readings differ overwrite each other once in a tick, and not at each request.
   */
  private final Map<AppId, Write> writes =
      new ConcurrentSkipListMap<>(Comparator.comparing(AppId::value));

  /** The apps that this node has refused, as the registry showed them. */
  private final Map<AppId, Enrollment> refused = new ConcurrentHashMap<>();

  private static final class Write {
    private final Enrollment enrollment;
    private final AtomicBoolean isRunning = new AtomicBoolean();
    private volatile boolean isDone;

    Write(Enrollment enrollment) {
      this.enrollment = enrollment;
    }
  }

  /** Keeps the enrollments in {@code records}, and reports each write to {@code audit}. */
  public AppIds(KeyRecords records, Consumer<AuditEvent> audit) {
    this.records = records;
    this.stored = records.view(EnrollmentCodec::decode);
    this.audit = audit;
  }

  /**
   * As {@link #check}, and then has the record follow {@code present} in the background. Only a
   * request of the app's own instances and admins may cause that.
   */
  public void admit(VerifiedSecret secret, AppId app, Enrollment present) {
    if (stored.get(secret, name(app)).filter(present::equals).isPresent()) {
      return;
    }
    check(secret, app, present);
    Write write = new Write(present);
    if (!records.isStarted(secret)) {
      writes.put(app, write);
    } else if (writes.putIfAbsent(app, write) == null) {
      start(secret, app, write);
    }
  }

  /**
   * Returns unless another app had the id of {@code present} before.
   *
   * @throws KmsException FORBIDDEN with the code {@value #REASSIGNED}
   */
  public void check(VerifiedSecret secret, AppId app, Enrollment present) {
    if (!isReassigned(secret, app, present)) {
      return;
    }
    String refusal =
        ("the registry has given the id " + app + " to another app than the one that used it")
            + " before, so this app gets none of that id's keys and values. Enroll it under a new"
            + (" id, or have an operator run 'nova-kms node accept-app " + app + "'");
    if (refused.put(app, present) == null) {
      LOG.log(Level.ERROR, "{0}: {1}", REASSIGNED, refusal);
    }
    throw new KmsException(Kind.FORBIDDEN, REASSIGNED, refusal);
  }

  /** Returns whether this node has refused an app, and still would. */
  public boolean hasRefused() {
    return !refused.isEmpty();
  }

  /** Returns the enrollment that a majority has recorded. It waits for the members. */
  public Optional<Enrollment> read(VerifiedSecret secret, AppId app) {
    return records.read(secret, name(app)).map(EnrollmentCodec::decode);
  }

  /** Records an operator's consent that {@code present} gets the id, and waits for a majority. */
  public void accept(VerifiedSecret secret, AppId app, Enrollment present) {
    records.update(secret, name(app), any -> Optional.of(EnrollmentCodec.encode(present)));
    writes.remove(app);
    refused.remove(app);
  }

  /** Repeats the writes that have failed, and forgets the refusals that a consent has ended. */
  void tick(VerifiedSecret secret) {
    writes.values().removeIf(write -> write.isDone);
    writes.entrySet().stream()
        .limit(MAX_WRITES_PER_TICK)
        .forEach(write -> start(secret, write.getKey(), write.getValue()));
    refused.entrySet().removeIf(app -> !isReassigned(secret, app.getKey(), app.getValue()));
  }

  List<AppId> refused() {
    return refused.keySet().stream().sorted(Comparator.comparing(AppId::value)).toList();
  }

  /** Follows a new reading of a refused id; {@code present} is empty if its app is not active. */
  void reconsider(AppId app, Optional<Enrollment> present) {
    refused.computeIfPresent(app, (same, former) -> present.orElse(null));
  }

  /** Returns the stored enrollment, or else the one that this node could not store yet. */
  Optional<Enrollment> known(VerifiedSecret secret, AppId app) {
    return stored
        .get(secret, name(app))
        .or(() -> Optional.ofNullable(writes.get(app)).map(write -> write.enrollment));
  }

  /** Before the start nothing is refused, because no operator could consent. */
  private boolean isReassigned(VerifiedSecret secret, AppId app, Enrollment present) {
    return known(secret, app).filter(present::replaces).isPresent() && records.isStarted(secret);
  }

  private void start(VerifiedSecret secret, AppId app, Write write) {
    if (!write.isRunning.compareAndSet(false, true)) {
      return;
    }
    AtomicBoolean hasWritten = new AtomicBoolean();
    KeyRecords.Change change =
        value -> {
          // This node's copy may be behind, so the majority's record decides.
          if (value
              .map(EnrollmentCodec::decode)
              .filter(old -> !follows(write.enrollment, old))
              .isPresent()) {
            return Optional.empty();
          }
          hasWritten.set(true);
          return Optional.of(EnrollmentCodec.encode(write.enrollment));
        };
    records
        .updateInBackground(secret, name(app), change)
        .whenCompleteAsync(
            (done, failure) -> {
              write.isDone = failure == null;
              write.isRunning.set(false);
              if (failure == null && hasWritten.get()) {
                String detail = "app " + app + ", created at " + write.enrollment.createdAt();
                audit.accept(AuditEvent.done("app.recorded", Actor.self(), detail));
              }
            },
            Runnable::run);
  }

  /**
   * Returns whether the record should change from {@code recorded} to {@code present}. A first
   * version is never forgotten, since it tells apps of one name apart. A record without one matches
   * any version, so it does not go back in time: a cached reading would otherwise undo a consent.
   */
  private static boolean follows(Enrollment present, Enrollment recorded) {
    return !present.equals(recorded)
        && !present.replaces(recorded)
        && (recorded.firstVersion().isPresent()
            ? present.firstVersion().isPresent()
            : present.createdAt().compareTo(recorded.createdAt()) >= 0);
  }

  private static KeyRecordName name(AppId app) {
    return KeyRecordName.of(KIND, app);
  }
}

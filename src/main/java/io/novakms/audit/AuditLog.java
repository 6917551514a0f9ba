package io.novakms.audit;

import io.novakms.audit.AuditEvent.Outcome;
import io.novakms.config.KmsConfig;
import io.novakms.crypto.JsonMappers;
import io.novakms.crypto.Sha256;
import io.novakms.diagnostics.LogOutput;
import io.novakms.grant.Grant;
import io.novakms.grant.Right;
import io.novakms.model.Ticker;
import java.io.OutputStream;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;
import java.util.logging.StreamHandler;
import tools.jackson.core.json.JsonWriteFeature;
import tools.jackson.databind.ObjectWriter;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * Writes the audit log: each event as one line of JSON, which its {@link AuditRun} numbers.
 *
 * <p>Every event of a caller that the registry knows, and of an operator, is written. Of the events
 * of unregistered callers only a {@link RefusalAllowance} is written; the next line says how many
 * were left out. Safe for use by many threads.
 */
public final class AuditLog {
  /** The name of the logger. */
  public static final String LOGGER = "io.novakms.audit";

  /** The text with which every event begins. */
  public static final String EVENT_START = "{\"time\":\"";

  /** The name of the last event of a run that ends in order. */
  public static final String STOP = "node.stop";

  /** The name of the event that lists the rights of a new grant. */
  public static final String GRANT_ISSUE = "grant.issue";

  /** What is shown of a longer name, in characters. */
  static final int MOST_CHARS = 256;

  private static final ObjectWriter ASCII =
      JsonMappers.DEFAULT.writer().with(JsonWriteFeature.ESCAPE_NON_ASCII);

  private final AuditRun run;
  private final AuditOutput output;
  private final boolean isRequired;
  private final boolean plainNames;
  private final boolean showsSignatures;
  private final Ticker ticker;
  private final RefusalAllowance unregistered;
  private final LongAdder allLeftOut = new LongAdder();
  private final AtomicLong leftOut = new AtomicLong();
  private final AtomicBoolean isStartDue = new AtomicBoolean();
  private volatile boolean isStopped;

  /** Creates the log of a node with these {@code settings}. */
  public AuditLog(KmsConfig.Auth settings, AuditRun run, Ticker ticker) {
    this(
        run,
        settings.auditRequired(),
        settings.plainAuditNames(),
        settings.auditSignatures(),
        ticker);
  }

  /** As above, but its lines are formatted and go nowhere. */
  public static AuditLog discarding(boolean plainNames, Clock clock, Ticker ticker) {
    Logger nowhere = Logger.getAnonymousLogger();
    nowhere.setUseParentHandlers(false);
    nowhere.setLevel(Level.INFO);
    Handler handler = new StreamHandler(OutputStream.nullOutputStream(), new SimpleFormatter());
    QuickFormatter.install(handler);
    nowhere.addHandler(handler);
    AuditOutput output = new LoggerOutput(nowhere, LogOutput.DIRECT);
    AuditRun run = new AuditRun("0", Optional::empty, output, RunWitness.ABSENT, clock);
    return new AuditLog(run, false, plainNames, plainNames, ticker);
  }

  private AuditLog(
      AuditRun run,
      boolean isRequired,
      boolean plainNames,
      boolean showsSignatures,
      Ticker ticker) {
    this.run = run;
    this.output = run.output();
    this.isRequired = isRequired;
    this.plainNames = plainNames;
    this.showsSignatures = showsSignatures;
    this.ticker = ticker;
    this.unregistered = new RefusalAllowance(ticker);
  }

  /** Returns whether events go anywhere. If not, they need not be made. */
  public boolean isOn() {
    return output.isOn();
  }

  /** Returns whether the event of a signature may have its {@link SignatureFacts}. */
  public boolean showsSignatures() {
    return showsSignatures && isOn();
  }

  /** Returns whether a request must be refused if its event cannot be written. */
  public boolean isRequired() {
    return isRequired;
  }

  /** Returns the state of the log. One that is required and turned off counts as failing. */
  public LogOutput.Status status() {
    LogOutput.Status status = output.status();
    return isRequired && !isOn() ? new LogOutput.Status(true, status.lostLines()) : status;
  }

  /** Returns whether requests are refused now, because the log is required and failing. */
  public boolean refusesApps() {
    return isRequired && status().failing();
  }

  /** Returns everything that operators see of the log. Reads only memory. */
  public AuditStatus describe() {
    return new AuditStatus(
        status(),
        refusesApps(),
        AuditStatus.hashOfRun(run.id()),
        run.settled(),
        allLeftOut.sum(),
        output.fullSince());
  }

  /** Starts to time a call. The result returns the time since then. */
  public Supplier<Duration> stopwatch() {
    long start = ticker.nanos();
    return () -> Duration.ofNanos(ticker.nanos() - start);
  }

  /** Writes {@code event}. */
  public void write(AuditEvent event) {
    writeAll(List.of(event));
  }

  /** Writes {@code events}, and returns whether they are known to be written. */
  public boolean writeAll(List<AuditEvent> events) {
    if (!isOn()) {
      run.skip(events.size());
      return false;
    }
    List<String> lines = new ArrayList<>();
    for (AuditEvent event : events) {
      if (event.actor().isKnown() || !isStopped && unregistered.tryTake(event.actor())) {
        lines.add(text(line(event)));
      } else {
        leftOut.incrementAndGet();
        allLeftOut.increment();
      }
    }
    if (lines.isEmpty()) {
      return false;
    }
    boolean isWritten = run.append(lines).getAsBoolean();
    if (isStopped) {
      // A request has outlasted the node. The run's last event must still be its stop.
      stop();
    }
    return isWritten;
  }

  /** Writes {@code node.start} now, or at the first {@link #maintain} that knows the wallet. */
  public void start() {
    isStartDue.set(true);
    appendStartIfDue().getAsBoolean();
  }

  /** Starts the log's periodic work, and returns at once. */
  public void maintain() {
    appendStartIfDue();
    if (output.status().failing() && !isStopped) {
      // Only a write shows that the fault has ended, and a node that is not ready gets no requests.
      appendOwn("node.log_retry");
    }
    output.maintain();
    run.noteProgress();
  }

  /** Writes {@link #STOP} as the last event of this run, and releases the files. */
  public void stop() {
    isStopped = true;
    appendOwn(STOP).getAsBoolean();
    run.noteStop();
    output.release();
  }

  private BooleanSupplier appendStartIfDue() {
    boolean isDue =
        isStartDue.get() && !isStopped && run.knowsWallet() && isStartDue.getAndSet(false);
    return isDue ? appendOwn("node.start") : () -> false;
  }

  private BooleanSupplier appendOwn(String action) {
    AuditEvent event =
        new AuditEvent(
            action, Actor.self(), Optional.empty(), Outcome.OK, Optional.empty(), Optional.empty());
    return isOn() ? run.append(List.of(text(line(event)))) : () -> false;
  }

  private ObjectNode line(AuditEvent event) {
    ObjectNode line = JsonNodeFactory.instance.objectNode();
    line.put("event", event.action());
    line.put("outcome", event.outcome().name().toLowerCase(Locale.ROOT));
    event.detail().ifPresent(detail -> line.put("detail", detail));
    event.actor().writeTo(line);
    if (event.action().equals(GRANT_ISSUE) && event.outcome() != Outcome.REFUSED) {
      event.actor().grant().ifPresent(grant -> terms(line, grant));
    }
    event.target().ifPresent(target -> name(line, target));
    event.signature().ifPresent(facts -> facts.writeTo(line));
    event.request().ifPresent(request -> line.put("request", request));
    event.duration().ifPresent(time -> line.put("duration_ms", time.toMillis()));
    long missing = leftOut.getAndSet(0);
    if (missing > 0) {
      line.put("left_out", missing);
    }
    return line;
  }

  /** The names in rights are hidden like all other names of an app. */
  private void terms(ObjectNode line, Grant grant) {
    ArrayNode rights = line.putArray(plainNames ? "rights" : "rights_sha256");
    for (Right right : grant.rights().all()) {
      boolean isShown = plainNames || right.name().isEmpty();
      String name = isShown ? right.name() : Sha256.hexOf(right.name());
      rights.add(new Right(right.kind(), name, right.isPrefix()).text());
    }
    line.put("expires_at", grant.expiresAt().getEpochSecond());
  }

  /**
   * Names what was acted on. On their way here the names of apps' keys are sealed, like values; an
   * operator who is not to know them gets their hash, which is the same on every node, and by which
   * a reader who knows a name finds its events.
   */
  private void name(ObjectNode line, AuditEvent.Target target) {
    String name = target.name();
    if (target.ofApp() && !plainNames) {
      line.put(target.field() + "_sha256", Sha256.hexOf(name));
    } else {
      line.put(target.field(), shortened(name));
    }
    if (target.generation() != 0) {
      line.put("generation", target.generation());
    }
  }

  /** Returns a name as events show it if names are not hashed. */
  public static String shortened(String name) {
    return name.length() <= MOST_CHARS ? name : name.substring(0, MOST_CHARS) + "...";
  }

  /**
   * {@code line} in printable ASCII, without a line break, whatever its texts hold: so no text of a
   * caller can begin another line or move a terminal's cursor.
   */
  public static String text(ObjectNode line) {
    // Jackson escapes every control character but DEL.
    return ASCII.writeValueAsString(line).replace("\177", "\\u007F");
  }
}

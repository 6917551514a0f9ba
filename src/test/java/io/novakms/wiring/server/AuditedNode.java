package io.novakms.wiring.server;

import io.novakms.audit.Actor;
import io.novakms.audit.AuditEvent;
import io.novakms.audit.AuditLog;
import io.novakms.audit.AuditOutput;
import io.novakms.audit.AuditRun;
import io.novakms.audit.RunWitness;
import io.novakms.cli.TestShell;
import io.novakms.config.KmsConfig;
import io.novakms.diagnostics.LogOutput;
import io.novakms.testing.ManualTime;
import io.novakms.testing.Members;
import io.novakms.testing.TestSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * The audit log and the witness of a node in a real directory, with the accidents that they meet.
 */
final class AuditedNode {
  private static final Duration PLENTY = Duration.ofMinutes(1);
  private static final KmsConfig.Auth SETTINGS = TestSettings.with(Map.of()).auth();
  private static final Actor CALLER = Actor.peer(Members.wallet(2));

  /** A file holds about four events. */
  private static final long TOTAL_BYTES = 12_000;

  final ManualTime time = new ManualTime();
  final Map<String, Instant> answered = new LinkedHashMap<>();
  final AuditFiles files;
  final Path note;

  private final Path home;
  private final BoundedLogOutput queue = new BoundedLogOutput("test", PLENTY);
  private final String boot = RunNote.currentBoot();
  private boolean isDiskFull;
  private int runs;
  private AuditOutput output;
  private AuditLog log;

  AuditedNode(Path home) throws IOException {
    this.home = home;
    this.files =
        new AuditFiles(Files.createDirectories(home.resolve("audit")).resolve("audit.log"));
    this.note = RunNote.beside(home.resolve("keys.p12"));
    Files.writeString(
        home.resolve("node.env"), "KMS_KEYSTORE_FILE=keys.p12\nAUDIT_LOG=audit/audit.log\n");
    Files.write(note, RunNote.beforeFirstRun(Members.wallet(1)).bytes());
  }

  /** Kills the node if it runs, and starts it with or without {@code AUDIT_LOG}. */
  void start(boolean hasFiles) {
    Optional<Path> auditLog = Optional.of(files.base()).filter(any -> hasFiles);
    start(hasFiles, new FileRunWitness(note, Members.wallet(1), false, auditLog, boot, queue));
  }

  void start(boolean hasFiles, RunWitness witness) {
    kill();
    output = new Destination(hasFiles);
    AuditRun run =
        new AuditRun(
            Integer.toHexString(++runs),
            () -> Optional.of(Members.wallet(1)),
            output,
            witness,
            time);
    log = new AuditLog(SETTINGS, run, time);
    log.start();
  }

  /** Answers a request, after a start if necessary. */
  void answer() {
    if (log == null) {
      start(true);
    }
    time.advance(Duration.ofMillis(400));
    String id = "request-" + answered.size() + ".";
    log.write(
        new AuditEvent(
            "data.write",
            CALLER,
            Optional.empty(),
            AuditEvent.Outcome.OK,
            Optional.empty(),
            Optional.of(id)));
    answered.put(id, time.instant());
  }

  void tick() {
    if (log != null) {
      log.maintain();
      queue.write(() -> {});
    }
  }

  void stop() {
    if (log != null) {
      log.stop();
    }
    kill();
  }

  void kill() {
    if (log != null) {
      output.release();
    }
    log = null;
    time.advance(Duration.ofSeconds(1));
  }

  /** Restarts the machine, which loses the last line. */
  void cutPower() throws IOException {
    kill();
    removeLastLine();
    // The command sees the real boot, so the note's is changed instead.
    if (Files.exists(note)) {
      Files.writeString(note, Files.readString(note).replace(boot, "0".repeat(boot.length())));
    }
  }

  void removeLastLine() throws IOException {
    if (Files.exists(files.newest())) {
      List<String> lines = Files.readAllLines(files.newest());
      Files.write(files.newest(), lines.subList(0, Math.max(0, lines.size() - 1)));
    }
  }

  void setDiskFull(boolean isFull) {
    isDiskFull = isFull;
  }

  TestShell.Result audit(Instant since, Instant until) {
    return new TestShell().run("audit", home, "--since", since, "--until", until);
  }

  /** Without files, events go to a console that nobody keeps. */
  private final class Destination implements AuditOutput {
    private final AuditOutput real =
        new FileAuditOutput(files, TOTAL_BYTES, Optional.empty(), queue, time);
    private final boolean hasFiles;
    private boolean hasFailed;

    Destination(boolean hasFiles) {
      this.hasFiles = hasFiles;
    }

    @Override
    public boolean isOn() {
      return true;
    }

    @Override
    public BooleanSupplier append(List<String> lines) {
      hasFailed = hasFiles && isDiskFull;
      return hasFiles && !isDiskFull ? real.append(lines) : () -> !hasFiles;
    }

    @Override
    public LogOutput.Status status() {
      return new LogOutput.Status(hasFailed, 0);
    }

    @Override
    public void release() {
      real.release();
    }
  }
}

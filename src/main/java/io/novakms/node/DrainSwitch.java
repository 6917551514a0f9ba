package io.novakms.node;

import io.novakms.audit.Actor;
import io.novakms.audit.AuditEvent;
import io.novakms.config.TypedText;
import io.novakms.diagnostics.LogContext;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Drains and resumes the node when {@code KMS_DRAIN} changes. It is the one setting that is read at
 * each tick, because the servers' consoles can edit system properties but cannot call JMX.
 *
 * <p>Only a change counts, so the latest instruction wins, whether it came from here, from JMX or
 * over HTTP. A node that starts with {@code true} is drained before its gate can open.
 */
public final class DrainSwitch {
  /** The name of the setting. */
  public static final String NAME = "KMS_DRAIN";

  private static final System.Logger LOG = LogContext.logger("io.novakms.node");

  private final Supplier<String> setting;
  private final Consumer<AuditEvent> audit;
  private final AtomicReference<Reading> latest = new AtomicReference<>(new Reading("", false));

  /** The text of the setting, and whether its latest valid text asked for a drain. */
  private record Reading(String text, boolean drains) {}

  /**
   * Creates a switch that is off.
   *
   * @param setting returns the current text of the setting; empty text if it is not set
   * @param audit records each drain and resume
   */
  public DrainSwitch(Supplier<String> setting, Consumer<AuditEvent> audit) {
    this.setting = setting;
    this.audit = audit;
  }

  /** Acts on a change of the setting. Waits for nothing. */
  public void obey(Maintenance maintenance) {
    Reading before = latest.get();
    String text = setting.get().strip();
    if (text.equals(before.text())) {
      return;
    }
    boolean drains = parse(text).orElse(before.drains());
    if (!latest.compareAndSet(before, new Reading(text, drains)) || drains == before.drains()) {
      return;
    }
    if (drains) {
      record("admin.drain", maintenance.drain(Duration.ZERO).summary());
    } else {
      maintenance.resume();
      record("admin.resume", NAME + " is no longer true");
    }
  }

  private static Optional<Boolean> parse(String text) {
    try {
      return Optional.of(!text.isEmpty() && TypedText.isOn(text));
    } catch (IllegalArgumentException e) {
      LOG.log(
          Level.WARNING,
          "{0} is ignored because it is neither true nor false; correct it, or the next start fails",
          NAME);
      return Optional.empty();
    }
  }

  private void record(String action, String detail) {
    Actor actor = Actor.operator(Optional.of(NAME), Optional.empty());
    audit.accept(AuditEvent.done(action, actor, detail));
  }
}

package io.novakms.node;

import io.novakms.audit.Actor;
import io.novakms.audit.AuditEvent;
import io.novakms.config.LiveSettings;
import io.novakms.config.SettingsStatus;
import io.novakms.config.SettingsUpdate;
import io.novakms.diagnostics.LogContext;
import io.novakms.model.Scheduler;
import io.novakms.model.Ticker;
import io.novakms.registry.BackgroundJob;
import java.lang.System.Logger.Level;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Reads the settings again at each tick, and reports the result in the log and the audit log. The
 * tick does not wait for it, so a volume that hangs can't close the gate.
 */
public final class SettingsReload {
  private static final System.Logger LOG = LogContext.logger("io.novakms.config");

  private final LiveSettings settings;
  private final Consumer<AuditEvent> audit;
  private final Ticker ticker;
  private final BackgroundJob read;

  /** Creates the duty; {@code audit} records each applied change. */
  public SettingsReload(
      LiveSettings settings, Consumer<AuditEvent> audit, Scheduler scheduler, Ticker ticker) {
    this.settings = settings;
    this.audit = audit;
    this.ticker = ticker;
    this.read = new BackgroundJob("reading the settings", scheduler);
  }

  /** Starts a reading unless one is under way. Returns at once. */
  public void start() {
    if (settings.canChange()) {
      settings.noteTick(ticker.nanos());
      read.start(this::reload);
    }
  }

  private void reload() {
    SettingsStatus before = settings.status();
    settings.reread(ticker.nanos()).ifPresent(update -> report(update, before));
  }

  private void report(SettingsUpdate update, SettingsStatus before) {
    update.applied().forEach(this::record);
    update.warnings().forEach(warning -> LOG.log(Level.WARNING, warning));
    SettingsStatus now = settings.status();
    if (!now.problem().equals(before.problem())) {
      if (now.problem().isPresent()) {
        LOG.log(
            Level.WARNING, "the node keeps its former settings: {0}", now.problem().get().detail());
      } else {
        LOG.log(Level.INFO, "the settings are valid again");
      }
    }
    if (!now.pendingRestart().equals(before.pendingRestart())) {
      SettingsFindings.pendingRestart(now).ifPresent(SettingsReload::warn);
    }
    if (!now.overridden().equals(before.overridden())) {
      SettingsFindings.overridden(now).ifPresent(SettingsReload::warn);
    }
  }

  private static void warn(Finding finding) {
    LOG.log(Level.WARNING, finding.summary() + " " + finding.nextStep());
  }

  private void record(SettingsUpdate.Change change) {
    LOG.log(Level.INFO, change.toString());
    Actor actor = Actor.operator(Optional.empty(), Optional.empty());
    audit.accept(AuditEvent.done("settings.change", actor, change.toString()));
  }
}

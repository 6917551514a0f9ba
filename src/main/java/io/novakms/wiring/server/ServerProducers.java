package io.novakms.wiring.server;

import io.novakms.config.KmsConfig;
import io.novakms.config.LiveSettings;
import io.novakms.config.LoadedConfig;
import io.novakms.diagnostics.LogContext;
import io.novakms.safety.SettingRules;
import io.novakms.transport.TrustedAuthorities;
import io.novakms.wiring.World;
import jakarta.annotation.PostConstruct;
import jakarta.annotation.PreDestroy;
import jakarta.annotation.Resource;
import jakarta.enterprise.concurrent.ManagedThreadFactory;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.lang.System.Logger.Level;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** Gives the node of this application its settings and its world: the server's. */
@ApplicationScoped
public class ServerProducers {
  private static final System.Logger LOG = LogContext.logger("io.novakms.config");

  private static final int WORKERS = 32;

  @Inject private SettingsCheck settings;
  @Resource private ManagedThreadFactory threads;

  /**
   * A pool of the node's own, of the server's threads. A server's managed executor has few threads
   * by default, and Payara's looks through all archives of the server for each task that it is
   * given.
   */
  private ExecutorService workers;

  private KmsConfig config;
  private ServerWorld world;

  /** Logs what the settings are. */
  @PostConstruct
  void load() {
    LogContext.writeThrough(new BoundedLogOutput("nova-kms-log"));
    LoadedConfig loaded = settings.loaded();
    loaded.warnings().forEach(warning -> LOG.log(Level.WARNING, warning));
    loaded.effective().forEach(line -> LOG.log(Level.INFO, line));
    config = loaded.config();
    warnAboutQuotas(config);
    LiveSettings live = loaded.live();
    LogContext.setLevels(live.logLevels());
    live.onChange(changed -> LogContext.setLevels(live.logLevels()));
    live.onChange(ServerProducers::warnAboutQuotas);
    workers = Executors.newFixedThreadPool(WORKERS, threads);
    // Ticks must not wait for a worker.
    world =
        new ServerWorld(
            config.egress(),
            config.peers().caCertificates(),
            workers,
            tick -> threads.newThread(tick).start()) {
          @Override
          public LiveSettings settings(KmsConfig atStart) {
            return live;
          }
        };
  }

  private static void warnAboutQuotas(KmsConfig settings) {
    SettingRules.checkQuotas(settings)
        .ifPresent(found -> LOG.log(Level.WARNING, found.summary() + " " + found.nextStep()));
  }

  /** Lets the workers end once they have done what they were given. */
  @PreDestroy
  void end() {
    workers.shutdown();
  }

  /** Returns the authorities that the node's connections trust. */
  @Produces
  @Singleton
  TrustedAuthorities authorities() {
    return world.authorities();
  }

  /** Every setting. */
  @Produces
  @Singleton
  KmsConfig config() {
    return config;
  }

  /** The world of the node. */
  @Produces
  @Singleton
  World world() {
    return world;
  }
}

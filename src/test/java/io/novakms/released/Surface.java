package io.novakms.released;

import io.novakms.admin.JmxSurface;
import io.novakms.cli.CommandSurface;
import io.novakms.config.SettingsSurface;
import io.novakms.http.AnswersSurface;
import io.novakms.model.Reason;
import io.novakms.monitoring.MonitoringSurface;
import java.util.Locale;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;

/** A part of what users rely on. Each line stands for itself: one fact that a user may build on. */
enum Surface {
  /** Names of settings, with their defaults and limits. */
  SETTINGS {
    @Override
    Stream<String> present() {
      return SettingsSurface.lines();
    }
  },
  /** Routes, with fields, types and codes. */
  ROUTES {
    @Override
    Stream<String> present() {
      return RoutesSurface.lines();
    }
  },
  /** What a node with a known past answers: what its fields mean. */
  ANSWERS {
    @Override
    Stream<String> present() {
      return AnswersSurface.lines();
    }
  },
  /** Attributes and operations, with their open types. */
  JMX {
    @Override
    Stream<String> present() {
      return JmxSurface.lines();
    }
  },
  /** Metrics with their labels, and the values of these that are there from the start. */
  METRICS {
    @Override
    Stream<String> present() {
      return MonitoringSurface.metrics();
    }
  },
  /** Alerts and recorded series. */
  ALERTS {
    @Override
    Stream<String> present() {
      return MonitoringSurface.alerts();
    }
  },
  /** Why a node does not serve. */
  REASONS {
    @Override
    Stream<String> present() {
      return Stream.of(Reason.values()).map(Reason::code);
    }
  },
  /** Commands, options and exit statuses of tools and scripts. */
  PROGRAMS {
    @Override
    Stream<String> present() {
      return ProgramsSurface.lines();
    }
  },
  /** Subcommands, options and exit codes of the {@code nova-kms} command. */
  COMMAND {
    @Override
    Stream<String> present() {
      return CommandSurface.lines();
    }
  },
  /** What operators take with them: the files, and the names in those that they fill in. */
  FILES {
    @Override
    Stream<String> present() {
      return FilesSurface.lines();
    }
  },
  /** What the example client offers to programs that import it. */
  CLIENT {
    @Override
    Stream<String> present() {
      return ClientSurface.lines();
    }
  };

  /** What this build has. */
  abstract Stream<String> present();

  /** The same, each line once, in an order of its own. */
  final SortedSet<String> lines() {
    return new TreeSet<>(present().toList());
  }

  /** Its name in files. */
  final String word() {
    return name().toLowerCase(Locale.ROOT);
  }
}

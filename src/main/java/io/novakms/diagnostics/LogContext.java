package io.novakms.diagnostics;

import io.novakms.model.Require;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.regex.Pattern;

/**
 * What a thread works on: a request or a tick. Every line that it logs meanwhile through a {@link
 * #logger} begins with it, on every server alike: {@code [request 9f86d081884c7d65] …}, {@code
 * [tick 17] …}. A task made by {@link #carried(Runnable)} takes it along to other threads.
 *
 * <p>Which context a thread is in is kept by the thread, since loggers are asked from everywhere;
 * nothing stays behind in a thread that has left its context.
 */
public final class LogContext {
  private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,63}");
  private static final ThreadLocal<LogContext> CURRENT = new ThreadLocal<>();

  /** Loggers are static and belong to the whole application, so their output is static too. */
  private static final AtomicReference<LogOutput> OUTPUT = new AtomicReference<>(LogOutput.DIRECT);

  private static final AtomicReference<LogLevels> LEVELS = new AtomicReference<>(LogLevels.NONE);

  private final String text;
  private final Optional<RepeatedLines> repeated;

  private LogContext(String kind, String name, Optional<RepeatedLines> repeated) {
    Require.that(isName(name), "not fit for a log");
    this.text = kind + " " + name;
    this.repeated = repeated;
  }

  /**
   * The handling of one request. Warnings and errors that are logged meanwhile are written as far
   * as {@code repeated} admits them, and else at the level DEBUG.
   *
   * @param id see {@link #isName}
   * @throws IllegalArgumentException where it is anything else
   */
  public static LogContext request(String id, RepeatedLines repeated) {
    return new LogContext("request", id, Optional.of(repeated));
  }

  /** One tick of the heartbeat. */
  public static LogContext tick(long number) {
    return new LogContext("tick", Long.toString(number), Optional.empty());
  }

  /**
   * Whether {@code text} can name a context: 1 to 64 letters, digits, dots, dashes and underscores
   * of ASCII, the first of them a letter or a digit. So no name can forge a log line.
   */
  public static boolean isName(String text) {
    return NAME.matcher(text).matches();
  }

  /** What the current thread works on; empty where it was not set. */
  public static Optional<LogContext> current() {
    return Optional.ofNullable(CURRENT.get());
  }

  /** A logger like {@link System#getLogger}, whose lines begin with the context of their thread. */
  public static System.Logger logger(String name) {
    return new ContextLogger(System.getLogger(name));
  }

  /** Sends the lines of every {@link #logger} through {@code output} from now on. */
  public static void writeThrough(LogOutput output) {
    OUTPUT.set(output);
  }

  /** Gives every {@link #logger} these levels from now on. Audit events do not pass through one. */
  public static void setLevels(LogLevels levels) {
    LEVELS.set(levels);
  }

  static LogLevels levels() {
    return LEVELS.get();
  }

  /** Returns the output of every {@link #logger}. */
  public static LogOutput output() {
    return OUTPUT.get();
  }

  /** Does what {@code task} does, in the context of the thread that calls this. */
  public static <A, B> BiConsumer<A, B> carried(BiConsumer<A, B> task) {
    LogContext context = CURRENT.get();
    return context == null ? task : (a, b) -> context.run(() -> task.accept(a, b));
  }

  /** Does what {@code task} does, in the context of the thread that calls this. */
  public static Runnable carried(Runnable task) {
    LogContext context = CURRENT.get();
    return context == null ? task : () -> context.run(task);
  }

  /** Runs {@code task} on this thread, in this context. */
  public void run(Runnable task) {
    Runnable leave = enter();
    try {
      task.run();
    } finally {
      leave.run();
    }
  }

  /**
   * Puts the current thread into this context.
   *
   * @return puts it back to where it was; to be run in a {@code finally} by the same thread
   */
  public Runnable enter() {
    LogContext before = CURRENT.get();
    CURRENT.set(this);
    return () -> {
      if (before == null) {
        CURRENT.remove();
      } else {
        CURRENT.set(before);
      }
    };
  }

  /** The level of a line of {@code level} in the context of the current thread. */
  static System.Logger.Level level(System.Logger.Level level, String format, Throwable thrown) {
    LogContext context = CURRENT.get();
    boolean isWritten =
        context == null
            || context.repeated.isEmpty()
            || level.getSeverity() < System.Logger.Level.WARNING.getSeverity()
            || context.repeated.get().admits(format, thrown);
    return isWritten ? level : System.Logger.Level.DEBUG;
  }

  /** As in a log line, without the brackets. */
  @Override
  public String toString() {
    return text;
  }
}

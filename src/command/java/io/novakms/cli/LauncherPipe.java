package io.novakms.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.novakms.tool.ToolException;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/**
 * The pipe through which the launcher script gets a program's variables, before the program
 * replaces the script. It carries one line: words of the form {@code NAME=VALUE} with the escapes
 * of {@code printf %b}, and then the word {@code end}. See docs/design/launcher.md.
 */
public final class LauncherPipe {
  private static final String PATH_PROPERTY = "nova-kms.pipe";
  private static final String ENV_EXPANDS_PROPERTY = "nova-kms.env-expands";
  private static final Duration PROBE_INTERVAL = Duration.ofMillis(100);

  /** The largest variable does not fit into one other variable together with its name. */
  private static final int MAX_CARRIER_BYTES = 100_000;

  /** Variables whose values a shell or the script would change, refuse or evaluate. */
  private static final Pattern OWNED_BY_SHELL =
      Pattern.compile(
          "_|_nk_.*|BASH(PID|OPTS|_.*)|SHELLOPTS|SHLVL|E?UID|PPID|GROUPS|S?RANDOM|LINENO|OPTIND|PS4"
              + "|SECONDS|EPOCH(SECONDS|REALTIME)|HISTCMD|MAILCHECK|FUNCNAME|DIRSTACK|PIPESTATUS");

  private final ScheduledExecutorService prober = Executors.newSingleThreadScheduledExecutor();
  private final OutputStream pipe;

  private LauncherPipe(OutputStream pipe) {
    this.pipe = pipe;
  }

  /** Returns whether the script waits to start a program. */
  static boolean exists() {
    return System.getProperty(PATH_PROPERTY) != null;
  }

  /** Opens the pipe, if there is one. From then on, this process exits if the script has ended. */
  public static Optional<LauncherPipe> open() {
    if (!exists()) {
      return Optional.empty();
    }
    try {
      LauncherPipe opened =
          new LauncherPipe(new FileOutputStream(System.getProperty(PATH_PROPERTY)));
      opened.prober.scheduleWithFixedDelay(
          () -> opened.write(" "), 0, PROBE_INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
      return Optional.of(opened);
    } catch (IOException e) {
      throw new ToolException(
          "Java did not inherit the pipe of the nova-kms script. Set JAVA_HOME to a Java"
              + " installation, so that no wrapper starts it");
    }
  }

  /** Returns the caller's variables that the script's shell has dropped, and can't restore. */
  List<String> lostVariables() {
    if (Boolean.getBoolean(ENV_EXPANDS_PROPERTY)) {
      return List.of();
    }
    return CallerEnvironment.undecoded().orElse(Map.of()).keySet().stream()
        .filter(name -> !name.matches("[A-Za-z_]\\w*") && System.getenv(name) == null)
        .toList();
  }

  /**
   * Tells the script to start the program with {@code variables} added to the caller's.
   *
   * @throws ToolException if one of them would not arrive unchanged
   */
  synchronized void send(Map<String, String> variables) {
    Map<String, String> added = new LinkedHashMap<>();
    variables.forEach(
        (name, text) -> added.put(name, new String(text.getBytes(UTF_8), ISO_8859_1)));
    List<String> assignments =
        CallerEnvironment.undecoded()
            .filter(callers -> Boolean.getBoolean(ENV_EXPANDS_PROPERTY))
            .map(callers -> throughEnv(callers, added))
            .orElseGet(() -> throughShell(added));
    write(String.join(" ", assignments.stream().map(LauncherPipe::escaped).toList()) + " end\n");
    prober.shutdown();
  }

  /**
   * Puts each entry of the environment into variables that mean nothing to a shell, and adds the
   * template from which {@code env -S} assembles the entries again.
   */
  private static List<String> throughEnv(Map<String, String> callers, Map<String, String> added) {
    Map<String, String> environment = new LinkedHashMap<>(callers);
    UserProgram.PASSWORDS.forEach(environment::remove);
    environment.putAll(added);
    List<String> assignments = new ArrayList<>();
    StringBuilder template = new StringBuilder("_nk_template=-i --");
    for (Map.Entry<String, String> variable : environment.entrySet()) {
      String entry = variable.getKey() + "=" + variable.getValue();
      template.append(' ');
      for (int start = 0; start < entry.length(); start += MAX_CARRIER_BYTES) {
        String carrier = "_" + assignments.size();
        int end = Math.min(entry.length(), start + MAX_CARRIER_BYTES);
        assignments.add(carrier + "=" + entry.substring(start, end));
        template.append("${").append(carrier).append('}');
      }
    }
    assignments.add(template.toString());
    return assignments;
  }

  private static List<String> throughShell(Map<String, String> added) {
    for (String name : added.keySet()) {
      if (OWNED_BY_SHELL.matcher(name).matches()) {
        throw new ToolException(
            "This system's shell reserves the variable "
                + name
                + ". Choose another with --secret VARIABLE=NAME");
      }
    }
    return added.entrySet().stream().map(one -> one.getKey() + "=" + one.getValue()).toList();
  }

  /** Returns one word of ASCII from which {@code printf %b} prints {@code bytes}. */
  static String escaped(String bytes) {
    StringBuilder word = new StringBuilder();
    for (char c : bytes.toCharArray()) {
      if (c <= ' ' || c > '~' || c == '\\') {
        word.append("\\0").append(c >> 6).append(c >> 3 & 7).append(c & 7);
      } else {
        word.append(c);
      }
    }
    return word.toString();
  }

  private synchronized void write(String text) {
    if (prober.isShutdown()) {
      return;
    }
    try {
      pipe.write(text.getBytes(US_ASCII));
    } catch (IOException e) {
      // A signal has ended the script, whose process is the only one that the user knows.
      System.exit(ExitCode.FAILED.number());
    }
  }
}

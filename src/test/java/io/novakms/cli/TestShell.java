package io.novakms.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.cli.prompt.Prompt;
import io.novakms.crypto.StrictJson;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.function.Consumer;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/** Runs {@code nova-kms} in the test's process, with a scripted environment and user. */
public final class TestShell {
  /** Most tests are not about the pin. A blank value removes this default. */
  private final Map<String, String> environment =
      new HashMap<>(Map.of("NOVA_KMS_CLIENT_CLUSTER_KEY", "none"));

  private byte[] input = new byte[0];
  private Optional<Prompt> prompt = Optional.empty();
  private Consumer<String> watcher = text -> {};

  /** The exit status and the output of one command. */
  public record Result(int status, String out, String err) {
    /** Checks that the command succeeded. */
    public Result ok() {
      assertThat(status).as("exit status; standard error: %s", err).isZero();
      return this;
    }

    /** Checks that the command succeeded, and parses its standard output. */
    public JsonNode json() {
      return StrictJson.value(ok().out());
    }
  }

  /** Sets an environment variable. */
  public TestShell with(String name, Object value) {
    environment.put(name, value.toString());
    return this;
  }

  /** Sets standard input, which is then not a terminal. */
  public TestShell piping(String text) {
    prompt = Optional.empty();
    input = text.getBytes(StandardCharsets.UTF_8);
    return this;
  }

  /** Adds a terminal whose user types {@code answers}, one for each prompt. */
  public TestShell typing(String... answers) {
    Queue<String> left = new ArrayDeque<>(List.of(answers));
    prompt = Optional.of((question, kind, maxBytes) -> Optional.ofNullable(left.poll()));
    return this;
  }

  /** Adds a terminal whose user always types {@code answer}, after {@code meanwhile} has run. */
  public TestShell prompting(Runnable meanwhile, String answer) {
    prompt =
        Optional.of(
            (question, kind, maxBytes) -> {
              meanwhile.run();
              return Optional.of(answer);
            });
    return this;
  }

  /** Runs {@code action} once, as soon as standard error contains {@code text}. */
  public TestShell onProgress(String text, Runnable action) {
    watcher =
        printed -> {
          if (printed.contains(text)) {
            watcher = later -> {};
            action.run();
          }
        };
    return this;
  }

  /** Runs one command. Each argument is converted with {@code toString}. */
  public Result run(Object... arguments) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    ByteArrayOutputStream err =
        new ByteArrayOutputStream() {
          @Override
          public void flush() {
            watcher.accept(toString(StandardCharsets.UTF_8));
          }
        };
    String[] words = Stream.of(arguments).map(Object::toString).toArray(String[]::new);
    int status = Main.run(shell(out, err), words);
    return new Result(
        status, out.toString(StandardCharsets.UTF_8), err.toString(StandardCharsets.UTF_8));
  }

  /** Returns the subcommand that {@code arguments} name, without running it. */
  public <T> T parse(Class<T> type, String... arguments) {
    Shell shell = shell(new ByteArrayOutputStream(), new ByteArrayOutputStream());
    var commands = Main.commandLine(shell, arguments).parseArgs(arguments).asCommandLineList();
    return type.cast(commands.get(commands.size() - 1).getCommand());
  }

  /** Returns the surroundings that a command would get. */
  Shell shell(ByteArrayOutputStream out, ByteArrayOutputStream err) {
    return new Shell(
        new ByteArrayInputStream(input),
        new PrintStream(out, true, StandardCharsets.UTF_8),
        new PrintStream(err, true, StandardCharsets.UTF_8),
        environment,
        () -> prompt);
  }
}

package io.novakms.cli.prompt;

import io.novakms.cli.prompt.Answer.Keys;
import io.novakms.tool.ToolException;
import java.io.IOError;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.EnumSet;
import java.util.Optional;
import org.jline.terminal.Attributes;
import org.jline.terminal.Attributes.ControlChar;
import org.jline.terminal.Attributes.InputFlag;
import org.jline.terminal.Attributes.LocalFlag;
import org.jline.terminal.Terminal;
import org.jline.terminal.TerminalBuilder;
import org.jline.terminal.TerminalBuilder.SystemOutput;
import org.jline.terminal.spi.SystemStream;
import org.jline.utils.ClosedException;
import org.jline.utils.NonCloseableOutputStream;
import org.jline.utils.ShutdownHooks;

/**
 * Asks at the terminal that is standard input, wherever the output goes. The terminal is in raw
 * mode for each question, because its own line editing cuts long lines and ends at a pasted line
 * break.
 */
public record TerminalPrompt(boolean showsOutput) implements Prompt {
  /** The "bracketed paste mode" of xterm, which most terminals have. */
  private static final String MARK_PASTES = "\033[?2004h";

  private static final String STOP_MARKING = "\033[?2004l";
  private static final long POLL_MILLIS = 200;
  private static final Path CONTROLLING_TERMINAL = Path.of("/dev/tty");

  /**
   * Returns the prompt of this process, or nothing if its standard input is not a terminal. Only a
   * question opens the terminal, because closing it sets its mode, which stops a background job.
   */
  public static Optional<Prompt> find() {
    return TerminalBuilder.builder().getProviders(null, new IllegalStateException()).stream()
        .filter(provider -> provider.isSystemStream(SystemStream.Input))
        .findFirst()
        .map(provider -> new TerminalPrompt(provider.isSystemStream(SystemStream.Output)));
  }

  @Override
  public Optional<String> ask(String question, Kind kind, int maxBytes) {
    try (Terminal terminal = open();
        PrintWriter screen = screenOf(terminal)) {
      enterRawMode(terminal);
      boolean canMark = !"dumb".equals(System.getenv("TERM"));
      Runnable endLine = () -> screen.append(canMark ? STOP_MARKING : "").append('\n').flush();
      // Ctrl-C ends the process. JLine's own hook then restores the terminal's mode.
      ShutdownHooks.Task hook = ShutdownHooks.add(endLine::run);
      try {
        return new Answer(millis -> read(terminal, millis), screen, kind, maxBytes)
            .read((canMark ? MARK_PASTES : "") + question);
      } finally {
        ShutdownHooks.remove(hook);
        endLine.run();
      }
    } catch (IOException | IOError | IllegalStateException e) {
      throw new ToolException("The terminal can't be read. Nothing was done");
    }
  }

  /** JLine can't close the terminal at Ctrl-C during a read without a time-out. */
  private static int read(Terminal terminal, long timeoutMillis) throws IOException {
    try {
      int key;
      do {
        key = terminal.reader().read(timeoutMillis == 0 ? POLL_MILLIS : timeoutMillis);
      } while (key == Keys.SILENCE && timeoutMillis == 0);
      return key;
    } catch (ClosedException e) {
      return Keys.END;
    }
  }

  /** The fixed type and the other options keep JLine from sending queries to the terminal. */
  private static Terminal open() throws IOException {
    return TerminalBuilder.builder()
        .system(true)
        .systemOutput(SystemOutput.ForcedSysErr)
        .dumb(false)
        .type("ansi")
        .graphemeCluster(false)
        .nativeSignals(false)
        .encoding(StandardCharsets.UTF_8)
        .build();
  }

  /** Unlike JLine's raw mode, this one leaves Ctrl-C to the terminal. Closing restores the mode. */
  private static void enterRawMode(Terminal terminal) {
    Attributes raw = terminal.getAttributes();
    raw.setLocalFlags(EnumSet.of(LocalFlag.ICANON, LocalFlag.ECHO, LocalFlag.IEXTEN), false);
    raw.setInputFlags(EnumSet.of(InputFlag.ICRNL, InputFlag.INLCR, InputFlag.IXON), false);
    raw.setControlChar(ControlChar.VMIN, 1);
    raw.setControlChar(ControlChar.VTIME, 0);
    // After Ctrl-Z and fg, the shell would have turned the echo back on.
    raw.setControlChar(ControlChar.VSUSP, 0);
    terminal.setAttributes(raw);
  }

  /**
   * Standard error may be redirected too, so it serves only if there is no controlling terminal.
   */
  private static PrintWriter screenOf(Terminal terminal) {
    try {
      return new PrintWriter(
          Files.newOutputStream(CONTROLLING_TERMINAL, StandardOpenOption.WRITE),
          false,
          StandardCharsets.UTF_8);
    } catch (IOException e) {
      return new PrintWriter(
          new NonCloseableOutputStream(terminal.output()), false, StandardCharsets.UTF_8);
    }
  }
}

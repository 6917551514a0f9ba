package io.novakms.cli;

import io.novakms.cli.prompt.Prompt;
import io.novakms.cli.prompt.TerminalPrompt;
import io.novakms.tool.ToolException;
import io.novakms.tool.ToolFiles;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** The standard input of this process, which may be a terminal, a stream, or closed. */
final class StandardInput {
  private static final Path FILE = Path.of("/dev/stdin");

  /** {@code S_IFCHR} of POSIX. */
  private static final int CHARACTER_DEVICE = 0x2000;

  private StandardInput() {}

  /** Returns the stream. If the caller closed it, reading throws a {@link ToolException}. */
  static InputStream stream() {
    if (!isClosed()) {
      return System.in;
    }
    return new InputStream() {
      @Override
      public int read() {
        throw new ToolException("Standard input is closed. Pipe the input in, or name a file");
      }
    };
  }

  /** Returns the terminal, if standard input is one. */
  static Optional<Prompt> terminal() {
    return isPipeOrFile() ? Optional.empty() : TerminalPrompt.find();
  }

  /** The first file that Java opens, its own modules, gets the number of a closed descriptor. */
  private static boolean isClosed() {
    try {
      return Files.isSameFile(FILE, Path.of(System.getProperty("java.home"), "lib", "modules"));
    } catch (IOException e) {
      return false;
    }
  }

  /** Scripts should not pay for loading the terminal's native library. */
  private static boolean isPipeOrFile() {
    return ToolFiles.typeOf(FILE).orElse(CHARACTER_DEVICE) != CHARACTER_DEVICE;
  }
}

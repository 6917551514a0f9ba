package io.novakms.tool;

import java.io.File;
import java.io.FileDescriptor;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.OptionalInt;

/**
 * The standard output or error of this process. A closed pipe is not an error of this stream,
 * because {@code head} closes one by design, but it is noted.
 */
public final class ProcessOutput extends PrintStream {
  /** Java learns that a reader has left only by writing, so the last bytes are sent one by one. */
  private static final int PROBES = 32;

  private static final Duration PROBE_INTERVAL = Duration.ofSeconds(1);
  private static final Duration LAST_READ = Duration.ofMinutes(2);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(2);
  private static final int PIPE_TYPE = 0x1000;
  private static final Path STANDARD_OUTPUT = Path.of("/dev/stdout");

  private final QuietPipe target;

  ProcessOutput(FileDescriptor descriptor) {
    QuietPipe pipe = new QuietPipe(new FileOutputStream(descriptor));
    super(pipe, true, StandardCharsets.UTF_8);
    this.target = pipe;
  }

  /** Makes both streams UTF-8 in every locale. A Windows console keeps its code page. */
  public static void install() {
    if (File.separatorChar == '/') {
      System.setOut(new ProcessOutput(FileDescriptor.out));
      System.setErr(new ProcessOutput(FileDescriptor.err));
    }
  }

  /** Returns whether a write to {@code out} has failed, also because a pipe was closed. */
  public static boolean isCutOff(PrintStream out) {
    return out.checkError() || hasLostReader(out);
  }

  /** Prints a line that must not be lost in a closed pipe, although the rest is only a report. */
  public static void printProduct(PrintStream out, String line) {
    out.println(line);
    if (hasLostReader(out)) {
      ((ProcessOutput) out).setError();
    }
  }

  /** Returns whether {@code out} is a pipe that its reader has closed. */
  public static boolean hasLostReader(PrintStream out) {
    return out instanceof ProcessOutput own && own.target.isClosed;
  }

  /**
   * Writes the last bytes of standard output, and returns whether all output has arrived: a file is
   * synced, and on Linux a pipe's reader has taken every byte. A write alone does not show that,
   * because a pipe's buffer takes bytes that nobody will read.
   */
  public static boolean deliver(PrintStream out, byte[] last) {
    if (!(out instanceof ProcessOutput)) {
      out.writeBytes(last);
      return !isCutOff(out);
    }
    try {
      if (ToolFiles.typeOf(STANDARD_OUTPUT).equals(OptionalInt.of(PIPE_TYPE))) {
        return deliverToPipe(out, last);
      }
      out.writeBytes(last);
      if (Files.isRegularFile(STANDARD_OUTPUT)) {
        FileDescriptor.out.sync();
      }
      return !isCutOff(out);
    } catch (IOException e) {
      return false;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  private static boolean deliverToPipe(PrintStream out, byte[] last)
      throws IOException, InterruptedException {
    int position = Math.max(0, last.length - PROBES);
    out.write(last, 0, position);
    while (position < last.length && !isCutOff(out)) {
      awaitEmptyPipe(PROBE_INTERVAL);
      out.write(last, position++, 1);
    }
    return !isCutOff(out) && awaitEmptyPipe(LAST_READ);
  }

  private static boolean awaitEmptyPipe(Duration time) throws IOException, InterruptedException {
    // Closing this stream would close standard output.
    FileInputStream pipe = new FileInputStream(FileDescriptor.out);
    long deadline = System.nanoTime() + time.toNanos();
    while (pipe.available() > 0 && deadline - System.nanoTime() > 0) {
      Thread.sleep(POLL_INTERVAL.toMillis());
    }
    return pipe.available() == 0;
  }

  /** Discards output after the reader of a pipe has left. */
  private static final class QuietPipe extends OutputStream {
    private final OutputStream target;
    private volatile boolean isClosed;

    QuietPipe(OutputStream target) {
      this.target = target;
    }

    @Override
    public void write(int one) throws IOException {
      write(new byte[] {(byte) one}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
      try {
        target.write(bytes, offset, length);
      } catch (IOException e) {
        // The launcher asks for English. In another language, a closed pipe is a failed write.
        if (!"Broken pipe".equals(e.getMessage())) {
          throw e;
        }
        isClosed = true;
      }
    }
  }
}

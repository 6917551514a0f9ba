package io.novakms.tool;

import java.io.File;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.ByteBuffer;
import java.nio.channels.Pipe;
import java.nio.charset.StandardCharsets;
import java.util.Objects;

/** Makes a tool's output UTF-8 in every locale, and notices output that was lost. */
public final class StandardStreams {
  /** The exit status after lost output: {@code EX_IOERR} of sysexits.h. */
  public static final int OUTPUT_LOST = 74;

  private StandardStreams() {}

  /** Replaces {@link System#out} and {@link System#err}. A Windows console keeps its code page. */
  public static void install() {
    if (File.separatorChar == '/') {
      System.setOut(open(FileDescriptor.out));
      System.setErr(open(FileDescriptor.err));
    }
  }

  /**
   * Returns the exit status of a tool that would end with {@code status}, and reports on {@code
   * err} if a write to {@code out} has failed. A failure of the tool itself keeps its status.
   */
  public static int checked(int status, PrintStream out, PrintStream err) {
    if (!out.checkError()) {
      return status;
    }
    err.println(
        "Standard output can't be written, so the result is missing or incomplete. Check that the"
            + " disk has space. Any change that the command made has taken effect");
    return status == 0 ? OUTPUT_LOST : status;
  }

  private static PrintStream open(FileDescriptor descriptor) {
    return new PrintStream(
        new QuietPipe(new FileOutputStream(descriptor)), true, StandardCharsets.UTF_8);
  }

  /** Discards output after the reader of a pipe has left, as {@code head} does by design. */
  private static final class QuietPipe extends OutputStream {
    private final OutputStream target;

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
        if (!isBrokenPipe(e)) {
          throw e;
        }
      }
    }

    /** Java reports EPIPE only as translated text, so this compares it with a real one. */
    private static boolean isBrokenPipe(IOException failure) throws IOException {
      Pipe pipe = Pipe.open();
      pipe.source().close();
      try (Pipe.SinkChannel sink = pipe.sink()) {
        sink.write(ByteBuffer.allocate(1));
        return false;
      } catch (IOException broken) {
        return Objects.equals(broken.getMessage(), failure.getMessage());
      }
    }
  }
}

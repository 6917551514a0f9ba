package io.novakms.tool;

import java.io.File;
import java.io.FileDescriptor;
import java.io.PrintStream;

/** Makes a tool's output UTF-8 in every locale, and notices output that was lost. */
public final class StandardStreams {
  /** The exit status after lost output: {@code EX_IOERR} of sysexits.h. */
  public static final int OUTPUT_LOST = 74;

  private StandardStreams() {}

  /** Replaces {@link System#out} and {@link System#err}. A Windows console keeps its code page. */
  public static void install() {
    if (File.separatorChar == '/') {
      System.setOut(new ProcessOutput(FileDescriptor.out));
      System.setErr(new ProcessOutput(FileDescriptor.err));
    }
  }

  /**
   * Returns the exit status of a tool that would end with {@code status}, and reports on {@code
   * err} if a write to {@code out} has failed. A failure of the tool itself keeps its status.
   *
   * @param isProduct whether the output is what the tool was run for, such as a value or a key,
   *     rather than a report. Only then is a closed pipe a failure
   */
  public static int checked(int status, PrintStream out, PrintStream err, boolean isProduct) {
    if (status == OUTPUT_LOST || !(isProduct ? ProcessOutput.isCutOff(out) : out.checkError())) {
      return status;
    }
    err.println(
        "Standard output can't be written, so the result is missing or incomplete. "
            + (ProcessOutput.hasLostReader(out)
                ? "The pipe's reader left early"
                : "Check that the disk has space")
            + ". Any change that the command made has taken effect");
    return status == 0 ? OUTPUT_LOST : status;
  }
}

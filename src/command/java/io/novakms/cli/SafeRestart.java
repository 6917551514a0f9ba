package io.novakms.cli;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.novakms.safety.Base64Flaw;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Gives the runnable jar {@link Base64Flaw#OPTION}, which a manifest can't name. On Linux, the JVM
 * replaces itself with one that has the option, and so keeps its process id, streams and
 * environment. Like {@link JarLauncher}, it may use nothing but the JDK and constants.
 */
final class SafeRestart {
  private static final Path COMMAND_LINE = Path.of("/proc/self/cmdline");
  private static final int LAST_STANDARD_STREAM = 2;

  /** From Linux's {@code fcntl.h}. */
  private static final int F_SETFD = 2;

  private static final int FD_CLOEXEC = 1;

  private SafeRestart() {}

  /** Returns only if the command line has the option, or if this is not Linux. */
  static void withOption() throws IOException {
    if (!Files.isReadable(COMMAND_LINE)) {
      return;
    }
    // One character for each byte keeps the arguments intact in every locale.
    List<String> line =
        new ArrayList<>(List.of(Files.readString(COMMAND_LINE, ISO_8859_1).split("\0", -1)));
    line.removeLast();
    if (line.contains(Base64Flaw.OPTION)) {
      return;
    }
    line.add(1, Base64Flaw.OPTION);
    try {
      releaseSockets();
      execute(line);
    } catch (Throwable e) {
      throw new IOException(advice(), e);
    }
    throw new IOException(advice());
  }

  private static String advice() {
    return "Java can't restart itself. Start it with 'java " + Base64Flaw.OPTION + " -jar'";
  }

  /** The next JVM must bind the ports of JMX and of a debugger again. */
  private static void releaseSockets() throws Throwable {
    MethodHandle fcntl =
        function(
            "fcntl",
            FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_INT, JAVA_INT),
            Linker.Option.firstVariadicArg(2));
    try (Stream<Path> files = Files.list(Path.of("/proc/self/fd"))) {
      for (Path file : files.toList()) {
        int descriptor = Integer.parseInt(file.getFileName().toString());
        if (descriptor > LAST_STANDARD_STREAM && isSocket(file)) {
          int _ = (int) fcntl.invokeExact(descriptor, F_SETFD, FD_CLOEXEC);
        }
      }
    }
  }

  private static boolean isSocket(Path descriptor) throws IOException {
    try {
      return Files.readSymbolicLink(descriptor).toString().startsWith("socket:");
    } catch (NoSuchFileException e) {
      // Another thread has closed it.
      return false;
    }
  }

  private static void execute(List<String> line) throws Throwable {
    Arena memory = Arena.global();
    // The additional element stays NULL, and ends the array.
    MemorySegment words = memory.allocate(ADDRESS, line.size() + 1);
    for (int i = 0; i < line.size(); i++) {
      words.setAtIndex(ADDRESS, i, memory.allocateFrom(line.get(i), ISO_8859_1));
    }
    MemorySegment java = memory.allocateFrom(System.getProperty("java.home") + "/bin/java");
    MethodHandle execv = function("execv", FunctionDescriptor.of(JAVA_INT, ADDRESS, ADDRESS));
    int _ = (int) execv.invokeExact(java, words);
  }

  @SuppressWarnings("restricted") // The jar's manifest enables native access.
  private static MethodHandle function(
      String name, FunctionDescriptor type, Linker.Option... options) {
    Linker linker = Linker.nativeLinker();
    return linker.downcallHandle(linker.defaultLookup().findOrThrow(name), type, options);
  }
}

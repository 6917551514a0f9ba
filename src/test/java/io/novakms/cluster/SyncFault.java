package io.novakms.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.novakms.devnet.DevnetNode;
import io.novakms.devnet.OrphanGuard;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/**
 * Makes every sync of a running node hang, take long or fail, until it is closed. strace holds the
 * thread in its system call, so an interrupt does not end the wait, as with a real disk.
 */
final class SyncFault implements AutoCloseable {
  private final Process strace;

  private SyncFault(DevnetNode node, String injection) throws IOException {
    Path log = node.log().resolveSibling(node.name() + "-strace.log");
    String options = "-f -e signal=none -e trace=fsync,fdatasync -e inject=fsync,fdatasync:";
    this.strace =
        new ProcessBuilder(("strace " + options + injection + " -p " + serverOf(node)).split(" "))
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    OrphanGuard.ofThisJvm().add(strace.toHandle());
    await()
        .atMost(Clusters.DEADLINE)
        .until(() -> !strace.isAlive() || Files.readString(log).contains("attached"));
    assertThat(strace.isAlive()).as(Files.readString(log)).isTrue();
  }

  static SyncFault hang(DevnetNode node) throws IOException {
    return new SyncFault(node, "delay_enter=1000s");
  }

  static SyncFault delay(DevnetNode node, int seconds) throws IOException {
    return new SyncFault(node, "delay_enter=" + seconds + "s");
  }

  static SyncFault fail(DevnetNode node) throws IOException {
    return new SyncFault(node, "error=EIO");
  }

  /** Returns whether strace is installed, and may attach to a process that it did not start. */
  static boolean isPossible() throws IOException, InterruptedException {
    return new ProcessBuilder("sh", "-c", "sleep 3 & strace -qq -e trace=none -p $!")
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
            .start()
            .waitFor()
        == 0;
  }

  /** Returns the number of threads in the node's server. */
  static int threadsOf(DevnetNode node) {
    return threadsOf(serverOf(node));
  }

  private static int threadsOf(long process) {
    try (Stream<Path> threads = Files.list(Path.of("/proc", Long.toString(process), "task"))) {
      return (int) threads.count();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the server's process, which has more threads than the scripts that launched it. */
  private static long serverOf(DevnetNode node) {
    ProcessHandle launcher = ProcessHandle.of(node.process().pid()).orElseThrow();
    return Stream.concat(Stream.of(launcher), launcher.descendants())
        .map(ProcessHandle::pid)
        .max((one, other) -> threadsOf(one) - threadsOf(other))
        .orElseThrow();
  }

  @Override
  public void close() {
    strace.destroy();
    assertThat(strace.onExit()).succeedsWithin(Clusters.DEADLINE);
    OrphanGuard.ofThisJvm().drop(strace.toHandle());
  }
}

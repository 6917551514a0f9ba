package io.novakms.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** A small ext4 file system in a file, mounted over a directory. It needs root. */
record Volume(Path directory) implements AutoCloseable {
  /** Returns whether this process can create and mount one. */
  static boolean isPossible() throws IOException, InterruptedException {
    return new ProcessBuilder("sh", "-c", "command -v mkfs.ext4 && test -w /dev/loop-control")
            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
            .start()
            .waitFor()
        == 0;
  }

  /** Mounts a volume with a copy of the files in {@code directory}, which must not be in use. */
  static Volume over(Path directory) throws IOException {
    Volume volume = new Volume(directory);
    volume.run("mkfs.ext4 -q -m 0 -d \"$1\" \"$1.img\" 160M; mount -o loop \"$1.img\" \"$1\"");
    return volume;
  }

  /** Takes all free space. */
  void fill() throws IOException {
    run("cat /dev/zero >> \"$1/filler\" || sync -f \"$1\"");
  }

  /** Undoes {@link #fill}. */
  void free() throws IOException {
    Files.delete(directory.resolve("filler"));
  }

  /** Makes the volume read-only under its open files, as the kernel does after an error. */
  void abort() throws IOException {
    run("mount -o remount,abort \"$1\"");
  }

  /**
   * Mounts the volume anew and read-only, which needs its files to be closed. It mounts a copy,
   * because a mount namespace of another test may keep the aborted file system alive.
   */
  void mountReadOnly() throws IOException {
    run("umount \"$1\"; cp \"$1.img\" \"$1.new\"; mv \"$1.new\" \"$1.img\"");
    run("mount -o loop \"$1.img\" \"$1\"; mount -o remount,ro \"$1\"");
  }

  void allowWrites() throws IOException {
    run("mount -o remount,rw \"$1\"");
  }

  @Override
  public void close() throws IOException {
    run("umount --lazy \"$1\"; rm \"$1.img\"");
  }

  private void run(String script) throws IOException {
    Process shell =
        new ProcessBuilder("sh", "-ec", script, "volume", directory.toString())
            .redirectErrorStream(true)
            .start();
    assertThat(shell.onExit()).succeedsWithin(Clusters.DEADLINE);
    assertThat(shell.exitValue()).as("%s", shell.inputReader().readAllAsString()).isZero();
  }
}

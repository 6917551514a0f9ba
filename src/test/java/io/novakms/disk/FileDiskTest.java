package io.novakms.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.novakms.testing.Jvm;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FileDiskTest {
  @TempDir Path parent;
  private FileDisk disk;

  @BeforeEach
  void openDisk() throws IOException {
    disk = new FileDisk(parent.resolve("data").resolve("journal"));
  }

  @Test
  void createdFileHasItsLengthInZeros() throws IOException {
    long bytes = 1_000_000;
    try (DiskFile file = disk.create("file", bytes)) {
      byte[] read = new byte[1_000_001];
      assertThat(file.size()).isEqualTo(bytes);
      assertThat(file.read(0, read, 0, read.length)).isEqualTo((int) bytes);
      assertThat(read).containsOnly(0);
    }
    assertThat(disk.list()).containsExactly("file");
  }

  /** Like Windows, the zip file system has no POSIX attributes and can't open a directory. */
  @Test
  void syncsOnAFileSystemThatCannotOpenADirectory() throws IOException {
    Path zip = parent.resolve("disk.zip");
    try (FileSystem other = FileSystems.newFileSystem(zip, Map.of("create", "true"))) {
      new FileDisk(other.getPath("data", "journal")).sync();

      assertThat(Files.isDirectory(other.getPath("data", "journal"))).isTrue();
    }
  }

  @Test
  void whatWasWrittenIsReadBack() throws IOException {
    try (DiskFile file = disk.create("file", 16)) {
      file.write(4, new byte[] {9, 1, 2, 3, 9}, 1, 3);
      file.sync();
      file.write(20, new byte[] {4}, 0, 1);
      file.truncate(21);
      file.sync();
    }
    disk.rename("file", "other");
    disk.sync();
    try (DiskFile file = disk.open("other")) {
      byte[] read = new byte[6];
      assertThat(file.read(3, read, 1, 5)).isEqualTo(5);
      assertThat(read).containsExactly(0, 0, 1, 2, 3, 0);
      assertThat(file.read(20, read, 0, 6)).isEqualTo(1);
      assertThat(file.read(30, read, 0, 6)).isZero();
    }
    disk.delete("other");
    assertThat(disk.list()).isEmpty();
  }

  @Test
  void createdFileTakesThePlaceOfAnother() throws IOException {
    disk.create("file", 100).close();
    disk.create("file", 10).close();
    try (DiskFile file = disk.open("file")) {
      assertThat(file.size()).isEqualTo(10);
    }
  }

  @Test
  void fileThatIsMissingCannotBeOpened() {
    assertThatExceptionOfType(IOException.class).isThrownBy(() -> disk.open("none"));
  }

  @Test
  void lockIsHeldOnceUntilItIsClosed() throws IOException {
    Optional<Closeable> lock = disk.lock("lock");
    assertThat(lock).isPresent();
    assertThat(disk.lock("lock")).isEmpty();
    assertThat(new FileDisk(parent.resolve("data").resolve("journal")).lock("lock")).isEmpty();
    lock.get().close();
    Optional<Closeable> again = disk.lock("lock");
    assertThat(again).isPresent();
    again.get().close();
  }

  /** The operating system ends all locks of a process on a file of which it closes any channel. */
  @Test
  void lockThatWasRefusedHereStillKeepsOtherProcessesOut() throws Exception {
    Path directory = parent.resolve("data").resolve("journal");
    Closeable held = disk.lock("lock").orElseThrow();
    assertThat(disk.lock("lock")).isEmpty();

    assertThat(lockedByAnotherProcess(directory)).isFalse();
    held.close();
    assertThat(lockedByAnotherProcess(directory)).isTrue();
  }

  private static boolean lockedByAnotherProcess(Path directory) throws Exception {
    String reported = Jvm.output(List.of(), LockMain.class, directory);
    assertThat(reported).isIn("locked", "refused");
    return reported.equals("locked");
  }

  /** A process that takes the lock of a directory, says whether it got it, and ends. */
  static final class LockMain {
    private LockMain() {}

    /** Takes it; {@code args} is the directory. */
    public static void main(String[] args) throws IOException {
      boolean isLocked = new FileDisk(Path.of(args[0])).lock("lock").isPresent();
      System.out.print(isLocked ? "locked" : "refused");
    }
  }

  @Test
  void whoMayNotUseAFileIsToldWhyAndWhatToDo() throws IOException {
    Path file = Files.createFile(parent.resolve("lock"));

    assertThatExceptionOfType(DiskAccessException.class)
        .isThrownBy(
            () ->
                DiskFault.named(
                    parent,
                    () -> {
                      throw new AccessDeniedException(file.toString());
                    }))
        .withMessageContaining(Files.getOwner(file).getName())
        .withMessageContaining("lock in it");
    assertThat(DiskFault.words("KMS_DATA_DIR", "root", "payara"))
        .isEqualTo(
            "KMS_DATA_DIR belongs to user root, and this node runs as user payara: run it as root,"
                + " or chown -R payara all");
    assertThat(DiskFault.words("KMS_DATA_DIR", "payara", "payara")).contains("chmod -R u+rwX");
  }

  @Test
  void onlyTheOwnerReadsAndWrites() throws IOException {
    disk.create("file", 1).close();
    Path directory = parent.resolve("data").resolve("journal");
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(directory)))
        .isEqualTo("rwx------");
    assertThat(
            PosixFilePermissions.toString(Files.getPosixFilePermissions(directory.resolve("file"))))
        .isEqualTo("rw-------");
  }

  @Test
  void namesStayInTheDirectory() {
    for (String name : new String[] {"../file", "a/b", "", ".hidden"}) {
      assertThatIllegalArgumentException().isThrownBy(() -> disk.open(name));
    }
  }

  @Test
  void directoryThatIsAFileIsRefused() throws IOException {
    Path file = Files.createFile(parent.resolve("file"));
    assertThatExceptionOfType(IOException.class).isThrownBy(() -> new FileDisk(file));
  }

  @Test
  void fullDiskIsKnownByTheSystemsWordsOrByItsRoom() throws IOException {
    IOException other = new IOException("Input/output error");

    assertThat(DiskFault.ofWrite(new IOException("No space left on device"), parent, 1))
        .isInstanceOf(DiskFullException.class);
    assertThat(DiskFault.ofWrite(other, parent, Long.MAX_VALUE))
        .isInstanceOf(DiskFullException.class);
    assertThat(DiskFault.ofWrite(other, parent, 1)).isSameAs(other);
  }

  @Test
  void failureInAnotherLanguageIsAFaultUnlessTheVolumeHasNoSpace() throws IOException {
    IOException full =
        new IOException("Auf dem Ger\u00e4t ist kein Speicherplatz mehr verf\u00fcgbar");

    assertThat(DiskFault.ofWrite(full, parent, Long.MAX_VALUE))
        .isInstanceOf(DiskFullException.class);
    assertThat(DiskFault.ofWrite(full, parent, 1)).isSameAs(full);
    assertThat(DiskFault.isUnsupportedSync(new IOException("Eingabe-/Ausgabefehler"))).isFalse();
  }

  @Test
  void fileThatCannotBeFilledIsRemoved() throws IOException {
    // An interrupt makes the first write fail.
    Thread.currentThread().interrupt();
    try {
      assertThatExceptionOfType(IOException.class).isThrownBy(() -> disk.create("file", 1));
    } finally {
      Thread.interrupted();
    }

    assertThat(disk.list()).isEmpty();
  }

  /** Like an enclave's full mount, the null device reports every write as done, and never grows. */
  @Test
  void writeThatDoesNotGrowTheFileMeansAFullDisk() throws IOException {
    Files.createSymbolicLink(parent.resolve("data/journal/file"), Path.of("/dev/null"));

    try (DiskFile file = disk.open("file")) {
      assertThatExceptionOfType(DiskFullException.class)
          .isThrownBy(() -> file.write(0, new byte[1], 0, 1));
    }
  }

  @Test
  void subdirectoryIsNotListed() throws IOException {
    assertThat(new FileDisk(parent).list()).isEmpty();
  }

  @Test
  void inputOutputErrorIsNotTakenForAnUnsuitableVolume() {
    assertThat(DiskFault.refused("a file lock", new IOException("Input/output error")))
        .isNotInstanceOf(DiskAccessException.class)
        .hasMessage("a file lock failed (Input/output error)");
  }

  /** A link to itself makes {@code stat} fail, as a failing disk does. */
  @Test
  void listsFilesThatCannotBeExaminedButNoDirectories() throws IOException {
    Path directory = parent.resolve("data").resolve("journal");
    Files.createSymbolicLink(directory.resolve("failing"), Path.of("failing"));
    Files.createSymbolicLink(directory.resolve("unmounted"), parent.resolve("volume/file"));
    Files.createDirectory(directory.resolve("audit"));

    assertThat(disk.list()).containsExactlyInAnyOrder("failing", "unmounted");
    assertThat(new SmallFile(disk, "failing").isMissing()).isFalse();
    assertThatExceptionOfType(IOException.class)
        .isThrownBy(() -> new SmallFile(disk, "failing").read(1));
  }
}

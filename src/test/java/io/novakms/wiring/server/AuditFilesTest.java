package io.novakms.wiring.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.awaitility.Awaitility.await;

import io.novakms.audit.AuditOutput;
import io.novakms.audit.AuditOutput.Position;
import io.novakms.diagnostics.LogOutput.Status;
import io.novakms.testing.ManualTime;
import io.novakms.testing.Unprivileged;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The audit files that a node writes itself, on a real disk. */
@EnabledOnOs(OS.LINUX)
class AuditFilesTest {
  private static final int MIB = 1 << 20;
  private static final Duration PLENTY = Duration.ofMinutes(1);
  private static final String LARGE = event(1) + "x".repeat(MIB / 4);

  private final ManualTime time = new ManualTime();
  private final List<AuditOutput> opened = new ArrayList<>();
  private final AtomicLong ofOtherPrograms = new AtomicLong();

  @TempDir private Path home;
  private AuditFiles files;

  @BeforeEach
  void nameFiles() {
    files = new AuditFiles(home.resolve("100%g of it/audit.log"));
  }

  @AfterEach
  void release() {
    opened.forEach(AuditOutput::release);
  }

  @Test
  void rotatedFilesArePrivateAndStayWithinTheirSize() throws IOException {
    AuditOutput output = open(MIB, Optional.empty());

    for (int i = 0; i < 2000; i++) {
      assertThat(write(output, "x".repeat(999))).isTrue();
      assertThat(files.newest()).isNotEmptyFile();
    }

    assertThat(files.existing()).hasSize(AuditFiles.COUNT);
    assertThat(bytesIn(files.directory())).isBetween(MIB * 8L / 10, (long) MIB);
    assertThat(mode(files.directory())).isEqualTo("rwx------");
    for (Path file : files.existing()) {
      assertThat(mode(file)).isEqualTo("rw-------");
    }
  }

  @Test
  void rotationDoesNotReplaceAFileThatCannotBeExamined() throws IOException {
    AuditFileWriter writer = new AuditFileWriter(files);
    Path failing = Files.createSymbolicLink(files.numbered(1), files.numbered(1));

    assertThatIOException().isThrownBy(writer::rotate);
    writer.close();

    assertThat(failing).isSymbolicLink();
  }

  @Test
  void accessThatAGroupWasGivenSurvivesRestartsAndRotations() throws IOException {
    AuditOutput output = open(MIB, Optional.empty());
    write(output, LARGE);
    output.release();
    Files.setPosixFilePermissions(files.newest(), PosixFilePermissions.fromString("rw-r-----"));
    if ("root".equals(System.getProperty("user.name"))) {
      Files.setAttribute(files.newest(), "unix:gid", 24001);
    }
    Object group = Files.getAttribute(files.newest(), "unix:gid");

    IntStream.range(0, 12).forEach(i -> write(output, LARGE));

    for (Path file : files.existing()) {
      assertThat(mode(file)).isEqualTo("rw-r-----");
      assertThat(Files.getAttribute(file, "unix:gid")).isEqualTo(group);
    }
  }

  @ParameterizedTest
  @CsvSource({"rwxr-x---, rw-r-----", "rwxr-xr-x, rw-------"})
  void firstFileFollowsADirectoryThatOnlyAGroupCanRead(String ofDirectory, String ofFile)
      throws IOException {
    Files.setPosixFilePermissions(
        Files.createDirectory(files.directory()), PosixFilePermissions.fromString(ofDirectory));

    write(open(MIB, Optional.empty()), "1");

    assertThat(mode(files.newest())).isEqualTo(ofFile);
  }

  @Test
  void fileThatCouldNotBeOpenedIsWrittenOnceItCan() throws IOException {
    Files.createDirectories(files.newest());
    AuditOutput output = open(MIB, Optional.empty());
    assertThat(write(output, "1")).isFalse();

    Files.delete(files.newest());

    assertThat(write(output, "2")).isTrue();
    assertThat(files.newest()).hasContent("2");
  }

  @Test
  void rotationFillsAFreeNumberBeforeItDeletesAFile() throws IOException {
    AuditOutput output = open(MIB, Optional.empty());
    IntStream.range(0, AuditFiles.COUNT).forEach(i -> write(output, i + LARGE));
    Files.delete(files.numbered(4));

    assertThat(write(output, LARGE)).isTrue();

    assertThat(Files.readString(files.numbered(9)).charAt(0)).isEqualTo('0');
  }

  @Test
  void onlyFullFilesReportTheirOldestEvent() {
    AuditOutput output = open(MIB, Optional.empty());
    IntStream.range(1, AuditFiles.COUNT).forEach(i -> write(output, LARGE));
    assertThat(fullSince(output)).isEmpty();

    write(output, LARGE.replace("2027", "2028"));

    assertThat(fullSince(output)).contains(Instant.parse("2027-01-01T00:00:00Z"));
  }

  @Test
  void restartsInALoopRotateNothingAway() {
    for (int run = 1; run <= 30; run++) {
      AuditOutput output = open(MIB, Optional.empty());
      write(output, event(run));
      output.release();
    }

    assertThat(files.existing()).containsExactly(files.newest());
    assertThat(files.newest()).content().hasLineCount(30);
  }

  @Test
  void nextRunFindsTheLastIntactEventAndBeginsANewLine() throws IOException {
    Files.createDirectories(files.directory());
    Files.writeString(files.withSuffix(".1"), event(6) + "\n" + event(7) + "\n");
    Files.writeString(files.newest(), "{\"time\":\"20");
    AuditOutput output = open(MIB, Optional.empty());

    assertThat(files.lastEvent()).contains(new Position("ab", 7));
    write(output, event(1));
    assertThat(Files.readAllLines(files.newest())).containsExactly("{\"time\":\"20", event(1));
  }

  @Test
  void runThatIsNotHexadecimalIsNotCopiedIntoTheNextEvent() throws IOException {
    Files.createDirectories(files.directory());
    Files.writeString(files.newest(), event(7).replace("\"ab\"", "\"a\\\"b\"") + "\n");

    assertThat(files.lastEvent()).isEmpty();
  }

  @Test
  void secondWriterFailsUntilTheFirstHasReleasedTheFiles() {
    AuditOutput first = open(MIB, Optional.empty());
    AuditOutput second = open(MIB, Optional.empty());
    write(first, "1");

    assertThat(write(second, "2")).isFalse();
    assertThat(second.status()).isEqualTo(new Status(true, 1));
    first.release();
    assertThat(write(second, "3")).isTrue();
    second.release();
    assertThat(second.status()).isEqualTo(new Status(false, 1));
    assertThat(files.directory().toFile().list()).containsExactly("audit.log.0");
    assertThat(files.newest()).hasContent("1\n3");
  }

  @Test
  void fileThatAnotherProgramMovedIsReplaced() throws IOException {
    AuditOutput output = open(MIB, Optional.empty());
    write(output, "1");
    Files.move(files.newest(), home.resolve("moved"));
    Files.createFile(files.newest());
    time.advance(Duration.ofSeconds(2));

    write(output, "2");

    assertThat(files.newest()).hasContent("2");
  }

  @Test
  void writeThatTheSystemRefusesCountsAsLostAndLeaksNoFile() throws Exception {
    Path java = Path.of(System.getProperty("java.home"), "bin", "java");
    String limited = "ulimit -f 100 && exec \"$0\" -XX:-UsePerfData -cp \"$1\" \"$2\" \"$3\"";
    Process process =
        new ProcessBuilder(
                "sh",
                "-c",
                limited,
                java.toString(),
                System.getProperty("java.class.path"),
                FullDisk.class.getName(),
                home.resolve("audit.log").toString())
            .redirectErrorStream(true)
            .start();
    try {
      assertThat(process.onExit()).succeedsWithin(Duration.ofMinutes(2));
      assertThat(new String(process.getInputStream().readAllBytes()))
          .containsOnlyOnce("audit events are lost")
          .contains("Status[failing=true, lostLines=200], leaked: false");
    } finally {
      process.destroyForcibly();
    }
  }

  @Test
  void rotationInAReadOnlyDirectoryErasesNoEvents() throws IOException {
    Files.createDirectories(files.directory());
    Files.writeString(files.newest(), event(1) + "\n");
    Files.createFile(files.withSuffix(".0.lck"));
    Files.setPosixFilePermissions(files.directory(), PosixFilePermissions.fromString("r-x------"));

    assertThat(Unprivileged.output(Rotation.class, files.base()))
        .contains("AccessDeniedException: " + files.newest());
    assertThat(files.newest()).hasContent(event(1));
  }

  @Test
  void eventsOnASmallVolumeReplaceOldOnesAndLeaveTheReserveFree() {
    AuditOutput output = openOnSmallVolume();

    for (int i = 0; i < 100; i++) {
      assertThat(write(output, LARGE)).isTrue();
      assertThat(free()).isGreaterThan(6L * MIB);
    }
    assertThat(files.existing()).hasSizeGreaterThan(3);
    assertThat(fullSince(output)).isPresent();
  }

  @Test
  void growingJournalGetsTheSpaceOfOldFilesWithoutAnyEvent() throws IOException {
    AuditOutput output = openOnSmallVolume();
    IntStream.range(0, 50).forEach(i -> write(output, LARGE));
    Path journal = Files.createFile(home.resolve("data/journal"));

    for (int i = 0; i < 12; i++) {
      Files.write(journal, new byte[MIB], StandardOpenOption.APPEND);
      output.maintain();
      output.release();
    }

    assertThat(free()).isGreaterThan(6L * MIB);
    assertThat(files.existing()).containsExactly(files.newest());
    Files.write(journal, new byte[3 * MIB], StandardOpenOption.APPEND);
    assertThat(write(output, "1")).isFalse();
    assertThat(files.newest()).isNotEmptyFile();
    Files.delete(journal);
    await().atMost(PLENTY).until(() -> write(output, "2"));
  }

  @Test
  void anotherProgramThatFillsTheVolumeErasesNoEvents() {
    AuditOutput output = openOnSmallVolume();
    IntStream.range(0, 40).forEach(i -> write(output, LARGE));
    List<Path> before = files.existing();

    ofOtherPrograms.set(free());
    output.maintain();
    output.release();

    assertThat(files.existing()).hasSizeGreaterThan(3).isEqualTo(before);
  }

  /** The volume has 20 MiB, of which 8 are reserved. The files would like to take them all. */
  private AuditOutput openOnSmallVolume() {
    Path data = home.resolve("data");
    assertThat(data.toFile().mkdir()).isTrue();
    return open(20 * MIB, Optional.of(new JournalReserve(files, data, 8 * MIB, any -> free())));
  }

  private long free() {
    long used = bytesIn(files.directory()) + bytesIn(home.resolve("data"));
    return 20 * MIB - used - ofOtherPrograms.get();
  }

  private AuditOutput open(long totalBytes, Optional<JournalReserve> reserve) {
    AuditOutput output =
        new FileAuditOutput(files, totalBytes, reserve, new BoundedLogOutput("test", PLENTY), time);
    opened.add(output);
    return output;
  }

  private static boolean write(AuditOutput output, String line) {
    return output.append(List.of(line)).getAsBoolean();
  }

  private static Optional<Instant> fullSince(AuditOutput output) {
    output.maintain();
    output.release();
    return output.fullSince();
  }

  private static String event(int seq) {
    return "{\"time\":\"2027-01-01T00:00:00Z\",\"seq\":" + seq + ",\"run\":\"ab\"}";
  }

  private static long bytesIn(Path directory) {
    return Stream.ofNullable(directory.toFile().listFiles())
        .flatMap(Stream::of)
        .mapToLong(File::length)
        .sum();
  }

  private static String mode(Path file) throws IOException {
    return PosixFilePermissions.toString(Files.getPosixFilePermissions(file));
  }

  /** Rotates the files once. */
  static final class Rotation {
    public static void main(String[] args) throws IOException {
      new AuditFileWriter(new AuditFiles(Path.of(args[0]))).rotate();
    }
  }

  /** Writes more than the limit on the size of its files allows. */
  static final class FullDisk {
    public static void main(String[] args) {
      AuditOutput output =
          new FileAuditOutput(
              new AuditFiles(Path.of(args[0])),
              100 * MIB,
              Optional.empty(),
              new BoundedLogOutput("test", PLENTY),
              System::nanoTime);
      write(output, LARGE);
      int before = openFiles();
      IntStream.range(1, 200).forEach(i -> write(output, "x"));
      System.out.println(output.status() + ", leaked: " + (openFiles() > before + 3));
    }

    private static int openFiles() {
      return new File("/proc/self/fd").list().length;
    }
  }
}

package io.novakms.cli.enclave;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.cli.TestShell;
import io.novakms.cli.TestShell.Result;
import io.novakms.model.Measurement;
import io.novakms.tool.Measurements;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The two sample files differ in three file times. Their ramdisks are from GNU cpio 2.13. AWS's
 * {@code aws-nitro-enclaves-image-format} 0.2.0 wrote the files, and {@code published.json}.
 */
class CompareEnclavesCommandTest {
  private static final Path SAMPLES = Path.of("src/test/resources/io/novakms/cli/enclave");
  private static final Path REBUILT = SAMPLES.resolve("rebuilt.eif");
  private static final Path PUBLISHED = SAMPLES.resolve("published.eif");

  @TempDir private Path directory;

  @Test
  void printsThePublishedMeasurementInFormsThatOtherCommandsAccept() {
    Measurement expected = Measurements.image(SAMPLES.resolve("published.json").toString());

    assertThat(EnclaveFile.read(REBUILT).measurement()).isNotEqualTo(expected);
    assertThat(Measurements.image(compare(REBUILT, PUBLISHED).ok().out())).isEqualTo(expected);
    Result json = new TestShell().run("compare-enclaves", REBUILT, PUBLISHED, "--json");
    assertThat(Measurements.image(json.ok().out())).isEqualTo(expected);
  }

  @Test
  void printsTheHashThatPoliciesAndTheRegistryUse() {
    byte[] hash = Measurements.codeMeasurement(SAMPLES.resolve("published.json").toString());
    String expected = "0x" + HexFormat.of().formatHex(hash);

    Result result = new TestShell().run("compare-enclaves", REBUILT, PUBLISHED, "--json");

    assertThat(result.json().path("code_measurement").asString()).isEqualTo(expected);
    assertThat(result.err()).contains(expected).doesNotContain("Warning");
  }

  @Test
  void copyOfThePublishedEnclaveIsAcceptedOnlyOnRequest() throws IOException {
    Path copy = write(Files.readAllBytes(PUBLISHED));

    Result refused = compare(copy, PUBLISHED);

    assertThat(refused.status()).isEqualTo(1);
    assertThat(refused.out()).isEmpty();
    assertThat(refused.err()).contains("your own build", "--allow-identical");
    new TestShell().run("compare-enclaves", copy, PUBLISHED, "--allow-identical").ok();
  }

  @ParameterizedTest
  @CsvSource({
    "KMS_APP_ID=49, KMS_APP_ID=50, differ at env.",
    "version: v1, version: v2, differ at rootfs/etc/capsule/capsule.yaml.",
    "sample kernel, simple kernel, NITRO_CLI_IMAGE",
    "panic=30, init=/sh, NITRO_CLI_IMAGE",
    "sample init, simple init, NITRO_CLI_IMAGE"
  })
  void namesTheFirstDifferenceAndPrintsNoMeasurement(String from, String to, String message)
      throws IOException {
    Result result = compare(REBUILT, changed(from, to));

    assertThat(result.status()).isEqualTo(1);
    assertThat(result.err()).contains(message);
    assertThat(result.out()).isEmpty();
  }

  @Test
  void onlyTheDigitsOfFileTimesMayDiffer() {
    byte[] ramdisk = ramdisk();
    List<Integer> timeDigits =
        Pattern.compile("070701")
            .matcher(new String(ramdisk, StandardCharsets.ISO_8859_1))
            .results()
            .flatMap(header -> IntStream.range(header.start() + 46, header.start() + 54).boxed())
            .toList();

    assertThat(IntStream.range(0, ramdisk.length))
        .filteredOn(i -> acceptsWith(ramdisk, i, ramdisk[i] == '1' ? '2' : '1'))
        .hasSize(64)
        .isEqualTo(timeDigits);
    assertThat(timeDigits).noneMatch(i -> acceptsWith(ramdisk, i, 'g'));
  }

  /** The kernel unpacks every archive of a ramdisk, so a second one could replace any file. */
  @Test
  void refusesARamdiskThatIsShorterOrHasASecondArchive() {
    byte[] ramdisk = ramdisk();
    byte[] twice = ByteBuffer.allocate(2 * ramdisk.length).put(ramdisk).put(ramdisk).array();

    assertThat(accepts(twice)).isFalse();
    assertThat(IntStream.rangeClosed(0, ramdisk.length))
        .filteredOn(length -> accepts(Arrays.copyOf(ramdisk, length)))
        .containsExactly(ramdisk.length);
  }

  @Test
  void refusesAThirdRamdisk() throws IOException {
    byte[] file = Files.readAllBytes(PUBLISHED);
    ByteBuffer longer = ByteBuffer.allocate(file.length + 16).put(file);
    longer.putShort((short) 3).putShort((short) 0).putLong(4);

    assertFails(compare(REBUILT, write(longer.array())), "and two ramdisks");
  }

  @Test
  void saysWhyAFileCannotBeCompared() throws IOException {
    byte[] file = Files.readAllBytes(PUBLISHED);
    Path huge = directory.resolve("huge.eif");
    try (RandomAccessFile sparse = new RandomAccessFile(huge.toFile(), "rw")) {
      sparse.setLength(1L << 31);
    }

    assertFails(compare(REBUILT, directory.resolve("none")), "does not exist");
    assertFails(compare(REBUILT, directory), "is not a file");
    assertFails(compare(REBUILT, huge), "smaller than 2 GiB");
    assertFails(compare(REBUILT, write(new byte[0])), "/enclave/application.eif");
    assertFails(compare(REBUILT, Path.of("pom.xml")), "/enclave/application.eif");
    assertFails(compare(REBUILT, write(Arrays.copyOf(file, 550))), "incomplete");
    assertFails(compare(REBUILT, write(Arrays.copyOf(file, file.length - 1))), "incomplete");
    Path otherFormat = changed("070701", "070707");
    assertFails(compare(otherFormat, otherFormat), "uncompressed cpio archive");
  }

  private static byte[] ramdisk() {
    ByteBuffer section = EnclaveFile.read(PUBLISHED).application();
    byte[] bytes = new byte[section.limit()];
    section.get(bytes);
    return bytes;
  }

  private static boolean acceptsWith(byte[] ramdisk, int index, char value) {
    byte[] changed = ramdisk.clone();
    changed[index] = (byte) value;
    return accepts(changed);
  }

  private static boolean accepts(byte[] ramdisk) {
    ByteBuffer trusted = ByteBuffer.wrap(ramdisk());
    return Ramdisks.firstDifference(trusted, ByteBuffer.wrap(ramdisk)).isEmpty();
  }

  private Path changed(String from, String to) throws IOException {
    String file = Files.readString(PUBLISHED, StandardCharsets.ISO_8859_1);
    return write(file.replace(from, to).getBytes(StandardCharsets.ISO_8859_1));
  }

  private Path write(byte[] content) throws IOException {
    return Files.write(Files.createTempFile(directory, "image", ".eif"), content);
  }

  private static Result compare(Path rebuilt, Path published) {
    return new TestShell().run("compare-enclaves", rebuilt, published);
  }

  private static void assertFails(Result result, String message) {
    assertThat(result.status()).isEqualTo(2);
    assertThat(result.err()).contains(message);
  }
}

package io.novakms.cli.enclave;

import static io.novakms.tool.Checks.require;

import io.novakms.model.Measurement;
import io.novakms.model.Pcr;
import io.novakms.tool.ToolException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * The measured sections of an enclave image file (EIF), as {@code nitro-cli build-enclave} writes
 * it. The format is that of AWS's library {@code aws-nitro-enclaves-image-format}.
 *
 * @param bootstrap the first ramdisk, which starts the enclave
 * @param application the second ramdisk, with the container image's files, command and environment
 */
record EnclaveFile(
    ByteBuffer kernel, ByteBuffer commandLine, ByteBuffer bootstrap, ByteBuffer application) {
  /** The text ".eif". */
  private static final int MAGIC = 0x2e656966;

  private static final int HEADER_BYTES = 548;
  private static final int SECTION_HEADER_BYTES = 12;
  private static final int SIZE_IN_SECTION_HEADER = 4;

  /** The types of the kernel, its command line and two ramdisks. No other type is measured. */
  private static final List<Short> MEASURED = List.of((short) 1, (short) 2, (short) 3, (short) 3);

  /**
   * Maps the file at {@code path} into memory.
   *
   * @throws ToolException if it can't be read, is larger than 2 GiB, or has another format
   */
  static EnclaveFile read(Path path) {
    ByteBuffer file = map(path);
    require(
        file.limit() >= HEADER_BYTES && file.getInt(0) == MAGIC,
        path + " is not an enclave image file. Copy /enclave/application.eif out of the image");
    List<Short> types = new ArrayList<>();
    List<ByteBuffer> sections = new ArrayList<>();
    file.position(HEADER_BYTES);
    while (file.hasRemaining() && types.size() <= MEASURED.size()) {
      int header = file.position();
      int available = file.remaining() - SECTION_HEADER_BYTES;
      long size = available < 0 ? -1 : file.getLong(header + SIZE_IN_SECTION_HEADER);
      require(size >= 0 && size <= available, path + " is incomplete or damaged. Copy it again");
      if (MEASURED.contains(file.getShort(header))) {
        types.add(file.getShort(header));
        sections.add(file.slice(header + SECTION_HEADER_BYTES, (int) size));
      }
      file.position(header + SECTION_HEADER_BYTES + (int) size);
    }
    require(
        types.equals(MEASURED),
        path + " must have a kernel, a command line and two ramdisks, as Capsule builds it");
    return new EnclaveFile(sections.get(0), sections.get(1), sections.get(2), sections.get(3));
  }

  /** Computes the registers that an enclave gets from these sections. */
  Measurement measurement() {
    return new Measurement(
        Pcr.measuring(kernel, commandLine, bootstrap, application),
        Pcr.measuring(kernel, commandLine, bootstrap),
        Pcr.measuring(application));
  }

  private static ByteBuffer map(Path path) {
    if (!Files.isRegularFile(path)) {
      throw new ToolException(path + (Files.exists(path) ? " is not a file" : " does not exist"));
    }
    try (FileChannel channel = FileChannel.open(path)) {
      require(channel.size() <= Integer.MAX_VALUE, path + " must be smaller than 2 GiB");
      return channel.map(FileChannel.MapMode.READ_ONLY, 0, channel.size());
    } catch (IOException e) {
      throw new ToolException(path + " can't be read");
    }
  }
}

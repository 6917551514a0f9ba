package io.novakms.cli.enclave;

import io.novakms.tool.ToolException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Compares two ramdisks, which are cpio archives in the format "newc" (Linux, "initramfs buffer
 * format"). Only the trusted one is parsed. The other must have the same bytes at the same offsets,
 * apart from the digits of file times, so it cannot hide anything that the kernel would unpack.
 */
final class Ramdisks {
  /** The format's magic number, and 13 fields of eight hex digits. */
  private static final Pattern HEADER = Pattern.compile("070701\\p{XDigit}{104}");

  private static final int HEADER_BYTES = 110;
  private static final int FIELD_BYTES = 8;
  private static final int TIME = 46;
  private static final int FILE_SIZE = 54;
  private static final int NAME_SIZE = 94;
  private static final int MAX_NAME_BYTES = 4_096;
  private static final int ALIGNMENT = 4;
  private static final String LAST_NAME = "TRAILER!!!";

  private Ramdisks() {}

  /** A file, directory or link that takes the bytes from {@code start} up to {@code end}. */
  private record Entry(String name, int start, int end) {}

  /**
   * Names the first place at which the ramdisks differ in more than a file's time.
   *
   * @throws ToolException if {@code trusted} is not an uncompressed cpio archive
   */
  static Optional<String> firstDifference(ByteBuffer trusted, ByteBuffer other) {
    Entry entry = entryAt(trusted, 0);
    while (isSame(entry, trusted, other)) {
      if (entry.name().equals(LAST_NAME)) {
        boolean isRestSame =
            trusted.limit() == other.limit() && match(trusted, other, entry.end(), other.limit());
        return isRestSame ? Optional.empty() : Optional.of("the end of the ramdisk");
      }
      entry = entryAt(trusted, entry.end());
    }
    return Optional.of(entry.name().equals(LAST_NAME) ? "the end of the ramdisk" : entry.name());
  }

  private static boolean isSame(Entry entry, ByteBuffer trusted, ByteBuffer other) {
    int time = entry.start() + TIME;
    return entry.end() <= other.limit()
        && HEADER.matcher(text(other, entry.start(), HEADER_BYTES)).matches()
        && match(trusted, other, entry.start(), time)
        && match(trusted, other, time + FIELD_BYTES, entry.end());
  }

  private static boolean match(ByteBuffer one, ByteBuffer other, int from, int to) {
    return one.slice(from, to - from).equals(other.slice(from, to - from));
  }

  private static Entry entryAt(ByteBuffer archive, int start) {
    require(archive.limit() - start >= HEADER_BYTES);
    String header = text(archive, start, HEADER_BYTES);
    require(HEADER.matcher(header).matches());
    // The size of a name includes its final zero byte.
    long nameBytes = field(header, NAME_SIZE);
    long end = aligned(aligned(start + HEADER_BYTES + nameBytes) + field(header, FILE_SIZE));
    require(nameBytes > 0 && nameBytes <= MAX_NAME_BYTES && end <= archive.limit());
    return new Entry(text(archive, start + HEADER_BYTES, (int) nameBytes - 1), start, (int) end);
  }

  private static long field(String header, int offset) {
    return HexFormat.fromHexDigitsToLong(header, offset, offset + FIELD_BYTES);
  }

  private static long aligned(long offset) {
    return (offset + ALIGNMENT - 1) / ALIGNMENT * ALIGNMENT;
  }

  private static String text(ByteBuffer archive, int start, int length) {
    return StandardCharsets.UTF_8.decode(archive.slice(start, length)).toString();
  }

  private static void require(boolean isWellFormed) {
    if (!isWellFormed) {
      throw new ToolException(
          "The rebuilt image's ramdisk must be an uncompressed cpio archive. Build it with"
              + " server-config/enclave/build.sh");
    }
  }
}

package io.novakms.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Translates the system's error messages back to English. Java reports no error numbers, only the C
 * library's text in the language of the process, so this reads that library's catalog. The format
 * is described in the manual of GNU gettext, under "The Format of GNU MO Files".
 */
final class SystemMessages {
  private static final Pattern LOCALE = Pattern.compile("(([a-z]{2,3})(?:_[A-Z]{2})?)(?:[.@].*)?");
  private static final Pattern CHARSET = Pattern.compile("charset=([\\w-]+)");
  private static final int MAGIC = 0x950412de;
  private static final int COUNT_AT = 8;
  private static final int ORIGINALS_AT = 12;
  private static final int TRANSLATIONS_AT = 16;
  private static final int ENTRY_BYTES = 8;

  /** The messages of this process. Ubuntu keeps its translations in the second directory. */
  static final SystemMessages OF_PROCESS =
      new SystemMessages(
          System.getenv(),
          List.of(Path.of("/usr/share/locale"), Path.of("/usr/share/locale-langpack")));

  private final List<Path> catalogs;

  /** Uses the catalogs in {@code directories} of all languages that {@code environment} names. */
  SystemMessages(Map<String, String> environment, List<Path> directories) {
    this.catalogs =
        Stream.of("LANGUAGE", "LC_ALL", "LC_MESSAGES", "LANG")
            .flatMap(name -> Stream.of(environment.getOrDefault(name, "").split(":")))
            .map(LOCALE::matcher)
            .filter(Matcher::matches)
            .flatMap(locale -> Stream.of(locale.group(1), locale.group(2)))
            .distinct()
            .flatMap(language -> directories.stream().map(all -> all.resolve(language)))
            .map(language -> language.resolve("LC_MESSAGES/libc.mo"))
            .toList();
  }

  /** Returns {@code message} and its originals, of which one translation can have several. */
  List<String> inEnglish(String message) {
    return Stream.concat(
            Stream.of(message),
            catalogs.stream().flatMap(file -> originals(file, message).stream()))
        .toList();
  }

  private static List<String> originals(Path file, String message) {
    try {
      ByteBuffer catalog = ByteBuffer.wrap(Files.readAllBytes(file));
      catalog.order(catalog.getInt(0) == MAGIC ? ByteOrder.BIG_ENDIAN : ByteOrder.LITTLE_ENDIAN);
      Matcher header = CHARSET.matcher(text(catalog, TRANSLATIONS_AT, 0, StandardCharsets.UTF_8));
      Charset charset = header.find() ? Charset.forName(header.group(1)) : StandardCharsets.UTF_8;
      return IntStream.range(0, catalog.getInt(COUNT_AT))
          .filter(index -> text(catalog, TRANSLATIONS_AT, index, charset).equals(message))
          .mapToObj(index -> text(catalog, ORIGINALS_AT, index, charset))
          .toList();
    } catch (IOException | IndexOutOfBoundsException | IllegalArgumentException e) {
      // The C library can't have used a catalog that is missing or damaged.
      return List.of();
    }
  }

  private static String text(ByteBuffer catalog, int table, int index, Charset charset) {
    int entry = catalog.getInt(table) + index * ENTRY_BYTES;
    return new String(
        catalog.array(), catalog.getInt(entry + Integer.BYTES), catalog.getInt(entry), charset);
  }
}

package io.novakms.secret.custody;

import io.novakms.attestation.OriginRecord;
import io.novakms.config.TextFile;
import io.novakms.crypto.CanonicalJson;
import io.novakms.crypto.MasterSecret;
import io.novakms.crypto.StrictJson;
import io.novakms.model.KmsException;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.DeflaterOutputStream;
import java.util.zip.InflaterInputStream;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;

/**
 * The origin records in a saved copy of a custody file.
 *
 * <p>Earlier releases refuse a file with an unknown field, but ignore the text around its braces. A
 * copy with records is therefore a JSON array: the file, and then one string for each record. The
 * file's digest and signature do not cover the records, which are verified by themselves.
 *
 * <p>Release 1.4.0 reads only the first {@linkplain #pages page} of records, and refuses copies of
 * more than 384 KiB. All older records therefore follow in one compressed string.
 */
public final class CustodyOrigins {
  /** Keeps the request that carries a share, the file and its records within a node's limit. */
  static final int MAX_BYTES = 48 * 1024;

  private static final String PREFIX = "nova-kms-origin:";
  private static final Pattern RECORD = Pattern.compile(PREFIX + "([A-Za-z0-9+/]++)");
  private static final String OLDER_PREFIX = "nova-kms-older-origins:";
  private static final Pattern OLDER = Pattern.compile(OLDER_PREFIX + "([A-Za-z0-9+/]++)");

  private CustodyOrigins() {}

  /** Returns {@code file} with {@code records}, or by itself if there are none. */
  public static byte[] copyOf(CustodyFile file, List<OriginRecord> records) {
    if (records.isEmpty()) {
      return file.bytes();
    }
    return CanonicalJson.encode(
        JsonNodeFactory.instance.arrayNode().add(file.toJson()).addAll(strings(records)));
  }

  /** Returns the records alone, in a form that {@link #in} reads. */
  public static byte[] withoutFile(List<OriginRecord> records) {
    return CanonicalJson.encode(strings(records));
  }

  /**
   * Returns the records in a copy. A damaged one is left out, so that it can't prevent a recovery.
   */
  public static List<OriginRecord> in(byte[] copy) {
    String text = CustodyFileReader.LAYOUT.matcher(TextFile.decodeLeniently(copy)).replaceAll("");
    return Stream.concat(
            decoded(RECORD, text).map(bytes -> new String(bytes, StandardCharsets.UTF_8)),
            decoded(OLDER, text).limit(1).flatMap(bytes -> inflated(bytes).lines()))
        .flatMap(json -> parse(json).stream())
        .limit(MasterSecret.MAX_GENERATION + 1)
        .toList();
  }

  /** Splits {@code records} into lists that each fit into one request. There is at least one. */
  public static List<List<OriginRecord>> pages(List<OriginRecord> records) {
    List<List<OriginRecord>> pages = new ArrayList<>();
    int start = 0;
    int size = 0;
    for (int i = 0; i < records.size(); i++) {
      int length = bytes(records.get(i)).length;
      if (size + length > MAX_BYTES) {
        pages.add(records.subList(start, i));
        start = i;
        size = 0;
      }
      size += length;
    }
    pages.add(records.subList(start, records.size()));
    return pages;
  }

  private static Stream<byte[]> decoded(Pattern pattern, String text) {
    return pattern
        .matcher(text)
        .results()
        .map(match -> match.group(1))
        // No Base64 has this length.
        .filter(base64 -> base64.length() % 4 != 1)
        .map(Base64.getDecoder()::decode);
  }

  private static Optional<OriginRecord> parse(String json) {
    try {
      return OriginRecord.parse(StrictJson.value(json));
    } catch (IllegalArgumentException | KmsException e) {
      return Optional.empty();
    }
  }

  private static ArrayNode strings(List<OriginRecord> records) {
    ArrayNode strings = JsonNodeFactory.instance.arrayNode();
    Base64.Encoder base64 = Base64.getEncoder().withoutPadding();
    pages(records)
        .get(0)
        .forEach(origin -> strings.add(PREFIX + base64.encodeToString(bytes(origin))));
    List<OriginRecord> older = records.subList(strings.size(), records.size());
    return older.isEmpty()
        ? strings
        : strings.add(OLDER_PREFIX + base64.encodeToString(deflated(older)));
  }

  /** Returns the records as lines of JSON in the zlib format. */
  private static byte[] deflated(List<OriginRecord> records) {
    ByteArrayOutputStream compressed = new ByteArrayOutputStream();
    try (OutputStream lines = new DeflaterOutputStream(compressed)) {
      for (OriginRecord origin : records) {
        lines.write(bytes(origin));
        lines.write('\n');
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return compressed.toByteArray();
  }

  private static String inflated(byte[] compressed) {
    try (InputStream lines = new InflaterInputStream(new ByteArrayInputStream(compressed))) {
      return new String(lines.readNBytes(CustodyFileReader.MAX_COPY_BYTES), StandardCharsets.UTF_8);
    } catch (IOException e) {
      return "";
    }
  }

  private static byte[] bytes(OriginRecord origin) {
    return origin.toJson().toString().getBytes(StandardCharsets.UTF_8);
  }
}

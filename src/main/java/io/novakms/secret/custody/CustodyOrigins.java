package io.novakms.secret.custody;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.novakms.attestation.OriginRecord;
import io.novakms.config.TypedText;
import io.novakms.crypto.CanonicalJson;
import io.novakms.crypto.StrictJson;
import io.novakms.model.KmsException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The origin records in a saved copy of a custody file.
 *
 * <p>Earlier releases refuse a file with an unknown field, but ignore the text around its braces. A
 * copy with records is therefore a JSON array: the file, and then one string for each record. The
 * file's digest and signature do not cover the records, which are verified by themselves.
 */
public final class CustodyOrigins {
  /** Keeps the request that carries a share, the file and its records within a node's limit. */
  static final int MAX_BYTES = 48 * 1024;

  private static final String PREFIX = "nova-kms-origin:";
  private static final Pattern RECORD = Pattern.compile(PREFIX + "([A-Za-z0-9+/]++)");

  private CustodyOrigins() {}

  /** Returns {@code file} with the newest of {@code records}, or by itself if there are none. */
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
    String text = CustodyFileReader.LAYOUT.matcher(TypedText.of(copy)).replaceAll("");
    return newest(
        RECORD.matcher(text).results().flatMap(match -> decode(match.group(1)).stream()).toList());
  }

  private static Optional<OriginRecord> decode(String base64) {
    try {
      return OriginRecord.parse(
          StrictJson.value(new String(Base64.getDecoder().decode(base64), StandardCharsets.UTF_8)));
    } catch (IllegalArgumentException | KmsException e) {
      return Optional.empty();
    }
  }

  private static ArrayNode strings(List<OriginRecord> records) {
    ArrayNode strings = JsonNodeFactory.instance.arrayNode();
    Base64.Encoder base64 = Base64.getEncoder().withoutPadding();
    newest(records).forEach(origin -> strings.add(PREFIX + base64.encodeToString(bytes(origin))));
    return strings;
  }

  private static List<OriginRecord> newest(List<OriginRecord> records) {
    int count = 0;
    for (int size = 0; count < records.size(); count++) {
      size += bytes(records.get(count)).length;
      if (size > MAX_BYTES) {
        break;
      }
    }
    return records.subList(0, count);
  }

  private static byte[] bytes(OriginRecord origin) {
    return origin.toJson().toString().getBytes(StandardCharsets.UTF_8);
  }
}

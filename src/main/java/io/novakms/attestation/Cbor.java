package io.novakms.attestation;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;

/** As much of CBOR (RFC 8949) as an attestation document needs. */
public final class Cbor {
  static final int UNSIGNED = 0;
  static final int NEGATIVE = 1;
  static final int BYTES = 2;
  static final int TEXT = 3;
  static final int ARRAY = 4;
  static final int MAP = 5;
  static final int NULL = 0xf6;

  private Cbor() {}

  /** Encodes null, numbers from 0 on, byte arrays, strings, lists and maps, in their order. */
  public static byte[] encode(Object value) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    write(out, value);
    return out.toByteArray();
  }

  private static void write(ByteArrayOutputStream out, Object value) {
    switch (value) {
      case null -> out.write(NULL);
      case Number number -> head(out, UNSIGNED, number.longValue());
      case byte[] bytes -> string(out, BYTES, bytes);
      case String text -> string(out, TEXT, text.getBytes(StandardCharsets.UTF_8));
      case List<?> list -> {
        head(out, ARRAY, list.size());
        list.forEach(item -> write(out, item));
      }
      case Map<?, ?> map -> {
        head(out, MAP, map.size());
        for (Map.Entry<?, ?> entry : map.entrySet()) {
          write(out, entry.getKey());
          write(out, entry.getValue());
        }
      }
      default -> throw new IllegalArgumentException("not for CBOR: " + value.getClass());
    }
  }

  private static void string(ByteArrayOutputStream out, int type, byte[] bytes) {
    head(out, type, bytes.length);
    out.writeBytes(bytes);
  }

  /** The type and a number: in the first byte where it is small, else in 1, 2, 4 or 8 more. */
  private static void head(ByteArrayOutputStream out, int type, long number) {
    int major = type << 5;
    if (number < 24) {
      out.write(major | (int) number);
      return;
    }
    int length = number < 0x100 ? 1 : number < 0x10000 ? 2 : number <= Integer.MAX_VALUE ? 4 : 8;
    out.write(major | (24 + Integer.numberOfTrailingZeros(length)));
    out.write(ByteBuffer.allocate(Long.BYTES).putLong(number).array(), Long.BYTES - length, length);
  }
}

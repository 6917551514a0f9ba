package io.novakms.attestation;

import io.novakms.model.Parsing;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Reads CBOR (RFC 8949) of which there is only one reading: no key twice in a map, nothing behind
 * the value, at most {@value #MAX_DEPTH} levels deep. It knows what attestation documents are made
 * of: integers, byte strings, UTF-8 text, null, and arrays and maps of definite or indefinite
 * length. What it allocates is bounded by the length of what it reads.
 */
final class CborReader {
  /** How deep arrays and maps may nest. */
  static final int MAX_DEPTH = 8;

  private static final int INDEFINITE = 31;
  private static final int BREAK = 0xff;

  private final ByteBuffer in;

  private CborReader(byte[] bytes, int from) {
    this.in = ByteBuffer.wrap(bytes, from, bytes.length - from);
  }

  /**
   * The one value that starts at {@code from} and ends with the last byte: a Long, a byte array, a
   * String, a List, a Map, or null.
   *
   * @throws AttestationException where there is anything else
   */
  static Object read(byte[] bytes, int from) throws AttestationException {
    CborReader reader = new CborReader(bytes, from);
    Object value = reader.value(0);
    if (reader.in.hasRemaining()) {
      throw malformed("there is data after its end");
    }
    return value;
  }

  private Object value(int depth) throws AttestationException {
    int head = next();
    if (head == Cbor.NULL) {
      return null;
    }
    int type = head >> 5;
    int info = head & 31;
    return switch (type) {
      case Cbor.UNSIGNED -> number(info);
      case Cbor.NEGATIVE -> -1 - number(info);
      case Cbor.BYTES -> string(info);
      case Cbor.TEXT ->
          Parsing.utf8(string(info)).orElseThrow(() -> malformed("a text is not UTF-8"));
      case Cbor.ARRAY -> array(info, depth + 1);
      case Cbor.MAP -> map(info, depth + 1);
      default -> throw malformed("it contains a CBOR tag or an unsupported type of value");
    };
  }

  private List<Object> array(int info, int depth) throws AttestationException {
    List<Object> items = new ArrayList<>();
    for (long left = count(info, depth); hasNext(left); left--) {
      items.add(value(depth));
    }
    return items;
  }

  private Map<Object, Object> map(int info, int depth) throws AttestationException {
    Map<Object, Object> entries = new LinkedHashMap<>();
    for (long left = count(info, depth); hasNext(left); left--) {
      Object key = value(depth);
      if (!(key instanceof Long || key instanceof String)) {
        throw malformed("a key of a map is neither a number nor a text");
      }
      if (entries.containsKey(key)) {
        throw malformed("a map has a duplicate key");
      }
      entries.put(key, value(depth));
    }
    return entries;
  }

  /** How many items follow; negative where a break ends them. */
  private long count(int info, int depth) throws AttestationException {
    if (depth > MAX_DEPTH) {
      throw malformed("it nests too deeply");
    }
    return info == INDEFINITE ? -1 : number(info);
  }

  /** Whether an item follows, where {@code left} of them are expected. Takes the break. */
  private boolean hasNext(long left) throws AttestationException {
    if (left >= 0) {
      return left > 0;
    }
    int head = next();
    if (head == BREAK) {
      return false;
    }
    in.position(in.position() - 1);
    return true;
  }

  private byte[] string(int info) throws AttestationException {
    long length = number(info);
    if (length > in.remaining()) {
      throw malformed("it ends early");
    }
    byte[] bytes = new byte[(int) length];
    in.get(bytes);
    return bytes;
  }

  /** The number in the head: {@code info} itself where it is small, else the bytes that follow. */
  private long number(int info) throws AttestationException {
    if (info < 24) {
      return info;
    }
    if (info > 27) {
      throw malformed("a length or a number is malformed");
    }
    long number = 0;
    for (int bytes = 1 << info - 24; bytes > 0; bytes--) {
      number = number << 8 | next();
    }
    if (number < 0) {
      throw malformed("a number is too large");
    }
    return number;
  }

  private int next() throws AttestationException {
    if (!in.hasRemaining()) {
      throw malformed("it ends early");
    }
    return in.get() & 0xff;
  }

  private static AttestationException malformed(String why) {
    return new AttestationException("the attestation document can't be read: " + why);
  }
}

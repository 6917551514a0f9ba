package io.novakms.tee;

import io.novakms.crypto.Aes256Gcm;
import io.novakms.crypto.CryptoProviders;
import io.novakms.crypto.DecryptionException;
import io.novakms.crypto.StrictJson;
import io.novakms.model.Hex;
import io.novakms.model.KmsException;
import io.novakms.model.Require;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import javax.crypto.SecretKey;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * The form of a message between members in which values take a third more than their size, instead
 * of four times as much (protocol, section 7, "Packed messages").
 *
 * <p>A TEE seals only text. The body is therefore encrypted here, in a binary form and under a key
 * that is used once, and the envelope holds that key. Nothing is compressed. Thread-safe.
 */
public final class PackedBodies {
  /** The name of the extension, and the field of an envelope that has the encrypted body. */
  public static final String PACKED = "packed";

  /** The field by which a request accepts a packed response. */
  public static final String ACCEPTED = "accept_packed";

  /** Bounds the tree that a member can make this node build. */
  static final int MAX_TEXT_BYTES = 8 << 20;

  private static final String KEY = "packed_key";
  private static final String VALUE = "value";
  private static final String VALUE_BYTES = "value_bytes";

  /** With less text in its records, a message would save less than a packet. */
  private static final int MIN_CHARS = 2_048;

  private static final int RECORD_CHARS = 150;

  private final Aes256Gcm cipher;
  private final CryptoProviders crypto;

  /** Creates the packer of a node. */
  public PackedBodies(CryptoProviders crypto) {
    this.cipher = new Aes256Gcm(crypto);
    this.crypto = crypto;
  }

  /** Returns the envelope that {@code seal} makes of {@code body}, packed if that is worthwhile. */
  ObjectNode pack(JsonNode body, Function<JsonNode, ObjectNode> seal) {
    long chars = 0;
    for (JsonNode value : body.findValues(VALUE)) {
      chars += RECORD_CHARS + value.asString("").length();
    }
    Optional<byte[]> plaintext = chars < MIN_CHARS ? Optional.empty() : encode(body);
    if (plaintext.isEmpty()) {
      return seal.apply(body);
    }
    byte[] key = crypto.randomBytes(Aes256Gcm.KEY_BYTES);
    byte[] sealed = cipher.seal(Aes256Gcm.key(key), nonce(), plaintext.get());
    return seal.apply(JsonNodeFactory.instance.objectNode().put(KEY, Hex.encode(key)))
        .put(PACKED, Base64.getEncoder().encodeToString(sealed));
  }

  /**
   * Returns the body of {@code envelope}, whose plaintext is {@code opened}. Only that authentic
   * plaintext decides whether the message is packed.
   *
   * @throws KmsException BAD_REQUEST if the packed body is missing, altered or malformed
   */
  JsonNode unpack(JsonNode envelope, JsonNode opened) {
    if (!opened.has(KEY)) {
      return opened;
    }
    try {
      SecretKey key = Aes256Gcm.key(Hex.decode(opened.path(KEY).asString("")));
      byte[] sealed = Base64.getDecoder().decode(envelope.path(PACKED).asString(""));
      return decode(ByteBuffer.wrap(cipher.open(key, nonce(), sealed)));
    } catch (IllegalArgumentException | DecryptionException e) {
      throw new KmsException(
          KmsException.Kind.BAD_REQUEST, "'packed' is malformed or belongs to another envelope", e);
    }
  }

  /** A constant nonce is safe, because each key encrypts one message. */
  private static byte[] nonce() {
    return new byte[Aes256Gcm.NONCE_BYTES];
  }

  private static Optional<byte[]> encode(JsonNode body) {
    JsonNode rest = body.deepCopy();
    List<byte[]> values = new ArrayList<>();
    for (JsonNode parent : rest.findParents(VALUE)) {
      if (parent instanceof ObjectNode record && record.get(VALUE).isString()) {
        byte[] value = Hex.decode(record.remove(VALUE).stringValue(null));
        record.put(VALUE_BYTES, value.length);
        values.add(value);
      }
    }
    byte[] text = rest.toString().getBytes(StandardCharsets.UTF_8);
    if (text.length > MAX_TEXT_BYTES) {
      return Optional.empty();
    }
    int valueBytes = values.stream().mapToInt(value -> value.length).sum();
    ByteBuffer all = ByteBuffer.allocate(Integer.BYTES + text.length + valueBytes);
    all.putInt(text.length).put(text);
    values.forEach(all::put);
    return Optional.of(all.array());
  }

  private static JsonNode decode(ByteBuffer all) {
    int textBytes = ByteBuffer.wrap(take(all, Integer.BYTES)).getInt();
    Require.that(textBytes <= MAX_TEXT_BYTES, "the text is too long");
    JsonNode body = StrictJson.object(new String(take(all, textBytes), StandardCharsets.UTF_8));
    for (JsonNode parent : body.findParents(VALUE_BYTES)) {
      ObjectNode record = (ObjectNode) parent;
      JsonNode length = record.remove(VALUE_BYTES);
      record.put(VALUE, Hex.encode(take(all, length.isInt() ? length.intValue(0) : -1)));
    }
    Require.that(!all.hasRemaining(), "bytes follow the last value");
    return body;
  }

  private static byte[] take(ByteBuffer from, int length) {
    Require.that(length >= 0 && length <= from.remaining(), "a length exceeds the message");
    byte[] bytes = new byte[length];
    from.get(bytes);
    return bytes;
  }
}

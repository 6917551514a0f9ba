package io.novakms.client;

import java.math.BigInteger;
import java.util.Base64;
import java.util.Map;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.StringNode;

/** What a signing key is to sign. */
public final class ToSign {
  private final String field;
  private final JsonNode content;

  private ToSign(String field, JsonNode content) {
    this.field = field;
    this.content = content;
  }

  /** A text; secp256k1 signs it as {@code personal_sign} does. */
  public static ToSign message(String text) {
    return new ToSign("message", StringNode.valueOf(text));
  }

  /** Bytes, which are signed as a text is. */
  public static ToSign message(byte[] bytes) {
    return new ToSign(
        "message_base64", StringNode.valueOf(Base64.getEncoder().encodeToString(bytes)));
  }

  /**
   * A digest: 32 bytes, or 48 for P-384, or the 64 bytes of ML-DSA's mu. Not for Ed25519. {@link
   * PublicKey#digest} computes it for a file of any size.
   */
  public static ToSign digest(byte[] digest) {
    return new ToSign("digest", StringNode.valueOf(Hex.encode(digest)));
  }

  /**
   * What {@code eth_signTypedData_v4} takes (EIP-712). For secp256k1 only.
   *
   * @param json with {@code types}, {@code primaryType}, {@code domain} and {@code message}
   */
  public static ToSign typedData(String json) {
    return converted("typed_data", Json.usersObject("typed data", json));
  }

  /**
   * Typed data as a map. Its values are maps, lists, arrays, strings, booleans, whole numbers such
   * as {@link BigInteger}, and byte arrays.
   */
  public static ToSign typedData(Map<String, ?> data) {
    return converted("typed_data", data);
  }

  /**
   * A transaction of Ethereum. For secp256k1 only.
   *
   * @param json the fields that docs/guide/signing.md names, such as {@code chain_id} and {@code
   *     nonce}
   */
  public static ToSign transaction(String json) {
    return converted("transaction", Json.usersObject("a transaction", json));
  }

  /**
   * A transaction as a map, with the field names of {@code eth_signTransaction} or of
   * docs/guide/signing.md. Amounts may be {@link BigInteger}s, and data may be a byte array.
   */
  public static ToSign transaction(Map<String, ?> fields) {
    return converted("transaction", fields);
  }

  /**
   * An EIP-7702 authorization, which hands control of the key's account to a contract. For
   * secp256k1 only.
   *
   * @param chainId the chain; 0 makes it valid on every chain
   * @param delegate the contract's address
   * @param nonce the account's nonce when the authorization is applied
   */
  public static ToSign authorization(BigInteger chainId, String delegate, BigInteger nonce) {
    return converted(
        "authorization", Map.of("chainId", chainId, "address", delegate, "nonce", nonce));
  }

  private static ToSign converted(String field, Object value) {
    return new ToSign(field, JavaValues.json(field, value));
  }

  String field() {
    return field;
  }

  JsonNode content() {
    return content;
  }
}

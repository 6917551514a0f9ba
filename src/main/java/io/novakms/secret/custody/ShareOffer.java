package io.novakms.secret.custody;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.novakms.auth.Binding;
import io.novakms.crypto.HybridBox;
import io.novakms.crypto.InsecureSecretAccess;
import io.novakms.crypto.SecretSealing;
import io.novakms.crypto.SecretShare;
import io.novakms.model.Hex;
import io.novakms.model.KmsException;
import io.novakms.model.KmsException.Kind;
import io.novakms.model.TeePublicKey;
import io.novakms.tee.Envelope;
import java.time.Instant;
import java.util.Arrays;
import java.util.Objects;

/**
 * What a custodian sends to a node, in an envelope for that node: its share, and the file that it
 * is of.
 *
 * @param purpose what for
 * @param file the custody file, read and found to be whole
 * @param share the share; the receiver of the offer destroys it
 * @param at when it was sent, in whole milliseconds
 */
public record ShareOffer(Purpose purpose, CustodyFile file, SecretShare share, Instant at) {
  /** The {@code type} of the message. */
  public static final String TYPE = "custody_share";

  /** The route that takes offers. */
  public static final String ROUTE = "/custody/shares";

  static final String TYPE_FIELD = "type";
  private static final String PURPOSE = "purpose";
  static final String FILE = "custody_file";
  static final String INDEX = "index";
  static final String SHARE = "share";
  static final String HYBRID_SHARE = "hybrid_share";
  static final String AT = "at_ms";

  /** Checks that all is there. */
  public ShareOffer {
    Objects.requireNonNull(purpose, PURPOSE);
    Objects.requireNonNull(file, FILE);
    Objects.requireNonNull(share, SHARE);
    Objects.requireNonNull(at, AT);
  }

  /**
   * Reads the JSON form.
   *
   * @param files reads the file
   * @param key opens a share in the hybrid form
   * @throws KmsException BAD_REQUEST where a field is missing or malformed, which it names, and
   *     with the code {@link CustodyFileReader#BAD_FILE} where it is the file
   */
  public static ShareOffer parse(JsonNode json, CustodyFileReader files, ShareKey key) {
    if (!TYPE.equals(json.path(TYPE_FIELD).textValue())) {
      throw malformed(TYPE_FIELD, TYPE);
    }
    Purpose purpose =
        Purpose.of(json.path(PURPOSE).asText())
            .orElseThrow(() -> malformed(PURPOSE, "recover or rehearse"));
    if (!json.path(AT).isIntegralNumber() || !json.path(AT).canConvertToLong()) {
      throw malformed(AT, "the time in Unix milliseconds");
    }
    CustodyFile file = files.read(json.path(FILE));
    boolean isHybrid = json.hasNonNull(HYBRID_SHARE);
    if (json.hasNonNull(SHARE) && (isHybrid || file.isHybrid())) {
      throw malformed(HYBRID_SHARE, "in place of share, for a file of the third format");
    }
    return new ShareOffer(
        purpose,
        file,
        isHybrid ? hybridShare(json, key, file, purpose) : share(json),
        Instant.ofEpochMilli(json.path(AT).longValue()));
  }

  /**
   * Returns what ties a response to the request with this {@code envelope}. A custodian signs
   * nothing, so the ciphertext in lower-case hex takes the place of a signature.
   */
  public static Binding bindingOf(Envelope envelope) {
    return Binding.of("POST", ROUTE, Hex.encode(envelope.sealed().ciphertext()));
  }

  /** Returns the hybrid form, in which only {@code receiver} can open the share. */
  ObjectNode toJson(ShareReceiver receiver, SecretSealing sealing) {
    byte[] info = ShareReceiver.info(receiver.wallet(), file, share.index(), purpose);
    return withoutShare().set(HYBRID_SHARE, sealing.seal(receiver.key(), info, share).toJson());
  }

  /**
   * Returns the former form, which has the share itself and must go into an envelope at once.
   *
   * @throws IllegalStateException if the file has the third format
   */
  public ObjectNode toJson() {
    if (file.isHybrid()) {
      throw new IllegalStateException(
          "a share of the third format must be sealed for a hybrid key");
    }
    byte[] bytes = InsecureSecretAccess.bytes(share);
    try {
      return withoutShare().put(SHARE, Hex.encode(bytes));
    } finally {
      Arrays.fill(bytes, (byte) 0);
    }
  }

  private ObjectNode withoutShare() {
    ObjectNode json = JsonNodeFactory.instance.objectNode();
    json.put(TYPE_FIELD, TYPE).put(PURPOSE, purpose.word()).put(AT, at.toEpochMilli());
    return json.put(INDEX, share.index()).set(FILE, file.toJson());
  }

  private static SecretShare hybridShare(
      JsonNode json, ShareKey key, CustodyFile file, Purpose purpose) {
    try {
      return key.open(HybridBox.parse(json.path(HYBRID_SHARE)), file, index(json), purpose);
    } catch (IllegalArgumentException e) {
      throw malformed("index or hybrid_share", "1 to 255, and a box with 32 bytes");
    }
  }

  private static int index(JsonNode json) {
    return json.path(INDEX).isInt() ? json.path(INDEX).intValue() : 0;
  }

  private static SecretShare share(JsonNode json) {
    byte[] bytes = new byte[0];
    try {
      bytes = Hex.decode(json.path(SHARE).textValue());
      return SecretShare.of(index(json), bytes);
    } catch (IllegalArgumentException e) {
      throw malformed("index or share", "1 to 255, and hex of 32 bytes");
    } finally {
      Arrays.fill(bytes, (byte) 0);
    }
  }

  private static KmsException malformed(String field, String needed) {
    return new KmsException(Kind.BAD_REQUEST, "an offered share needs " + field + ": " + needed);
  }

  /**
   * What the custody file says of the share of {@code giver}.
   *
   * @throws KmsException FORBIDDEN where it has none for that custodian; BAD_REQUEST, {@link
   *     Custody#WRONG_SHARE}, where the share is not the one that it commits to
   */
  CustodyEntry entryOf(TeePublicKey giver) {
    CustodyEntry entry =
        file.entryOf(giver)
            .orElseThrow(
                () ->
                    new KmsException(
                        Kind.FORBIDDEN, "the custody file has no share for this custodian"));
    if (!entry.isOf(share)) {
      throw new KmsException(
          Kind.BAD_REQUEST,
          Custody.WRONG_SHARE,
          "the share of "
              + entry.custodian().name()
              + " is not the one that the custody file commits to: it does not count",
          null);
    }
    return entry;
  }
}

package io.novakms.secret.custody;

import io.novakms.auth.Binding;
import io.novakms.crypto.HybridBox;
import io.novakms.crypto.SecretSealing;
import io.novakms.crypto.SecretShare;
import io.novakms.model.Hex;
import io.novakms.model.KmsException;
import io.novakms.model.KmsException.Kind;
import io.novakms.model.TeePublicKey;
import io.novakms.model.Word;
import io.novakms.tee.Envelope;
import java.time.Instant;
import java.util.Objects;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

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
  static final String HYBRID_SHARE = "hybrid_share";
  static final String AT = "at_ms";

  /** Checks that all is there. */
  public ShareOffer {
    Objects.requireNonNull(purpose, PURPOSE);
    Objects.requireNonNull(file, FILE);
    Objects.requireNonNull(share, "share");
    Objects.requireNonNull(at, AT);
  }

  /**
   * Reads the JSON form.
   *
   * @param files reads the file
   * @param key opens the share
   * @throws KmsException BAD_REQUEST where a field is missing or malformed, which it names, and
   *     with the code {@link CustodyFileReader#BAD_FILE} where it is the file
   */
  public static ShareOffer parse(JsonNode json, CustodyFileReader files, ShareKey key) {
    if (!TYPE.equals(json.path(TYPE_FIELD).stringValue(null))) {
      throw malformed(TYPE_FIELD, TYPE);
    }
    Purpose purpose =
        Word.find(Purpose.values(), json.path(PURPOSE).asString(""))
            .orElseThrow(() -> malformed(PURPOSE, "recover or rehearse"));
    if (!json.path(AT).isIntegralNumber() || !json.path(AT).canConvertToLong()) {
      throw malformed(AT, "the time in Unix milliseconds");
    }
    CustodyFile file = files.read(json.path(FILE));
    return new ShareOffer(
        purpose,
        file,
        share(json, key, file, purpose),
        Instant.ofEpochMilli(json.path(AT).longValue(0)));
  }

  /**
   * Returns what ties a response to the request with this {@code envelope}. A custodian signs
   * nothing, so the ciphertext in lower-case hex takes the place of a signature.
   */
  public static Binding bindingOf(Envelope envelope) {
    return Binding.of("POST", ROUTE, Hex.encode(envelope.sealed().ciphertext()));
  }

  /** Returns the JSON form, in which only {@code receiver} can open the share. */
  public ObjectNode toJson(ShareReceiver receiver, SecretSealing sealing) {
    byte[] info = ShareReceiver.info(receiver.wallet(), file, share.index(), purpose);
    ObjectNode json = JsonNodeFactory.instance.objectNode();
    json.put(TYPE_FIELD, TYPE).put(PURPOSE, purpose.word()).put(AT, at.toEpochMilli());
    json.set(HYBRID_SHARE, sealing.seal(receiver.key(), info, share).toJson());
    return json.put(INDEX, share.index()).set(FILE, file.toJson());
  }

  private static SecretShare share(JsonNode json, ShareKey key, CustodyFile file, Purpose purpose) {
    int index = json.path(INDEX).isInt() ? json.path(INDEX).intValue(0) : 0;
    if (index < 1 || index > SecretShare.MAX_INDEX) {
      throw malformed(INDEX, "1 to " + SecretShare.MAX_INDEX);
    }
    try {
      return key.open(HybridBox.parse(json.path(HYBRID_SHARE)), file, index, purpose);
    } catch (IllegalArgumentException e) {
      throw malformed(
          HYBRID_SHARE, "a box with 32 bytes. Use the command of release 1.11.0 or later");
    }
  }

  private static KmsException malformed(String field, String needed) {
    return KmsException.badRequest("an offered share needs " + field + ": " + needed);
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
                () -> KmsException.forbidden("the custody file has no share for this custodian"));
    if (!entry.isOf(share)) {
      throw new KmsException(
          Kind.BAD_REQUEST,
          Custody.WRONG_SHARE,
          "the share of "
              + entry.custodian().name()
              + " is not the one that the custody file commits to: it does not count");
    }
    return entry;
  }
}

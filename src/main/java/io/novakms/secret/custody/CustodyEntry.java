package io.novakms.secret.custody;

import io.novakms.crypto.Aes256Gcm;
import io.novakms.crypto.HybridBox;
import io.novakms.crypto.Sealed;
import io.novakms.crypto.SealedSecret;
import io.novakms.crypto.SecretShare;
import io.novakms.model.Custodian;
import io.novakms.model.Hex;
import io.novakms.model.HybridPublicKey;
import io.novakms.model.Require;
import io.novakms.model.TeePublicKey;
import java.util.Objects;
import java.util.Optional;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * One custodian's part of a custody file.
 *
 * @param custodian who
 * @param index of the share, from 1
 * @param commitment {@link SecretShare#commitment()} in hex
 * @param sealed the share, for the custodian alone, in the hybrid form exactly if the custodian has
 *     a hybrid key
 */
public record CustodyEntry(Custodian custodian, int index, String commitment, Sealed sealed) {
  static final String NAME = "name";
  static final String PUBLIC_KEY = "public_key";
  private static final String INDEX = "index";
  private static final String COMMITMENT = "commitment";
  static final String SEALED = "sealed_share";
  private static final String HYBRID_KEY = "hybrid_key";
  private static final String HYBRID_SHARE = "hybrid_share";

  /** Checks the index and the form of the commitment, and that all is there. */
  public CustodyEntry {
    Objects.requireNonNull(custodian, "a share must have a custodian");
    Objects.requireNonNull(sealed, SEALED);
    commitment = Hex.encode(Hex.decode(commitment, SecretShare.COMMITMENT_BYTES));
    Require.that(
        sealed.ciphertext().length == SecretShare.BYTES + Aes256Gcm.TAG_BYTES,
        "a sealed share must have 48 bytes of data");
    if (custodian.hybridKey().isPresent() != sealed instanceof HybridBox) {
      throw new IllegalArgumentException("a share must be sealed in the form of its key");
    }
    Require.that(index >= 1 && index <= SecretShare.MAX_INDEX, "an index must be from 1 to 255");
  }

  /** Whether {@code share} is the one that was sealed here. */
  public boolean isOf(SecretShare share) {
    return share.index() == index && share.matches(Hex.decode(commitment));
  }

  /**
   * Reads the JSON form.
   *
   * @throws IllegalArgumentException where a field is missing or malformed
   */
  static CustodyEntry parse(JsonNode json) {
    boolean isHybrid = json.has(HYBRID_KEY);
    return new CustodyEntry(
        new Custodian(
            json.path(NAME).stringValue(null),
            TeePublicKey.parse(json.path(PUBLIC_KEY).stringValue(null)),
            isHybrid
                ? Optional.of(HybridPublicKey.parse(json.path(HYBRID_KEY).stringValue(null)))
                : Optional.empty()),
        json.path(INDEX).isInt() ? json.path(INDEX).intValue(0) : 0,
        json.path(COMMITMENT).stringValue(null),
        isHybrid
            ? HybridBox.parse(json.path(HYBRID_SHARE))
            : SealedSecret.parse(json.path(SEALED)));
  }

  /** Writes the JSON form. */
  void writeTo(ObjectNode json) {
    json.put(NAME, custodian.name())
        .put(PUBLIC_KEY, custodian.publicKey().hex())
        .put(INDEX, index)
        .put(COMMITMENT, commitment)
        .set(sealed instanceof HybridBox ? HYBRID_SHARE : SEALED, sealed.toJson());
    custodian.hybridKey().ifPresent(key -> json.put(HYBRID_KEY, key.toString()));
  }
}

package io.novakms.secret.custody;

import io.novakms.attestation.EnclaveKey;
import io.novakms.crypto.Eip191;
import io.novakms.model.HybridPublicKey;
import io.novakms.model.TeePublicKey;
import io.novakms.model.Wallet;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * A node as custodians seal their shares for it (protocol, section 21).
 *
 * @param key the public half of its {@link ShareKey}
 * @param signature the wallet's signature of that key
 */
public record ShareReceiver(Wallet wallet, HybridPublicKey key, String signature) {
  /** The route that returns the key and its signature. */
  public static final String ROUTE = "/custody/key";

  private static final String KEY = "hybrid_pubkey";
  private static final String SIGNATURE = "signature";

  /** Reads a response of the route. Returns empty unless {@code wallet} signed a valid key. */
  public static Optional<ShareReceiver> verified(
      JsonNode json, Wallet wallet, TeePublicKey teePubkey, Eip191 signatures) {
    try {
      HybridPublicKey key = HybridPublicKey.parse(json.path(KEY).stringValue(null));
      String signature = json.path(SIGNATURE).asString("");
      return EnclaveKey.ofShares(teePubkey, key).isSignedBy(wallet, signature, signatures)
          ? Optional.of(new ShareReceiver(wallet, key, signature))
          : Optional.empty();
    } catch (IllegalArgumentException e) {
      return Optional.empty();
    }
  }

  /** Returns the response of the route. */
  public ObjectNode toJson() {
    return JsonNodeFactory.instance.objectNode().put(KEY, key.toString()).put(SIGNATURE, signature);
  }

  /** Returns HPKE's info for one share that the node {@code wallet} is given. */
  static byte[] info(Wallet wallet, CustodyFile file, int index, Purpose purpose) {
    return "NovaKMS:GivenShare:1:%s:%s:%s:%s"
        .formatted(wallet.address(), file.digest(), index, purpose.word())
        .getBytes(StandardCharsets.US_ASCII);
  }
}

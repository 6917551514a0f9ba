package io.novakms.dev.capsule;

import static io.novakms.dev.capsule.CapsuleJson.object;
import static io.novakms.dev.capsule.CapsuleJson.text;

import io.novakms.crypto.CryptoProviders;
import io.novakms.crypto.Eip191;
import io.novakms.crypto.WalletSignature;
import io.novakms.model.Hex;
import io.novakms.model.Require;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import org.web3j.crypto.Credentials;
import org.web3j.crypto.ECDSASignature;
import org.web3j.crypto.Hash;
import org.web3j.crypto.Sign;
import org.web3j.utils.Numeric;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Signs for the {@code /v1/eth} and {@code /v1/app-wallet} routes. It uses web3j, which shares no
 * code with the node's own signatures and transactions, so that each checks the other. Only the
 * recovery id of a signature is found with the node's library: web3j takes ten times as long for
 * it.
 */
record CapsuleWallet(Credentials wallet) {
  private static final int NUMBER_BYTES = 32;

  /** The DER of a SubjectPublicKeyInfo on secp256k1, up to its point. */
  private static final String SPKI_HEADER = "3056301006072a8648ce3d020106052b8104000a034200";

  private static final Eip191 RECOVERY = new Eip191(CryptoProviders.available());

  /**
   * A signature.
   *
   * @param response the fields of the response, without an attestation
   * @param hash the hash that an attestation of this signature has as its nonce
   * @param wantsAttestation whether the request asked for one
   */
  record Signed(ObjectNode response, String hash, boolean wantsAttestation) {}

  /** Answers {@code GET /v1/eth/address}. */
  ObjectNode address() {
    return answer().put("public_key", "0x" + point());
  }

  /** Signs the {@code message} of a request by EIP-191. */
  Signed sign(JsonNode request) {
    String message = text(request, "message");
    Require.that(!message.isEmpty(), "Message cannot be empty");
    byte[] hash = Sign.getEthereumMessageHash(message.getBytes(StandardCharsets.UTF_8));
    return new Signed(
        answer().put("signature", signature(hash).hex()),
        Hex.encode(hash),
        wantsAttestation(request));
  }

  /** Signs the transaction in the {@code payload} of a request. */
  Signed signTransaction(JsonNode request) {
    CapsuleTransaction transaction = CapsuleTransaction.parse(request.path("payload"));
    String signature = signature(Hash.sha3(transaction.unsigned())).hex();
    byte[] raw = transaction.signed(Hex.decode(signature));
    String hash = Hex.encodePrefixed(Hash.sha3(raw));
    ObjectNode response =
        answer()
            .put("raw_transaction", Hex.encodePrefixed(raw))
            .put("transaction_hash", hash)
            .put("signature", signature);
    return new Signed(response, hash, wantsAttestation(request));
  }

  /** Returns the response of a {@code /v1/eth} route, whose attestation is Base64 or null. */
  ObjectNode attested(Signed signed, CapsuleAttestation attestation) {
    if (!signed.wantsAttestation()) {
      return signed.response().putNull("attestation");
    }
    byte[] document =
        attestation.document(Hex.decode(signed.hash()), Hex.decode(SPKI_HEADER + point()));
    return signed.response().put("attestation", Base64.getEncoder().encodeToString(document));
  }

  /** Returns a response that names this wallet. */
  ObjectNode answer() {
    return object().put("address", wallet.getAddress());
  }

  private String point() {
    BigInteger publicKey = wallet.getEcKeyPair().getPublicKey();
    return "04" + Hex.encode(Numeric.toBytesPadded(publicKey, 2 * NUMBER_BYTES));
  }

  private WalletSignature signature(byte[] hash) {
    ECDSASignature signature = wallet.getEcKeyPair().sign(hash);
    byte[] rs =
        ByteBuffer.allocate(2 * NUMBER_BYTES)
            .put(Numeric.toBytesPadded(signature.r, NUMBER_BYTES))
            .put(Numeric.toBytesPadded(signature.s, NUMBER_BYTES))
            .array();
    WalletSignature even = new WalletSignature(rs, 0);
    boolean isEven = RECOVERY.recover(hash, even).address().equals(wallet.getAddress());
    return isEven ? even : new WalletSignature(rs, 1);
  }

  private static boolean wantsAttestation(JsonNode request) {
    JsonNode flag = request.path("include_attestation");
    Require.that(
        flag.isMissingNode() || flag.isBoolean(), "include_attestation must be true or false");
    return flag.asBoolean(false);
  }
}

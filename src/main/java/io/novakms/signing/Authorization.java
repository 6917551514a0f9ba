package io.novakms.signing;

import static io.novakms.signing.StrictFields.refused;

import io.novakms.crypto.Keccak;
import io.novakms.model.KmsException;
import io.novakms.model.Wallet;
import java.math.BigInteger;
import java.util.List;
import java.util.stream.Stream;
import org.web3j.rlp.RlpEncoder;
import org.web3j.rlp.RlpList;
import org.web3j.rlp.RlpString;
import org.web3j.rlp.RlpType;
import org.web3j.utils.Numeric;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * An EIP-7702 authorization, which makes the signer's account run the code of a contract.
 *
 * @param chainId the chain on which it is valid; 0 for every chain
 * @param address the contract; the zero address removes an earlier delegation
 * @param nonce the nonce of the signer's account when the authorization is processed
 */
public record Authorization(BigInteger chainId, Wallet address, BigInteger nonce)
    implements Signable {
  private static final byte[] MAGIC = {0x05};
  private static final List<String> UNSIGNED = List.of("chain_id", "address", "nonce");
  private static final List<String> SIGNED =
      List.of("chain_id", "address", "nonce", "y_parity", "v", "r", "s");

  /**
   * Parses {@code {chainId, address, nonce}}.
   *
   * @throws KmsException BAD_REQUEST, with the field's name, if one is unknown, missing or out of
   *     range
   */
  static Authorization parse(JsonNode json) {
    return of(new RpcFields("authorization", json, UNSIGNED));
  }

  /** Parses and encodes a signed entry of a transaction's authorization list. */
  static RlpList listEntry(String path, JsonNode json) {
    RpcFields fields = new RpcFields(path, json, SIGNED);
    return of(fields).encodedWith(yParity(fields), fields.uint256("r"), fields.uint256("s"));
  }

  @Override
  public byte[] input() {
    return Keccak.hash(MAGIC, RlpEncoder.encode(encodedWith()));
  }

  /**
   * Returns the entry for a transaction's {@code authorizationList}, as JSON-RPC writes it.
   *
   * @param signature r, s and v of {@link #input}, 65 bytes, v 27 or 28
   */
  public ObjectNode signed(byte[] signature) {
    SignatureParts parts = SignatureParts.of(signature);
    return JsonNodeFactory.instance
        .objectNode()
        .put("chainId", Numeric.encodeQuantity(chainId))
        .put("address", address.address())
        .put("nonce", Numeric.encodeQuantity(nonce))
        .put("yParity", Numeric.encodeQuantity(parts.yParity()))
        .put("r", Numeric.encodeQuantity(parts.r()))
        .put("s", Numeric.encodeQuantity(parts.s()));
  }

  private RlpList encodedWith(BigInteger... signature) {
    Stream<RlpString> own =
        Stream.of(
            RlpString.create(chainId), RlpString.create(address.bytes()), RlpString.create(nonce));
    return new RlpList(
        Stream.concat(own, Stream.of(signature).map(RlpString::create)).toArray(RlpType[]::new));
  }

  private static Authorization of(RpcFields fields) {
    return new Authorization(
        fields.uint256("chain_id"),
        fields.address("address"),
        fields.number("nonce", BigInteger.ZERO, EthereumTransaction.MAX_NONCE));
  }

  /** Libraries give the parity as {@code yParity}, as {@code v}, or as both. */
  private static BigInteger yParity(RpcFields fields) {
    if (!fields.has("v")) {
      return fields.number("y_parity", BigInteger.ZERO, BigInteger.ONE);
    }
    BigInteger v = fields.uint256("v");
    BigInteger parity =
        v.bitLength() > 1 ? v.subtract(BigInteger.valueOf(SignatureParts.V_OFFSET)) : v;
    boolean contradicts = fields.has("y_parity") && !fields.uint256("y_parity").equals(parity);
    if (parity.signum() < 0 || parity.bitLength() > 1 || contradicts) {
      throw refused(fields.path("v"), "must be 0, 1, 27 or 28, and agree with 'yParity'");
    }
    return parity;
  }
}

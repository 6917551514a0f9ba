package io.novakms.signing;

import static io.novakms.signing.StrictFields.refused;
import static org.web3j.rlp.RlpDecoder.OFFSET_LONG_LIST;
import static org.web3j.rlp.RlpDecoder.OFFSET_SHORT_LIST;

import io.novakms.crypto.Keccak;
import io.novakms.model.KmsException;
import io.novakms.model.Wallet;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.bouncycastle.util.Arrays;
import org.bouncycastle.util.BigIntegers;
import org.web3j.rlp.RlpEncoder;
import org.web3j.rlp.RlpList;
import org.web3j.rlp.RlpString;
import org.web3j.rlp.RlpType;
import tools.jackson.databind.JsonNode;

/** A transaction to sign, of one of the {@link TransactionType types}. Immutable. */
public final class EthereumTransaction implements Signable {
  /** The longest that nodes of Ethereum take into their pool, signed. */
  public static final int MAX_BYTES = 128 * 1024;

  private static final String PATH = "transaction";
  private static final String STRUCTURED = "structured";
  private static final int WORD_BYTES = 32;
  private static final int EIP155_OFFSET = 35;

  /** What a signature adds at most: y parity, r and s with their prefixes, and a longer header. */
  private static final int MAX_SIGNATURE_BYTES = 1 + 2 * (1 + WORD_BYTES) + 9;

  private static final BigInteger MAX_UINT64 = BigInteger.TWO.pow(64).subtract(BigInteger.ONE);

  /** EIP-2681: an account that reached 2^64 - 1 sends nothing more. */
  static final BigInteger MAX_NONCE = MAX_UINT64.subtract(BigInteger.ONE);

  /** EIP-2294: v of a legacy transaction, 2 * id + 36, has to fit into 64 bits. */
  private static final BigInteger MAX_CHAIN_ID =
      MAX_UINT64.shiftRight(1).subtract(BigInteger.valueOf(36));

  /** How libraries write the recipient of a transaction that creates a contract. */
  private static final Set<String> NO_RECIPIENT = Set.of("", "0x");

  private static final List<String> KNOWN =
      List.of(
          "kind",
          "type",
          "from",
          "chain_id",
          "nonce",
          "gas_limit",
          "gas_price",
          "max_fee_per_gas",
          "max_priority_fee_per_gas",
          "to",
          "value",
          "data",
          "access_list",
          "authorization_list");

  private final TransactionType type;
  private final BigInteger chainId;
  private final BigInteger nonce;
  private final BigInteger gasLimit;
  private final Optional<Wallet> to;
  private final BigInteger value;
  private final byte[] data;
  private final BigInteger maxPricePerGas;
  private final Optional<Wallet> from;
  private final List<RlpType> payload;
  private final byte[] unsigned;

  private EthereumTransaction(RpcFields fields) {
    this.type = TransactionType.of(fields);
    this.chainId = fields.number("chain_id", BigInteger.ONE, MAX_CHAIN_ID);
    this.nonce = fields.number("nonce", BigInteger.ZERO, MAX_NONCE);
    this.gasLimit = fields.number("gas_limit", BigInteger.ONE, MAX_UINT64);
    this.value = fields.has("value") ? fields.uint256("value") : BigInteger.ZERO;
    this.data =
        fields.has("data") ? Values.bytes(fields.path("data"), fields.get("data")) : new byte[0];
    this.to = recipient(fields);
    this.maxPricePerGas = fields.uint256(type.hasGasPrice() ? "gas_price" : "max_fee_per_gas");
    this.from = fields.has("from") ? Optional.of(fields.address("from")) : Optional.empty();
    this.payload = payload(fields);
    this.unsigned =
        type == TransactionType.LEGACY
            ? encode(chainId, BigInteger.ZERO, BigInteger.ZERO)
            : encode();
    if (unsigned.length + MAX_SIGNATURE_BYTES > MAX_BYTES) {
      throw new KmsException(
          KmsException.Kind.TOO_LARGE,
          "'" + PATH + "' is over " + MAX_BYTES + " bytes, which Ethereum nodes do not accept");
    }
  }

  /**
   * Parses a transaction whose fields are named as in the protocol (section 9) or as in {@code
   * eth_signTransaction}. The chain id, the nonce, the gas limit and the fees are required.
   *
   * @throws KmsException BAD_REQUEST, with the field's name, if one is unknown, missing, ambiguous
   *     or out of range; TOO_LARGE if the whole is over {@link #MAX_BYTES}
   */
  public static EthereumTransaction parse(JsonNode json) {
    RpcFields fields = new RpcFields(PATH, json, KNOWN);
    if (fields.has("kind") && !STRUCTURED.equals(fields.get("kind").stringValue(null))) {
      throw refused(fields.path("kind"), "has to be '" + STRUCTURED + "', or left out");
    }
    return new EthereumTransaction(fields);
  }

  @Override
  public byte[] input() {
    return Keccak.hash(unsigned);
  }

  public TransactionType type() {
    return type;
  }

  public BigInteger chainId() {
    return chainId;
  }

  public BigInteger nonce() {
    return nonce;
  }

  /** Returns the recipient; empty if the transaction creates a contract. */
  public Optional<Wallet> to() {
    return to;
  }

  /** Returns the amount of wei that is sent. */
  public BigInteger value() {
    return value;
  }

  /** Returns a copy of the call data. */
  public byte[] data() {
    return data.clone();
  }

  /** Returns the gas limit times the highest price per gas, in wei. */
  public BigInteger maxFee() {
    return gasLimit.multiply(maxPricePerGas);
  }

  /** Returns the sender that the caller expects, if it named one. It is not signed. */
  public Optional<Wallet> from() {
    return from;
  }

  /** How long it is before it is signed, in bytes. */
  public int length() {
    return unsigned.length;
  }

  /**
   * The transaction as it is sent to a chain.
   *
   * @param signature r, s and v of {@link #input}, 65 bytes, v 27 or 28
   */
  public byte[] signed(byte[] signature) {
    SignatureParts parts = SignatureParts.of(signature);
    BigInteger v =
        type == TransactionType.LEGACY
            ? chainId.shiftLeft(1).add(BigInteger.valueOf(EIP155_OFFSET)).add(parts.yParity())
            : parts.yParity();
    return encode(v, parts.r(), parts.s());
  }

  private Optional<Wallet> recipient(RpcFields fields) {
    if (fields.has("to")
        && fields.get("to").stringValueOpt().filter(NO_RECIPIENT::contains).isEmpty()) {
      return Optional.of(fields.address("to"));
    }
    if (data.length == 0 || type == TransactionType.EIP7702) {
      throw refused(
          fields.path("to"), "is missing; only a contract creation of type 0, 1 or 2 may omit it");
    }
    return Optional.empty();
  }

  /** Returns the signed fields in the order of EIP-155, EIP-2930, EIP-1559 or EIP-7702. */
  private List<RlpType> payload(RpcFields fields) {
    List<RlpType> items = new ArrayList<>();
    if (type != TransactionType.LEGACY) {
      items.add(RlpString.create(chainId));
    }
    items.add(RlpString.create(nonce));
    if (!type.hasGasPrice()) {
      items.add(
          RlpString.create(
              fields.number("max_priority_fee_per_gas", BigInteger.ZERO, maxPricePerGas)));
    }
    items.add(RlpString.create(maxPricePerGas));
    items.add(RlpString.create(gasLimit));
    items.add(RlpString.create(to.map(Wallet::bytes).orElse(new byte[0])));
    items.add(RlpString.create(value));
    items.add(RlpString.create(data));
    if (type != TransactionType.LEGACY) {
      items.add(new RlpList(fields.<RlpType>list("access_list", EthereumTransaction::access)));
    }
    if (type == TransactionType.EIP7702) {
      List<RlpType> entries = fields.list("authorization_list", Authorization::listEntry);
      if (entries.isEmpty()) {
        throw refused(fields.path("authorization_list"), "must not be empty in type 4");
      }
      items.add(new RlpList(entries));
    }
    return items;
  }

  private static RlpList access(String path, JsonNode json) {
    RpcFields fields = new RpcFields(path, json, List.of("address", "storage_keys"));
    if (!fields.has("storage_keys")) {
      throw refused(fields.path("storage_keys"), "is missing");
    }
    List<RlpType> slots =
        fields.list(
            "storage_keys",
            (where, slot) -> RlpString.create(Values.bytes(where, slot, WORD_BYTES)));
    return new RlpList(RlpString.create(fields.address("address").bytes()), new RlpList(slots));
  }

  private byte[] encode(BigInteger... trailer) {
    List<RlpType> items = new ArrayList<>(payload);
    for (BigInteger number : trailer) {
      items.add(RlpString.create(number));
    }
    byte[] list = rlp(new RlpList(items));
    return type == TransactionType.LEGACY ? list : Arrays.prepend(list, (byte) type.number());
  }

  /** Returns the same as {@link RlpEncoder#encode}, which takes quadratic time for a list. */
  private static byte[] rlp(RlpType item) {
    if (!(item instanceof RlpList list)) {
      return RlpEncoder.encode(item);
    }
    byte[] content =
        Arrays.concatenate(
            list.getValues().stream().map(EthereumTransaction::rlp).toArray(byte[][]::new));
    if (OFFSET_SHORT_LIST + content.length <= OFFSET_LONG_LIST) {
      return Arrays.prepend(content, (byte) (OFFSET_SHORT_LIST + content.length));
    }
    byte[] length = BigIntegers.asUnsignedByteArray(BigInteger.valueOf(content.length));
    return Arrays.concatenate(
        new byte[] {(byte) (OFFSET_LONG_LIST + length.length)}, length, content);
  }
}

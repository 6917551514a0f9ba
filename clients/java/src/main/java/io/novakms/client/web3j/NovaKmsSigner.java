package io.novakms.client.web3j;

import io.novakms.client.Algorithm;
import io.novakms.client.NovaKms;
import io.novakms.client.NovaKmsException.UnexpectedKey;
import io.novakms.client.Policy;
import io.novakms.client.Signature;
import io.novakms.client.ToSign;
import java.math.BigInteger;
import java.security.SignatureException;
import java.util.Arrays;
import java.util.Optional;
import org.web3j.crypto.Hash;
import org.web3j.crypto.Keys;
import org.web3j.crypto.RawTransaction;
import org.web3j.crypto.Sign;
import org.web3j.crypto.Sign.SignatureData;
import org.web3j.crypto.TransactionEncoder;
import org.web3j.service.TxSignService;
import org.web3j.utils.Numeric;

/**
 * A signing key of the cluster as a web3j {@link TxSignService}:
 *
 * <pre>
 * var manager = new RawTransactionManager(web3j, new NovaKmsSigner(kms, "treasury"), chainId);
 * </pre>
 *
 * <p>For a key of a later generation, pass {@code kms.inGeneration(n)}.
 *
 * <p>It sends the node what is to be signed, never a bare digest, so policies and the audit log see
 * the content. It throws {@link UnexpectedKey} rather than return a signature of another address.
 * All methods can throw {@link io.novakms.client.NovaKmsException}. Safe for use by many threads.
 */
public final class NovaKmsSigner implements TxSignService {
  private final NovaKms kms;
  private final String key;
  private final Optional<Policy> policy;
  private volatile String address;

  /** Signs with the secp256k1 key of this name. */
  public NovaKmsSigner(NovaKms kms, String key) {
    this(kms, key, Optional.empty());
  }

  /** Signs with the secp256k1 key of this name and policy. */
  public NovaKmsSigner(NovaKms kms, String key, Policy policy) {
    this(kms, key, Optional.of(policy));
  }

  private NovaKmsSigner(NovaKms kms, String key, Optional<Policy> policy) {
    this.kms = kms;
    this.key = key;
    this.policy = policy;
  }

  /**
   * Checks the key's address now, so that a mistake in a policy or a wrong cluster shows before the
   * address is funded.
   *
   * @return this signer
   * @throws UnexpectedKey if the key has another address
   * @throws IllegalArgumentException if {@code expected} is not an address
   */
  public NovaKmsSigner expecting(String expected) {
    String pin = expected.strip();
    if (!pin.matches("0x\\p{XDigit}{40}")) {
      throw new IllegalArgumentException("the expected address must be 0x and 40 hex digits");
    }
    if (!pin.equalsIgnoreCase(getAddress())) {
      throw new UnexpectedKey(
          "the key '"
              + key
              + "' has the address "
              + getAddress()
              + ", but "
              + pin
              + " is expected; check the key's name, policy and generation, the app and the cluster");
    }
    return this;
  }

  /** Returns the key's address with its EIP-55 checksum. Only the first call asks the cluster. */
  @Override
  public String getAddress() {
    if (address == null) {
      address =
          Keys.toChecksumAddress(
              policy.isPresent() ? kms.address(key, policy.get()) : kms.address(key));
    }
    return address;
  }

  /**
   * Signs a transaction of type 0, 1, 2 or 4, and returns what {@code eth_sendRawTransaction}
   * takes.
   *
   * @param chainId the chain of a legacy transaction; a typed one names its own
   * @throws IllegalArgumentException for a blob transaction, a legacy transaction without a chain
   *     id, or a typed transaction for another chain than {@code chainId}
   */
  @Override
  public byte[] sign(RawTransaction transaction, long chainId) {
    boolean isLegacy = transaction.getType().isLegacy();
    if (isLegacy && chainId <= 0) {
      throw new IllegalArgumentException(
          "a transaction without a chain id could be replayed on any chain; pass the chain id to"
              + " the RawTransactionManager");
    }
    byte[] unsigned =
        isLegacy
            ? TransactionEncoder.encode(transaction, chainId)
            : TransactionEncoder.encode(transaction);
    Signature signed = signature(ToSign.transaction(UnsignedTransaction.fields(unsigned, chainId)));
    if (!Arrays.equals(
        Hash.sha3(unsigned), Numeric.hexStringToByteArray(signed.digest().orElseThrow()))) {
      throw new IllegalStateException("the node and web3j encode this transaction differently");
    }
    return Numeric.hexStringToByteArray(signed.transaction().orElseThrow().raw());
  }

  /** Signs a message as {@code Sign.signPrefixedMessage} does (EIP-191), for example for SIWE. */
  public SignatureData signPrefixedMessage(byte[] message) {
    return split(signature(ToSign.message(message)));
  }

  /** Signs the JSON that {@code Sign.signTypedData} and {@code StructuredDataEncoder} take. */
  public SignatureData signTypedData(String json) {
    return split(signature(ToSign.typedData(json)));
  }

  /** Signs an EIP-7702 authorization. The authorization's {@code yParity} is v minus 27. */
  public SignatureData signAuthorization(BigInteger chainId, String delegate, BigInteger nonce) {
    return split(signature(ToSign.authorization(chainId, delegate, nonce)));
  }

  private Signature signature(ToSign what) {
    String expected = getAddress();
    Signature signed =
        policy.isPresent()
            ? kms.sign(key, Algorithm.SECP256K1, what, policy.get())
            : kms.sign(key, what);
    String signer = signerOf(signed);
    if (!signer.equals(expected)) {
      throw new UnexpectedKey(
          "the cluster signed with "
              + signer
              + ", but this signer is "
              + expected
              + "; the cluster or the app has changed, as after a restart of 'nova-kms dev' without"
              + " --seed or --data");
    }
    return signed;
  }

  private static String signerOf(Signature signed) {
    byte[] digest = Numeric.hexStringToByteArray(signed.digest().orElseThrow());
    try {
      return Keys.toChecksumAddress(
          Keys.getAddress(Sign.signedMessageHashToKey(digest, split(signed))));
    } catch (SignatureException e) {
      throw new IllegalStateException("the node returned an invalid signature", e);
    }
  }

  private static SignatureData split(Signature signature) {
    byte[] rsv = signature.bytes();
    return new SignatureData(rsv[64], Arrays.copyOf(rsv, 32), Arrays.copyOfRange(rsv, 32, 64));
  }
}

package io.novakms.client;

import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Locale;
import java.util.regex.Pattern;
import org.bouncycastle.asn1.x9.X9ECParameters;
import org.bouncycastle.crypto.digests.KeccakDigest;
import org.bouncycastle.crypto.digests.SHA256Digest;
import org.bouncycastle.crypto.ec.CustomNamedCurves;
import org.bouncycastle.crypto.params.ECDomainParameters;
import org.bouncycastle.crypto.params.ECPrivateKeyParameters;
import org.bouncycastle.crypto.signers.ECDSASigner;
import org.bouncycastle.crypto.signers.HMacDSAKCalculator;
import org.bouncycastle.math.ec.ECAlgorithms;
import org.bouncycastle.math.ec.ECMultiplier;
import org.bouncycastle.math.ec.ECPoint;
import org.bouncycastle.math.ec.FixedPointCombMultiplier;
import org.bouncycastle.util.BigIntegers;

/** Wallets of Ethereum, and the texts that they sign (EIP-191). */
final class Wallets {
  private static final int NUMBER_BYTES = 32;
  private static final int SIGNATURE_BYTES = 65;

  /** Ethereum's v is 27 or 28, a TEE's 0 or 1. */
  private static final int V_OFFSET = 27;

  private static final Pattern ADDRESS = Pattern.compile("0x[0-9a-f]{40}");
  private static final ECDomainParameters CURVE = curve();

  private Wallets() {}

  private static ECDomainParameters curve() {
    X9ECParameters secp256k1 = CustomNamedCurves.getByName("secp256k1");
    return new ECDomainParameters(secp256k1);
  }

  /**
   * An address as the protocol compares it: in lower case.
   *
   * @throws IllegalArgumentException where {@code wallet} is none
   */
  static String normal(String wallet) {
    String normal = wallet.toLowerCase(Locale.ROOT);
    if (!ADDRESS.matcher(normal).matches()) {
      throw new IllegalArgumentException(
          "an address must be 0x and 40 hex digits, but this one has "
              + wallet.length()
              + " characters or other digits");
    }
    return normal;
  }

  /** Returns an address that a user typed in lower case, after checking its EIP-55 checksum. */
  static String checked(String wallet) {
    String normal = normal(wallet.strip());
    if (!hasValidCase(wallet.strip())) {
      throw new IllegalArgumentException(wallet + " has a wrong EIP-55 checksum; check for a typo");
    }
    return normal;
  }

  /** Returns whether a well-formed address is in one case, or has the mixed case of EIP-55. */
  static boolean hasValidCase(String address) {
    String digits = address.substring(2);
    String lower = digits.toLowerCase(Locale.ROOT);
    String upper = digits.toUpperCase(Locale.ROOT);
    return digits.equals(lower) || digits.equals(upper) || checksummed(address).endsWith(digits);
  }

  /** Returns a well-formed address in the mixed case of EIP-55. */
  static String checksummed(String address) {
    char[] digits = address.substring(2).toLowerCase(Locale.ROOT).toCharArray();
    String hash = Hex.encode(keccak256(new String(digits).getBytes(StandardCharsets.US_ASCII)));
    for (int i = 0; i < digits.length; i++) {
      if (hash.charAt(i) >= '8') {
        digits[i] = Character.toUpperCase(digits[i]);
      }
    }
    return "0x" + new String(digits);
  }

  /**
   * The private key in {@code hex}.
   *
   * @throws IllegalArgumentException where it is none
   */
  static BigInteger privateKey(String hex) {
    BigInteger key = new BigInteger(1, Hex.decode(hex));
    if (key.signum() == 0 || key.compareTo(CURVE.getN()) >= 0) {
      throw new IllegalArgumentException("the wallet key is not a secp256k1 private key");
    }
    return key;
  }

  /** The address of a private key. */
  static String address(BigInteger privateKey) {
    return address(new FixedPointCombMultiplier().multiply(CURVE.getG(), privateKey));
  }

  private static String address(ECPoint publicKey) {
    byte[] point = publicKey.getEncoded(false);
    return addressOfPoint(Arrays.copyOfRange(point, 1, point.length));
  }

  /** Returns the address of a public key that is given as x and y. */
  static String addressOfPoint(byte[] coordinates) {
    byte[] hash = keccak256(coordinates);
    return "0x" + Hex.encode(Arrays.copyOfRange(hash, 12, hash.length));
  }

  /** Signs {@code text}: {@code 0x}, r, s in the lower half, and v as 0 or 1. */
  static String sign(String text, BigInteger privateKey) {
    return Hex.prefixed(sign(hash(text.getBytes(StandardCharsets.UTF_8)), privateKey));
  }

  /** Signs a 32-byte hash: r, s in the lower half, and v as 0 or 1. */
  static byte[] sign(byte[] hash, BigInteger privateKey) {
    SeenPoint seen = new SeenPoint();
    ECDSASigner signer =
        new ECDSASigner(new HMacDSAKCalculator(new SHA256Digest())) {
          @Override
          protected ECMultiplier createBasePointMultiplier() {
            return seen;
          }
        };
    signer.init(true, new ECPrivateKeyParameters(privateKey, CURVE));
    BigInteger[] signature = signer.generateSignature(hash);
    BigInteger s = signature[1];
    int v = seen.isOdd() ? 1 : 0;
    if (s.compareTo(CURVE.getN().shiftRight(1)) > 0) {
      s = CURVE.getN().subtract(s);
      v ^= 1;
    }
    return TeeKeys.concat(
        BigIntegers.asUnsignedByteArray(NUMBER_BYTES, signature[0]),
        BigIntegers.asUnsignedByteArray(NUMBER_BYTES, s),
        new byte[] {(byte) v});
  }

  /** Remembers the point of a signature, half of which v tells. */
  private static final class SeenPoint implements ECMultiplier {
    private final ECMultiplier multiplier = new FixedPointCombMultiplier();
    private ECPoint last;

    @Override
    public ECPoint multiply(ECPoint point, BigInteger factor) {
      last = multiplier.multiply(point, factor).normalize();
      return last;
    }

    boolean isOdd() {
      return last.getAffineYCoord().testBitZero();
    }
  }

  /**
   * The wallet that signed {@code text}; v may be 0, 1, 27 or 28.
   *
   * @throws IllegalArgumentException where {@code signature} is none
   */
  static String signer(String text, String signature) {
    return signer(hash(text.getBytes(StandardCharsets.UTF_8)), Hex.decode(signature));
  }

  /** Returns the wallet that signed a 32-byte hash. */
  static String signer(byte[] hash, byte[] bytes) {
    if (bytes.length != SIGNATURE_BYTES) {
      throw new IllegalArgumentException("a signature must have 65 bytes");
    }
    int v = bytes[SIGNATURE_BYTES - 1];
    int parity = v >= V_OFFSET ? v - V_OFFSET : v;
    BigInteger r = new BigInteger(1, Arrays.copyOf(bytes, NUMBER_BYTES));
    BigInteger s = new BigInteger(1, Arrays.copyOfRange(bytes, NUMBER_BYTES, 2 * NUMBER_BYTES));
    BigInteger n = CURVE.getN();
    boolean isInRange =
        r.signum() > 0 && s.signum() > 0 && r.compareTo(n) < 0 && s.compareTo(n) < 0;
    if (!isInRange || parity < 0 || parity > 1) {
      throw new IllegalArgumentException("the signature is not a valid secp256k1 signature");
    }
    // SEC 1, section 4.1.6, without the points whose x is over the order: nobody finds one.
    byte[] compressed = new byte[1 + NUMBER_BYTES];
    compressed[0] = (byte) (2 + parity);
    System.arraycopy(bytes, 0, compressed, 1, NUMBER_BYTES);
    ECPoint point = CURVE.getCurve().decodePoint(compressed);
    BigInteger inverse = BigIntegers.modOddInverse(n, r);
    BigInteger minusHash = new BigInteger(1, hash).negate().mod(n);
    ECPoint publicKey =
        ECAlgorithms.sumOfTwoMultiplies(
                CURVE.getG(), minusHash.multiply(inverse).mod(n), point, s.multiply(inverse).mod(n))
            .normalize();
    if (publicKey.isInfinity()) {
      throw new IllegalArgumentException("the signature is not a valid secp256k1 signature");
    }
    return address(publicKey);
  }

  /** Returns the EIP-191 hash of a message. */
  static byte[] hash(byte[] message) {
    String head = "\u0019Ethereum Signed Message:\n" + message.length;
    return keccak256(head.getBytes(StandardCharsets.UTF_8), message);
  }

  static byte[] keccak256(byte[]... parts) {
    KeccakDigest digest = new KeccakDigest(256);
    for (byte[] part : parts) {
      digest.update(part, 0, part.length);
    }
    byte[] hash = new byte[NUMBER_BYTES];
    digest.doFinal(hash, 0);
    return hash;
  }
}

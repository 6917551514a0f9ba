package io.novakms.crypto;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.math.BigInteger;
import java.util.function.Supplier;
import org.bouncycastle.crypto.Digest;
import org.bouncycastle.crypto.digests.SHA256Digest;
import org.bouncycastle.crypto.digests.SHA384Digest;
import org.bouncycastle.crypto.ec.CustomNamedCurves;
import org.bouncycastle.crypto.params.ECDomainParameters;
import org.bouncycastle.crypto.params.ECPrivateKeyParameters;
import org.bouncycastle.crypto.signers.ECDSASigner;
import org.bouncycastle.crypto.signers.HMacDSAKCalculator;
import org.bouncycastle.crypto.signers.StandardDSAEncoding;
import org.bouncycastle.math.ec.FixedPointCombMultiplier;

/**
 * ECDSA on P-256 or P-384. It uses Bouncy Castle whatever the provider is, because other providers
 * sign with random nonces, and a request must give the same signature at every node (RFC 6979).
 */
final class NistCurveScheme implements SigningScheme {
  static final NistCurveScheme P256 = new NistCurveScheme("secp256r1", SHA256Digest::new);
  static final NistCurveScheme P384 = new NistCurveScheme("secp384r1", SHA384Digest::new);

  private final ECDomainParameters curve;
  private final Supplier<Digest> hashes;

  /** The length of the curve's order, and of the hash that is used with it. */
  private final int orderBytes;

  private NistCurveScheme(String name, Supplier<Digest> hashes) {
    this.curve = new ECDomainParameters(CustomNamedCurves.getByName(name));
    this.hashes = hashes;
    this.orderBytes = curve.getN().bitLength() / Byte.SIZE;
  }

  @Override
  public int materialBytes() {
    return orderBytes + EXTRA_MATERIAL_BYTES;
  }

  @Override
  public byte[] privateKey(byte[] material) {
    return SigningScheme.scalar(material, curve.getN());
  }

  @Override
  public byte[] publicKey(byte[] privateKey) {
    BigInteger d = new BigInteger(1, privateKey);
    return new FixedPointCombMultiplier().multiply(curve.getG(), d).getEncoded(false);
  }

  @Override
  public byte[] sign(byte[] hash, byte[] privateKey) {
    SigningScheme.requireDigest(hash, orderBytes);
    ECDSASigner signer = new ECDSASigner(new HMacDSAKCalculator(hashes.get()));
    signer.init(true, new ECPrivateKeyParameters(new BigInteger(1, privateKey), curve));
    BigInteger[] rs = signer.generateSignature(hash);
    try {
      return StandardDSAEncoding.INSTANCE.encode(curve.getN(), rs[0], rs[1]);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}

package io.novakms.custodian;

import java.io.IOException;
import java.security.AlgorithmParameters;
import java.security.GeneralSecurityException;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.Map;
import javax.crypto.Cipher;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.IvParameterSpec;
import javax.crypto.spec.PBEKeySpec;
import javax.crypto.spec.SecretKeySpec;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.ASN1OctetString;
import org.bouncycastle.asn1.nist.NISTObjectIdentifiers;
import org.bouncycastle.asn1.pkcs.EncryptedPrivateKeyInfo;
import org.bouncycastle.asn1.pkcs.EncryptionScheme;
import org.bouncycastle.asn1.pkcs.PBES2Parameters;
import org.bouncycastle.asn1.pkcs.PBKDF2Params;
import org.bouncycastle.asn1.pkcs.PKCSObjectIdentifiers;
import org.bouncycastle.asn1.x509.AlgorithmIdentifier;

/**
 * Decrypts PKCS#8 (RFC 5958) as other tools encrypt it: PBES2 of RFC 8018 with PBKDF2 and any usual
 * hash and cipher, which Java by itself reads in part, and the older schemes that Java knows.
 */
final class EncryptedKey {
  /** Providers encode a password differently, so the result must not depend on their order. */
  static final String PROVIDER = "SunJCE";

  private static final int DES3_BYTES = 24;

  private static final Map<ASN1ObjectIdentifier, Integer> AES_BYTES =
      Map.of(
          NISTObjectIdentifiers.id_aes128_CBC, 16,
          NISTObjectIdentifiers.id_aes192_CBC, 24,
          NISTObjectIdentifiers.id_aes256_CBC, 32);

  private static final Map<ASN1ObjectIdentifier, String> HASHES =
      Map.of(
          PKCSObjectIdentifiers.id_hmacWithSHA1, "SHA1",
          PKCSObjectIdentifiers.id_hmacWithSHA224, "SHA224",
          PKCSObjectIdentifiers.id_hmacWithSHA256, "SHA256",
          PKCSObjectIdentifiers.id_hmacWithSHA384, "SHA384",
          PKCSObjectIdentifiers.id_hmacWithSHA512, "SHA512");

  private EncryptedKey() {}

  /**
   * What {@code info} holds.
   *
   * @throws NoSuchAlgorithmException where it is encrypted in another way
   * @throws GeneralSecurityException where the password is another
   */
  static byte[] decrypt(EncryptedPrivateKeyInfo info, char[] password)
      throws GeneralSecurityException, IOException {
    AlgorithmIdentifier how = info.getEncryptionAlgorithm();
    Cipher cipher =
        how.getAlgorithm().equals(PKCSObjectIdentifiers.id_PBES2)
            ? pbes2(PBES2Parameters.getInstance(how.getParameters()), password)
            : older(how, password);
    return cipher.doFinal(info.getEncryptedData());
  }

  private static Cipher pbes2(PBES2Parameters how, char[] password)
      throws GeneralSecurityException {
    EncryptionScheme scheme = how.getEncryptionScheme();
    boolean isDes = scheme.getAlgorithm().equals(PKCSObjectIdentifiers.des_EDE3_CBC);
    Integer length = isDes ? Integer.valueOf(DES3_BYTES) : AES_BYTES.get(scheme.getAlgorithm());
    boolean isPbkdf2 =
        how.getKeyDerivationFunc().getAlgorithm().equals(PKCSObjectIdentifiers.id_PBKDF2);
    if (length == null || !isPbkdf2) {
      throw new NoSuchAlgorithmException("unsupported cipher or key derivation");
    }
    byte[] key =
        derive(
            PBKDF2Params.getInstance(how.getKeyDerivationFunc().getParameters()), password, length);
    try {
      String name = isDes ? "DESede" : "AES";
      Cipher cipher = Cipher.getInstance(name + "/CBC/PKCS5Padding", PROVIDER);
      byte[] iv = ASN1OctetString.getInstance(scheme.getParameters()).getOctets();
      cipher.init(Cipher.DECRYPT_MODE, new SecretKeySpec(key, name), new IvParameterSpec(iv));
      return cipher;
    } finally {
      Arrays.fill(key, (byte) 0);
    }
  }

  private static byte[] derive(PBKDF2Params how, char[] password, int length)
      throws GeneralSecurityException {
    String hash = HASHES.get(how.getPrf().getAlgorithm());
    if (hash == null) {
      throw new NoSuchAlgorithmException("another hash");
    }
    PBEKeySpec spec =
        new PBEKeySpec(
            password, how.getSalt(), how.getIterationCount().intValueExact(), length * Byte.SIZE);
    try {
      return SecretKeyFactory.getInstance("PBKDF2WithHmac" + hash, PROVIDER)
          .generateSecret(spec)
          .getEncoded();
    } finally {
      spec.clearPassword();
    }
  }

  private static Cipher older(AlgorithmIdentifier how, char[] password)
      throws GeneralSecurityException, IOException {
    String name = how.getAlgorithm().getId();
    AlgorithmParameters parameters = AlgorithmParameters.getInstance(name, PROVIDER);
    parameters.init(how.getParameters().toASN1Primitive().getEncoded());
    PBEKeySpec spec = new PBEKeySpec(password);
    try {
      Cipher cipher = Cipher.getInstance(name, PROVIDER);
      cipher.init(
          Cipher.DECRYPT_MODE,
          SecretKeyFactory.getInstance(name, PROVIDER).generateSecret(spec),
          parameters);
      return cipher;
    } finally {
      spec.clearPassword();
    }
  }
}

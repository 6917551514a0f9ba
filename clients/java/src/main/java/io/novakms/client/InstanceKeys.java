package io.novakms.client;

import java.net.URI;
import java.util.Optional;

/**
 * The two key pairs of an app's instance, whose public halves the registry has: that of its wallet
 * signs requests, its TEE's key seals them and opens answers. Safe for use by many threads.
 */
public interface InstanceKeys {
  /** Those of the enclave that this runs in. They stay with the Capsule runtime. */
  static InstanceKeys inEnclave() {
    return inEnclave(CapsuleApi.LOCAL);
  }

  /**
   * The same where the runtime listens elsewhere.
   *
   * @param capsuleApi such as {@code http://127.0.0.1:18000}
   */
  static InstanceKeys inEnclave(URI capsuleApi) {
    return new CapsuleKeys(new CapsuleApi(capsuleApi));
  }

  /**
   * Given ones, for instances that run in no TEE.
   *
   * @param walletPrivateKey 32 bytes in hex
   * @param teePrivateKeyPkcs8 the P-384 key: PKCS#8 in hex
   */
  static InstanceKeys of(String walletPrivateKey, String teePrivateKeyPkcs8) {
    return new GivenKeys(walletPrivateKey, teePrivateKeyPkcs8);
  }

  /** Returns new keys that exist only in this process, for the holder of a {@link Grant}. */
  static InstanceKeys generate() {
    return GivenKeys.generate();
  }

  /** The address of the wallet: {@code 0x} and 40 lower-case hex digits. */
  String wallet();

  /** The TEE's public key: SubjectPublicKeyInfo in hex. */
  String teePubkey();

  /** Signs {@code text} with the wallet's key (EIP-191): {@code 0x}, r, s, v. */
  String sign(String text);

  /**
   * Seals {@code text} for one receiver.
   *
   * @param receiver the receiver's P-384 key: SubjectPublicKeyInfo in hex
   */
  Envelope seal(String receiver, String text);

  /**
   * The text in an envelope.
   *
   * @param sender the P-384 key that it has to be from, whatever it says itself
   * @throws IllegalArgumentException where it is not from {@code sender} to this instance
   */
  String open(String sender, Envelope envelope);

  /**
   * Returns a Nitro attestation document with this instance's wallet and public key, for keys whose
   * policy has {@code callers.attested}. It is empty outside an enclave.
   */
  default Optional<byte[]> attestation() {
    return Optional.empty();
  }

  /**
   * Who signed {@code text} (EIP-191). It needs no key, but time: who has a faster secp256k1 than
   * that of this library can have it used here.
   *
   * @return the wallet, as {@link #wallet} writes it
   * @throws IllegalArgumentException where {@code signature} is none
   */
  default String signerOf(String text, String signature) {
    return Wallets.signer(text, signature);
  }
}

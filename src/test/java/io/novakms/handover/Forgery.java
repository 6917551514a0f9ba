package io.novakms.handover;

import io.novakms.attestation.EnclaveKey;
import io.novakms.crypto.CryptoProviders;
import io.novakms.crypto.Eip191;
import io.novakms.crypto.P384;
import io.novakms.crypto.WalletKey;
import io.novakms.dev.capsule.AttestationAuthority;
import io.novakms.dev.capsule.CapsuleAttestation;
import io.novakms.dev.capsule.EnclaveImage;
import io.novakms.handover.Handovers.Terms;
import io.novakms.model.TeePublicKey;
import io.novakms.model.Wallet;
import io.novakms.tee.TeeIdentity;
import io.novakms.tee.TeeKeys;
import io.novakms.testing.Members;
import io.novakms.testing.TestParts;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * What a registered wallet may offer in place of a proof that it runs an allowed image, each but
 * the first genuine in all but one respect.
 */
public enum Forgery {
  NOTHING("missing: it sent no attestation"),
  NO_BASE64("invalid: its attestation is not Base64"),
  OTHER_IMAGE("not allowed: its image is"),
  SIGNED_BY_ANOTHER("not allowed: its image is"),
  DEBUG_MODE("invalid: the enclave runs in debug mode"),
  OTHER_REQUEST("invalid: its attestation was made for another request"),
  OTHER_SIDE("invalid: its attestation was made for another request"),
  OTHER_WALLET("invalid: its attestation belongs to another wallet"),
  /** A genuine enclave's public route certifies an outsider's key, but its wallet signs nothing. */
  CHOSEN_KEY("missing: its wallet did not sign the key"),
  KEY_SIGNED_BY_ANOTHER("invalid: the signature of its key is not that of its wallet"),
  MALFORMED_KEY_SIGNATURE("invalid: the signature of its key is not that of its wallet"),
  /** The public route's document for a request in the form of an object. */
  AUXILIARY_API("invalid: its attestation does not have the key of this"),
  NO_KEY("invalid: its attestation does not have the key of this"),
  EXPIRED(
      "invalid: the certificates of the attestation document don't lead to its root, or were not valid when it was made"),
  OTHER_ROOT("invalid: the attestation document does not come from an AWS Nitro enclave");

  private static final TeePublicKey ENCLAVES_KEY = freshKey();
  private static final WalletKey OUTSIDER =
      TeeKeys.generate(CryptoProviders.available()).walletKey();
  private static final AttestationAuthority STRANGER = AttestationAuthority.create();
  private static final AttestationAuthority FORMER = former();

  /** How it is refused. */
  public final String why;

  Forgery(String why) {
    this.why = why;
  }

  /** A key that is no one's. */
  public static TeePublicKey freshKey() {
    return new P384(CryptoProviders.available()).generate().publicKey();
  }

  private static AttestationAuthority former() {
    Instant end = Instant.now().minus(Duration.ofHours(1));
    return AttestationAuthority.create(end.minus(Duration.ofHours(3)), end);
  }

  /** Whose documents are trusted where this is tried. */
  public AttestationAuthority trusted(AttestationAuthority usual) {
    return this == EXPIRED ? FORMER : usual;
  }

  /** What is offered where {@code terms} are asked for and {@code image} is allowed. */
  public Optional<HandoverProof> offer(
      Terms terms, AttestationAuthority authority, EnclaveImage image) {
    return document(terms, authority, image)
        .map(document -> new HandoverProof(document, keySignature(terms)));
  }

  private Optional<String> keySignature(Terms terms) {
    String statement =
        EnclaveKey.ofHandover(terms.side().nonce(terms.signature()), terms.key()).text();
    return switch (this) {
      case KEY_SIGNED_BY_ANOTHER ->
          Optional.of(new Eip191(CryptoProviders.available()).sign(OUTSIDER, statement));
      case MALFORMED_KEY_SIGNATURE -> Optional.of("0x12");
      default -> Optional.empty();
    };
  }

  private Optional<String> document(
      Terms terms, AttestationAuthority authority, EnclaveImage image) {
    HandoverRole other =
        terms.side() == HandoverRole.REQUEST ? HandoverRole.ANSWER : HandoverRole.REQUEST;
    byte[] nonce = terms.side().nonce(terms.signature());
    Wallet wallet = terms.wallet();
    TeePublicKey key = terms.key();
    EnclaveImage another = EnclaveImage.named("another");
    return switch (this) {
      case NOTHING -> Optional.empty();
      case NO_BASE64 -> Optional.of("no Base64");
      case OTHER_IMAGE -> document(authority, another, wallet, nonce, key);
      case SIGNED_BY_ANOTHER ->
          document(authority, another.signedBy("another"), wallet, nonce, key);
      case DEBUG_MODE -> document(authority, TestParts.debugImage(), wallet, nonce, key);
      case OTHER_REQUEST ->
          document(authority, image, wallet, terms.side().nonce("0x" + "00".repeat(65)), key);
      case OTHER_SIDE -> document(authority, image, wallet, other.nonce(terms.signature()), key);
      case OTHER_WALLET -> document(authority, image, Members.wallet(99), nonce, key);
      case CHOSEN_KEY, KEY_SIGNED_BY_ANOTHER, MALFORMED_KEY_SIGNATURE ->
          document(authority, image, wallet, nonce, key);
      case AUXILIARY_API -> document(authority, image, wallet, nonce, ENCLAVES_KEY);
      case NO_KEY -> Optional.of(withoutKey(authority, image, wallet, nonce));
      case EXPIRED -> document(FORMER, image, wallet, nonce, key);
      case OTHER_ROOT -> document(STRANGER, image, wallet, nonce, key);
    };
  }

  private static Optional<String> document(
      AttestationAuthority authority,
      EnclaveImage image,
      Wallet wallet,
      byte[] nonce,
      TeePublicKey key) {
    return Optional.of(
        Base64.getEncoder()
            .encodeToString(
                new CapsuleAttestation(
                        authority, image, new TeeIdentity(wallet, ENCLAVES_KEY), Clock.systemUTC())
                    .document(nonce, key.sec1())));
  }

  private static String withoutKey(
      AttestationAuthority authority, EnclaveImage image, Wallet wallet, byte[] nonce) {
    Map<String, Object> fields = new HashMap<>();
    fields.put("module_id", "i-0123-enc0123");
    fields.put("digest", "SHA384");
    fields.put("timestamp", System.currentTimeMillis());
    fields.put("pcrs", image.registers());
    fields.put("public_key", null);
    fields.put("user_data", ("{\"eth_addr\":\"" + wallet.address() + "\"}").getBytes());
    fields.put("nonce", nonce);
    return Base64.getEncoder().encodeToString(authority.document(fields));
  }
}

package io.novakms.custodian;

import io.novakms.crypto.Aes256Gcm;
import io.novakms.crypto.CryptoProviders;
import io.novakms.crypto.DecryptionException;
import io.novakms.crypto.EnvelopeCipher;
import io.novakms.crypto.HybridBox;
import io.novakms.crypto.HybridKeyPair;
import io.novakms.crypto.P384KeyPair;
import io.novakms.crypto.SealedSecret;
import io.novakms.crypto.SecretSealing;
import io.novakms.crypto.SecretShare;
import io.novakms.crypto.StrictJson;
import io.novakms.crypto.Wipe;
import io.novakms.model.Custodian;
import io.novakms.model.KmsException;
import io.novakms.model.KmsException.Kind;
import io.novakms.model.TeePublicKey;
import io.novakms.secret.custody.ClusterIdentity;
import io.novakms.secret.custody.CustodyEntry;
import io.novakms.secret.custody.CustodyFile;
import io.novakms.secret.custody.CustodyFileReader;
import io.novakms.secret.custody.ShareOffer;
import io.novakms.secret.custody.ShareReceiver;
import io.novakms.tee.EncryptedPayload;
import io.novakms.tee.Envelope;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** A custodian's side of a custody file. Safe for use by many threads. */
public final class CustodianKey {
  private final P384KeyPair keys;
  private final Optional<HybridKeyPair> hybrid;
  private final SecretSealing sealing;
  private final EnvelopeCipher envelopes;
  private final CryptoProviders providers;

  /** The custodian who holds {@code keys} and, unless it is a former key, {@code hybrid}. */
  public CustodianKey(P384KeyPair keys, Optional<HybridKeyPair> hybrid, CryptoProviders providers) {
    this.hybrid = hybrid;
    this.keys = keys;
    this.sealing = new SecretSealing(providers);
    this.envelopes = new EnvelopeCipher(providers, keys);
    this.providers = providers;
  }

  /** Returns the entry of {@code KMS_CUSTODIANS} for these keys. */
  public Custodian named(String name) {
    return new Custodian(name, publicKey(), hybrid.map(HybridKeyPair::publicKey));
  }

  /** Returns the public key of the custodian's envelopes. */
  public TeePublicKey publicKey() {
    return keys.publicKey();
  }

  /**
   * The custodian's entry in {@code file}.
   *
   * @throws KmsException FORBIDDEN where the file has no share for this key
   */
  public CustodyEntry entryIn(CustodyFile file) {
    return file.entryOf(publicKey())
        .orElseThrow(
            () ->
                KmsException.forbidden("the custody file has no share that is sealed to this key"));
  }

  /**
   * The own share in {@code file}, to be destroyed by the caller.
   *
   * @throws KmsException FORBIDDEN where the file has none for this key; BAD_REQUEST, with the code
   *     {@link CustodyFileReader#BAD_FILE}, where it does not open, or does not match the file's
   *     commitment
   */
  public SecretShare open(CustodyFile file) {
    CustodyEntry entry = entryIn(file);
    SecretShare share;
    try {
      share = open(file.cluster(), entry);
    } catch (DecryptionException e) {
      throw bad(entry, "does not open: it was sealed for another cluster, or altered");
    }
    if (!entry.isOf(share)) {
      share.destroy();
      throw bad(entry, "is not what the file commits to");
    }
    return share;
  }

  private SecretShare open(ClusterIdentity cluster, CustodyEntry entry) {
    String name = entry.custodian().name();
    int index = entry.index();
    if (entry.sealed() instanceof SealedSecret former) {
      return sealing.open(keys, CustodyFile.sealingContext(cluster, name, index), index, former);
    }
    HybridKeyPair own =
        hybrid.orElseThrow(
            () -> bad(entry, "is sealed to a hybrid key, which this key file lacks"));
    return sealing.open(
        own, CustodyFile.hybridInfo(cluster, name, index), index, (HybridBox) entry.sealed());
  }

  /**
   * Puts {@code body} into an envelope that only {@code node} opens, and that proves to it that the
   * holder of this key sealed it (protocol, section 4).
   */
  public ObjectNode seal(TeePublicKey node, JsonNode body) {
    byte[] nonce = providers.randomBytes(Aes256Gcm.NONCE_BYTES);
    byte[] text = body.toString().getBytes(StandardCharsets.UTF_8);
    byte[] sealed = Wipe.after(text, plain -> envelopes.encrypt(node, nonce, plain));
    return new Envelope(publicKey(), new EncryptedPayload(nonce, sealed), Envelope.FIELD).toJson();
  }

  /** Returns {@code offer} with its share sealed for {@code receiver}. */
  public ObjectNode hybridForm(ShareOffer offer, ShareReceiver receiver) {
    return offer.toJson(receiver, sealing);
  }

  /**
   * What {@code node} sealed for this key.
   *
   * @throws KmsException BAD_REQUEST where {@code envelope} is not from it, or holds no JSON
   */
  public JsonNode open(TeePublicKey node, JsonNode envelope) {
    EncryptedPayload sealed = Envelope.parse(envelope).sealed();
    try {
      byte[] text = envelopes.decrypt(node, sealed.nonce(), sealed.ciphertext());
      return StrictJson.value(new String(text, StandardCharsets.UTF_8));
    } catch (DecryptionException | IllegalArgumentException e) {
      throw new KmsException(Kind.BAD_REQUEST, "the envelope is not from that node", e);
    }
  }

  private static KmsException bad(CustodyEntry entry, String fault) {
    String share = "the share of " + entry.custodian().name() + " ";
    return new KmsException(Kind.BAD_REQUEST, CustodyFileReader.BAD_FILE, share + fault);
  }
}

package io.novakms.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.novakms.crypto.Aes256Gcm;
import io.novakms.crypto.CryptoProviders;
import io.novakms.crypto.DecryptionException;
import io.novakms.crypto.EnvelopeCipher;
import io.novakms.crypto.P384KeyPair;
import io.novakms.crypto.StrictJson;
import io.novakms.model.Hex;
import io.novakms.model.TeePublicKey;
import io.novakms.tee.Envelope;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import tools.jackson.databind.JsonNode;

/**
 * Records traffic and public files, and later opens every envelope in them. One end of each
 * envelope is a node, so the nodes' private keys stand in for a broken P-384.
 */
final class Eavesdropper {
  private static final CryptoProviders CRYPTO = CryptoProviders.available();

  private final Collection<String> recorded = new ConcurrentLinkedQueue<>();
  private final List<EnvelopeCipher> nodes = new ArrayList<>();
  private final Set<TeePublicKey> publicKeys = new HashSet<>();

  /** Records a URL, a header, a body or a file. */
  void record(String text) {
    recorded.add(text);
  }

  /** Learns the private key of a node. */
  void breakKey(P384KeyPair node) {
    nodes.add(new EnvelopeCipher(CRYPTO, node));
    publicKeys.add(node.publicKey());
  }

  /** Returns everything recorded, and the plaintext of every envelope and packed message in it. */
  List<String> readable() {
    List<String> texts = new ArrayList<>(recorded);
    List<JsonNode> envelopes =
        texts.stream()
            .filter(text -> text.startsWith("{\"") && text.contains("\"sender_tee_pubkey\""))
            .flatMap(text -> StrictJson.value(text).findParents("sender_tee_pubkey").stream())
            .toList();
    envelopes.forEach(envelope -> publicKeys.add(Envelope.parse(envelope).sender()));
    for (JsonNode envelope : envelopes) {
      String plaintext = open(Envelope.parse(envelope));
      texts.add(plaintext);
      if (envelope.has("packed")) {
        texts.add(unpack(envelope, StrictJson.value(plaintext)));
      }
    }
    return texts;
  }

  private String open(Envelope envelope) {
    for (EnvelopeCipher node : nodes) {
      for (TeePublicKey other : publicKeys) {
        try {
          byte[] nonce = envelope.sealed().nonce();
          return new String(node.decrypt(other, nonce, envelope.sealed().ciphertext()), UTF_8);
        } catch (DecryptionException anotherPair) {
          // The next pair of keys may be the right one.
        }
      }
    }
    throw new AssertionError("no pair of keys opens an envelope, so the search is incomplete");
  }

  private static String unpack(JsonNode envelope, JsonNode plaintext) {
    byte[] key = Hex.decode(plaintext.path("packed_key").asString());
    byte[] packed = Base64.getDecoder().decode(envelope.path("packed").asString());
    byte[] nonce = new byte[Aes256Gcm.NONCE_BYTES];
    return new String(new Aes256Gcm(CRYPTO).open(Aes256Gcm.key(key), nonce, packed), ISO_8859_1);
  }
}

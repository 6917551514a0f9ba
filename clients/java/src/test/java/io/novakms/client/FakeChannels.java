package io.novakms.client;

import java.util.Base64;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import org.bouncycastle.crypto.SecretWithEncapsulation;
import org.bouncycastle.crypto.kems.MLKEMGenerator;
import org.bouncycastle.crypto.params.MLKEMParameters;
import org.bouncycastle.crypto.params.MLKEMPublicKeyParameters;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** The channels of a {@link FakeNode}. */
final class FakeChannels {
  final AtomicInteger openings = new AtomicInteger();
  volatile boolean areOffered = true;
  volatile boolean expireAtOnce;
  volatile boolean bindsOpenings = true;
  volatile Runnable beforeOpening = () -> {};
  volatile UnaryOperator<ObjectNode> openedAs = UnaryOperator.identity();

  /** The status with which an opening fails, or 0. */
  volatile int openingStatus;

  volatile boolean sealsOpeningErrors;

  private final Map<String, ChannelCipher> ciphers = new ConcurrentHashMap<>();
  private final Set<String> expired = ConcurrentHashMap.newKeySet();
  private volatile String processId = UUID.randomUUID().toString();

  String processId() {
    return processId;
  }

  void restart() {
    processId = UUID.randomUUID().toString();
    ciphers.clear();
  }

  /** Forgets the channels but keeps the id, as if a front showed the id of an earlier process. */
  void forget() {
    ciphers.clear();
  }

  void expire() {
    expired.addAll(ciphers.keySet());
  }

  boolean hasExpired(String ticket) {
    return expireAtOnce || expired.contains(ticket);
  }

  Optional<ChannelCipher> cipher(String ticket) {
    return Optional.ofNullable(ciphers.get(ticket));
  }

  /** Returns the plaintext of the response to an opening. */
  ObjectNode open(JsonNode offer, byte[] parties, String digest) {
    byte[] publicKey = Base64.getDecoder().decode(offer.get("kem_public_key").asString());
    SecretWithEncapsulation shared =
        new MLKEMGenerator(new java.security.SecureRandom())
            .generateEncapsulated(
                new MLKEMPublicKeyParameters(MLKEMParameters.ml_kem_1024, publicKey));
    byte[] key =
        ChannelOffer.key(
            TeeKeys.concat(
                shared.getSecret(), Base64.getDecoder().decode(offer.get("secret").asString())),
            TeeKeys.concat(parties, Hex.decode(digest), publicKey, shared.getEncapsulation()));
    String ticket = UUID.randomUUID().toString();
    ciphers.put(ticket, new ChannelCipher(key));
    return openedAs.apply(
        Json.object()
            .put("kem_ciphertext", Base64.getEncoder().encodeToString(shared.getEncapsulation()))
            .put("ticket", ticket)
            .put("channels", processId)
            .put("expires_in_seconds", 3600));
  }
}

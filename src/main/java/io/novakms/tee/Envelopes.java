package io.novakms.tee;

import io.novakms.crypto.StrictJson;
import io.novakms.model.KmsException;
import io.novakms.model.TeePublicKey;
import java.util.Optional;
import java.util.function.Function;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Seals and opens JSON bodies (protocol, section 4). {@link #open} returns only a body that the
 * expected sender sealed for this node, and opens each envelope once.
 *
 * <p>Both directions between two parties have the same key, so an envelope does not prove which of
 * them sealed it. Envelopes that {@link #seal} made are therefore remembered like opened ones: they
 * do not open here under the receiver's name, so no answer can be sent back as a request.
 *
 * <p>Safe for use by many threads.
 */
public final class Envelopes {
  private final Tee tee;
  private final ReplayGuard guard;
  private final Optional<PackedBodies> packer;

  /**
   * Seals and opens with {@code tee}; {@code guard} remembers the envelopes that were opened or
   * sealed.
   */
  public Envelopes(Tee tee, ReplayGuard guard) {
    this(tee, guard, Optional.empty());
  }

  /** Creates envelopes that can also be packed, for messages between members. */
  public Envelopes(Tee tee, ReplayGuard guard, Optional<PackedBodies> packer) {
    this.tee = tee;
    this.guard = guard;
    this.packer = packer;
  }

  /**
   * The content of an envelope.
   *
   * @param body the plaintext, which may be JSON of any type
   * @param field the name that the sender uses for the ciphertext, for the answer
   */
  public record Opened(JsonNode body, String field) {
    @Override
    public String toString() {
      return "Opened[body hidden]";
    }
  }

  /**
   * Seals {@code body} for {@code receiver}.
   *
   * @param field the name of the ciphertext: {@link Envelope#FIELD}, or what a request used
   * @throws TeeException where the TEE can't be reached
   */
  public ObjectNode seal(TeePublicKey receiver, JsonNode body, String field) {
    EncryptedPayload sealed = tee.encrypt(receiver, body.toString());
    guard.remember(receiver, sealed.nonce());
    return new Envelope(tee.publicKey(), sealed, field).toJson();
  }

  /**
   * Opens {@code envelope}, which must come from {@code expectedSender}: the key that the registry
   * has for the authenticated caller.
   *
   * @throws KmsException of kind BAD_REQUEST where it is no envelope, is not authentic, or holds no
   *     JSON; FORBIDDEN where another key sent it; UNAUTHORIZED where it was opened or sealed here
   *     before, as a copy proves nothing about who sends it
   * @throws TeeException where the TEE can't be reached
   */
  public Opened open(TeePublicKey expectedSender, JsonNode envelope) {
    Envelope parsed = Envelope.parse(envelope, expectedSender);
    if (guard.hasSeen(expectedSender, parsed.sealed().nonce())) {
      throw replayed();
    }
    String plaintext = tee.decrypt(expectedSender, parsed.sealed());
    // Only authentic nonces are remembered; of two copies at the same time, one is accepted.
    if (!guard.remember(expectedSender, parsed.sealed().nonce())) {
      throw replayed();
    }
    return new Opened(StrictJson.value(plaintext), parsed.field());
  }

  /** Returns whether these envelopes can be packed. */
  public boolean canPack() {
    return packer.isPresent();
  }

  /** As {@link #seal}, for a member that accepts {@linkplain PackedBodies packed} messages. */
  public ObjectNode sealPacked(TeePublicKey receiver, JsonNode body, String field) {
    Function<JsonNode, ObjectNode> seal = plain -> seal(receiver, plain, field);
    return packer.isPresent() ? packer.get().pack(body, seal) : seal.apply(body);
  }

  /** As {@link #open}, for a member's message, which may be packed. */
  public Opened openPacked(TeePublicKey expectedSender, JsonNode envelope) {
    Opened opened = open(expectedSender, envelope);
    return packer.isPresent()
        ? new Opened(packer.get().unpack(envelope, opened.body()), opened.field())
        : opened;
  }

  private static KmsException replayed() {
    return KmsException.unauthorized("this envelope was used before: each needs a fresh nonce");
  }
}

package io.novakms.auth;

import io.novakms.crypto.ChannelCipher;
import io.novakms.crypto.ChannelExchange;
import io.novakms.crypto.ChannelKey;
import io.novakms.crypto.CryptoProviders;
import io.novakms.crypto.DecryptionException;
import io.novakms.model.Base64Url;
import io.novakms.model.Hex;
import io.novakms.model.TeePublicKey;
import io.novakms.model.Ticker;
import io.novakms.tee.Tee;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Optional;

/**
 * Opens channels for callers, and finds them again from their tickets (protocol, section 22).
 *
 * <p>A channel's whole state is in its ticket, which is sealed under a random key of this process.
 * Callers can therefore use up neither memory nor each other's channels, and a restart ends all
 * channels. Safe for use by many threads.
 */
public final class Channels {
  /** How long a channel lasts. */
  public static final Duration LIFETIME = Duration.ofHours(1);

  private static final int ID_BYTES = 8;

  private final Tee tee;
  private final Ticker ticker;
  private final ChannelCipher cipher;
  private final ChannelKey ticketKey;
  private final String id;

  /** What a caller needs to use its new channel. */
  @SuppressWarnings("ArrayRecordComponent")
  public record Opened(byte[] kemCiphertext, String ticket) {}

  /**
   * A channel that this process has opened.
   *
   * @param callerKey the key that sealed the opening envelope
   */
  public record Channel(ChannelKey key, TeePublicKey callerKey, boolean isExpired) {}

  /** Creates the channels of the node whose keys {@code tee} holds. */
  public Channels(Tee tee, CryptoProviders crypto, Ticker ticker) {
    this.tee = tee;
    this.ticker = ticker;
    this.cipher = new ChannelCipher(crypto);
    this.ticketKey = cipher.randomKey();
    byte[] random = new byte[ID_BYTES];
    crypto.random().nextBytes(random);
    this.id = Hex.encode(random);
  }

  /** Returns the public id by which a caller notices that its channel is of a former process. */
  public String id() {
    return id;
  }

  /** Returns the cipher for the messages in channels. */
  public ChannelCipher cipher() {
    return cipher;
  }

  /**
   * Opens a channel for the caller of {@code proof}.
   *
   * @param callerKey the key that sealed the request; for an app, its registered key
   * @throws IllegalArgumentException if the public key or the secret is not valid
   */
  public Opened open(
      Proof proof, ChannelRoute route, TeePublicKey callerKey, byte[] kemPublicKey, byte[] secret) {
    ChannelExchange exchange =
        new ChannelExchange(
            proof.wallet(), callerKey, tee.wallet(), tee.publicKey(), route.digest());
    ChannelCipher.Accepted accepted = cipher.accept(exchange, kemPublicKey, secret);
    // The registry supplies an app's key with each request. A person's must travel in the ticket.
    boolean isPerson = proof.kind() == CallerKind.PERSON;
    byte[] carried = isPerson ? callerKey.sec1() : new byte[0];
    byte[] details =
        ByteBuffer.allocate(Long.BYTES + carried.length)
            .putLong(ticker.nanos() + LIFETIME.toNanos())
            .put(carried)
            .array();
    String context = context(proof, isPerson ? Optional.empty() : Optional.of(callerKey));
    byte[] ticket = cipher.wrap(ticketKey, context, accepted.key(), details);
    return new Opened(accepted.kemCiphertext(), Base64Url.encode(ticket));
  }

  /**
   * Returns the channel of {@code ticket}, even if it has expired, so that the refusal can be
   * sealed.
   *
   * @param registered the registered key of an app; empty for a person
   * @throws UnprovenException unless this process gave the ticket to this caller
   */
  public Channel resume(Proof proof, String ticket, Optional<TeePublicKey> registered) {
    ChannelCipher.Unwrapped content;
    try {
      content = cipher.unwrap(ticketKey, context(proof, registered), Base64Url.decode(ticket));
    } catch (DecryptionException | IllegalArgumentException e) {
      throw new UnprovenException(
          Refusal.PROOF_INVALID,
          "this node did not open the channel for this caller, or has restarted: open a new one",
          e);
    }
    boolean isExpired = ticker.nanos() - content.details().getLong() >= 0;
    TeePublicKey callerKey = registered.orElseGet(() -> carriedKey(content.details()));
    return new Channel(content.key(), callerKey, isExpired);
  }

  private static TeePublicKey carriedKey(ByteBuffer details) {
    byte[] point = new byte[details.remaining()];
    details.get(point);
    return TeePublicKey.of(point);
  }

  private static String context(Proof proof, Optional<TeePublicKey> registered) {
    return String.join(
        ":",
        "ticket",
        proof.kind().name(),
        proof.wallet().address(),
        registered.map(TeePublicKey::hex).orElse(""));
  }
}

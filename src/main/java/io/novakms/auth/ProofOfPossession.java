package io.novakms.auth;

import io.novakms.crypto.Eip191;
import io.novakms.crypto.Sha256;
import io.novakms.crypto.WalletSignature;
import io.novakms.model.KmsException;
import io.novakms.model.Parsing;
import io.novakms.model.TeePublicKey;
import io.novakms.model.Wallet;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/**
 * Proof that a caller holds the key of its wallet (protocol, section 5): a signature over a nonce
 * of this node, this node's wallet and the time. A proof counts once, here, and now.
 *
 * <p>The checks come in this order, and for these reasons:
 *
 * <ol>
 *   <li>The form of nonce, time and signature, and whether the time is near this node's: nearly
 *       free, and nothing is learnt that the caller does not know.
 *   <li>Whether the nonce is unused: a look-up, so that this node recovers no signature for a
 *       caller that has not fetched a nonce, which is limited per client.
 *   <li>Who signed: the only costly step. Any well-formed signature has <em>some</em> signer.
 *   <li>Whether that is who the caller says it is, where it says so.
 *   <li>Using up the nonce, one atomic step that also checks whose nonce it is. Of several requests
 *       with one nonce, however they race, one passes.
 * </ol>
 *
 * <p>No failure before the last step uses a nonce up. So a caller without a good signature can use
 * up another caller's nonce only if it has overheard it, the nonce came from {@code GET /nonce},
 * and it leaves the wallet out; it can't use up a next nonce at all. The last step is not put off
 * until the registry has been asked, because then one nonce would be enough to have it asked any
 * number of times.
 *
 * <p>Every failure is a {@link KmsException} of kind UNAUTHORIZED, and all from the second step on
 * are alike: an answer does not tell whether a nonce exists. Safe for use by many threads.
 *
 * @param self the wallet that callers have to name; asked for at each use, since a TEE may not
 *     answer yet when the node is built
 * @param timeout how far a caller's time may lie before or after {@code clock}
 */
public record ProofOfPossession(
    Supplier<Wallet> self, Eip191 signatures, NonceStore nonces, Clock clock, Duration timeout) {
  // Without sign, exponent or leading zero, and up to the year 33658.
  private static final Pattern UNIX_SECONDS = Pattern.compile("[1-9][0-9]{0,11}");

  /**
   * Verifies {@code credentials} and uses their nonce up.
   *
   * @param route the route that the signature must cover, if the request opens or uses a channel
   * @param suffix the end of the signed message of any other request
   * @throws KmsException of kind UNAUTHORIZED where they prove nothing
   */
  Proof verify(
      CallerKind kind, Credentials credentials, Optional<ChannelRoute> route, String suffix) {
    Nonce nonce = nonce(kind, credentials);
    Wallet signer = signer(kind, credentials, nonce, route, suffix);
    if (!nonces.use(nonce, kind, signer)) {
      throw notProven(null);
    }
    return new Proof(kind, signer, credentials, route);
  }

  /**
   * Whose wallet {@link #verify} would find proven. Uses nothing up, so it is no proof: the same
   * credentials may come with any number of requests.
   *
   * @throws KmsException as above
   */
  Wallet signer(CallerKind kind, Credentials credentials, Optional<ChannelRoute> route) {
    return signer(kind, credentials, nonce(kind, credentials), route, "");
  }

  private Wallet signer(
      CallerKind kind,
      Credentials credentials,
      Nonce nonce,
      Optional<ChannelRoute> route,
      String suffix) {
    checkTimestamp(kind, credentials);
    WalletSignature signature = signature(kind, credentials);
    if (!nonces.isUsable(nonce, kind)) {
      throw notProven(null);
    }
    String usual =
        route.isPresent()
            ? route.get().proofText(credentials.nonce(), self.get(), credentials.timestamp())
            : message(kind, credentials.nonce(), self.get(), credentials.timestamp()) + suffix;
    String text = credentials.grant().map(grant -> grant.proofText(usual)).orElse(usual);
    Wallet signer = recovered(text, signature);
    if (credentials.wallet().isPresent() && !claims(credentials.wallet().get(), signer)) {
      throw notProven(null);
    }
    return signer;
  }

  /**
   * What a caller signs with EIP-191.
   *
   * @param nonce as the recipient handed it out
   * @param recipient the wallet of the node that is called
   * @param timestamp the time of signing in Unix seconds, as it is sent
   */
  public static String message(CallerKind kind, String nonce, Wallet recipient, String timestamp) {
    return kind.messagePrefix() + nonce + ":" + recipient + ":" + timestamp;
  }

  /**
   * Returns the text that a person appends to {@link #message}. A person has no registered key that
   * would tie the envelope to the wallet, so the signature covers the request itself.
   */
  public static String coveredRequest(String path, byte[] body) {
    return ":" + path + ":" + Sha256.hexOf(body);
  }

  /**
   * What a node signs with EIP-191 to prove that the answer is its own.
   *
   * @param signature the caller's, exactly as sent
   * @param responder the wallet of the node that answers
   */
  public static String responseMessage(String signature, Wallet responder) {
    return "NovaKMS:Response:" + signature + ":" + responder;
  }

  /**
   * Returns the text that a node signs if {@code signer} is not an admin of the requested app. It
   * names the signer, because the same signature yields another wallet if a front alters the
   * request.
   */
  public static String notAdminMessage(String signature, Wallet signer, Wallet responder) {
    return "NovaKMS:NotAdmin:" + signature + ":" + signer + ":" + responder;
  }

  /** Returns the text that a node signs at {@code GET /identity}, only while it is unregistered. */
  public static String identityMessage(String nonce, TeePublicKey key) {
    return "NovaKMS:Identity:" + nonce + ":" + key.hex();
  }

  /**
   * Returns the text by which a node says that the registry does not list it after {@code block}.
   */
  public static String removalMessage(String nonce, long block) {
    return "NovaKMS:Removed:" + nonce + ":" + block;
  }

  private static Nonce nonce(CallerKind kind, Credentials credentials) {
    return Nonce.parse(credentials.nonce())
        .orElseThrow(
            () -> malformed(kind.nonceHeader(), "a nonce from GET /nonce, unchanged", null));
  }

  private void checkTimestamp(CallerKind kind, Credentials credentials) {
    if (!UNIX_SECONDS.matcher(credentials.timestamp()).matches()) {
      throw malformed(kind.timestampHeader(), "Unix seconds, a decimal number", null);
    }
    Instant signed = Instant.ofEpochSecond(Long.parseLong(credentials.timestamp()));
    Instant now = clock.instant();
    Duration behind = Duration.between(signed, now);
    if (behind.abs().compareTo(timeout) > 0) {
      throw new UnprovenException(
          Refusal.PROOF_WRONG_TIME,
          kind.timestampHeader()
              + (" is " + behind.abs().toSeconds() + " seconds ")
              + (behind.isNegative() ? "ahead of" : "behind")
              + (" this node's clock, which says " + now.getEpochSecond())
              + ("; at most "
                  + timeout.toSeconds()
                  + " are allowed: one of the two clocks is wrong"),
          null);
    }
  }

  private static WalletSignature signature(CallerKind kind, Credentials credentials) {
    try {
      return WalletSignature.parse(credentials.signature());
    } catch (IllegalArgumentException e) {
      throw malformed(
          kind.signatureHeader(), "65 bytes r, s and v in hex, with v 0, 1, 27 or 28", e);
    }
  }

  private Wallet recovered(String message, WalletSignature signature) {
    try {
      return signatures.recover(Eip191.hash(message.getBytes(StandardCharsets.UTF_8)), signature);
    } catch (IllegalArgumentException e) {
      throw notProven(e);
    }
  }

  private static boolean claims(String wallet, Wallet signer) {
    return Parsing.attempt(() -> Wallet.parse(wallet)).equals(Optional.of(signer));
  }

  private static KmsException malformed(String header, String form, Throwable cause) {
    return new UnprovenException(Refusal.PROOF_MALFORMED, header + " must be " + form, cause);
  }

  private KmsException notProven(Throwable cause) {
    return new UnprovenException(
        Refusal.PROOF_INVALID,
        "the signature or its nonce is not valid: sign a fresh nonce with your wallet's"
            + " key, for the recipient "
            + self.get(),
        cause);
  }
}

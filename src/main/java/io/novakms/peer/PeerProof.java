package io.novakms.peer;

import io.novakms.auth.Binding;
import io.novakms.auth.CallerKind;
import io.novakms.auth.ProofOfPossession;
import io.novakms.crypto.CryptoProviders;
import io.novakms.crypto.Eip191;
import io.novakms.model.KmsException;
import io.novakms.model.Wallet;
import io.novakms.tee.ReplayGuard;
import io.novakms.tee.Tee;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Instant;
import java.util.Map;

/** The caller's side of proof of possession between peers (protocol, section 5). */
public final class PeerProof {
  /** At least this many of the latest proofs are remembered, in at most 2 MiB. */
  private static final int REMEMBERED = 1 << 16;

  private final Tee tee;
  private final Eip191 signatures;
  private final Clock clock;
  private final SecureRandom random;
  private final ReplayGuard signed;

  /** Proofs that {@code tee} signs, stamped by {@code clock}; {@code crypto} verifies. */
  public PeerProof(Tee tee, CryptoProviders crypto, Clock clock) {
    this.tee = tee;
    this.signatures = new Eip191(crypto);
    this.clock = clock;
    this.random = crypto.random();
    this.signed = new ReplayGuard(crypto, REMEMBERED);
  }

  /**
   * Headers that prove to {@code recipient}, once, that this node calls.
   *
   * @param nonce of that peer
   * @throws PeerException UNTRUSTED if an earlier request had the same signature
   * @throws io.novakms.tee.TeeException where the TEE does not sign
   */
  Signed sign(Wallet recipient, String nonce) {
    Instant now = clock.instant();
    String timestamp = Long.toString(now.getEpochSecond());
    String message = ProofOfPossession.message(CallerKind.PEER, nonce, recipient, timestamp);
    // Nobody signs a nonce, and the same message gives the same signature.
    if (!signed.remember(tee.publicKey(), message.getBytes(StandardCharsets.UTF_8))) {
      throw new PeerException(PeerException.Fault.UNTRUSTED, "it gave the same nonce twice");
    }
    // The route tells requests apart even if a restart has made this node forget its signatures.
    String route = "/sync?r=" + unique();
    return new Signed(recipient, tee.wallet(), nonce, tee.signProof(message), now, route);
  }

  /** Returns fresh random bytes in hex. */
  String unique() {
    return ProcessProbe.newToken(random);
  }

  /**
   * Whether the recipient itself gave this very request the answer that begins so: its signature
   * covers the caller's, which covers a nonce.
   */
  boolean isAnswered(Signed request, PeerHttp.Head answer) {
    String message = ProofOfPossession.responseMessage(request.signature(), request.recipient());
    return answer
        .header(CallerKind.PEER.responseHeader())
        .filter(signature -> isBy(request.recipient(), message, signature))
        .isPresent();
  }

  /** Returns whether {@code wallet} signed {@code message}. */
  boolean isBy(Wallet wallet, String message, String signature) {
    try {
      return signatures.recover(message, signature).equals(wallet);
    } catch (KmsException e) {
      return false;
    }
  }

  /** The headers and the route of one request. */
  record Signed(
      Wallet recipient, Wallet caller, String nonce, String signature, Instant at, String route) {
    /** What belongs to the request that is proven with them. */
    Binding binding() {
      return Binding.of("POST", route, signature);
    }

    Map<String, String> headers() {
      return Map.of(
          CallerKind.PEER.signatureHeader(),
          signature,
          CallerKind.PEER.nonceHeader(),
          nonce,
          CallerKind.PEER.timestampHeader(),
          Long.toString(at.getEpochSecond()),
          CallerKind.PEER.walletHeader(),
          caller.address());
    }
  }
}

package io.novakms.auth;

import io.novakms.grant.GrantToken;
import io.novakms.model.KmsException;
import io.novakms.model.Wallet;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Says who sent a request, from its headers. Safe for use by many threads.
 *
 * @param devIdentity whether {@value #DEV_HEADER} alone makes an app: never in an enclave
 */
public record CallerAuthentication(ProofOfPossession proofs, boolean devIdentity) {
  /** The header that stands in for the app headers during development. */
  public static final String DEV_HEADER = "x-tee-wallet";

  /**
   * Returns the caller of {@code kind} that sent a request, and uses up its nonce.
   *
   * @param header yields the value of a header, or null where it is missing
   * @param route the route that the signature must cover, if the request opens or uses a channel
   * @param suffix the end of the signed text of any other request
   * @return who it is; with a development identity its signature is empty
   * @throws KmsException of kind UNAUTHORIZED if the signature is missing, malformed, late or used
   */
  public Proof authenticate(
      CallerKind kind, UnaryOperator<String> header, Optional<ChannelRoute> route, String suffix) {
    boolean mayAssume = devIdentity && kind == CallerKind.APP && route.isEmpty();
    if (mayAssume && header.apply(kind.signatureHeader()) == null) {
      String wallet = header.apply(DEV_HEADER);
      if (wallet != null && header.apply(GrantToken.HEADER) == null) {
        return assumed(wallet);
      }
    }
    return proofs.verify(kind, Credentials.read(kind, header), route, suffix);
  }

  /**
   * Who seems to send a request, app or peer, before it is let in. Nothing is used up, so it proves
   * nothing yet; but no one else can have made these headers.
   *
   * @param header as above
   * @param route the route, if it has the form of a channel's
   * @return empty where the headers would prove nothing
   */
  public Optional<Wallet> recognize(UnaryOperator<String> header, Optional<ChannelRoute> route) {
    Optional<CallerKind> claimed =
        Stream.of(CallerKind.APP, CallerKind.PEER)
            .filter(kind -> header.apply(kind.signatureHeader()) != null)
            .findFirst();
    try {
      return claimed.map(kind -> proofs.signer(kind, Credentials.read(kind, header), route));
    } catch (KmsException e) {
      return Optional.empty();
    }
  }

  private static Proof assumed(String wallet) {
    try {
      return new Proof(CallerKind.APP, Wallet.parse(wallet), "");
    } catch (IllegalArgumentException e) {
      throw new KmsException(
          KmsException.Kind.UNAUTHORIZED, DEV_HEADER + " must be an address in hex", e);
    }
  }
}

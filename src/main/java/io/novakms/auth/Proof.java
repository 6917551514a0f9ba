package io.novakms.auth;

import io.novakms.grant.GrantToken;
import io.novakms.model.Wallet;
import java.util.Optional;

/**
 * A caller that has proven that it holds the key of a wallet, just now and for this one request.
 * That it may do anything is not said. Only this room makes one, so having one is having checked.
 */
public final class Proof {
  private final CallerKind kind;
  private final Wallet wallet;
  private final Credentials credentials;
  private final Optional<ChannelRoute> channelRoute;

  Proof(CallerKind kind, Wallet wallet, String signature) {
    this(kind, wallet, new Credentials(signature, "", "", Optional.empty()), Optional.empty());
  }

  Proof(
      CallerKind kind,
      Wallet wallet,
      Credentials credentials,
      Optional<ChannelRoute> channelRoute) {
    this.kind = kind;
    this.wallet = wallet;
    this.credentials = credentials;
    this.channelRoute = channelRoute;
  }

  /** What the caller said it is. Whether it is one, the registry knows. */
  public CallerKind kind() {
    return kind;
  }

  /** The caller's wallet. */
  public Wallet wallet() {
    return wallet;
  }

  /** The caller's signature exactly as sent, which the answer's signature covers. */
  public String signature() {
    return credentials.signature();
  }

  /** Returns the context under which the body is sealed, if the request uses a channel. */
  public String requestContext() {
    ChannelRoute route = channelRoute.orElseThrow();
    return ChannelRoute.requestContext(
        route.method(), route.path(), credentials.nonce(), credentials.timestamp());
  }

  /** Returns the grant that the signature covers, with nothing else verified. */
  public Optional<GrantToken> grant() {
    return credentials.grant();
  }

  /** Returns the route that the signature covers, if the request opens or uses a channel. */
  public Optional<ChannelRoute> channelRoute() {
    return channelRoute;
  }

  @Override
  public String toString() {
    return "Proof[" + kind + ", " + wallet + "]";
  }
}

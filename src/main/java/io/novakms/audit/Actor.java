package io.novakms.audit;

import io.novakms.grant.Grant;
import io.novakms.model.AppId;
import io.novakms.model.Wallet;
import java.util.Locale;
import java.util.Optional;
import tools.jackson.databind.node.ObjectNode;

/**
 * Who did something, as far as it is proven.
 *
 * @param kind what it came as
 * @param wallet the wallet that an app or a node has proven to hold
 * @param app the app that the registry has for that wallet
 * @param user the operator's name, where the server tells it; a custodian's, where its key is one
 *     of those
 * @param address where it came from, where that is known
 * @param isKnown whether the registry or the server knows it; else it is an unregistered caller
 * @param grant the grant that it holds, or has just issued
 */
public record Actor(
    Kind kind,
    Optional<Wallet> wallet,
    Optional<AppId> app,
    Optional<String> user,
    Optional<String> address,
    boolean isKnown,
    Optional<Grant> grant) {
  /** The kinds of callers. */
  public enum Kind {
    /** An instance of an app. */
    APP,
    /** Another node. */
    PEER,
    /** The keeper of a share of the master secret. */
    CUSTODIAN,
    /** A person who may set an app's secrets. */
    APP_ADMIN,
    /** An operator, authenticated by the server's management or by a wallet. */
    OPERATOR,
    /** The node itself. */
    NODE
  }

  /** The node that writes the log. */
  public static Actor self() {
    return of(Kind.NODE, Optional.empty(), Optional.empty(), true);
  }

  /** An operator. */
  public static Actor operator(Optional<String> user, Optional<String> address) {
    return of(Kind.OPERATOR, user, address, true);
  }

  /** The member with {@code wallet}, which it has proven to hold. */
  public static Actor peer(Wallet wallet) {
    return of(Kind.PEER, Optional.empty(), Optional.empty(), true).proven(wallet);
  }

  /** The same caller, found to hold the key of the custodian called {@code name}. */
  public Actor named(String name) {
    return new Actor(kind, wallet, app, Optional.of(name), address, true, grant);
  }

  /** A caller of {@code kind} at {@code address}, without a proof yet. */
  public static Actor unproven(Kind kind, String address) {
    return of(kind, Optional.empty(), Optional.of(address), false);
  }

  private static Actor of(
      Kind kind, Optional<String> user, Optional<String> address, boolean isKnown) {
    return new Actor(
        kind, Optional.empty(), Optional.empty(), user, address, isKnown, Optional.empty());
  }

  /** The same caller, with its wallet proven; the wallet may be unregistered. */
  public Actor proven(Wallet proven) {
    return new Actor(kind, Optional.of(proven), app, user, address, isKnown, grant);
  }

  /** The same caller, found in the registry; an app's instance belongs to {@code of}. */
  public Actor known(Optional<AppId> of) {
    return new Actor(kind, wallet, of, user, address, true, grant);
  }

  /** Returns the same caller as the holder or the issuer of {@code own}. */
  public Actor with(Grant own) {
    return new Actor(
        kind, wallet, Optional.of(own.app()), user, address, isKnown, Optional.of(own));
  }

  void writeTo(ObjectNode line) {
    line.put("by", kind.name().toLowerCase(Locale.ROOT));
    wallet.ifPresent(known -> line.put("wallet", known.address()));
    app.ifPresent(known -> line.put("app_id", known.value()));
    grant.ifPresent(
        own ->
            line.put("grant", own.name())
                .put("issuer", own.issuer().address())
                .put("holder", own.holder().wallet().address()));
    user.ifPresent(known -> line.put("user", known));
    address.ifPresent(known -> line.put("address", known));
  }
}

package io.novakms.keys;

import io.novakms.crypto.CryptoProviders;
import io.novakms.grant.Grant;
import io.novakms.grant.GrantToken;
import io.novakms.grant.Rights;
import io.novakms.model.KmsException;
import io.novakms.model.KmsException.Kind;
import io.novakms.model.Wallet;
import io.novakms.registry.AppCaller;
import io.novakms.registry.ChainFacts;
import io.novakms.secret.VerifiedSecret;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.List;
import java.util.function.Function;

/**
 * Issues grants and admits their holders (protocol, section 23). Neither needs a majority, and
 * nothing is stored for a grant. Thread-safe.
 */
public final class Grants {
  private final KeyLocks locks;
  private final KeyMembers members;
  private final GrantTokens tokens;
  private final ChainFacts chain;
  private final Clock clock;
  private final Notes notes;

  /** Keeps the names of grants for the app's list of keys. It must not throw. */
  @FunctionalInterface
  public interface Notes {
    /** Notes that {@code grant} was used now, or only issued. */
    void note(Grant grant, boolean isUsed);
  }

  /** A new grant, and its token without the issuer's signature. */
  public record Issued(Grant grant, String unsignedToken) {}

  /** Creates the grants of a node, whose revocations are in {@code locks}. */
  public Grants(
      KeyLocks locks,
      KeyMembers members,
      CryptoProviders crypto,
      ChainFacts chain,
      Clock clock,
      Notes notes) {
    this.locks = locks;
    this.members = members;
    this.tokens = new GrantTokens(crypto);
    this.chain = chain;
    this.clock = clock;
    this.notes = notes;
  }

  /**
   * Issues a grant of the instance {@code issuer}.
   *
   * @throws KmsException CONFLICT if a member could not follow its revocation
   */
  public Issued issue(
      VerifiedSecret secret,
      AppCaller issuer,
      String name,
      Grant.Holder holder,
      Rights rights,
      Duration valid) {
    members.requireGrants();
    Instant now = now().truncatedTo(ChronoUnit.SECONDS);
    long after = locks.local(secret, issuer.appId()).revocations().latestMark();
    Grant grant =
        new Grant(
            name, issuer.appId(), issuer.wallet(), holder, rights, now, now.plus(valid), after);
    String token = tokens.seal(secret, grant);
    notes.note(grant, false);
    return new Issued(grant, token);
  }

  /**
   * Returns the terms of a token that {@code holder} has presented, whether or not they have ended.
   *
   * @throws KmsException FORBIDDEN unless it is authentic, and was issued to that wallet
   */
  public Grant open(VerifiedSecret secret, GrantToken token, Wallet holder) {
    Grant grant = tokens.open(secret, token);
    if (!grant.holder().wallet().equals(holder)) {
      throw invalid("was issued to other keys than those of " + holder, null);
    }
    return grant;
  }

  /**
   * Returns the holder of {@code grant} as a caller of its app.
   *
   * @param registry looks up an instance, and throws unless it is accepted
   * @throws KmsException FORBIDDEN if the grant has ended; UNAVAILABLE if that is unknown
   */
  public AppCaller admit(VerifiedSecret secret, Grant grant, Function<Wallet, AppCaller> registry) {
    if (!now().isBefore(grant.expiresAt())) {
      throw ended("it expired at " + grant.expiresAt(), null);
    }
    if (locks.local(secret, grant.app()).revocations().mark(grant.name()) > grant.after()) {
      throw ended("it was revoked", null);
    }
    AppCaller issuer = accepted(registry, grant.issuer(), "issuer");
    if (!issuer.appId().equals(grant.app())) {
      throw ended("its issuer " + grant.issuer() + " now belongs to another app", null);
    }
    Grant.Holder holder = grant.holder();
    if (holder.app().isPresent()) {
      AppCaller own = accepted(registry, holder.wallet(), "holder");
      if (!own.appId().equals(holder.app().get()) || !own.key().equals(holder.key())) {
        throw ended("its holder is registered with another app or key than it names", null);
      }
    }
    notes.note(grant, true);
    return issuer.holding(grant);
  }

  /** The host of an enclave can set its clock back, but not the chain's. */
  private Instant now() {
    return Collections.max(List.of(clock.instant(), chain.newestBlockTime()));
  }

  private static AppCaller accepted(
      Function<Wallet, AppCaller> registry, Wallet wallet, String role) {
    try {
      return registry.apply(wallet);
    } catch (KmsException e) {
      boolean isRefusal = e.kind() == Kind.UNAUTHORIZED || e.kind() == Kind.FORBIDDEN;
      throw isRefusal
          ? ended("its " + role + " " + wallet + " is not accepted (" + e.getMessage() + ")", e)
          : e;
    }
  }

  private static KmsException ended(String why, Throwable cause) {
    return new KmsException(
        Kind.FORBIDDEN,
        "grant_ended",
        "the grant has ended, because " + why + ": have the app issue a new one",
        cause);
  }

  static KmsException invalid(String flaw, Throwable cause) {
    return new KmsException(
        Kind.FORBIDDEN,
        "grant_invalid",
        "the grant " + flaw + ": have the app issue one for this holder",
        cause);
  }
}

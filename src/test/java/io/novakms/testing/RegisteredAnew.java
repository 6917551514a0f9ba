package io.novakms.testing;

import io.novakms.peer.Peer;
import io.novakms.registry.Instance;
import io.novakms.registry.Member;
import java.math.BigInteger;

/** Members whose operator has registered them once more, with the keys that they have. */
public final class RegisteredAnew {
  private RegisteredAnew() {}

  /** That member, as another instance on the same version. */
  public static Peer peer(Peer before) {
    Instance was = before.member().instance();
    return registered(before, was.id().add(BigInteger.ONE), was.versionId());
  }

  /** That member as the same instance, on {@code version}. */
  public static Peer onVersion(Peer before, BigInteger version) {
    return registered(before, before.member().instance().id(), version);
  }

  private static Peer registered(Peer before, BigInteger id, BigInteger version) {
    Instance was = before.member().instance();
    Instance instance =
        new Instance(
            id,
            was.appId(),
            version,
            was.operator(),
            was.url(),
            was.teePublicKey(),
            was.wallet(),
            was.zkVerified(),
            was.status(),
            was.registeredAt());
    Member member = new Member(instance, before.member().versionStatus());
    return new Peer(before.wallet(), before.key(), before.address(), member, before.fault());
  }
}

package io.novakms.registry;

import io.novakms.model.AppId;
import io.novakms.model.Wallet;
import io.novakms.registry.rpc.ChainBlock;
import java.math.BigInteger;

/**
 * A block at which the registry showed a stopped instance, a revoked version or an app that is not
 * active.
 *
 * @param subject the instance's wallet, {@code version-ID} or {@value #APP}
 * @param since when the subject was registered, in seconds since the epoch
 * @param wallet the instance whose look-up showed it
 */
public record Removal(
    AppId app, String subject, BigInteger since, Wallet wallet, ChainBlock block) {
  static final String APP = "app";

  static String ofVersion(BigInteger id) {
    return "version-" + id;
  }

  /** Returns whether the subject is a single instance. */
  public boolean isOfInstance() {
    return subject.equals(wallet.address());
  }

  /** Returns whether {@code caller}, which is of the same app, has this subject. */
  boolean concerns(AppCaller caller) {
    return subject.equals(APP)
        || subject.equals(caller.wallet().address())
        || caller.version().filter(version -> subject.equals(ofVersion(version.id()))).isPresent();
  }

  /** Returns the subject in words. */
  public String describe() {
    return (subject.equals(APP) ? "" : subject + " of ") + "app " + app;
  }

  /** Returns the command by which an operator lets the subject call again. */
  public String consent() {
    return "nova-kms node readmit " + app + " " + subject;
  }
}

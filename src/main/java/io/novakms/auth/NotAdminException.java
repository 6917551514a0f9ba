package io.novakms.auth;

import io.novakms.model.AppId;
import io.novakms.model.KmsException;
import io.novakms.model.Wallet;

/** Reports that the node knows an app's admins, and that the request's signer is not among them. */
public final class NotAdminException extends KmsException {
  /** The response header with the node's signature of {@link ProofOfPossession#notAdminMessage}. */
  public static final String HEADER = "X-KMS-Not-Admin-Signature";

  private static final long serialVersionUID = 1L;

  /** Creates the refusal. */
  public NotAdminException(Wallet signer, AppId app, String why) {
    super(
        Kind.FORBIDDEN,
        "the request is signed by %s, which is not an admin of app %s: %s"
            .formatted(signer, app, why));
  }
}

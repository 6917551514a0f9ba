package io.novakms.policy;

import io.novakms.model.KmsException;

/**
 * A request that a key's policy forbids. The message names a rule and a field, but no value of the
 * policy or the request, because error messages also travel outside the envelope.
 */
public final class PolicyDeniedException extends KmsException {
  private static final long serialVersionUID = 1L;

  /** The part of a policy that denied a request. */
  public enum Part {
    /** The calling version of the app may not use the key. */
    CALLERS,
    /** No rule allows what was to be signed. */
    ALLOW
  }

  private final Part part;

  PolicyDeniedException(Part part, String message) {
    super(Kind.FORBIDDEN, "policy_denied", message, null);
    this.part = part;
  }

  public Part part() {
    return part;
  }
}

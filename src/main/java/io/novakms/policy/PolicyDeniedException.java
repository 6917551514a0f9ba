package io.novakms.policy;

import io.novakms.model.KmsException;
import java.util.Optional;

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
  private final String values;

  PolicyDeniedException(Part part, String message) {
    this(part, message, Optional.empty());
  }

  PolicyDeniedException(Part part, String message, Optional<String> values) {
    super(Kind.FORBIDDEN, "policy_denied", message, null);
    this.part = part;
    this.values = values.map(text -> " (" + text + ")").orElse("");
  }

  /** Returns the message with the value and the limit. It must stay inside the envelope. */
  public String messageWithValues() {
    return getMessage() + values;
  }

  public Part part() {
    return part;
  }
}

package io.novakms.custodian;

import io.novakms.tool.ToolException;

/** A share was sent, and no response proves what the node did with it. */
public final class UnknownOutcomeException extends ToolException {
  private static final long serialVersionUID = 1L;

  UnknownOutcomeException(String cause) {
    super(
        "the share was sent, and the node may have accepted it. It is safe to give it again. The"
            + " likely cause: "
            + cause);
  }
}

package io.novakms.tool;

/** What whoever runs a tool has to be told, in words: it was not done. */
public class ToolException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /** It was not done, since {@code message}. */
  public ToolException(String message) {
    super(message);
  }
}

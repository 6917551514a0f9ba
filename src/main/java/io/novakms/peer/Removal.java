package io.novakms.peer;

/** What a member's wallet has signed about its removal from the registry. */
public enum Removal {
  /** Nothing. */
  UNSIGNED,
  /**
   * That the registry does not list it, without the block. Releases before 1.4.0 sign only this.
   */
  AT_SOME_BLOCK,
  /** That the registry does not list it at a later block than the one that was named. */
  AFTER_THE_BLOCK
}

package io.novakms.usage;

/**
 * The bounds of the noted names, in the bytes of {@link UseCodec#bytes}. Generations are not
 * limited by them.
 */
public final class UseLimits {
  /** The maximum number of apps that have a record. */
  public static final int MAX_APPS = 10_000;

  static final int APP_BYTES = 64 << 10;
  private static final long TOTAL_BYTES = 4 << 20;

  /** The room of an app even if the others have taken {@link #TOTAL_BYTES}. */
  private static final int ASSURED_BYTES = 2 << 10;

  private UseLimits() {}

  /** Returns the room for one app's names if the other apps take {@code ofOthers}. */
  static int roomBeside(long ofOthers) {
    return (int) Math.max(ASSURED_BYTES, Math.min(APP_BYTES, TOTAL_BYTES - ofOthers));
  }
}

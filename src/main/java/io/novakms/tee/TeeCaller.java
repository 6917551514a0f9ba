package io.novakms.tee;

import java.util.Optional;
import java.util.function.Supplier;

/** Names the caller for which a thread uses the TEE, so that a transport can share it fairly. */
public final class TeeCaller {
  private static final ScopedValue<Object> CURRENT = ScopedValue.newInstance();

  private TeeCaller() {}

  /** Returns the result of {@code work}, whose calls of the TEE count for {@code caller}. */
  public static <T> T as(Object caller, Supplier<T> work) {
    return ScopedValue.where(CURRENT, caller).call(work::get);
  }

  /** Returns the app, or the wallet of the member or person, that this thread works for. */
  public static Optional<Object> current() {
    return CURRENT.isBound() ? Optional.of(CURRENT.get()) : Optional.empty();
  }
}

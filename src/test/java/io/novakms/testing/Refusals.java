package io.novakms.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.novakms.model.KmsException;
import io.novakms.model.KmsException.Kind;
import org.assertj.core.api.AbstractThrowableAssert;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;

/** Assertions on what a node refuses. */
public final class Refusals {
  private Refusals() {}

  /** That {@code call} throws a {@link KmsException} of this kind; more may be asserted of it. */
  public static AbstractThrowableAssert<?, ?> assertRefusedAs(Kind kind, ThrowingCallable call) {
    return assertThatThrownBy(call)
        .isInstanceOfSatisfying(KmsException.class, e -> assertThat(e.kind()).isEqualTo(kind));
  }
}

package io.novakms.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.novakms.model.KmsException;
import io.novakms.model.Reason;
import io.novakms.node.GateState.Serving;
import io.novakms.node.GateState.Unavailable;

/** Assertions on a gate. */
final class Gates {
  private Gates() {}

  static void assertOpen(Gate gate) {
    assertThat(gate.state()).isInstanceOf(Serving.class);
  }

  /** That it is closed for {@code reason}, and hands out nothing. */
  static void assertClosed(Gate gate, Reason reason) {
    assertThat(gate.snapshot().closed()).map(Unavailable::reason).contains(reason);
    assertThatThrownBy(gate::serving).isInstanceOf(KmsException.class);
  }
}

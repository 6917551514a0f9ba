package io.novakms.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.node.GateState.Serving;
import io.novakms.testing.RawHttp;
import org.junit.jupiter.api.BeforeEach;

/** The contract in the tests' own process. */
class BadInputTest extends ServedNode implements BadInputContract {
  @BeforeEach
  void openGate() {
    node.members();
    node.heart.open();
  }

  @Override
  public RawHttp http() {
    return http;
  }

  @Override
  public void assertNothingChanged() {
    assertThat(node.answered).isEmpty();
    assertThat(node.nonces.size()).isZero();
    assertThat(node.store.totals().namespaces()).isZero();
    assertThat(node.heart.gate().state()).isInstanceOf(Serving.class);
    assertThat(node.heart.heartbeat().history()).hasSize(1);
  }
}

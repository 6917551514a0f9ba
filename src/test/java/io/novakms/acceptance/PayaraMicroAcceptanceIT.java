package io.novakms.acceptance;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.testing.JvmProcess;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The WAR on Payara Micro in full. */
class PayaraMicroAcceptanceIT extends AcceptanceContract {
  PayaraMicroAcceptanceIT() {
    super(Optional.of(Jdks.ofThisTest()), PayaraMicro::prepared);
  }

  /** Each deployment is another start of this server. CI runs this test on WildFly. */
  @Tag("long")
  @Test
  @Override
  public void applicationThatIsDeployedAnewAfterAFailedDeploymentServesAgain() {
    super.applicationThatIsDeployedAnewAfterAFailedDeploymentServesAgain();
  }

  /** No request provokes a stale callback reliably, so this test looks for the handler itself. */
  @Test
  void extensionInstallsTheHandlerOfStaleWriteCallbacks() {
    JvmProcess server = new JvmProcess(node().server().process().orElseThrow().pid());

    assertThat(server.holdsInstanceOf("io.novakms.cli.payara.StaleWriteCallbacks")).isTrue();
  }
}

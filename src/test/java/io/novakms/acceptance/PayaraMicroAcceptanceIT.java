package io.novakms.acceptance;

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
}

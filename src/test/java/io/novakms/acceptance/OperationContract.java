package io.novakms.acceptance;

import static io.novakms.testing.TestApp.DATA;
import static io.novakms.testing.TestApp.text;
import static io.novakms.testing.TestApp.value;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What an operator does with the node, and sees of it. */
interface OperationContract extends NodeContract {
  @Tag("ci")
  @Test
  default void applicationThatIsDeployedAnewAfterAFailedDeploymentServesAgain() {
    app().call("PUT", DATA, value("before", "the redeployment"));
    String epoch = bootEpoch();

    Polling.during(
        node(),
        () -> {
          assertThat(node().failToDeployWith("KMS_WRITE_CONCERN", "most"))
              .contains("KMS_WRITE_CONCERN is 'most'");
          assertThat(node().health("ready")).isNotEqualTo(200);
          node().server().redeploy();
        });

    // No other node had the secret of this cluster of one; its owner has to ask for another.
    node().awaitClosed("secret_lost");
    assertThat(bootEpoch()).isNotEqualTo(epoch);
    node().chain().resetMasterSecretHash();
    node().awaitServing();
    for (String probe : List.of("live", "ready", "started")) {
      await(probe).atMost(SingleNode.SOON).until(() -> node().health(probe) == 200);
    }
    app().forgetNonce();
    assertThat(app().read(DATA).path("count").asInt()).isZero();
    app().call("PUT", DATA, value("after", "it"));
    assertThat(text(app().read(DATA + "/after"))).isEqualTo("it");
  }

  private String bootEpoch() {
    return node().json("/status").at("/node/boot_epoch").asString();
  }
}

package io.novakms.devnet;

import static io.novakms.devnet.EnclaveCluster.eventually;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.novakms.cluster.Release;
import io.novakms.dev.capsule.EnclaveImage;
import io.novakms.devnet.EnclaveCluster.Image;
import io.novakms.registry.InstanceStatus;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** The promise {@code contained} in an enclave whose host answers no operation on the mount. */
@Tag("long")
class HangingMountIT {
  private static final byte[] VALUE = "value".getBytes(UTF_8);

  /** These ticks outlast the gate's lease. */
  private static final int TICKS = 20;

  @AutoClose
  private final EnclaveCluster cluster =
      new EnclaveCluster(Path.of("target", "clusters", "hanging").toAbsolutePath());

  @Test
  void enclaveServesKeysWhileItsMountHangsAndFollowsItsRemoval() throws Exception {
    Map<String, String> arguments = Map.of("KMS_DATA_DIR", "journal");
    Image image = new Image(Release.present(), EnclaveImage.named("node"), arguments);
    DevnetApp shop = cluster.devnet().addApp("shop");
    DevnetNode node = cluster.start(image, List.of(cluster.plan("node", image))).get(0);
    AppClient app = cluster.client(shop, node);
    eventually(() -> app.put("present", VALUE, 0));
    byte[] key = app.derive("wallet", "", 32);
    Optional<ProcessHandle> mount = mountOf(node);
    assumeTrue(mount.isPresent(), "needs FUSE");

    signal("STOP", mount.orElseThrow());
    try {
      assertThatThrownBy(() -> app.put("first", VALUE, 0))
          .isInstanceOfSatisfying(
              AppCallException.class, refusal -> assertThat(refusal.status()).isEqualTo(503));
      long last = ticks(node) + TICKS;
      eventually(() -> assertThat(findings(node)).contains("disk_stalled"));
      while (ticks(node) < last) {
        long tick = ticks(node);
        assertThat(app.derive("wallet", "", 32)).isEqualTo(key);
        assertThat(app.get("present").orElseThrow().bytes()).isEqualTo(VALUE);
        eventually(() -> assertThat(ticks(node)).isGreaterThan(tick));
      }

      node.setStatus(InstanceStatus.STOPPED);
      eventually(() -> assertThat(node.health()).contains(503));
      node.setStatus(InstanceStatus.ACTIVE);
    } finally {
      signal("CONT", mount.orElseThrow());
    }

    eventually(() -> app.put("after", VALUE, 0));
    assertThat(findings(node)).doesNotContain("disk_stalled");
  }

  /** Returns the process that serves the node's mount. */
  private static Optional<ProcessHandle> mountOf(DevnetNode node) {
    return ProcessHandle.of(node.process().pid())
        .orElseThrow()
        .descendants()
        .filter(process -> process.info().command().orElse("").contains("python"))
        .findFirst();
  }

  private static void signal(String name, ProcessHandle process) throws Exception {
    String command = "kill -" + name + " " + process.pid();
    assertThat(new ProcessBuilder("sh", "-c", command).start().waitFor()).isZero();
  }

  private static long ticks(DevnetNode node) {
    return status(node).at("/last_tick/number").asLong();
  }

  private static List<String> findings(DevnetNode node) {
    return status(node).at("/node/findings").findValuesAsString("code");
  }

  private static JsonNode status(DevnetNode node) {
    return node.status().orElseThrow(() -> new AssertionError("the node has no status"));
  }
}

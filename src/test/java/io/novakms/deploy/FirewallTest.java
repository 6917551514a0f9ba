package io.novakms.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.novakms.testing.Jvm;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** The rules of {@code server-config/nftables}, in a network namespace of their own. */
class FirewallTest {
  private static final String SCENE =
      "ip link set lo up && nft -f \"$0\" && nft -f \"$0\" && exec \"$@\"";

  @Test
  void clientHasOnlySoManyConnectionsAndTakesNoneOfAnothers() throws Exception {
    assumeTrue(Tool.isThere("nft"), "no nft on this machine (Debian: nftables)");
    assumeTrue(
        Tool.isThere("unshare") && Tool.run("unshare", "--net", "true").status() == 0,
        "no network namespace can be made here");

    Tool.Outcome outcome =
        Tool.run(
            "unshare",
            "--net",
            "bash",
            "-c",
            SCENE,
            ServerConfig.ROOT.resolve("nftables/nova-kms.nft").toString(),
            Jvm.JAVA,
            "-cp",
            Path.of("target", "test-classes").toString(),
            Connections.class.getName(),
            "8443",
            "127.0.0.2",
            "127.0.0.3",
            "::1");

    assertThat(outcome.printed().lines())
        .containsExactly("127.0.0.2 200", "127.0.0.3 200", "::1 200");
  }
}

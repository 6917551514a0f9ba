package io.novakms.cli;

import io.novakms.dev.DevCluster;
import io.novakms.devnet.AppClient;
import io.novakms.devnet.AppHttp;
import io.novakms.devnet.AppKeys;
import io.novakms.devnet.NodeContact;
import java.time.Duration;

/** Uses a development cluster as its owner and its apps do. */
public final class DevApps {
  private DevApps() {}

  /** Returns a shell whose environment names the cluster and its owner's key. */
  public static TestShell ownerShell(DevCluster cluster) {
    return new TestShell()
        .with("NOVA_KMS_SETTINGS", cluster.settingsFile())
        .with("NOVA_KMS_KEY_FILE", cluster.description().at("/owner/key_file").asText());
  }

  /** Returns the instance of the app with the given index. */
  public static AppClient app(DevCluster cluster, int index) {
    return new AppClient(
        AppKeys.of(cluster.apps().get(index).keys()),
        new NodeContact(cluster.url(), cluster.node().wallet(), cluster.node().publicKey()),
        AppHttp.plain(Duration.ofSeconds(30)));
  }
}

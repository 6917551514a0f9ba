package io.novakms.cli;

import io.novakms.caller.NodeAddress;
import io.novakms.dev.DevCluster;
import io.novakms.dev.DevSetup;
import io.novakms.devnet.AppClient;
import io.novakms.devnet.AppHttp;
import io.novakms.devnet.AppKeys;
import io.novakms.devnet.NodeContact;
import io.novakms.tool.ClusterSettings;
import io.novakms.tool.SettingsFile;
import java.io.ByteArrayOutputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Uses a development cluster as its owner and its apps do. */
public final class DevApps {
  private DevApps() {}

  /** Returns a shell whose environment names the cluster and its owner's key. */
  public static TestShell ownerShell(DevCluster cluster) {
    return new TestShell()
        .with("NOVA_KMS_SETTINGS", DevSetup.settingsFile(cluster))
        .with("NOVA_KMS_KEY_FILE", cluster.description().at("/owner/key_file").asString());
  }

  /** Returns the instance of the app with the given index. */
  public static AppClient app(DevCluster cluster, int index) {
    return new AppClient(
        AppKeys.of(cluster.apps().get(index).keys()),
        new NodeContact(cluster.url(), cluster.node().wallet(), cluster.node().publicKey()),
        AppHttp.plain(Duration.ofSeconds(30)));
  }

  /**
   * Returns a shell of the first app's instance that calls {@code nodes}. It has no working
   * provider, and remembers those nodes in {@code cache} as after an outage of the chain.
   */
  public static TestShell appShellFor(DevCluster cluster, List<NodeAddress> nodes, Path cache) {
    Map<String, String> environment =
        new HashMap<>(SettingsFile.read(DevSetup.settingsFile(cluster)));
    environment.put("NODE_URL", cluster.url() + "/no-provider");
    environment.put("XDG_CACHE_HOME", cache.toString());
    TestShell shell =
        new TestShell().with("NOVA_KMS_APP_KEYS", cluster.apps().get(0).files().directory());
    environment.forEach(shell::with);
    ByteArrayOutputStream unused = new ByteArrayOutputStream();
    ClusterSettings settings = ClusterSettings.of(Optional.empty(), Optional.empty(), environment);
    LastKnownNodes.write(
        CacheDirectory.of(shell.shell(unused, unused)).orElseThrow(),
        LastKnownNodes.fileFor(settings),
        nodes,
        System.err);
    return shell;
  }
}

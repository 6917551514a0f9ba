package io.novakms.dev;

import io.novakms.crypto.CryptoProviders;
import io.novakms.crypto.WalletKey;
import io.novakms.dev.capsule.ListenAddress;
import io.novakms.model.Hex;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** Describes a development cluster for a test, and starts it. */
public record DevSetup(
    int apps,
    Optional<String> seed,
    Optional<Path> data,
    Map<String, String> settings,
    int generations) {
  /** Describes a cluster with one app and random keys. */
  public DevSetup() {
    this(1, Optional.empty(), Optional.empty(), Map.of(), 1);
  }

  /** Returns the cluster's file for {@code --settings}. */
  public static Path settingsFile(DevCluster cluster) {
    return Path.of(cluster.description().required("settings_file").asString());
  }

  /** Returns the wallet that owns all apps and operates the node. */
  public static WalletKey owner(DevCluster cluster) {
    String key = cluster.description().requiredAt("/owner/private_key").asString();
    return WalletKey.of(Hex.decode(key), CryptoProviders.available());
  }

  /** Sets the number of apps. */
  public DevSetup withApps(int count) {
    return new DevSetup(count, seed, data, settings, generations);
  }

  /** Sets the text from which all keys are derived. */
  public DevSetup withSeed(String text) {
    return new DevSetup(apps, Optional.of(text), data, settings, generations);
  }

  /** Sets the data directory. */
  public DevSetup withData(Path directory) {
    return new DevSetup(apps, seed, Optional.of(directory), settings, generations);
  }

  /** Adds a setting of the node. */
  public DevSetup withSetting(String name, String value) {
    Map<String, String> more = new HashMap<>(settings);
    more.put(name, value);
    return new DevSetup(apps, seed, data, more, generations);
  }

  /** Sets the number of generations of the master secret. */
  public DevSetup withGenerations(int count) {
    return new DevSetup(apps, seed, data, settings, count);
  }

  /** Starts the cluster on free ports. */
  public DevCluster start() {
    return startAt(0);
  }

  DevCluster startAt(int port) {
    return DevCluster.start(
        new DevOptions(port, apps, seed, data, settings, generations, ListenAddress.LOOPBACK));
  }
}

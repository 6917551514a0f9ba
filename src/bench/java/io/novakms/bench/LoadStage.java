package io.novakms.bench;

import io.novakms.crypto.MasterSecret;
import io.novakms.devnet.AppClient;
import io.novakms.devnet.AppHttp;
import io.novakms.devnet.AppKeys;
import io.novakms.devnet.Devnet;
import io.novakms.devnet.DevnetNode;
import io.novakms.devnet.NodeContact;
import io.novakms.devnet.NodePlan;
import io.novakms.model.AppId;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A chain, one real node with its keys in a file ({@code IN_ENCLAVE=false}) or behind an emulated
 * Capsule API in this process, and instances of two apps that may call it.
 */
final class LoadStage implements AutoCloseable {
  private static final int APPS = 2;
  private static final String HEAP = "1g";
  private static final byte[] SECRET_BYTES = Samples.bytes(MasterSecret.BYTES, 13);

  private final Devnet devnet;
  private final DevnetNode node;
  private final List<AppClient> clients = new ArrayList<>();

  /**
   * Starts all of it; returns once the node serves.
   *
   * @param place its directory below that of the results
   * @param more further settings of the node
   */
  LoadStage(Settings settings, NodeTee tee, String place, Map<String, String> more) {
    Path directory = settings.directory().resolve(place);
    devnet = Devnet.start(Devnet.Options.in(directory), System.out::println);
    try {
      node = begin(settings, tee, directory, more);
    } catch (RuntimeException e) {
      devnet.close();
      throw e;
    }
  }

  private DevnetNode begin(
      Settings settings, NodeTee tee, Path directory, Map<String, String> more) {
    BenchNodes nodes = new BenchNodes(devnet, settings, directory, SECRET_BYTES);
    List<AppKeys> identities = new ArrayList<>();
    for (int i = 0; i < APPS; i++) {
      AppId app = devnet.chain().registerApp("load-" + i, Optional.empty(), Optional.empty());
      identities.addAll(
          BenchNodes.register(devnet.chain(), app, Math.max(1, settings.identities() / APPS)));
    }
    NodePlan plan = nodes.plan("node", HEAP);
    for (Map.Entry<String, String> setting : more.entrySet()) {
      plan = plan.with(setting.getKey(), setting.getValue());
    }
    DevnetNode started;
    NodeContact contact;
    if (tee == NodeTee.CAPSULE) {
      // Registered already, with the keys of its emulator.
      started = devnet.addNode(plan);
      contact = BenchNodes.contact(started);
    } else {
      started = devnet.addNode(nodes.withKeystore(plan));
      contact = BenchNodes.contact(started);
      nodes.register(contact);
    }
    BenchNodes.awaitServing(started);
    AppHttp http = nodes.http();
    identities.forEach(keys -> clients.add(new AppClient(keys, contact, http)));
    return started;
  }

  /** One client for each identity. */
  List<AppClient> clients() {
    return List.copyOf(clients);
  }

  /** What the node's process has taken of the processors so far. */
  CpuTime cpuTime() {
    return CpuTime.of(node.process().pid());
  }

  @Override
  public void close() {
    devnet.close();
  }
}

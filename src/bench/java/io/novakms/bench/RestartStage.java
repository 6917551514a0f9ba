package io.novakms.bench;

import io.novakms.crypto.MasterSecret;
import io.novakms.devnet.Devnet;
import io.novakms.devnet.DevnetNode;
import io.novakms.devnet.NodeContact;
import io.novakms.model.AppId;
import java.nio.file.Path;
import java.util.Optional;

/** A chain, and one real node with its keys in a file, its own secret and a journal. */
final class RestartStage implements AutoCloseable {
  private static final int RECORDS = 1_000_000;
  private static final String HEAP = "2g";
  private static final byte[] SECRET_BYTES = Samples.bytes(MasterSecret.BYTES, 18);
  private static final MasterSecret SECRET = MasterSecret.of(SECRET_BYTES);

  private final Devnet devnet;
  private final Path data;
  private final AppId app;
  private final DevnetNode node;
  private final NodeContact contact;

  /** Starts all of it; returns once the node serves. */
  RestartStage(Settings settings) {
    Path directory = settings.directory().resolve("restart");
    data = directory.resolve("data").toAbsolutePath();
    devnet = Devnet.start(Devnet.Options.in(directory), System.out::println);
    try {
      BenchNodes nodes = new BenchNodes(devnet, settings, directory, SECRET_BYTES);
      app = devnet.chain().registerApp("restart", Optional.empty(), Optional.empty());
      node =
          devnet.addNode(
              nodes.withKeystore(nodes.plan("node", HEAP).with("KMS_DATA_DIR", data.toString())));
      contact = BenchNodes.contact(node);
      nodes.register(contact);
      BenchNodes.awaitServing(node);
    } catch (RuntimeException e) {
      devnet.close();
      throw e;
    }
  }

  /** The node, after its process has ended. */
  DevnetNode stopped() {
    node.process().stop();
    return node;
  }

  /** Appends a million records to the node's journal, as the node writes it. */
  void fillJournal() {
    stopped();
    new FilledJournal(SECRET, app, contact.wallet(), RECORDS, Samples.VALUE_BYTES)
        .writeTo(data, contact.wallet());
  }

  @Override
  public void close() {
    devnet.close();
  }
}

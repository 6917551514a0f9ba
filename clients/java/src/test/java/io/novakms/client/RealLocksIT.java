package io.novakms.client;

import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;

/** A real node whose admin has set both locks with the command. */
class RealLocksIT implements LockContract {
  private static DevNode node;
  private static NovaKms kms;
  private static byte[] old;

  @BeforeAll
  static void start(@TempDir Path directory) throws Exception {
    node = new DevNode("--generations", "3");
    old = node.direct().inGeneration(0).encrypt(DATA);
    String app = "--app=" + node.description().at("/apps/0/app_id").asString();
    Programs.run(
        directory, node.environment(), DevNode.command("key", "disable", "a", "--unused", app));
    Programs.run(
        directory, node.environment(), DevNode.command("key", "min-generation", "1", "--yes", app));
    kms = node.direct();
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  @Override
  public NovaKms locked() {
    return kms;
  }

  @Override
  public byte[] oldCiphertext() {
    return old;
  }
}

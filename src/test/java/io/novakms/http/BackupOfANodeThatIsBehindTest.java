package io.novakms.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.cli.TestShell;
import io.novakms.devnet.DevChain;
import io.novakms.quorum.Members;
import io.novakms.testing.TestNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A scheduled backup must not pass for a good one if it meets a node that has just restarted. */
@Tag("ci")
class BackupOfANodeThatIsBehindTest extends ServedNode {
  BackupOfANodeThatIsBehindTest() {
    super(Map.of("KMS_OPERATORS", DevChain.OWNER.address()));
  }

  @Test
  void isSavedWithAWarningAndFailsTheCommand(@TempDir Path directory) throws IOException {
    serve(new TestNode(node.config, Clock.systemUTC(), time, Runnable::run));
    node.catchUp.know(new Members(Set.of(joinPeer().wallet()), Set.of()));
    node.heart.open();
    Path key = Files.writeString(directory.resolve("key"), DevChain.OWNER_PRIVATE_KEY);
    Path file = directory.resolve("kms.backup");

    TestShell.Result result =
        new TestShell()
            .with("NOVA_KMS_KEY_FILE", key)
            .run("node", "backup", "--download", file, "--node", http.base(), "--unregistered");

    assertThat(result.err()).contains("may lack values");
    assertThat(result.status()).isEqualTo(1);
    assertThat(file).exists();
  }
}

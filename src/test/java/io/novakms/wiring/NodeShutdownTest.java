package io.novakms.wiring;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.secret.TestSecrets;
import io.novakms.testing.TestNode;
import io.novakms.wiring.NodeShutdown.Part;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class NodeShutdownTest {
  private final NodeShutdown shutdown = new NodeShutdown();
  private final List<Part> stopped = new ArrayList<>();

  @Test
  void stopsEachPartOnceAndInOrderWhateverTheOrderOfConstruction() {
    register(
        Part.MASTER_SECRET, Part.JOURNAL_NOTE, Part.JOURNAL, Part.TICKS_AND_REQUESTS, Part.PUSH);

    shutdown.close();
    shutdown.close();

    assertThat(stopped)
        .containsExactly(
            Part.TICKS_AND_REQUESTS,
            Part.PUSH,
            Part.JOURNAL,
            Part.JOURNAL_NOTE,
            Part.MASTER_SECRET);
  }

  @Test
  void destroysTheSecretAfterAnotherPartFailedToStop() {
    shutdown.register(
        Part.PUSH,
        () -> {
          throw new NoClassDefFoundError("the class loader is closed");
        });
    register(Part.MASTER_SECRET);

    shutdown.close();

    assertThat(stopped).containsExactly(Part.MASTER_SECRET);
  }

  @Test
  void stopsPartThatIsBuiltAfterTheShutdown() {
    shutdown.close();

    register(Part.CHAIN_CONNECTIONS);

    assertThat(stopped).containsExactly(Part.CHAIN_CONNECTIONS);
  }

  @Test
  void closedNodeHasNeitherAnOpenGateNorASecret() {
    TestNode node = TestNode.serving(TestSecrets.verified(7));

    node.graph.close();

    assertThat(node.observer.gate().isOpen()).isFalse();
    assertThat(node.holder.status().isInitialized()).isFalse();
  }

  private void register(Part... parts) {
    for (Part part : parts) {
      shutdown.register(part, () -> stopped.add(part));
    }
  }
}

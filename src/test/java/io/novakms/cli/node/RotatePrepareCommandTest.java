package io.novakms.cli.node;

import static io.novakms.admin.AdminOperation.ROTATE_CHECK;
import static io.novakms.admin.AdminOperation.ROTATE_CONFIRM;
import static io.novakms.admin.AdminOperation.ROTATE_PREPARE_EXPOSED;
import static io.novakms.admin.AdminOperation.STATUS;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.admin.AdminOperation;
import io.novakms.cli.ExitCode;
import io.novakms.cli.Output;
import io.novakms.cli.TestShell;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.node.ObjectNode;

/** {@code rotate prepare} at a scripted node that reports an exposure. */
class RotatePrepareCommandTest {
  private final ExposedNode node = new ExposedNode();

  @Test
  void exposureIsRefusedBeforeAnythingIsPrepared() {
    assertThat(prepare("rotate", "prepare")).isEqualTo(ExitCode.REFUSED);
    assertThat(node.calls).containsExactly(STATUS, ROTATE_CHECK);
  }

  @Test
  void acceptedExposureIsStatedToTheNode() {
    assertThat(prepare("rotate", "prepare", "--accept-exposure")).isEqualTo(ExitCode.OK);
    assertThat(node.calls)
        .containsExactly(STATUS, ROTATE_CHECK, ROTATE_PREPARE_EXPOSED, ROTATE_CONFIRM);
  }

  private ExitCode prepare(String... arguments) {
    return new TestShell().parse(RotatePrepareCommand.class, arguments).run(node);
  }

  private static final class ExposedNode implements NodeAccess {
    private static final String HASH = "0x" + "5a".repeat(32);

    private final List<AdminOperation> calls = new ArrayList<>();
    private final ObjectNode check = Output.object();

    ExposedNode() {
      check.putArray("problems");
      check.putArray("exposures").add("app 2 has recently called without a channel");
    }

    @Override
    public ObjectNode call(AdminOperation operation, ObjectNode arguments) {
      calls.add(operation);
      ObjectNode result = Output.object();
      switch (operation) {
        case STATUS -> result.put("generation", 0).put("secret_hash", HASH);
        case ROTATE_CHECK -> result.setAll(check);
        default -> result.putObject("rotation").put("generation", 1).put("hash", HASH);
      }
      return result;
    }

    @Override
    public void close() {}
  }
}

package io.novakms.cli.node;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.novakms.admin.AdminOperation;
import io.novakms.auth.Binding;
import io.novakms.caller.CallException;
import io.novakms.caller.HttpTransport;
import io.novakms.caller.NodeAddress;
import io.novakms.caller.NodeCaller;
import io.novakms.cli.CommandException;
import io.novakms.cli.ExitCode;
import io.novakms.crypto.WalletKey;
import java.time.Duration;
import java.util.Optional;

/** Runs operations through {@code POST /admin}, signed with an operator's wallet. */
final class SignedAccess implements NodeAccess {
  private static final int MAX_ATTEMPTS = 10;
  private static final Duration PAUSE = Duration.ofSeconds(2);

  private final HttpTransport transport;
  private final NodeCaller caller;

  SignedAccess(NodeAddress node, WalletKey wallet, HttpTransport transport) {
    this.transport = transport;
    this.caller = NodeCaller.asPerson(node, wallet, transport);
  }

  @Override
  public ObjectNode call(AdminOperation operation, ObjectNode arguments) {
    String route = "/admin/" + operation.word();
    Duration limit = NodeAccess.timeLimit(operation);
    for (int attempt = 1; ; attempt++) {
      try {
        ObjectNode result = (ObjectNode) caller.call("POST", route, Optional.of(arguments), limit);
        return result.without(Binding.FIELD);
      } catch (CallException e) {
        // A long transfer should survive a lost connection, and a chunk is safe to repeat.
        boolean isLostChunk = (e.status() == 0 || e.status() == 503) && arguments.has("transfer");
        if (e.status() == 404 && e.sealed().isMissingNode()) {
          throw new CommandException(
              ExitCode.UNAVAILABLE,
              caller.node() + " has no /admin routes, which need release 1.1.0. Use JMX");
        }
        if (attempt == MAX_ATTEMPTS || e.status() != 429 && !isLostChunk) {
          throw e;
        }
        Pause.of(PAUSE);
      }
    }
  }

  @Override
  public void close() {
    transport.close();
  }
}

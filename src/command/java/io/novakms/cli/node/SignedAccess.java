package io.novakms.cli.node;

import io.novakms.admin.AdminOperation;
import io.novakms.auth.Binding;
import io.novakms.caller.CallException;
import io.novakms.caller.Change;
import io.novakms.caller.FailedAttempts;
import io.novakms.caller.HttpTransport;
import io.novakms.caller.NodeAddress;
import io.novakms.caller.NodeCaller;
import io.novakms.cli.CommandException;
import io.novakms.cli.Wait;
import io.novakms.crypto.WalletKey;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Runs operations through {@code POST /admin}, signed with an operator's wallet. */
final class SignedAccess implements NodeAccess {
  private static final int MAX_ATTEMPTS = 10;
  private static final Duration PAUSE = Duration.ofSeconds(2);

  private final HttpTransport transport;
  private final NodeCaller caller;

  SignedAccess(NodeAddress node, WalletKey wallet, Optional<Path> authorities) {
    this.transport = new HttpTransport(authorities);
    this.caller = NodeCaller.asPerson(node, wallet, transport);
  }

  @Override
  public ObjectNode call(AdminOperation operation, ObjectNode arguments) {
    FailedAttempts failed = new FailedAttempts();
    for (int attempt = 1; ; attempt++) {
      try {
        return ((ObjectNode) send(operation, arguments)).without(Binding.FIELD);
      } catch (CallException e) {
        boolean isInDoubt = !changesNothing(operation, arguments) && e.mayHaveActed();
        if (e.status() == 404 && e.sealed().isMissingNode() && !isInDoubt) {
          throw CommandException.unavailable(
              caller.node()
                  + " has no route for '"
                  + operation.word()
                  + "'. Upgrade the node, or have its front pass /admin on, or use JMX");
        }
        if (isInDoubt) {
          failed.add(e);
        }
        // A long transfer should survive a lost connection, and a chunk is safe to repeat.
        boolean isLostChunk = (e.status() == 0 || e.status() == 503) && arguments.has("transfer");
        boolean isDeferred =
            e.status() == 429 && (!isInDoubt || operation == AdminOperation.UPLOAD);
        if (attempt == MAX_ATTEMPTS || !isDeferred && !isLostChunk) {
          throw failed.report(e);
        }
        Wait.sleep(PAUSE);
      }
    }
  }

  private JsonNode send(AdminOperation operation, ObjectNode arguments) {
    Duration limit = NodeAccess.timeLimit(operation);
    return changesNothing(operation, arguments)
        ? caller.call("POST", route(operation), Optional.of(arguments), limit)
        : caller.change(
            Change.ofPerson(route(operation), arguments, route(AdminOperation.STATUS)), limit);
  }

  /** Dry runs and checks of an upload share their routes with changes. */
  private static boolean changesNothing(AdminOperation operation, ObjectNode arguments) {
    boolean isDryRun = arguments.path("dry_run").asBoolean(false);
    return switch (operation) {
      case UPLOAD ->
          !arguments.path("merge").asBoolean(false) && (isDryRun || !arguments.has("app"));
      case RESTORE_APP -> isDryRun;
      default -> operation.isRead();
    };
  }

  private static String route(AdminOperation operation) {
    return "/admin/" + operation.word();
  }

  @Override
  public void close() {
    transport.close();
  }
}

package io.novakms.cli.node;

import io.novakms.admin.AdminOperation;
import io.novakms.admin.OpenJson;
import io.novakms.cli.CommandException;
import io.novakms.cli.ExitCode;
import io.novakms.tool.ToolException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import tools.jackson.databind.node.ObjectNode;

/**
 * Runs operations through the server's JMX connector.
 *
 * @param server where the connector is, and how to log in
 */
record JmxAccess(JmxServer server) implements NodeAccess {
  @Override
  public ObjectNode call(AdminOperation operation, ObjectNode arguments) {
    if (operation != AdminOperation.STATUS && operation.jmxName().isEmpty()) {
      throw new ToolException("JMX cannot transfer a backup. Use --node URL and --key FILE");
    }
    // JMX connectors have no time limit of their own.
    FutureTask<ObjectNode> task = new FutureTask<>(() -> invoke(operation, arguments));
    Thread thread = new Thread(task, "jmx");
    thread.setDaemon(true);
    thread.start();
    try {
      return task.get(NodeAccess.timeLimit(operation).toSeconds(), TimeUnit.SECONDS);
    } catch (ExecutionException e) {
      throw e.getCause() instanceof RuntimeException known ? known : new IllegalStateException(e);
    } catch (TimeoutException e) {
      throw new CommandException(ExitCode.UNAVAILABLE, server + " did not answer in time");
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new CommandException(ExitCode.UNAVAILABLE, "The command was interrupted");
    }
  }

  private ObjectNode invoke(AdminOperation operation, ObjectNode arguments) {
    return operation == AdminOperation.STATUS
        ? OpenJson.ofAttributes(server.attributes())
        : OpenJson.ofResult(
            server.call(operation.jmxName().orElseThrow(), operation.arguments(arguments)));
  }

  @Override
  public void close() {
    // Each call has its own connection.
  }
}

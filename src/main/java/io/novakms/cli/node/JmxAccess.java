package io.novakms.cli.node;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.novakms.admin.AdminOperation;
import io.novakms.admin.OpenJson;
import io.novakms.cli.CommandException;
import io.novakms.cli.ExitCode;
import io.novakms.tool.ToolException;
import java.io.IOException;
import java.rmi.UnmarshalException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import javax.management.InstanceNotFoundException;
import javax.management.JMException;
import javax.management.JMRuntimeException;
import javax.management.MBeanServerConnection;
import javax.management.ObjectName;
import javax.management.ReflectionException;
import javax.management.RuntimeMBeanException;
import javax.management.remote.JMXConnector;
import javax.security.sasl.SaslException;

/**
 * Runs operations through the server's JMX connector.
 *
 * @param server where the connector is, and how to log in
 */
record JmxAccess(JmxServer server) implements NodeAccess {
  private static final String BEAN = "io.novakms:type=Node";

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
      throw explain(e.getCause());
    } catch (TimeoutException e) {
      throw new CommandException(ExitCode.UNAVAILABLE, server + " did not answer in time");
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new CommandException(ExitCode.UNAVAILABLE, "The command was interrupted");
    }
  }

  private ObjectNode invoke(AdminOperation operation, ObjectNode arguments)
      throws IOException, JMException {
    try (JMXConnector connector = server.connect()) {
      MBeanServerConnection beans = connector.getMBeanServerConnection();
      ObjectName bean = new ObjectName(BEAN);
      if (operation == AdminOperation.STATUS) {
        String[] names = OpenJson.attributeNames(beans.getMBeanInfo(bean));
        return OpenJson.ofAttributes(beans.getAttributes(bean, names));
      }
      Object[] values = operation.arguments(arguments);
      String[] types =
          Stream.of(values)
              .map(value -> value instanceof Integer ? "int" : String.class.getName())
              .toArray(String[]::new);
      return OpenJson.ofResult(
          beans.invoke(bean, operation.jmxName().orElseThrow(), values, types));
    }
  }

  /** Each server reports the same few failures with other exceptions. */
  private CommandException explain(Throwable failure) {
    if (failure instanceof InstanceNotFoundException) {
      return new CommandException(ExitCode.UNAVAILABLE, server + " has not deployed Nova KMS");
    }
    if (failure instanceof ReflectionException) {
      return new CommandException(ExitCode.REFUSED, "The node's release lacks this operation");
    }
    // Payara Server refuses a login with an exception that cannot be deserialized.
    if (failure instanceof SecurityException
        || failure instanceof SaslException
        || failure instanceof UnmarshalException
        || failure instanceof JMRuntimeException && !(failure instanceof RuntimeMBeanException)) {
      return new CommandException(
          ExitCode.REFUSED, "The JMX user or password is wrong, or the user may only read");
    }
    Throwable root = failure;
    while (root.getCause() != null) {
      root = root.getCause();
    }
    return failure instanceof RuntimeException
        ? new CommandException(ExitCode.REFUSED, String.valueOf(root.getMessage()))
        : new CommandException(
            ExitCode.UNAVAILABLE, server + " cannot be reached: " + root.getMessage());
  }

  @Override
  public void close() {
    // Each call has its own connection.
  }
}

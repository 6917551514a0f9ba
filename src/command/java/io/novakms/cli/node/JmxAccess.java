package io.novakms.cli.node;

import static io.novakms.tool.Checks.require;

import io.novakms.admin.AdminOperation;
import io.novakms.admin.OpenJson;
import io.novakms.cli.CommandException;
import io.novakms.cli.ExitCode;
import io.novakms.cli.Wait;
import io.novakms.tool.ToolException;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import javax.management.AttributeList;
import tools.jackson.databind.node.ObjectNode;

/**
 * Runs operations through a server's JMX connector. The client is {@code
 * server-config/tools/NodeControl.java}, which must also run by itself. It is therefore in the
 * unnamed package, which only reflection can reach.
 */
final class JmxAccess implements NodeAccess {
  private static final String CLIENT = "NodeControl";
  private static final String LIBRARY = "bin/client/jboss-cli-client.jar";

  private final Map<String, String> description;

  private JmxAccess(Map<String, String> description, Supplier<String> password) {
    this.description = new HashMap<>(description);
    if (description.containsKey("user") && !description.containsKey("password")) {
      this.description.put("password", password.get());
    }
  }

  /**
   * Returns the connector at {@code address}.
   *
   * @param address HOST:PORT for RMI, remote+http://HOST:PORT for WildFly, or service:jmx:...
   * @param wildFly a directory of WildFly, whose connector needs its own client library
   */
  static JmxAccess at(
      String address, Optional<String> user, Supplier<String> password, Optional<Path> wildFly) {
    Map<String, String> description = new HashMap<>(Map.of("url", address));
    user.ifPresent(name -> description.put("user", name));
    if (address.matches("(service:jmx:)?(remote\\+)?https?://.*")) {
      Optional<Path> library = wildFly.map(home -> home.resolve(LIBRARY)).filter(Files::isReadable);
      require(
          library.isPresent(),
          "WildFly's JMX needs its client library. Set WILDFLY_HOME to a directory that has "
              + LIBRARY);
      description.put("library", library.get().toString());
    }
    return new JmxAccess(description, password);
  }

  /** Returns the connector of the Payara Micro, Payara domain or WildFly in {@code directory}. */
  @SuppressWarnings("unchecked")
  static JmxAccess in(Path directory, Map<String, String> environment, Supplier<String> password) {
    var found =
        (Optional<Map<String, String>>)
            client("serverIn", List.of(Path.class, Map.class), directory, environment);
    String none =
        "No node runs in "
            + directory
            + ", or this user may not read its JMX credentials. A node that the runnable jar started"
            + " without the server command has no JMX: use --node";
    return new JmxAccess(found.orElseThrow(() -> new ToolException(none)), password);
  }

  @Override
  public ObjectNode call(AdminOperation operation, ObjectNode arguments) {
    if (operation != AdminOperation.STATUS && operation.jmxName().isEmpty()) {
      throw new ToolException("JMX cannot transfer a backup. Use --node URL and --key FILE");
    }
    // JMX connectors have no time limit of their own.
    FutureTask<ObjectNode> task = new FutureTask<>(() -> invoke(operation, arguments));
    Thread.ofPlatform().daemon().name("jmx").start(task);
    try {
      return task.get(NodeAccess.timeLimit(operation).toSeconds(), TimeUnit.SECONDS);
    } catch (ExecutionException e) {
      throw e.getCause() instanceof RuntimeException known ? known : new IllegalStateException(e);
    } catch (TimeoutException e) {
      throw CommandException.unavailable(description.get("url") + " did not answer in time");
    } catch (InterruptedException e) {
      throw Wait.interrupted();
    }
  }

  /** The client may change the context class loader, so it needs a thread of its own. */
  private ObjectNode invoke(AdminOperation operation, ObjectNode arguments) {
    if (operation == AdminOperation.STATUS) {
      return OpenJson.ofAttributes(
          (AttributeList) client("attributes", List.of(Map.class), description));
    }
    List<Class<?>> types = List.of(Map.class, String.class, Object[].class);
    String name = operation.jmxName().orElseThrow();
    return OpenJson.ofResult(
        client("call", types, description, name, operation.arguments(arguments)));
  }

  private static Object client(String method, List<Class<?>> types, Object... arguments) {
    try {
      return Class.forName(CLIENT)
          .getMethod(method, types.toArray(Class<?>[]::new))
          .invoke(null, arguments);
    } catch (InvocationTargetException e) {
      throw new CommandException(exitCode(e.getCause()), e.getCause().getMessage());
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("the command was built without " + CLIENT, e);
    }
  }

  private static ExitCode exitCode(Throwable failure) {
    return switch (failure) {
      case IOException _ -> ExitCode.UNAVAILABLE;
      case IllegalArgumentException _ -> ExitCode.FAILED;
      case IllegalStateException _ -> ExitCode.REFUSED;
      default -> ExitCode.INTERNAL;
    };
  }

  @Override
  public void close() {
    // Each call has its own connection.
  }
}

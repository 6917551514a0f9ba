package io.novakms.cli.node;

import io.novakms.cli.CommandException;
import io.novakms.cli.ExitCode;
import io.novakms.tool.ToolException;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import javax.management.AttributeList;

/**
 * A server's JMX connector. The client is {@code server-config/tools/NodeControl.java}, which must
 * also run by itself. It is therefore in the unnamed package, which only reflection can reach.
 */
final class JmxServer {
  private static final String CLIENT = "NodeControl";

  private final Map<String, String> description;

  private JmxServer(Map<String, String> description, Supplier<String> password) {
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
  static JmxServer at(
      String address, Optional<String> user, Supplier<String> password, Optional<Path> wildFly) {
    Map<String, String> description = new HashMap<>(Map.of("url", address));
    user.ifPresent(name -> description.put("user", name));
    if (address.matches("(service:jmx:)?(remote\\+)?https?://.*")) {
      Path library =
          wildFly
              .map(home -> home.resolve("bin/client/jboss-cli-client.jar"))
              .filter(Files::isReadable)
              .orElseThrow(
                  () ->
                      new ToolException(
                          "WildFly's JMX needs its client library. Set WILDFLY_HOME to a directory"
                              + " that has bin/client/jboss-cli-client.jar"));
      description.put("library", library.toString());
    }
    return new JmxServer(description, password);
  }

  /** Returns the connector of the Payara Micro, Payara domain or WildFly in {@code directory}. */
  @SuppressWarnings("unchecked")
  static JmxServer in(Path directory, Map<String, String> environment, Supplier<String> password) {
    var found =
        (Optional<Map<String, String>>)
            client("serverIn", List.of(Path.class, Map.class), directory, environment);
    String none =
        "No node runs in "
            + directory
            + ", or this user may not read its JMX credentials. A node that the runnable jar started"
            + " without the server command has no JMX: use --node";
    return new JmxServer(found.orElseThrow(() -> new ToolException(none)), password);
  }

  /** Returns the node's attributes. Like {@link #call}, it needs a thread of its own. */
  AttributeList attributes() {
    return (AttributeList) client("attributes", List.of(Map.class), description);
  }

  /** Runs an operation. It may change the context class loader, so it needs its own thread. */
  Object call(String operation, Object[] arguments) {
    List<Class<?>> types = List.of(Map.class, String.class, Object[].class);
    return client("call", types, description, operation, arguments);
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
    if (failure instanceof IOException) {
      return ExitCode.UNAVAILABLE;
    }
    if (failure instanceof IllegalArgumentException) {
      return ExitCode.FAILED;
    }
    return failure instanceof IllegalStateException ? ExitCode.REFUSED : ExitCode.INTERNAL;
  }

  @Override
  public String toString() {
    return description.get("url");
  }
}

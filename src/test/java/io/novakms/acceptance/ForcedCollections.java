package io.novakms.acceptance;

import static org.awaitility.Awaitility.await;

import com.sun.jdi.Bootstrap;
import com.sun.jdi.ClassType;
import com.sun.jdi.Location;
import com.sun.jdi.ThreadReference;
import com.sun.jdi.VirtualMachine;
import com.sun.jdi.connect.AttachingConnector;
import com.sun.jdi.connect.Connector;
import com.sun.jdi.event.BreakpointEvent;
import com.sun.jdi.event.ClassPrepareEvent;
import com.sun.jdi.event.Event;
import com.sun.jdi.event.EventSet;
import com.sun.jdi.request.ClassPrepareRequest;
import com.sun.jdi.request.EventRequestManager;
import io.novakms.devnet.FreePorts;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;

/**
 * A debugger that collects a Payara's garbage whenever a deployment has just created the class
 * loader that it holds weakly.
 */
final class ForcedCollections {
  /** The second collection frees the replacement of the first loader. */
  private static final int COLLECTIONS = 2;

  private static final Duration LIMIT = Duration.ofMinutes(10);

  private final int port = FreePorts.next();
  private final FutureTask<Void> work = new FutureTask<>(this::debug);

  /** Begins to wait for a server that has {@link #javaOption}. */
  ForcedCollections() {
    Thread thread = new Thread(work, "forced-collections");
    thread.setDaemon(true);
    thread.start();
  }

  String javaOption() {
    return "-agentlib:jdwp=transport=dt_socket,server=y,suspend=y,quiet=y,address=127.0.0.1:"
        + port;
  }

  /** Fails unless all collections have happened. Call it once the server has started. */
  void assertDone() throws Exception {
    work.get(1, TimeUnit.MINUTES);
  }

  private Void debug() throws Exception {
    VirtualMachine server = attach();
    EventRequestManager requests = server.eventRequestManager();
    ClassPrepareRequest loading = requests.createClassPrepareRequest();
    loading.addClassFilter("org.glassfish.deployment.common.DeploymentContextImpl");
    loading.enable();
    int done = 0;
    while (done < COLLECTIONS) {
      EventSet events = Objects.requireNonNull(server.eventQueue().remove(LIMIT.toMillis()));
      for (Event event : events) {
        if (event instanceof ClassPrepareEvent loaded) {
          requests.createBreakpointRequest(endOfCreation(loaded)).enable();
        } else if (event instanceof BreakpointEvent stop) {
          collect(server, stop.thread());
          done++;
        }
      }
      events.resume();
    }
    server.dispose();
    return null;
  }

  private VirtualMachine attach() {
    AttachingConnector connector =
        Bootstrap.virtualMachineManager().attachingConnectors().stream()
            .filter(one -> one.transport().name().equals("dt_socket"))
            .findFirst()
            .orElseThrow();
    Map<String, Connector.Argument> address = connector.defaultArguments();
    address.get("hostname").setValue("127.0.0.1");
    address.get("port").setValue(Integer.toString(port));
    return await()
        .dontCatchUncaughtExceptions()
        .atMost(LIMIT)
        .ignoreExceptionsInstanceOf(IOException.class)
        .until(() -> connector.attach(address), Objects::nonNull);
  }

  private static Location endOfCreation(ClassPrepareEvent loaded) throws Exception {
    List<Location> lines =
        loaded
            .referenceType()
            .methodsByName("createDeploymentClassLoader")
            .get(0)
            .allLineLocations();
    return lines.get(lines.size() - 1);
  }

  private static void collect(VirtualMachine server, ThreadReference thread) throws Exception {
    ClassType system = (ClassType) server.classesByName(System.class.getName()).get(0);
    system.invokeMethod(thread, system.concreteMethodByName("gc", "()V"), List.of(), 0);
  }
}

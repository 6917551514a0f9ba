package io.novakms.admin;

import io.novakms.diagnostics.LogContext;
import java.lang.System.Logger.Level;
import javax.management.JMException;
import javax.management.MBeanServer;
import javax.management.MalformedObjectNameException;
import javax.management.ObjectName;

/**
 * The {@link NodeBean} under its one name. What is there already is replaced: it belongs to an
 * application that ended without a word, or to a second one on the same server. A node that can't
 * be shown works all the same, so nothing here throws.
 */
final class Registration implements AutoCloseable {
  private static final System.Logger LOG = LogContext.logger("io.novakms.admin");

  /** The name. */
  static final ObjectName NAME = name();

  private final MBeanServer server;
  private final OpenBean<?> node;
  private boolean isClosed;

  private Registration(MBeanServer server, OpenBean<?> node) {
    this.server = server;
    this.node = node;
  }

  /** Registers {@code node} with {@code server}. */
  static Registration of(MBeanServer server, OpenBean<?> node) {
    try {
      if (server.isRegistered(NAME)) {
        LOG.log(Level.WARNING, "{0} was there already, and is replaced", NAME);
        server.unregisterMBean(NAME);
      }
      server.registerMBean(node, NAME);
    } catch (JMException | RuntimeException e) {
      LOG.log(
          Level.WARNING,
          NAME + " could not be registered, so this node can't be controlled over JMX",
          e);
    }
    return new Registration(server, node);
  }

  /** Registers the node again if the name is free, as it is after a second copy has ended. */
  synchronized void keep() {
    try {
      if (!isClosed && !server.isRegistered(NAME)) {
        server.registerMBean(node, NAME);
      }
    } catch (JMException | RuntimeException e) {
      LOG.log(Level.DEBUG, NAME + " could not be registered again", e);
    }
  }

  /** Takes it away, unless another has replaced it. */
  @Override
  public synchronized void close() {
    isClosed = true;
    try {
      if (server.isRegistered(NAME) && isOwn()) {
        server.unregisterMBean(NAME);
      }
    } catch (JMException | RuntimeException e) {
      LOG.log(Level.WARNING, NAME + " could not be unregistered", e);
    }
  }

  private boolean isOwn() throws JMException {
    return node.getAttribute("BootEpoch").equals(server.getAttribute(NAME, "BootEpoch"));
  }

  private static ObjectName name() {
    try {
      return new ObjectName("io.novakms:type=Node");
    } catch (MalformedObjectNameException e) {
      throw new IllegalStateException("the name is well formed", e);
    }
  }
}

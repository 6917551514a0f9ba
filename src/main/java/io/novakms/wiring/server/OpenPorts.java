package io.novakms.wiring.server;

import io.novakms.diagnostics.LogContext;
import jakarta.enterprise.context.ApplicationScoped;
import java.lang.System.Logger.Level;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The server's ports for apps and peers, as far as the node has a say in them, which it has on
 * Payara.
 */
@ApplicationScoped
public class OpenPorts {
  private static final System.Logger LOG = LogContext.logger("io.novakms.config");

  private volatile Optional<PayaraListening> listening = Optional.empty();
  private volatile Supplier<Optional<String>> problem = Optional::empty;

  /**
   * Opens them as soon as the application can be asked.
   *
   * @param application what loads its classes
   * @param atOpen runs when the ports have opened, before the node is ready
   * @param atStop ends what is under way when the server stops, before the ports close
   */
  void open(ClassLoader application, Runnable atOpen, Runnable atStop) {
    if (!PayaraProperties.isPayara()) {
      return;
    }
    try {
      PayaraListening payara = new PayaraListening(application, atOpen, atStop);
      listening = Optional.of(payara);
      problem = payara::problem;
    } catch (ReflectiveOperationException | RuntimeException | LinkageError e) {
      LOG.log(Level.ERROR, PayaraListening.CANNOT_CONTROL, e);
      problem = () -> Optional.of(PayaraListening.UNSUPPORTED);
    }
  }

  /** Closes them. */
  void close() {
    listening.ifPresent(PayaraListening::close);
    listening = Optional.empty();
  }

  /** Looks at them, and opens again what the server's console has closed; every second. */
  public void keep() {
    listening.ifPresent(PayaraListening::keep);
  }

  /**
   * Returns why apps and peers cannot reach the node: {@code no_open_port} or {@code
   * unsupported_server}. Empty if a port is open, or the server opens its ports by itself.
   */
  public Optional<String> problem() {
    return problem.get();
  }
}

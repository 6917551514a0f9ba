package io.novakms.wiring.server;

import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSessionContext;

/**
 * Finds Payara's HTTPS listeners, and replaces their certificates. Payara Community can do that
 * only by restarting a listener, which drops its connections, so this class replaces the {@link
 * SSLContext} from which Grizzly, Payara's HTTP layer, creates an engine for each new connection.
 */
record PayaraTlsListeners(ClassLoader application) implements Certificates.Listeners {
  private static final String GRIZZLY = "org.glassfish.api.container.RequestDispatcher";
  private static final String SSL = "org.glassfish.grizzly.ssl.";

  @Override
  public FoundListeners find() throws ReflectiveOperationException {
    PayaraServices payara = new PayaraServices(application);
    List<TlsListener> found = new ArrayList<>();
    List<String> others = new ArrayList<>();
    for (PayaraListener listener : PayaraListener.all(payara)) {
      String name = listener.name();
      Optional<PayaraTls> tls = PayaraTls.of(payara, name);
      if (tls.isEmpty()) {
        continue;
      }
      Optional<TlsKeyStore> keyStore = tls.get().opened(PayaraProperties::configured);
      for (Object filter : tlsFilters(payara, name)) {
        if (keyStore.isPresent()) {
          found.add(new TlsListener(name, keyStore.get(), filter, keys -> install(filter, keys)));
        } else {
          others.add(name);
        }
      }
    }
    return FoundListeners.of(found, others);
  }

  /** Returns Grizzly's TLS filter of a listener, or none if the listener has not started. */
  private static List<?> tlsFilters(PayaraServices payara, String name)
      throws ReflectiveOperationException {
    Object grizzly = payara.get(GRIZZLY);
    PayaraObject configured = PayaraListener.named(payara, name);
    Method lookup = grizzly.getClass().getMethod("lookupNetworkProxy", configured.type());
    Object proxy = lookup.invoke(grizzly, configured.value());
    Object listener = proxy == null ? null : get(proxy, "getUnderlyingListener");
    if (listener == null) {
      return List.of();
    }
    Method filters = listener.getClass().getMethod("getFilters", Class.class);
    Class<?> tls = filters.getDeclaringClass().getClassLoader().loadClass(SSL + "SSLBaseFilter");
    return (List<?>) filters.invoke(listener, tls);
  }

  private static void install(Object filter, TlsIdentity identity) throws TlsException {
    try {
      Method engines = filter.getClass().getMethod("getServerSSLEngineConfigurator");
      Object configurator = engines.invoke(filter);
      // The first call also applies the listener's protocols, cipher suites and client settings.
      SSLContext current = (SSLContext) get(configurator, "getSslContext");
      if (filter.getClass().getSimpleName().equals("SNIFilter")
          || (Boolean) get(configurator, "isNeedClientAuth")
          || (Boolean) get(configurator, "isWantClientAuth")) {
        throw new TlsException(
            "it uses SNI or client certificates; restart the node after each renewal");
      }
      SSLContext renewed = identity.newContext();
      if (current != null) {
        SSLSessionContext sessions = current.getServerSessionContext();
        renewed.getServerSessionContext().setSessionTimeout(sessions.getSessionTimeout());
        renewed.getServerSessionContext().setSessionCacheSize(sessions.getSessionCacheSize());
      }
      // Initializing the current context again would fail the handshakes that begin meanwhile.
      Field context = engines.getReturnType().getDeclaredField("sslContext");
      context.setAccessible(true);
      context.set(configurator, renewed);
    } catch (ReflectiveOperationException | GeneralSecurityException | RuntimeException e) {
      throw TlsException.ofServer(e instanceof InvocationTargetException ? e.getCause() : e);
    }
  }

  private static Object get(Object from, String getter) throws ReflectiveOperationException {
    return from.getClass().getMethod(getter).invoke(from);
  }
}

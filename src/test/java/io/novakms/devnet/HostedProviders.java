package io.novakms.devnet;

import io.novakms.registry.ScriptedProvider;
import java.net.URI;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import javax.net.ssl.SSLContext;

/** HTTPS providers of a devnet's chain, which enclaves reach only through the egress proxy. */
final class HostedProviders implements AutoCloseable {
  /** The hosts of three independent providers. */
  static final List<String> HOSTS = List.of("rpc-a.test", "rpc-b.test", "rpc-c.test");

  /** A value of {@code NODE_URL} with all three. */
  static final String NODE_URL = "https://rpc-a.test,https://rpc-b.test/key,https://rpc-c.test";

  private final EnclaveHost host;
  private final URI chain;
  private final Map<String, ScriptedProvider> providers = new HashMap<>();

  /** Starts the three providers, and one for the light client. */
  HostedProviders(EnclaveHost host, URI chain) {
    this.host = host;
    this.chain = chain;
    HOSTS.forEach(this::start);
    start(LightClient.PROVIDER);
  }

  /** Starts a provider with a valid certificate for {@code name}, in place of any former one. */
  ScriptedProvider start(String name) {
    return start(name, host.authority().servingContext(List.of(name)));
  }

  /** Leads {@code name} to a provider with the certificate of {@code tls}, and returns it. */
  ScriptedProvider start(String name, SSLContext tls) {
    ScriptedProvider provider = ScriptedProvider.inFrontOf(chain);
    host.publish(name, provider.httpsUrl(tls).getPort());
    ScriptedProvider former = providers.put(name, provider);
    if (former != null) {
      former.close();
    }
    return provider;
  }

  /** Ends a provider's connections. New ones get no response, so each waits for its time-out. */
  void stop(String name) {
    host.silence(name);
    providers.remove(name).close();
  }

  /** Makes the light client answer as Helios does once it can't follow the chain. */
  void stallLightClient() {
    providers
        .get(LightClient.PROVIDER)
        .changeEach(
            (call, answer) -> ScriptedProvider.error(1, "out of sync: 61 seconds behind", null));
  }

  @Override
  public void close() {
    providers.values().forEach(ScriptedProvider::close);
  }
}

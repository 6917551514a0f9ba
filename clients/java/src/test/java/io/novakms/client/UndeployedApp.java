package io.novakms.client;

import java.math.BigInteger;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** An app that keeps its client in a static field. {@link LifetimeTest} gives it a class loader. */
public final class UndeployedApp implements Consumer<Map<String, String>>, AutoCloseable {
  private static AutoCloseable client;

  /** Creates the client, and makes a call that starts its threads. The call need not succeed. */
  @Override
  public void accept(Map<String, String> settings) {
    Duration deadline = Duration.ofMillis(300);
    if (settings.containsKey("verifier")) {
      URI rpc = URI.create(settings.get("verifier"));
      String contract = "0x" + "11".repeat(20);
      client = KeyProofVerifier.of(rpc, contract, contract, BigInteger.ONE).within(deadline);
      return;
    }
    NovaKms kms = new ClientSettings(settings::get).connect().within(deadline);
    client = kms;
    kms.batch(List.of(Operation.derive("a")));
  }

  @Override
  public void close() {
    try {
      client.close();
    } catch (Exception e) {
      throw new IllegalStateException(e);
    }
  }
}

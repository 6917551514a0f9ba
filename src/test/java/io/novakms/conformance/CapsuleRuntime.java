package io.novakms.conformance;

import io.novakms.caller.HttpTransport;
import io.novakms.caller.NodeAddress;
import io.novakms.dev.capsule.CapsuleEmulator;
import io.novakms.dev.capsule.CapsuleIdentity;
import io.novakms.devnet.Capsules;
import io.novakms.testing.TlsEnd;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Optional;

/** The emulated Capsule runtime of one scene's app, behind a front that can change responses. */
final class CapsuleRuntime implements AutoCloseable {
  private final HttpTransport transport = new HttpTransport(Optional.empty());
  private final CapsuleEmulator emulator;
  private final TlsEnd front;

  CapsuleRuntime(CapsuleIdentity identity, List<NodeAddress> nodes) {
    try {
      emulator = Capsules.start(identity);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    emulator.useKms(() -> nodes, transport);
    front = new TlsEnd(emulator.url());
  }

  /** Returns what the client connects to. */
  TlsEnd front() {
    return front;
  }

  @Override
  public void close() {
    front.close();
    emulator.close();
    transport.close();
  }
}

package io.novakms.tool;

import io.novakms.config.Egress;
import io.novakms.config.TypedText;
import io.novakms.peer.PeerHttp;
import io.novakms.wiring.server.ServerWorld;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;

/** The world of a command-line tool, whose environment may name a proxy and a kubectl. */
public final class ToolWorld extends ServerWorld {
  private final String kubectl;

  /**
   * Creates the world.
   *
   * @param authorities a PEM file of certificates to trust besides Java's
   * @param threads starts a thread for each task
   */
  public ToolWorld(Map<String, String> environment, Optional<Path> authorities, Executor threads) {
    super(Egress.ofProgram(environment), authorities, threads, threads);
    this.kubectl = TypedText.unquoted(environment.getOrDefault("NOVA_KMS_KUBECTL", ""));
  }

  @Override
  public PeerHttp.Factory peers() {
    PeerHttp.Factory direct = super.peers();
    if (kubectl.isBlank()) {
      return direct;
    }
    return (settings, policy) ->
        new ForwardedPeers(
            kubectl, direct.open(settings, policy), authorities(), settings, scheduler());
  }
}

package io.novakms.devnet;

import io.novakms.dev.capsule.CapsuleEmulator;
import io.novakms.dev.capsule.EnclaveImage;
import io.novakms.model.TeePublicKey;
import io.novakms.model.Wallet;
import io.novakms.registry.InstanceStatus;
import java.math.BigInteger;
import java.net.URI;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import tools.jackson.databind.JsonNode;

/** One node of the local network: its process, its TEE, and its entry in the registry. */
public final class DevnetNode implements AutoCloseable {
  private final NodePlan plan;
  private final DevChain chain;
  private final AtomicReference<CapsuleEmulator> tee;
  private final NodeProcess process;
  private final NodeProbe probe;
  private volatile BigInteger instance;

  /** A node that is neither registered nor started yet. */
  DevnetNode(
      NodePlan plan,
      DevChain chain,
      AtomicReference<CapsuleEmulator> tee,
      NodeProcess process,
      NodeProbe probe) {
    this.plan = plan;
    this.chain = chain;
    this.tee = tee;
    this.process = process;
    this.probe = probe;
  }

  /** What it is called. */
  public String name() {
    return plan.name();
  }

  /** Where this machine reaches it, without a slash at the end. */
  public URI url() {
    return process.url();
  }

  /** Where it says whether it serves. */
  public URI healthUrl() {
    return URI.create(url() + "/health");
  }

  /** Where it shows itself and its cluster to people. */
  public URI consoleUrl() {
    return URI.create(url() + "/console/");
  }

  /** Returns the administration console of its server, if that has one. */
  public Optional<AdminConsole> adminConsole() {
    return process.place() instanceof DirectoryPlace place ? place.console() : Optional.empty();
  }

  /**
   * Stops a node that runs from a directory, and installs another server for its next start.
   *
   * @throws IllegalStateException if the node has no such directory
   */
  public void moveTo(ServerKind kind) {
    if (!(process.place() instanceof DirectoryPlace place)) {
      throw new IllegalStateException(name() + " does not run from a directory of nova-kms init");
    }
    process.stop();
    place.moveTo(kind);
  }

  /** Its wallet. */
  public Wallet wallet() {
    return Wallet.parse(capsule().identity().address());
  }

  /** Its TEE's own key, which need not be the registered one. */
  public TeePublicKey teePublicKey() {
    return TeePublicKey.parse(capsule().identity().teePubkey());
  }

  /** Its TEE. */
  public CapsuleEmulator capsule() {
    return tee.get();
  }

  /** What its TEE says that it runs. */
  EnclaveImage image() {
    return plan.image();
  }

  /** Its process. */
  public NodeProcess process() {
    return process;
  }

  /** Everything that it printed. */
  public Path log() {
    return process.log();
  }

  /** Puts it into the registry, as planned, as an instance that was not there before. */
  public void register() {
    TeePublicKey key = plan.registeredKey().orElseGet(this::teePublicKey);
    instance =
        chain.registerInstance(
            chain.kmsAppId(),
            plan.version(),
            DevChain.NewInstance.verified(
                wallet(), process.registeredUrl().toString(), key.spki()));
    // It pays for the transaction that sets the secret's hash.
    chain.fund(wallet(), DevChain.ONE_ETHER);
  }

  /**
   * Gives it another TEE, as each start of an enclave does, and registers it anew, where it is
   * registered. The instance that it was is stopped.
   */
  void replaceTee(CapsuleEmulator replacement) {
    tee.getAndSet(replacement).close();
    if (instance != null) {
      setStatus(InstanceStatus.STOPPED);
      register();
    }
  }

  /** Changes its status in the registry; anything but ACTIVE takes it off the list of members. */
  public void setStatus(InstanceStatus status) {
    chain.setInstanceStatus(instance, status);
  }

  /** The status code of {@code GET /health}; empty where it doesn't answer. */
  public Optional<Integer> health() {
    return probe.code(url(), "/health");
  }

  /** Its answer to {@code GET /status}; empty where there is none. */
  public Optional<JsonNode> status() {
    return probe.json(url(), "/status");
  }

  /** Returns the address of the newest cluster key; empty if the node does not serve. */
  public Optional<String> clusterKey() {
    return probe
        .json(url(), "/.well-known/cluster-key")
        .map(response -> response.path("signer").stringValue(null));
  }

  /** Returns whether the node reports that it has all records and claims; false if it is silent. */
  public boolean hasCaughtUp() {
    return status()
        .filter(status -> status.at("/node/vouches").asBoolean())
        .filter(status -> !status.at("/node/awaits_claims").asBoolean())
        .isPresent();
  }

  /** How it looks now. */
  public NodeView look() {
    if (process.exitCode().isPresent()) {
      return NodeView.ended(name(), url(), process.exitCode().getAsInt());
    }
    return status()
        .map(status -> NodeView.of(name(), url(), status))
        .orElseGet(() -> NodeView.silent(name(), url()));
  }

  /** Stops the process and the TEE. The entry in the registry stays. */
  @Override
  public void close() {
    process.close();
    capsule().close();
  }
}

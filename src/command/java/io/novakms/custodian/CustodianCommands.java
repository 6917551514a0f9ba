package io.novakms.custodian;

import io.novakms.crypto.CryptoProviders;
import io.novakms.model.Custodian;
import io.novakms.model.Measurement;
import io.novakms.registry.VersionListing;
import io.novakms.secret.custody.CustodyEntry;
import io.novakms.secret.custody.CustodyFile;
import io.novakms.tee.TeeIdentity;
import io.novakms.tool.AttestationCheck;
import io.novakms.tool.ClusterSettings;
import io.novakms.tool.NodeClient;
import io.novakms.tool.OriginCheck;
import io.novakms.tool.Terminal;
import io.novakms.tool.ToolException;
import io.novakms.tool.UnnamedImage;
import java.net.URI;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import tools.jackson.databind.node.ObjectNode;

/**
 * The operations of {@code nova-kms custodian}. Each throws {@link ToolException} if it was not
 * carried out.
 */
public final class CustodianCommands {
  private final Terminal terminal;
  private final Clock clock;
  private final Supplier<ClusterSettings> settings;
  private final Report report;
  private ClusterSettings loaded;
  private final CryptoProviders crypto = CryptoProviders.available();

  /**
   * Prepares one command that reports on {@code terminal}.
   *
   * @param settings supplies {@code KMS_TRUST} and {@code KMS_CA_FILE}
   */
  public CustodianCommands(Terminal terminal, Clock clock, Supplier<ClusterSettings> settings) {
    this.settings = settings;
    this.terminal = terminal;
    this.clock = clock;
    this.report = new Report(terminal.out());
  }

  /** Returns the facts that the command has shown, for programs. */
  public ObjectNode result() {
    return report.json();
  }

  /** Creates a key file. It also holds the P-384 key of {@code former}, if that is given. */
  public void newKey(String name, Path file, Optional<Path> former) {
    if (!Custodian.isName(name)) {
      throw new ToolException("a custodian's name must be " + Custodian.NAMES);
    }
    char[] password = former.isPresent() ? terminal.password() : terminal.newPassword();
    PrivateKeys base =
        former
            .map(path -> new KeyFile(path, crypto).read(password))
            .orElseGet(() -> PrivateKeys.generate(crypto));
    if (base.hybrid().isPresent()) {
      throw new ToolException(former.orElseThrow() + " already has a hybrid key: keep using it");
    }
    PrivateKeys keys = base.extended(crypto);
    new KeyFile(file, crypto).create(keys, password);
    Custodian custodian = keys.custodian(crypto).named(name);
    terminal.out().println(custodian);
    terminal.progress("The key's fingerprint is " + Fingerprints.describe(custodian) + ".");
    report
        .json()
        .put("custodian", custodian.toString())
        .put("fingerprint", custodian.fingerprint());
  }

  /** Shows the fingerprints of the custodians that {@code file} lists. */
  public void fingerprint(Path file) {
    Fingerprints.show(file, report);
  }

  /** Shows a custody file and, with {@code rpc}, what the chain says about it. */
  public void look(Path custodyFile, Optional<URI> rpc, Optional<Path> authorities) {
    CustodyFile file = SavedCopy.read(custodyFile, crypto).file();
    Optional<Registry> registry =
        rpc.map(url -> Registry.read(file.cluster(), url, orFromSettings(authorities)));
    report.file(file, registry);
    registry
        .flatMap(read -> read.objectionTo(file.cluster()))
        .ifPresent(why -> report.line("warning", why));
    report.settings(file);
  }

  /** Checks that the custodian's share opens and matches the custody file. */
  public void check(Path custodyFile, Path keyFile) {
    CustodyFile file = SavedCopy.read(custodyFile, crypto).file();
    CustodianKey key = key(keyFile);
    CustodyEntry entry = key.entryIn(file);
    key.open(file).destroy();
    report.line(
        "share " + entry.index(), "of " + entry.custodian().name() + " opens, and is right");
    Custodian own = key.named(entry.custodian().name());
    report.line("", "your key's fingerprint is " + Fingerprints.describe(own));
    if (!own.equals(entry.custodian())) {
      report.line(
          "warning", "this file does not use your hybrid key, so only P-384 protects the share");
    }
  }

  /** Shows what a node proves, and returns whether that is its image and any required origin. */
  public boolean attest(NodeTarget target) {
    NodeClient node = new NodeClient(target.url(), orFromSettings(target.authorities()));
    TeeIdentity reported = node.status();
    report.line("node", reported.wallet());
    report.line("teePubkey", reported.publicKey().hex());
    OriginProof origin = origin(target);
    return proof(target).show(node, reported).isPresent()
        && origin.showServedBy(node, reported.wallet());
  }

  /** Gives the custodian's share to a node, and returns whether the node accepted it. */
  public boolean give(GiveOptions options, NodeTarget target) {
    Optional<String> warning =
        target.image().isPresent()
            ? Optional.empty()
            : Optional.of(UnnamedImage.SHARE.warningUnder(settings()));
    SavedCopy copy = SavedCopy.read(options.custodyFile(), crypto);
    Optional<Path> authorities = orFromSettings(target.authorities());
    NodeClient node = new NodeClient(target.url(), authorities);
    if (options.movedTo().isPresent() && target.image().isEmpty()) {
      // Anyone can deploy contracts with the file's hash, so only the image vouches for new ones.
      throw new ToolException("--moved-to requires --measurement: nothing was sent");
    }
    Registry registry =
        options
            .movedTo()
            .map(moved -> movedRegistry(moved, options.rpc(), authorities))
            .orElseGet(() -> Registry.read(copy.file().cluster(), options.rpc(), authorities));
    if (target.image().isEmpty() && !target.waivesImage()) {
      requireNoEnclaves(copy.file(), options.rpc(), authorities);
    }
    CustodianKey key = key(options.keyFile());
    return new ShareDelivery(
            copy, key, node, registry, proof(target), origin(target), report, clock)
        .give(options.purpose(), warning, () -> options.isConfirmed() || terminal.agrees());
  }

  private ImageProof proof(NodeTarget target) {
    return new ImageProof(new AttestationCheck(target.verifier()), target.image(), report);
  }

  private OriginProof origin(NodeTarget target) {
    Optional<Measurement> running = target.image();
    Optional<Measurement> earlier = target.originImage();
    boolean isRequired =
        !target.waivesOrigin()
            && (earlier.isPresent() || running.isPresent() && settings().isStrict());
    List<Measurement> images = Stream.concat(running.stream(), earlier.stream()).toList();
    return new OriginProof(new OriginCheck(target.verifier(), images), isRequired, report);
  }

  private Optional<Path> orFromSettings(Optional<Path> authorities) {
    return authorities.or(() -> settings().authorities());
  }

  /** Reads the settings once, because their file may be a pipe. */
  private ClusterSettings settings() {
    if (loaded == null) {
      loaded = settings.get();
    }
    return loaded;
  }

  /** The registry's owner can list any program as a node, and only an image tells them apart. */
  private static void requireNoEnclaves(CustodyFile file, URI rpc, Optional<Path> authorities) {
    Optional<VersionListing> measured = Registry.measuredVersion(file.cluster(), rpc, authorities);
    if (measured.isPresent()) {
      throw new ToolException(
          "version "
              + measured.get().id()
              + " of the KMS was enrolled as an enclave image, so --measurement must name the"
              + " node's image. Without it, any program that the registry's owner lists as a node"
              + " could keep your share. See docs/guide/custody.md#rehearse: nothing was sent");
    }
  }

  private Registry movedRegistry(Path settingsFile, URI rpc, Optional<Path> authorities) {
    ClusterSettings target =
        ClusterSettings.of(Optional.of(settingsFile), Optional.empty(), Map.of());
    report.line("moved to", "KMSRegistry " + target.kmsRegistry() + ", KMS app " + target.app());
    report.line("", "NovaAppRegistry " + target.appRegistry());
    return Registry.readMoved(target, rpc, authorities);
  }

  private CustodianKey key(Path keyFile) {
    return new KeyFile(keyFile, crypto).read(terminal.password()).custodian(crypto);
  }
}

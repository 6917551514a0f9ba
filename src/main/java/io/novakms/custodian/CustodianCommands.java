package io.novakms.custodian;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.novakms.attestation.AttestationVerifier;
import io.novakms.config.TypedPath;
import io.novakms.config.TypedText;
import io.novakms.crypto.CryptoProviders;
import io.novakms.model.Custodian;
import io.novakms.model.Measurement;
import io.novakms.registry.VersionListing;
import io.novakms.secret.custody.CustodianKey;
import io.novakms.secret.custody.CustodyEntry;
import io.novakms.secret.custody.CustodyFile;
import io.novakms.secret.custody.Purpose;
import io.novakms.tool.Arguments;
import io.novakms.tool.ClusterSettings;
import io.novakms.tool.Measurements;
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

/** The operations behind both {@code nova-kms custodian} and {@link CustodianTool}. */
public final class CustodianCommands {
  /** The flag of {@code new-key} for a key that nodes before release 1.11.0 accept. */
  public static final String FOR_OLDER_NODES = "--for-older-nodes";

  /** The option of {@code new-key} that names a former key to keep beside the hybrid one. */
  public static final String EXTEND = "--extend";

  private static final String NODE = "--node";
  private static final String RPC = "--rpc";
  private static final String MEASUREMENT = "--measurement";
  private static final String ROOT = "--root";
  private static final String CA = "--ca";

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

  /**
   * Runs the command that the first word of {@code arguments} names.
   *
   * @return false if the node refused or proved nothing; empty if there is no such command
   * @throws ToolException if the command was not carried out
   */
  public Optional<Boolean> run(Arguments arguments) {
    return switch (arguments.word(0).orElse("")) {
      case "new-key" -> Optional.of(newKey(arguments));
      case "fingerprint" -> Optional.of(fingerprint(arguments));
      case "look" -> Optional.of(look(arguments));
      case "check" -> Optional.of(check(arguments));
      case "attest" -> Optional.of(attest(arguments));
      case "give" -> Optional.of(give(arguments));
      default -> Optional.empty();
    };
  }

  /** Returns the facts that the command has shown, for programs. */
  public ObjectNode result() {
    return report.json();
  }

  private boolean newKey(Arguments arguments) {
    String name = arguments.word(1, "NAME");
    Path file = arguments.path(2, "KEYFILE");
    if (!Custodian.isName(name)) {
      throw new ToolException("a custodian's name must be " + Custodian.NAMES);
    }
    Optional<Path> former = arguments.path(EXTEND);
    if (former.isPresent() && arguments.has(FOR_OLDER_NODES)) {
      throw new ToolException(EXTEND + " and " + FOR_OLDER_NODES + " exclude each other");
    }
    char[] password = former.isPresent() ? terminal.password() : terminal.newPassword();
    PrivateKeys base =
        former
            .map(path -> new KeyFile(path, crypto).read(password))
            .orElseGet(() -> PrivateKeys.generate(crypto));
    if (base.hybrid().isPresent()) {
      throw new ToolException(former.orElseThrow() + " already has a hybrid key: keep using it");
    }
    PrivateKeys keys = arguments.has(FOR_OLDER_NODES) ? base : base.extended(crypto);
    new KeyFile(file, crypto).create(keys, password);
    Custodian custodian = keys.custodian(crypto).named(name);
    terminal.out().println(custodian);
    terminal.progress("The key's fingerprint is " + Fingerprints.describe(custodian) + ".");
    report
        .json()
        .put("custodian", custodian.toString())
        .put("fingerprint", custodian.fingerprint());
    return true;
  }

  private boolean fingerprint(Arguments arguments) {
    Fingerprints.show(arguments.path(1, "FILE"), report);
    return true;
  }

  private boolean look(Arguments arguments) {
    CustodyFile file = file(arguments);
    Optional<Registry> registry =
        arguments
            .value(RPC)
            .map(
                given -> Registry.read(file.cluster(), arguments.url(RPC), authorities(arguments)));
    report.file(file, registry);
    registry
        .flatMap(read -> read.objectionTo(file.cluster()))
        .ifPresent(why -> report.line("warning", why));
    report.settings(file);
    return true;
  }

  private boolean check(Arguments arguments) {
    CustodyFile file = file(arguments);
    CustodianKey key = key(arguments);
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
    return true;
  }

  private boolean attest(Arguments arguments) {
    NodeClient node = new NodeClient(arguments.url(NODE), authorities(arguments));
    NodeClient.ReportedIdentity reported = node.status();
    report.line("node", reported.wallet());
    report.line("teePubkey", reported.key().hex());
    OriginProof origin = origin(arguments);
    return proof(arguments).show(node, reported).isPresent()
        && origin.showServedBy(node, reported.wallet());
  }

  private ImageProof proof(Arguments arguments) {
    return new ImageProof(verifier(arguments), image(arguments), crypto.random(), report);
  }

  /** Returns the image that the node must run; empty without the option, or with {@code none}. */
  private static Optional<Measurement> image(Arguments arguments) {
    return arguments.value(
        MEASUREMENT, text -> TypedText.isNone(text) ? null : Measurements.image(text));
  }

  private OriginProof origin(Arguments arguments) {
    Optional<Measurement> running = image(arguments);
    Optional<Measurement> earlier = arguments.value(OriginCheck.IMAGES, Measurements::image);
    boolean isRequired =
        !arguments.has(OriginCheck.WAIVER)
            && (earlier.isPresent() || running.isPresent() && settings().isStrict());
    List<Measurement> images = Stream.concat(running.stream(), earlier.stream()).toList();
    return new OriginProof(new OriginCheck(verifier(arguments), images), isRequired, report);
  }

  private static AttestationVerifier verifier(Arguments arguments) {
    return arguments.value(ROOT, AttestationVerifier::new).orElseGet(AttestationVerifier::new);
  }

  private Optional<Path> authorities(Arguments arguments) {
    return arguments.path(CA).or(() -> settings().authorities());
  }

  /** Reads the settings once, because their file may be a pipe. */
  private ClusterSettings settings() {
    if (loaded == null) {
      loaded = settings.get();
    }
    return loaded;
  }

  private boolean give(Arguments arguments) {
    Optional<String> warning =
        image(arguments).isPresent()
            ? Optional.empty()
            : Optional.of(UnnamedImage.SHARE.warningUnder(settings()));
    SavedCopy copy = copy(arguments);
    NodeClient node = new NodeClient(arguments.url(NODE), authorities(arguments));
    URI rpc = arguments.url(RPC);
    Registry registry = registry(copy.file(), rpc, arguments);
    if (arguments.value(MEASUREMENT).isEmpty()) {
      requireNoEnclaves(copy.file(), rpc, arguments);
    }
    CustodianKey key = key(arguments);
    Purpose purpose = arguments.has("--rehearse") ? Purpose.REHEARSE : Purpose.RECOVER;
    ShareDelivery giving =
        new ShareDelivery(copy, key, node, registry, proof(arguments), origin(arguments), clock);
    return giving.give(purpose, warning, () -> arguments.has("--yes") || terminal.agrees());
  }

  /** The registry's owner can list any program as a node, and only an image tells them apart. */
  private void requireNoEnclaves(CustodyFile file, URI rpc, Arguments arguments) {
    Optional<VersionListing> measured =
        Registry.measuredVersion(file.cluster(), rpc, authorities(arguments));
    if (measured.isPresent()) {
      throw new ToolException(
          "version "
              + measured.get().id()
              + " of the KMS was enrolled as an enclave image, so --measurement must name the"
              + " node's image. Without it, any program that the registry's owner lists as a node"
              + " could keep your share. See docs/guide/custody.md#rehearse: nothing was sent");
    }
  }

  /** Anyone can deploy contracts with the file's hash, so only the image vouches for new ones. */
  private Registry registry(CustodyFile file, URI rpc, Arguments arguments) {
    Optional<Path> moved = arguments.path("--moved-to");
    if (moved.isEmpty()) {
      return Registry.read(file.cluster(), rpc, authorities(arguments));
    }
    if (image(arguments).isEmpty()) {
      throw new ToolException("--moved-to requires --measurement: nothing was sent");
    }
    ClusterSettings target = ClusterSettings.of(moved, Optional.empty(), Map.of());
    report.line("moved to", "KMSRegistry " + target.kmsRegistry() + ", KMS app " + target.app());
    report.line("", "NovaAppRegistry " + target.appRegistry());
    return Registry.readMoved(target, rpc, authorities(arguments));
  }

  private CustodyFile file(Arguments arguments) {
    return copy(arguments).file();
  }

  private SavedCopy copy(Arguments arguments) {
    return SavedCopy.read(arguments.path(1, "FILE"), crypto);
  }

  private CustodianKey key(Arguments arguments) {
    KeyFile file = new KeyFile(arguments.required("--key", TypedPath::parse), crypto);
    return file.read(terminal.password()).custodian(crypto);
  }
}
